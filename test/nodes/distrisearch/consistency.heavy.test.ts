import { expect, test } from 'vitest'
import { SearchCluster } from '../support/search-cluster.ts'
import type { FileRequest } from '../../../nodes/distrisearch/messages/requests.ts'

const CONTENT = {
  type: 'txt',
  sizeBytes: 0,
  modifiedMs: 0,
  hash: '0'.repeat(64),
  pieces: [],
  pieceBytes: 1,
  text: 'bird',
}
const store = (path: string, isDeleted = false): FileRequest => ({
  type: 'STORE FILE',
  file: { node: 'pc', path, upload: `${path}-${isDeleted}`, content: isDeleted ? null : CONTENT },
})
const SEARCH = { type: 'SEARCH', words: 'bird', limit: 10 } as const
const NO_REPAIR = { repairEveryMs: 3_600_000, suspectAfterMs: 1_000, maxDigestsPerMessage: 2, maxItemsPerMessage: 1 }

test.each(['restart', 'partition', 'late partition'])(
  'after a %s, a node never marks stale search results as complete',
  (absence) => {
    const run = (bug?: string) => {
      const writes = [
        [100, 'n1', store('old')],
        [2_500, 'n1', store('old', true)],
        ...['a', 'b', 'c'].map((path) => [2_500, 'n1', store(path)] as const),
      ] as const
      const searches = Array.from({ length: 60 }, (_, index) => [9_000.5 + index * index, 'n3', SEARCH] as const)
      const cluster = new SearchCluster(3, [...writes, ...searches], NO_REPAIR, 1, Infinity, { bug })
      // By the time of a late partition, the node has finished its first catch-up.
      cluster.world.run(absence === 'late partition' ? 2_400 : 500)
      if (absence === 'restart') cluster.world.inject({ kind: 'kill', node: 'n3', restartAfterMs: 8_500 })
      else
        cluster.world.rule(({ from, to, atMs }) =>
          atMs < 9_000 && from !== to && [from, to].includes('n3') ? 'drop' : 'pass',
        )
      const complete = cluster.answers(13_000).filter(({ isWhole }) => isWhole)
      return {
        results: new Set(
          complete.map(({ hits }) =>
            hits!
              .map(({ path }) => path)
              .sort()
              .join(),
          ),
        ),
        state: cluster.state('n3'),
      }
    }
    expect(run('answers-before-catch-up').results).toContain('old')
    const { results, state } = run()
    expect([...results]).toEqual(['a,b,c'])
    expect([state.catchUp.isDone, state.files.size]).toEqual([true, 3])
  },
)

test.each([4, 5])(
  'searches marked complete miss no file while a restarted node hands over its ranges (ring %i)',
  (ring) => {
    const nodes = ['n1', 'n2', 'n3', 'n4']
    const writes = Array.from({ length: 30 }, (_, index) => [2_500, 'n1', store(`file${index}`)] as const)
    const searches = Array.from(
      { length: 40 },
      (_, index) => [13_000 + index, nodes[index % 4]!, { ...SEARCH, limit: 50 }] as const,
    )
    const requests = [...writes, [9_100, 'n4', { type: 'SHUTDOWN' }] as const, ...searches]
    const cluster = new SearchCluster(4, requests, NO_REPAIR, ring)
    cluster.world.run(500)
    cluster.world.inject({ kind: 'kill', node: 'n4', restartAfterMs: 8_500 })
    // The handover stalls, so the new owners do not have the files either.
    cluster.world.rule(({ message }) => (message.type === 'storage/Pulled' ? 'drop' : 'pass'))
    const complete = cluster.answers(16_000).filter(({ isWhole }) => isWhole)
    expect(new Set(complete.map(({ hits }) => hits!.length))).toEqual(new Set([30]))
  },
)

test.each([false, true])(
  'a search that misses files because of a concurrent handover is marked incomplete (quorum search: %s)',
  (isThorough) => {
    const writes = Array.from({ length: 30 }, (_, index) => [500, 'n1', store(`file${index}`)] as const)
    const searches = [4_900, 20_000].map((atMs) => [atMs, 'n1', { ...SEARCH, limit: 50, isThorough }] as const)
    const options = { replicas: 1, readQuorum: 1, writeQuorum: 1, tokens: 8, gossipEveryMs: 100 }
    const requests = [...searches, ...writes, [1_000, 'n2', { type: 'SHUTDOWN' }] as const]
    const cluster = new SearchCluster(3, requests, options, 1, Infinity, { lookAgainMs: 10_000 })
    // n3 answers before it gets its files, and n2 after deleting them. n2 stays up until n1 confirms its own share.
    cluster.world.rule(({ from, to, atMs, message: { type } }) => {
      if (type === 'Rank' && to === 'n2') return { delayMs: 5_000 }
      if (type === 'storage/HandedOver' && from === 'n1' && atMs < 12_000) return 'drop'
      return ['storage/Pulled', 'storage/Handover'].includes(type) && to === 'n3' && atMs < 5_000 ? 'drop' : 'pass'
    })
    const [overtaken, later] = cluster.answers(21_000)
    expect(overtaken!.hits!.length).toBeLessThan(30)
    expect(overtaken!.isWhole).toBe(false)
    expect([later!.hits!.length, later!.isWhole]).toEqual([30, true])
  },
)

test.each([
  [[], [200, 200, 200], true],
  [['n3'], [503, 200, 200], false],
  [['n2', 'n3'], [503, 503, 200], false],
])('with %j down, strong, quorum and eventual reads give %j', (down, statuses, isWhole) => {
  const reads = (['strong', 'quorum', 'eventual'] as const).map(
    (consistency) => [3_000, 'n1', { type: 'FIND FILE', node: 'pc', path: 'a', consistency }] as const,
  )
  const cluster = new SearchCluster(
    3,
    [[100, 'n1', store('a')], [3_000, 'n1', { ...SEARCH, needsAllReplicas: true }], ...reads],
    NO_REPAIR,
  )
  cluster.world.run(500)
  for (const node of down) cluster.world.inject({ kind: 'kill', node })
  const [, searched, ...answers] = cluster.answers(9_000)
  expect(answers.map(({ status }) => status)).toEqual(statuses)
  expect(searched!.isWhole).toBe(isWhole)
})

test('a search that needs all replicas asks a member again whose answer is lost', () => {
  const requests = [
    [100, 'n1', store('a')],
    [3_000, 'n1', { ...SEARCH, needsAllReplicas: true }],
  ] as const
  const cluster = new SearchCluster(3, requests, { gossipEveryMs: 100 }, 1, Infinity, { lookAgainMs: 50 })
  cluster.world.rule(({ from, atMs, message }) =>
    from === 'n3' && message.type === 'Seen' && atMs < 3_120 ? 'drop' : 'pass',
  )
  expect(cluster.answers(9_000)[1]).toMatchObject({ isWhole: true, hits: [{ path: 'a' }] })
})

test('a founding member has to catch up at its first start too', () => {
  const cluster = new SearchCluster(3, [], NO_REPAIR)
  cluster.world.rule(({ to, atMs }) => (to === 'n3' && atMs < 300 ? 'drop' : 'pass'))
  cluster.world.run(250)
  expect(cluster.state('n3').catchUp.isDone).toBe(false)
  cluster.world.run(3_000)
  expect(cluster.state('n3').catchUp.isDone).toBe(true)
})

test.each([
  [0, 'DOWN'],
  [2_300, 'DEGRADED'],
])('a member whose heartbeats used to pause for %i ms is %s after 3.6 s of silence', (pauseMs, status) => {
  const asked = [18_600, 30_000].map((atMs) => [atMs, 'n1', { type: 'NODES' }] as const)
  const cluster = new SearchCluster(4, asked, { suspectAfterMs: 1_000, gossipEveryMs: 100 })
  cluster.world.rule(({ from, to, atMs }) =>
    from === 'n4' && to !== from && (atMs > 15_000 || atMs % 2_500 < pauseMs) ? 'drop' : 'pass',
  )
  const statuses = cluster.answers(30_100).map(({ nodes }) => nodes!.find(({ url }) => url === 'n4')!.status)
  expect(statuses).toEqual([status, 'DOWN'])
})

test('a thorough search is incomplete if the replicas disagree about a hit that it cannot look up', () => {
  const changed: FileRequest = {
    type: 'STORE FILE',
    file: { node: 'pc', path: 'a', upload: 'second', content: CONTENT },
  }
  const search = { ...SEARCH, isThorough: true }
  const cluster = new SearchCluster(
    3,
    [
      [100, 'n1', store('a')],
      [600, 'n1', changed],
      [2_500, 'n3', search],
    ],
    NO_REPAIR,
  )
  cluster.world.rule(({ to, message: { type }, atMs }) => {
    const missesChange = atMs > 500 && to === 'n3' && (type === 'storage/Store' || type === 'storage/Pulled')
    return missesChange || (atMs > 2_000 && type === 'storage/Read') ? 'drop' : 'pass'
  })
  expect(cluster.answers(6_000)).toMatchObject([{ status: 200 }, { status: 200 }, { hits: [], isWhole: false }])
})
