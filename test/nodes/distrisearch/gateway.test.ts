import { expect, test } from 'vitest'
import { sha256Of } from '../../../nodes/distrisearch/files/version.ts'
import type { GatewayState } from '../../../nodes/distrisearch/gateway/gateway.ts'
import type { FileRequest } from '../../../nodes/distrisearch/messages/requests.ts'
import { SearchCluster } from '../support/search-cluster.ts'

const bytes = Uint8Array.of(1, 2, 3)
const hash = sha256Of(bytes)
const content = { type: 'txt', sizeBytes: 3, modifiedMs: 0, hash, pieces: [hash], pieceBytes: 3, text: 'a gull' }
const piece: FileRequest = { type: 'STORE PIECE', upload: 'u1', hash, bytes }
const file: FileRequest = { type: 'STORE FILE', file: { node: 'pc', path: 'a', upload: 'u1', content, revision: 1 } }
const search: FileRequest = { type: 'SEARCH', words: 'gull', limit: 10, isThorough: true }

test('a gateway forwards requests to the nodes round-robin', () => {
  const cluster = new SearchCluster(4, [
    [2_000, 'gateway', piece],
    [2_100, 'gateway', file],
    ...Array.from({ length: 8 }, (_, place) => [2_200 + place, 'gateway', search] as const),
    [2_300, 'gateway', { type: 'FETCH PIECE', upload: 'u1', hash }],
  ])
  const answers = cluster.answers(3_000)
  expect(answers.map(({ status }) => status)).toEqual(Array.from({ length: 11 }, () => 200))
  expect(answers[5]!.hits).toMatchObject([{ node: 'pc', path: 'a' }])
  expect(answers[10]!.bytes).toEqual(bytes)
  const searches = ['n1', 'n2', 'n3', 'n4'].map((id) => cluster.state(id).tally.searches)
  expect(searches).toEqual([2, 2, 2, 2])
})

test.each(['kill', 'pause'] as const)('a gateway keeps using the other nodes after a %s of its seed', (kind) => {
  const asked = Array.from({ length: 12 }, (_, place) => [5_000 + 100 * place, 'gateway', search] as const)
  const cluster = new SearchCluster(4, [[2_000, 'gateway', piece], [2_100, 'gateway', file], ...asked])
  cluster.world.run(4_900)
  cluster.world.inject(
    kind === 'kill' ? { kind, node: 'n1', restartAfterMs: 60_000 } : { kind, node: 'n1', forMs: 60_000 },
  )
  const answers = cluster.answers(12_000)
  expect(answers.slice(2).map(({ hits }) => hits?.length)).toEqual(asked.map(() => 1))
  expect(cluster.world.state<GatewayState>('gateway')!.errands.size).toBe(0)
})
