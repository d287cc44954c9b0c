import { describe, expect, test } from 'vitest'
import type { FileAnswer, FileRequest } from '../../../nodes/distrisearch/messages/requests.ts'
import { sample } from '../../support/extended.ts'
import { SearchCluster } from '../support/search-cluster.ts'

/** Journals are compacted often, so that restarts read rewritten ones too. */
const RING = { suspectAfterMs: 1_000, gossipEveryMs: 200, compactAfterBytes: 1_000 }
const IDS = ['n1', 'n2', 'n3', 'n4', 'n5']
const PAIRS = IDS.flatMap((one, index) => IDS.slice(index + 1).map((other) => [one, other]))
const PATHS = [...'abcdefghijkl'].map((name) => `revoked/${name}`)
/** Stores records as a cluster did before it had wide keys. */
const OLD_PLACEMENT = { bug: 'accounts-like-files' }

const store = (path: string, text: string, node = '.access'): FileRequest => {
  const content = { type: 'json', sizeBytes: 0, modifiedMs: 0, hash: '0'.repeat(64), pieces: [], pieceBytes: 1, text }
  return { type: 'STORE FILE', file: { node, path, upload: text, content } }
}
const find = (path: string): FileRequest => ({ type: 'FIND FILE', node: '.access', path })
const each = (atMs: number, node: string, requestOf: (path: string) => FileRequest) =>
  PATHS.map((path) => [atMs, node, requestOf(path)] as const)
const textsIn = (answers: readonly FileAnswer[]) =>
  answers.slice(-PATHS.length).map(({ status, file }) => file?.content?.text ?? status)
const all = (text: string) => PATHS.map(() => text)

function stop({ world }: SearchCluster, atMs: number, nodes: readonly string[], restartAfterMs?: number): void {
  world.run(atMs)
  for (const node of nodes) world.inject({ kind: 'kill', node, ...(restartAfterMs && { restartAfterMs }) })
}

describe.each(sample(PAIRS, 3))('with %s and %s down', (...pair) => {
  const [live, ...rest] = IDS.filter((id) => !pair.includes(id)) as [string, ...string[]]

  test('records of the old placement can be read and listed after an upgrade', () => {
    const upgraded = new Set<string>()
    const list = { keyPrefix: 'file/7:.accessrevoked/', afterKey: '' }
    const asked = [
      ...each(500, 'n1', (path) => store(path, 'old')),
      [10_000, live, { type: 'SEARCH', words: '', limit: 100, isThorough: true, list }] as const,
      ...each(10_000, live, find),
    ]
    const cluster = new SearchCluster(5, asked, RING, 1, Infinity, (id) => (upgraded.has(id) ? {} : OLD_PLACEMENT))
    cluster.world.run(3_000)
    expect(cluster.state('n1').storage.history.wideKeys).toBeUndefined()
    for (const id of IDS) upgraded.add(id)
    stop(cluster, 3_000, IDS, 10)
    stop(cluster, 8_000, pair)
    stop(cluster, 8_000, [live], 10)
    const answers = cluster.answers(13_000)
    expect(textsIn(answers)).toEqual(all('old'))
    expect(answers[PATHS.length]).toMatchObject({ isWhole: true, hits: PATHS.map((path) => ({ path })) })
  })

  test('files of the old placement are found, and deleted ones are not, after an upgrade', () => {
    let isUpgraded = false
    const findFile = (path: string): FileRequest => ({ type: 'FIND FILE', node: 'pc', path })
    const remove = (path: string): FileRequest => ({
      type: 'STORE FILE',
      file: { node: 'pc', path, upload: 'deleted', content: null },
    })
    const asked = [
      ...each(500, 'n1', (path) => store(path, 'old', 'pc')),
      ...each(10_000, live, findFile),
      ...each(11_000, live, remove),
      ...each(15_000, pair[0]!, findFile),
    ]
    const cluster = new SearchCluster(5, asked, RING, 1, Infinity, () => (isUpgraded ? {} : OLD_PLACEMENT))
    cluster.world.run(3_000)
    isUpgraded = true
    stop(cluster, 3_000, IDS, 10)
    stop(cluster, 8_000, pair, 6_000)
    stop(cluster, 13_000, rest)
    const answers = cluster.answers(18_000)
    expect(textsIn(answers.slice(0, 2 * PATHS.length))).toEqual(all('old'))
    expect(textsIn(answers)).toEqual(PATHS.map(() => 404))
  })

  test('a change made meanwhile is seen when they return and two others are down', () => {
    const asked = [
      ...each(500, 'n1', (path) => store(path, 'old')),
      ...each(4_000, live, (path) => store(path, 'new')),
      ...each(8_000, pair[0]!, find),
    ]
    // Without anti-entropy, only the quorums can carry the change.
    const cluster = new SearchCluster(5, asked, { ...RING, repairEveryMs: 1e9 })
    stop(cluster, 2_500, pair, 4_000)
    stop(cluster, 6_000, rest)
    expect(textsIn(cluster.answers(11_000))).toEqual(all('new'))
  })
})

test('with three of five down, no record is read or changed', () => {
  const asked = [
    ...each(500, 'n1', (path) => store(path, 'old')),
    ...each(4_000, 'n1', (path) => store(path, 'new')),
    ...each(4_000, 'n1', find),
  ]
  const cluster = new SearchCluster(5, asked, RING)
  stop(cluster, 2_500, IDS.slice(2))
  const statuses = cluster.answers(7_000).map(({ status }) => status)
  expect(statuses.slice(PATHS.length)).toEqual([...PATHS, ...PATHS].map(() => 503))
})

test('seven nodes tolerate three failures', () => {
  const asked = [...each(500, 'n1', (path) => store(path, 'old')), ...each(5_000, 'n1', find)]
  const cluster = new SearchCluster(7, asked, RING)
  stop(cluster, 3_000, ['n2', 'n4', 'n7'])
  expect(textsIn(cluster.answers(8_000))).toEqual(all('old'))
})

test('after a failover from six nodes to five, two more may fail', () => {
  const asked = [...each(500, 'n1', (path) => store(path, 'old')), ...each(16_000, 'n1', find)]
  const cluster = new SearchCluster(6, asked, RING, 1, Infinity, { replaceAfterMs: 2_000 })
  stop(cluster, 3_000, ['n6'])
  stop(cluster, 14_000, ['n2', 'n3'])
  expect(cluster.state('n1').storage.history.members.size).toBe(5)
  expect(textsIn(cluster.answers(19_000))).toEqual(all('old'))
})

test('a checkpoint needs a majority of the replicas of the records', () => {
  const asked = [[5_000, 'n1', { type: 'TAKE CHECKPOINT' }] as const]
  const statusWith = (down: readonly string[]) => {
    // Any one replica of five has every file, so only the records can be incomplete.
    const quorums = { replicas: 5, writeQuorum: 5, readQuorum: 1 }
    const cluster = new SearchCluster(7, asked, { ...RING, ...quorums })
    stop(cluster, 3_000, down)
    return cluster.answers(8_000)[0]!.status
  }
  expect(statusWith(['n2', 'n3', 'n4'])).toBe(200)
  expect(statusWith(['n2', 'n3', 'n4', 'n5'])).toBe(503)
})

test('a version is refused if another was stored or claimed since its writer looked', () => {
  const name = { node: 'pc', path: 'a' }
  const version = (revision: number, upload: string, follows: string | null): FileRequest => ({
    type: 'STORE FILE',
    file: { ...name, revision, upload, content: null },
    follows,
  })
  const claim = { revision: 5, upload: 'rival', follows: 'first' }
  const requests: readonly FileRequest[] = [
    version(1, 'first', null),
    version(2, 'unaware', null),
    { type: 'STORE CLAIM', ...name, claim },
    version(2, 'overtaken', 'first'),
    // A repeated request leaves the claim in place.
    version(1, 'first', null),
    version(2, 'overtaken', 'first'),
    { type: 'STORE CLAIM', ...name, claim: { ...claim, isWithdrawn: true } },
    version(2, 'second', 'first'),
    { type: 'FIND CLAIMS', ...name },
  ]
  const asked = requests.map((request, index) => [3_000 + 200 * index, IDS[index % 5]!, request] as const)
  const answers = new SearchCluster(5, asked, RING).answers(6_000)
  expect(answers.map(({ status }) => status)).toEqual([200, 409, 200, 409, 200, 409, 200, 200, 200])
  expect(answers.at(-1)).toMatchObject({ file: { upload: 'second' }, claims: [] })
})
