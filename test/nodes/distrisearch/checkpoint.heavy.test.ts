import { describe, expect, test } from 'vitest'
import { sha256Of } from '../../../nodes/distrisearch/files/version.ts'
import type { FileAnswer, FileRequest } from '../../../nodes/distrisearch/messages/requests.ts'
import { SearchCluster } from '../support/search-cluster.ts'

const bytes = Uint8Array.of(0, 128, 255)
const hash = sha256Of(bytes)

const storePiece = (upload: string): FileRequest => ({ type: 'STORE PIECE', upload, hash, bytes })
function storeFile(path: string, upload: string): FileRequest {
  const content = { type: 'txt', sizeBytes: 3, modifiedMs: 0, hash, pieces: [hash], pieceBytes: 3, text: 'wren' }
  return { type: 'STORE FILE', file: { node: 'pc', path, upload, content } }
}
type Asked = readonly [atMs: number, node: string, request: FileRequest]
/** More files than fit in one response. */
const uploads = Array.from({ length: 120 }, (_, place) => `u${place}`)
const stored: readonly Asked[] = uploads.flatMap((upload, place) => [
  [100 + place, 'n1', storePiece(upload)],
  [150 + place, 'n2', storeFile(`${upload}.txt`, upload)],
])

/** Responses to extra requests on a five-node cluster with these files. Checkpoint ids repeat between calls. */
function answersTo(...asked: readonly Asked[]): readonly FileAnswer[] {
  const options = { largeValueBytes: 2, collectAfterMs: 100, suspectAfterMs: 600, gossipEveryMs: 100 }
  const cluster = new SearchCluster(5, [...stored, ...asked], options)
  return cluster.answers(4_000).slice(stored.length)
}

describe('a checkpoint', () => {
  const changes: readonly Asked[] = [
    [400, 'n3', { type: 'TAKE CHECKPOINT' }],
    [500, 'n1', { type: 'STORE FILE', file: { node: 'pc', path: 'u1.txt', upload: 'gone', content: null } }],
    [500, 'n1', storePiece('later')],
    [550, 'n1', storeFile('u2.txt', 'later')],
  ]

  test('is unaffected by later changes and can be read from any node', () => {
    const checkpoint = answersTo(...changes)[0]!.checkpoint!
    const files = (after: string): FileRequest => ({ type: 'CHECKPOINT FILES', checkpoint, after })
    const piece = (upload: string): FileRequest => ({ type: 'CHECKPOINT PIECE', checkpoint, upload, hash })
    const [, , , , first, replaced, present, later, unknown] = answersTo(
      ...changes,
      [1_500, 'n5', files('')],
      [1_500, 'n4', piece('u1')],
      [1_500, 'n4', { type: 'FETCH PIECE', upload: 'u1', hash }],
      [1_500, 'n4', piece('later')],
      [1_500, 'n4', { type: 'CHECKPOINT FILES', checkpoint: checkpoint + 1, after: '' }],
    )
    expect(replaced!.bytes).toEqual(bytes)
    expect([present!.status, later!.status, unknown!.status]).toEqual([404, 404, 503])
    const rest = answersTo(...changes, [1_500, 'n2', files(first!.next!)]).at(-1)!
    const all = [...first!.files!, ...rest.files!].map(({ upload }) => upload)
    expect(all.sort()).toEqual([...uploads].sort())
    expect(rest.next).toBeUndefined()
  })
})
