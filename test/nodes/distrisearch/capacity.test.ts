import { expect, test } from 'vitest'
import { ACCESS_NODE, fileKey, sha256Of } from '../../../nodes/distrisearch/files/version.ts'
import type { FileRequest } from '../../../nodes/distrisearch/messages/requests.ts'
import { SearchCluster } from '../support/search-cluster.ts'

const bytes = new Uint8Array(20_000)
const hash = sha256Of(bytes)
const piece = (upload: string): FileRequest => ({ type: 'STORE PIECE', upload, hash, bytes })
const contentOf = (text: string) => ({
  type: 'txt',
  sizeBytes: 1,
  modifiedMs: 0,
  hash,
  pieces: [],
  pieceBytes: 1,
  text,
})
const store = (path: string, text: string | null, node = 'pc'): FileRequest => ({
  type: 'STORE FILE',
  file: {
    node,
    path,
    upload: `${path.replace('/', '-')}-${text?.length}`,
    content: text === null ? null : contentOf(text),
  },
})
const inTurn = (requests: readonly FileRequest[], everyMs = 300) =>
  requests.map((request, place) => [500 + everyMs * place, 'n1', request] as const)

test('a ring whose index has filled its memory refuses files, but not searches, logins or deletions', () => {
  const text = 'wren '.repeat(4_000)
  const filling = ['a', 'b', 'c', 'd'].map((path) => store(path, text))
  const asked = inTurn([
    ...filling,
    { type: 'SEARCH', words: 'wren', limit: 10 },
    store('accounts/ada', 'hash', ACCESS_NODE),
    { type: 'STORE CLAIM', node: 'pc', path: 'a', claim: { revision: 2, upload: 'a-undefined', follows: 'a-20000' } },
    store('a', null),
    store('d', text),
  ])
  const answers = new SearchCluster(3, asked, { heapBytes: 335_000 }).answers(5_000)
  expect(answers.map(({ status }) => status)).toEqual([200, 200, 200, 507, 200, 200, 200, 200, 200])
  expect(answers[4]!.hits).toHaveLength(3)
})

test('a ring whose disks are full has room again once the chunks of an upload are dropped', () => {
  const uploads = ['u1', 'u2', 'u3', 'u4']
  const asked = inTurn([...uploads.map(piece), { type: 'DROP PIECES', upload: 'u1', hashes: [hash] }, piece('u4')], 600)
  const cluster = new SearchCluster(3, asked)
  for (const node of ['n1', 'n2', 'n3'])
    cluster.world.inject({ kind: 'small-disk', node, capacityBytes: 100_000, forMs: 1e9 })
  expect(cluster.answers(5_000).map(({ status }) => status)).toEqual([200, 200, 200, 507, 200, 200])
})

test('a list goes on after a key, within its prefix, and leaves out deleted files', () => {
  const paths = ['b/2', 'a', 'b/1', 'c', 'b/3', 'b/4']
  const list = (after: string): FileRequest => ({
    type: 'SEARCH',
    words: '',
    limit: 2,
    isThorough: true,
    list: { keyPrefix: fileKey({ node: 'pc', path: 'b/' }), afterKey: after && fileKey({ node: 'pc', path: after }) },
  })
  const asked = inTurn([...paths.map((path) => store(path, 'x')), store('b/2', null), list(''), list('b/3')], 50)
  const lists = new SearchCluster(3, asked).answers(2_000).slice(-2)
  expect(lists.map(({ hits }) => hits!.map(({ path }) => path))).toEqual([['b/1', 'b/3'], ['b/4']])
})
