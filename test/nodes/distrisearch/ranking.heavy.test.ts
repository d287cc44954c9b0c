import { expect, test } from 'vitest'
import { sha256Of } from '../../../nodes/distrisearch/files/version.ts'
import type { FileRequest, Search } from '../../../nodes/distrisearch/messages/requests.ts'
import { SearchCluster } from '../support/search-cluster.ts'

const hash = sha256Of(new Uint8Array())

function upload(node: string, number: number): FileRequest {
  const words = ['storm '.repeat(number % 7), 'stone '.repeat(number % 3), number % 4 === 0 ? 'wave cliff' : 'calm']
  const content = { type: 'txt', sizeBytes: 0, modifiedMs: 0, hash, pieces: [], pieceBytes: 3, text: words.join('') }
  return { type: 'STORE FILE', file: { node, path: `file${number}`, upload: `${node}-${number}`, content } }
}

const PUBLIC = Array.from({ length: 40 }, (_, number) => upload('public', number))
const PRIVATE = Array.from({ length: 10 }, (_, number) => upload('private', 4 * number))

interface Setup {
  readonly nodes: number
  readonly files?: readonly FileRequest[]
  /** The first member that is sent a message of this type never gets one. */
  readonly lostType?: string
  readonly replyDelayMs?: number
}

/** Returns the complete answer of each node, as paths and scores. */
function rank(query: Partial<Search>, setup: Setup) {
  const { nodes, files = PUBLIC, lostType, replyDelayMs } = setup
  const search: Search = { type: 'SEARCH', words: 'storm', limit: 5, ...query }
  const uploads = files.map((file) => [100, 'n1', file] as const)
  const searches = Array.from({ length: nodes }, (_, index) => [5_000, `n${index + 1}`, search] as const)
  const cluster = new SearchCluster(nodes, [...uploads, ...searches], { retryMs: 100, requestTimeoutMs: 2_000 })
  let silent: string | undefined
  cluster.world.rule(({ to, message: { type } }) => {
    if (replyDelayMs !== undefined && (type === 'Counted' || type === 'Seen')) return { delayMs: replyDelayMs }
    return type === lostType && to === (silent ??= to) ? 'drop' : 'pass'
  })
  const answers = cluster.answers(7_100).slice(files.length)
  expect(silent !== undefined, `whether a ${lostType} was dropped`).toBe(lostType !== undefined)
  expect(answers.map(({ isWhole }) => isWhole)).toEqual(searches.map(() => true))
  return answers.map(({ hits }) => hits!.map(({ path, score }) => ({ path, score })))
}

test.each<Partial<Search>>([
  {},
  { words: 'storm wave' },
  { words: 'sto*' },
  { words: '"wave cliff"' },
  { words: '' },
  { isThorough: true },
  { isThorough: true, needsAllReplicas: true },
])('every node ranks %j as a single node does', (query) => {
  const [single] = rank(query, { nodes: 1 })
  expect(single).toHaveLength(5)
  for (const ranking of rank(query, { nodes: 7 })) expect(ranking).toEqual(single)
})

test.each(['Count', 'Rank'])('the ranking stays the same if a member never gets its %s', (lostType) => {
  expect(rank({}, { nodes: 7, lostType })).toEqual(rank({}, { nodes: 7 }))
})

test('a search waits for late replies once it has asked every replica', () => {
  expect(rank({ isThorough: true }, { nodes: 7, replyDelayMs: 250 })).toEqual(rank({}, { nodes: 7 }))
})

test('a search without words, which takes one round, also waits for late replies', () => {
  const query = { words: '', isThorough: true }
  expect(rank(query, { nodes: 7, replyDelayMs: 250 })).toEqual(rank(query, { nodes: 7 }))
})

test('scores do not depend on files that the user may not read', () => {
  const query = { words: 'storm wave', within: [{ node: 'public', path: '' }] }
  expect(rank(query, { nodes: 5, files: [...PUBLIC, ...PRIVATE] })).toEqual(rank(query, { nodes: 5 }))
})
