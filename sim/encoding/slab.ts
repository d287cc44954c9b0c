const SLAB_BYTES = 65_536
const MOST_BYTES = SLAB_BYTES / 8

const slab = { buffer: new ArrayBuffer(SLAB_BYTES), usedBytes: 0 }

/**
 * So many zeros. Few are cut from a buffer that they share with others, as one of their own costs more than most that is
 * done with them. Not for bytes that users get: they may take `buffer` for the same.
 */
export function slabBytes(length: number): Uint8Array {
  if (length > MOST_BYTES) return new Uint8Array(length)
  if (slab.usedBytes + length > SLAB_BYTES) {
    slab.buffer = new ArrayBuffer(SLAB_BYTES)
    slab.usedBytes = 0
  }
  slab.usedBytes += length
  return new Uint8Array(slab.buffer, slab.usedBytes - length, length)
}

export function slabCopy(bytes: Uint8Array): Uint8Array {
  const copy = slabBytes(bytes.length)
  copy.set(bytes)
  return copy
}
