import type { PlainData } from '../../sim/machine/machine.ts'
import { crc32 } from '../../sim/encoding/checksum.ts'
import { encodeEntries, encodeHead, encodePlain } from '../../sim/encoding/encoding.ts'
import { slabBytes } from '../../sim/encoding/slab.ts'
import { HEADER_BYTES } from './atomic-file.ts'

/** A section of the file: encoded leading bytes, followed by any map entries still to be encoded. */
interface Part<Value> {
  readonly head: Uint8Array
  readonly keys: readonly Value[]
  readonly values: readonly Value[]
}

/**
 * An incremental version of `fileImage`. The data is first encoded in slices, and then assembled in slices once the
 * leading checksum is known. It is plain data, so it can be kept in a machine's state.
 */
export interface SlicedImage<Value extends PlainData = PlainData> {
  readonly parts: readonly Part<Value>[]
  /** The next part and map entry to encode. */
  part: number
  entry: number
  readonly pieces: Uint8Array[]
  length: number
  checksum: number
  /** The partly assembled file. Null until encoding is complete. */
  bytes: Uint8Array | null
  joinedPieces: number
  joinedBytes: number
}

/**
 * Starts an image of the record's current contents. Maps in its first `levels` levels of fields are copied shallowly and
 * encoded later, so their values may be replaced but not mutated meanwhile. Everything else is encoded immediately.
 */
export function beginImage(record: PlainData, levels = 1): SlicedImage {
  const parts = partsOf(record, levels)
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

function partsOf(value: PlainData, levels: number): readonly Part<PlainData>[] {
  if (value instanceof Map)
    return [{ head: encodeHead('map', value.size), keys: [...value.keys()], values: [...value.values()] }]
  const isRecord = typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype
  if (levels === 0 || !isRecord) return [{ head: encodePlain(value), keys: [], values: [] }]
  const record = value as { readonly [field: string]: PlainData }
  const fields = Object.keys(record).sort()
  return [
    { head: encodeHead('object', fields.length), keys: [], values: [] },
    ...fields.flatMap((field) => [...partsOf(field, 0), ...partsOf(record[field], levels - 1)]),
  ]
}

/** Encodes another `sliceBytes`, overshooting by at most one entry. Returns true when finished. */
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

/** After encoding, returns about `sliceBytes` more of the file, or an empty array at the end. */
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
