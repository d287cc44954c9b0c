import { describe, expect, test } from 'vitest'
import { sha256Of } from '../../../nodes/distrisearch/files/version.ts'
import type { FileRequest } from '../../../nodes/distrisearch/messages/requests.ts'
import { indexFollows } from '../../../nodes/distrisearch/properties/index-follows.ts'
import { SearchCluster } from '../support/search-cluster.ts'

const bytes = Uint8Array.of(0, 128, 255)
const hash = sha256Of(bytes)

function upload(path: string, text: string, name: string, revision?: number): FileRequest {
  const content = { type: 'txt', sizeBytes: 3, modifiedMs: 0, hash, pieces: [hash], pieceBytes: 3, text }
  return { type: 'STORE FILE', file: { node: 'pc', path, upload: name, content, ...(revision && { revision }) } }
}

const piece = (name: string): FileRequest => ({ type: 'STORE PIECE', upload: name, hash, bytes })
const remove = (path: string, name: string): FileRequest => ({
  type: 'STORE FILE',
  file: { node: 'pc', path, upload: name, content: null },
})
const search = (words: string, isThorough = false): FileRequest => ({ type: 'SEARCH', words, limit: 10, isThorough })
const find = (path: string): FileRequest => ({ type: 'FIND FILE', node: 'pc', path })
const fetch = (name: string): FileRequest => ({ type: 'FETCH PIECE', upload: name, hash })

describe('a file', () => {
  test('can be searched and downloaded in chunks from any node', () => {
    const cluster = new SearchCluster(5, [
      [100, 'n1', piece('u1')],
      [200, 'n2', upload('birds/petrel.txt', 'seen before the storm', 'u1')],
      [3_000, 'n3', search('"BEFORE the" stor*')],
      [300, 'n4', find('birds/petrel.txt')],
      [300, 'n5', fetch('u1')],
    ])
    const [stored, uploaded, searched, found, fetched] = cluster.answers(3_200)
    expect([stored!.status, uploaded!.status]).toEqual([200, 200])
    expect(searched!.hits).toMatchObject([{ node: 'pc', path: 'birds/petrel.txt', snippet: 'seen before the storm' }])
    expect(searched).toMatchObject({ isWhole: true, unanswered: [] })
    expect(found!.file).toMatchObject({ revision: 1, upload: 'u1' })
    expect(fetched!.bytes).toEqual(bytes)
  })

  test('is found only in its latest version, and its old chunks are deleted', () => {
    const cluster = new SearchCluster(5, [
      [100, 'n1', piece('u1')],
      [200, 'n1', upload('a', 'one', 'u1')],
      [300, 'n2', piece('u2')],
      [400, 'n2', upload('a', 'two', 'u2')],
      [600, 'n3', search('one', true)],
      [600, 'n3', search('two', true)],
      [600, 'n4', fetch('u1')],
    ])
    const answers = cluster.answers(800)
    expect(answers[4]!.hits).toEqual([])
    expect(answers[5]!.hits).toMatchObject([{ revision: 2 }])
    expect(answers[6]!.status).toBe(404)
  })

  test.each(['n1', 'n2', 'n3'])('is not served stale by %s after it missed the last update', (behind) => {
    // A read quorum of 1 stands in for a changing ring, in which two replicas can both be stale.
    const other = behind === 'n1' ? 'n2' : 'n1'
    const asked = [
      [100, other, upload('a', 'one', 'u1', 1)],
      [4_000, other, upload('a', 'two', 'u2', 2)],
      [5_100, behind, find('a')],
    ] as const
    const cluster = new SearchCluster(3, asked, { readQuorum: 1, repairEveryMs: 3_600_000, suspectAfterMs: 1_000 })
    cluster.world.rule(({ from, to, atMs, message }) => {
      const isCutOff = atMs > 200 && atMs < 5_000 && from !== to && [from, to].includes(behind)
      return isCutOff || (atMs > 200 && to === behind && message.type === 'storage/Store') ? 'drop' : 'pass'
    })
    const [, changed, found] = cluster.answers(7_000)
    expect(changed!.status).toBe(200)
    expect(found!.file).toMatchObject({ upload: 'u2' })
  })

  test('stays deleted when an older version arrives late', () => {
    const cluster = new SearchCluster(5, [
      [100, 'n1', upload('a', 'one', 'u1', 1)],
      [200, 'n2', remove('a', 'u2')],
      [300, 'n3', upload('a', 'one', 'u1', 1)],
      [400, 'n4', search('one')],
      [400, 'n4', find('a')],
    ])
    const [, removed, late, searched, found] = cluster.answers(600)
    expect([removed!.status, late!.status, found!.status]).toEqual([200, 409, 404])
    expect(searched!.hits).toEqual([])
  })

  test('is rejected when a chunk does not match its hash', () => {
    const wrong: FileRequest = { type: 'STORE PIECE', upload: 'u1', hash: hash.replace(/./g, '0'), bytes }
    expect(new SearchCluster(3, [[100, 'n1', wrong]]).answers(200)[0]).toMatchObject({ status: 400 })
  })
})

describe('a search', () => {
  const files = ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h']
  const uploads = files.map((path, place) => [100 + place, 'n1', upload(path, 'same', path)] as const)
  const paths = (hits: readonly { readonly path: string }[] = []) => hits.map(({ path }) => path).sort()

  test('finds everything while one node of five is dead', () => {
    const cluster = new SearchCluster(5, [
      ...uploads,
      [1_000, 'n1', search('same')],
      [1_000, 'n2', search('same', true)],
    ])
    cluster.world.run(990)
    cluster.world.inject({ kind: 'kill', node: 'n5' })
    const answers = cluster.answers(2_500)
    for (const { hits, isWhole } of answers.slice(-2)) {
      expect(paths(hits)).toEqual(files)
      expect(isWhole).toBe(true)
    }
  })

  test('stops waiting for a live but unresponsive member after a few timeouts', () => {
    const searches = Array.from({ length: 40 }, (_, place) => [1_000 + 150 * place, 'n1', search('same')] as const)
    const cluster = new SearchCluster(5, [...uploads, ...searches], { retryMs: 100 })
    const askedMs: number[] = []
    cluster.world.rule(({ message, to }) => {
      if (message.type !== 'Count' || to !== 'n5') return 'pass'
      askedMs.push(cluster.world.nowMs)
      return 'drop'
    })
    const answers = cluster.answers(7_500).slice(uploads.length)
    expect(answers.map(({ hits, isWhole }) => [paths(hits), isWhole])).toEqual(searches.map(() => [files, true]))
    // Three failures open the circuit, followed by a probe every two seconds.
    const pausesMs = askedMs.slice(1).map((atMs, place) => atMs - askedMs[place]!)
    expect(pausesMs.filter((pauseMs) => pauseMs < 2_000)).toHaveLength(2)
    expect(askedMs.length).toBe(5)
  })

  test('lists the unresponsive nodes when its result is incomplete', () => {
    const cluster = new SearchCluster(5, [...uploads, [1_000, 'n1', search('same')]])
    cluster.world.run(990)
    for (const node of ['n3', 'n4', 'n5']) cluster.world.inject({ kind: 'kill', node })
    const answer = cluster.answers(3_000).at(-1)!
    expect(answer).toMatchObject({ status: 200, isWhole: false })
    expect(answer.unanswered!.length).toBeGreaterThan(0)
  })

  test('is complete while a restarted node rebuilds its index', () => {
    const long = files.map((path, place) => [100 + place, 'n1', upload(path, 'same '.repeat(20_000), path)] as const)
    // The first search arrives as the rebuild starts, and the second after it has finished.
    const searches = [3_000.5, 3_500].map((atMs) => [atMs, 'n2', search('same')] as const)
    const cluster = new SearchCluster(3, [...long, ...searches])
    cluster.world.run(2_000)
    cluster.world.inject({ kind: 'kill', node: 'n2', restartAfterMs: 1_000 })
    const answers = cluster.answers(4_000).slice(files.length)
    expect(answers.map(({ hits, isWhole }) => [paths(hits), isWhole])).toEqual(searches.map(() => [files, true]))
    expect(answers.map(({ unanswered }) => unanswered)).toEqual([['n2'], []])
  })

  test('contacts only a fifth of the nodes with five copies of a record and one token each', () => {
    const options = { tokens: 1, gossipEveryMs: 400 }
    const cluster = new SearchCluster(30, [[3_000, 'n1', search('same')]], options)
    const asked = new Set<string>()
    cluster.world.rule(({ message, to }) => {
      if (message.type === 'Count') asked.add(to)
      return 'pass'
    })
    expect(cluster.answers(3_200)[0]).toMatchObject({ isWhole: true })
    expect(asked.size).toBeLessThanOrEqual(6)
    expect(asked.size).toBeGreaterThanOrEqual(5)
  })
})

describe('the index consistency check', () => {
  test('detects a file missing from the index and a file that exists only in the index', () => {
    const cluster = new SearchCluster(3, [
      [100, 'n1', piece('u1')],
      [200, 'n1', upload('a', 'one', 'u1')],
    ])
    cluster.answers(500)
    const { nodes } = cluster.world
    const missing = () => indexFollows.check({ nowMs: 500, nodes, node: () => undefined }, [], undefined)
    expect(missing()).toBeUndefined()

    const { files } = cluster.state('n2')
    const [position, file] = [...files][0]!
    files.delete(position)
    expect(missing()).toMatch(/^n2 holds .* and does not find it$/)
    files.set(position, file).set('elsewhere', file)
    expect(missing()).toBe('n2 finds files that it does not hold')
  })
})
