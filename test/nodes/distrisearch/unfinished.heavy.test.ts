import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { sha256Of } from '../../../nodes/distrisearch/files/version.ts'
import type { FileRequest } from '../../../nodes/distrisearch/messages/requests.ts'
import { SearchCluster } from '../support/search-cluster.ts'

const pieces = [1, 2, 3].map((byte) => Uint8Array.of(byte))
const hashes = pieces.map(sha256Of)
const store = (piece: number): FileRequest => ({
  type: 'STORE PIECE',
  upload: 'u',
  hash: hashes[piece]!,
  bytes: pieces[piece]!,
})
const content = {
  type: 'txt',
  sizeBytes: 3,
  modifiedMs: 0,
  hash: hashes[0]!,
  pieces: hashes,
  pieceBytes: 1,
  text: 'wren',
}
const file: FileRequest = { type: 'STORE FILE', file: { node: 'pc', path: 'a', upload: 'u', content } }
const find: FileRequest = { type: 'FIND FILE', node: 'pc', path: 'a' }
const fetched = hashes.map((hash): FileRequest => ({ type: 'FETCH PIECE', upload: 'u', hash }))

const FORGET_MS = 600
const END_MS = 6_000

/** Uploads three chunks and then the file at the given times, and returns their final statuses. */
function upload(...atMs: readonly number[]) {
  const steps = atMs.map((ms, place) => [ms, 'n1', place < 3 ? store(place) : file] as const)
  const asked = [...steps, ...[find, ...fetched].map((request) => [END_MS, 'n2', request] as const)]
  const cluster = new SearchCluster(5, asked, { collectAfterMs: 400, repairEveryMs: 200 }, 1, FORGET_MS)
  const statuses = cluster.answers(END_MS + 500).map(({ status }) => status)
  return { stored: statuses[3], found: statuses.at(-4), pieces: statuses.slice(-3) }
}

describe('an upload', () => {
  test('that is abandoned has its chunks deleted and is rejected if it resumes', () => {
    expect(upload(100, 110, 120, 5_000)).toEqual({ stored: 409, found: 404, pieces: [404, 404, 404] })
  })

  test('that finishes in time is kept', () => {
    expect(upload(100, 200, 300, 500)).toEqual({ stored: 200, found: 200, pieces: [200, 200, 200] })
  })

  test('that has finished is kept while the search for its file gets no answers', () => {
    const steps = [store(0), store(1), store(2), file].map(
      (request, place) => [100 + 50 * place, 'n1', request] as const,
    )
    const asked = [...steps, ...fetched.map((request) => [END_MS, 'n2', request] as const)]
    const cluster = new SearchCluster(5, asked, { collectAfterMs: 400, requestTimeoutMs: 100 }, 1, FORGET_MS)
    cluster.world.rule(({ message }) => (message.type === 'Look' ? 'drop' : 'pass'))
    expect(cluster.answers(END_MS + 500).map(({ status }) => status)).toEqual(asked.map(() => 200))
  })

  test('is either stored intact or rejected, however late it finishes', async () => {
    const stored = new Set<unknown>()
    await fc.assert(
      fc.property(fc.integer({ min: 600, max: 2_600 }), (lateMs) => {
        const outcome = upload(100, 110, 120, lateMs)
        stored.add(outcome.stored)
        const isWhole = outcome.found === 200 && outcome.pieces.every((status) => status === 200)
        expect(outcome.stored === 200 ? isWhole : outcome.found === 404).toBe(true)
      }),
      { seed: 2, numRuns: 25 },
    )
    expect([...stored].sort()).toEqual([200, 409])
  })
})
