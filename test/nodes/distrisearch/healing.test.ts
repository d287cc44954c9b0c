import { expect, test } from 'vitest'
import type { FileRequest } from '../../../nodes/distrisearch/messages/requests.ts'
import type { BugOption } from '../../../nodes/planted-bug.ts'
import { SearchCluster } from '../support/search-cluster.ts'

const RING = { suspectAfterMs: 1_000, gossipEveryMs: 200, collectAfterMs: 1_000 }
const HEALING = { replaceAfterMs: 4_000 }
const CONTENT = {
  type: 'txt',
  sizeBytes: 0,
  modifiedMs: 0,
  hash: '0'.repeat(64),
  pieces: [],
  pieceBytes: 1,
  text: 'bird',
}
const PATHS = [...'abcdefgh']

const store = (path: string, content: typeof CONTENT | null = CONTENT): FileRequest => ({
  type: 'STORE FILE',
  file: { node: 'pc', path, upload: `${path}-${content === null}`, content },
})
const membersAt = (cluster: SearchCluster, id: string): string[] =>
  Array.from(cluster.state(id).storage.history.members.values(), ({ uri }) => uri)

test('a cluster whose voters have left without successors elects a coordinator, and keeps its statistics', () => {
  const planted: BugOption = { bug: 'fixed-voters' }
  let isFixed = false
  const asked = [
    [8_000, 'n2', { type: 'SHUTDOWN' }],
    [10_000, 'n3', { type: 'SHUTDOWN' }],
    [14_000, 'n4', { type: 'NODES' }],
    [17_000, 'n4', { type: 'NODES' }],
  ] as const
  const cluster = new SearchCluster(5, asked, RING, 1, Infinity, () => (isFixed ? {} : planted))
  cluster.world.run(2_000)
  cluster.world.inject({ kind: 'kill', node: 'n5', restartAfterMs: 4_000 })
  cluster.world.run(15_000)
  isFixed = true
  for (const node of ['n1', 'n4', 'n5']) cluster.world.inject({ kind: 'kill', node, restartAfterMs: 10 })
  const [, , before, after] = cluster.answers(17_100)
  expect(before!.nodes!.filter(({ isCoordinator }) => isCoordinator)).toEqual([])
  expect(after!.nodes!.filter(({ isCoordinator }) => isCoordinator)).toHaveLength(1)
  expect(after!.nodes!.map(({ record }) => record!.failures)).toEqual([0, 0, 1])
})

test('a cluster that began with one voter survives its loss', () => {
  const control = { voters: ['n1'] }
  const cluster = new SearchCluster(3, [[4_000, 'n2', { type: 'NODES' }]], RING, 1, Infinity, { control })
  cluster.world.run(2_000)
  cluster.world.inject({ kind: 'kill', node: 'n1' })
  expect(cluster.answers(4_100)[0]!.nodes!.find(({ isCoordinator }) => isCoordinator)?.url).toMatch(/n[23]/)
})

test('a node that stays down has its copies replaced, and returns without bringing deleted files back', () => {
  const asked = [
    ...PATHS.map((path) => [500, 'n1', store(path)] as const),
    ...PATHS.slice(1).map((path) => [12_000, 'n1', store(path, null)] as const),
    [22_000, 'n2', { type: 'SEARCH', words: 'bird', limit: 10, isThorough: true }] as const,
  ]
  const cluster = new SearchCluster(4, asked, RING, 1, Infinity, HEALING)
  cluster.world.run(2_000)
  expect(cluster.state('n2').files.size).toBeGreaterThan(1)
  cluster.world.inject({ kind: 'kill', node: 'n2', restartAfterMs: 16_000 })
  cluster.world.run(8_000)
  expect(membersAt(cluster, 'n1')).toContain('n2')
  cluster.world.run(11_000)
  expect(membersAt(cluster, 'n1').map((id) => cluster.state(id).files.size)).toEqual([8, 8, 8])
  expect(cluster.answers(23_000).at(-1)).toMatchObject({ isWhole: true, hits: [{ path: 'a' }] })
  expect(membersAt(cluster, 'n1')).toContain('n2')
})

test.each([
  ['no other node can take its copies', 3, ['n3']],
  ['it may share the only copies of a write with another that is down', 5, ['n4', 'n5']],
])('a node that is down stays a member if %s', (_, count, down) => {
  const cluster = new SearchCluster(count, [], { ...RING, tokens: 8 }, 1, Infinity, HEALING)
  cluster.world.run(2_000)
  for (const node of down) cluster.world.inject({ kind: 'kill', node })
  cluster.world.run(12_000)
  expect(cluster.state('n1').roster.services.get(down[0]!)!.status).toBe('DOWN')
  expect(membersAt(cluster, 'n1')).toHaveLength(count)
})

test('a brief silence of another member does not restart the wait for a failover', () => {
  const cluster = new SearchCluster(4, [], RING, 1, Infinity, HEALING)
  cluster.world.run(1_000)
  cluster.world.inject({ kind: 'kill', node: 'n2' })
  cluster.world.run(5_000)
  cluster.world.inject({ kind: 'pause', node: 'n4', forMs: 1_500 })
  cluster.world.run(9_500)
  expect(membersAt(cluster, 'n1')).toEqual(['n1', 'n3', 'n4'])
})

test.each([
  [3, 503],
  [4, 200],
])('one of %d nodes that is asked to leave while another is dead answers %d', (nodes, status) => {
  const cluster = new SearchCluster(nodes, [[4_000, 'n1', { type: 'SHUTDOWN' }]], RING)
  cluster.world.run(1_000)
  cluster.world.inject({ kind: 'kill', node: 'n2' })
  expect(cluster.answers(4_100)[0]).toMatchObject({ status })
})

test.each([
  [true, 503],
  [false, 200],
])('with a join that waits for a dead member: %s, a node that is asked to leave answers %d', (isJoining, status) => {
  const cluster = new SearchCluster(5, [[4_000, 'n1', { type: 'SHUTDOWN' }]], RING)
  cluster.world.run(1_000)
  cluster.world.inject({ kind: 'kill', node: 'n3' })
  // With an empty disk, a node joins as a new member.
  if (isJoining) cluster.world.inject({ kind: 'kill', node: 'n5', restartAfterMs: 10, disk: 'empty' })
  expect(cluster.answers(4_100)[0]).toMatchObject({ status })
})
