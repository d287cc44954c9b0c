import type { PlainData } from '../../sim/machine/machine.ts'
import { crc32 } from '../../sim/encoding/checksum.ts'
import { encodeEntries, encodeHead, encodePlain } from '../../sim/encoding/encoding.ts'
import { slabBytes } from '../../sim/encoding/slab.ts'
import { HEADER_BYTES } from './atomic-file.ts'

/** Entries that follow each other in the file, behind what comes before them. */
interface Part<Value> {
  readonly head: Uint8Array
  readonly keys: readonly Value[]
  readonly values: readonly Value[]
}

/**
 * The bytes that `fileImage` gives for a record, made in slices: first encoded, then, as the checksum in front is known,
 * put together. Plain data, to be kept in a machine's state meanwhile.
 */
export interface SlicedImage<Value extends PlainData = PlainData> {
  readonly parts: readonly Part<Value>[]
  /** What is encoded next. */
  part: number
  entry: number
  readonly pieces: Uint8Array[]
  length: number
  checksum: number
  /** The file, as far as it is put together; null until all is encoded. */
  bytes: Uint8Array | null
  joinedPieces: number
  joinedBytes: number
}

/**
 * Of the record as it is now. A map in one of its fields is encoded in slices and may change meanwhile, as its keys and
 * values are held on to: values must be replaced, never changed. All else is encoded at once.
 */
export function beginImage(record: { readonly [field: string]: PlainData }): SlicedImage {
  const fields = Object.keys(record).sort()
  const parts: Part<PlainData>[] = [{ head: encodeHead('object', fields.length), keys: [], values: [] }]
  for (const field of fields) {
    const value = record[field]
    parts.push({ head: encodePlain(field), keys: [], values: [] })
    parts.push(
      value instanceof Map
        ? { head: encodeHead('map', value.size), keys: [...value.keys()], values: [...value.values()] }
        : { head: encodePlain(value), keys: [], values: [] },
    )
  }
  return {
    parts,
    part: 0,
    entry: 0,
    pieces: [],
    length: 0,
    checksum: 0,
    bytes: null,
    joinedPieces: 0,
    joinedBytes: 0,
  }
}

/** Encodes about so many bytes more, one entry beyond them at most. True once all is encoded. */
export function encodeSlice(image: SlicedImage, sliceBytes: number): boolean {
  const { parts } = image
  const enough = image.length + sliceBytes
  while (image.part < parts.length && image.length < enough) {
    const { head, keys, values } = parts[image.part]!
    if (image.entry === 0) add(image, head)
    if (keys.length === 0) {
      image.part++
      continue
    }
    const { bytes, end } = encodeEntries(keys, values, image.entry, enough - image.length)
    add(image, bytes)
    image.entry = end
    if (end === keys.length) {
      image.part++
      image.entry = 0
    }
  }
  return image.part === parts.length
}

function add(image: SlicedImage, piece: Uint8Array): void {
  if (piece.length === 0) return
  image.pieces.push(piece)
  image.length += piece.length
  image.checksum = crc32(piece, 0, piece.length, image.checksum)
}

/** Once all is encoded: the next bytes of the file, about so many; none where it is whole. */
export function joinSlice(image: SlicedImage, sliceBytes: number): Uint8Array {
  const from = image.joinedBytes
  if (image.bytes === null) {
    image.bytes = slabBytes(HEADER_BYTES + image.length)
    new DataView(image.bytes.buffer, image.bytes.byteOffset).setUint32(0, image.checksum)
    image.joinedBytes = HEADER_BYTES
  }
  while (image.joinedPieces < image.pieces.length && image.joinedBytes - from < sliceBytes) {
    const piece = image.pieces[image.joinedPieces++]!
    image.bytes.set(piece, image.joinedBytes)
    image.joinedBytes += piece.length
  }
  return image.bytes.subarray(from, image.joinedBytes)
}
