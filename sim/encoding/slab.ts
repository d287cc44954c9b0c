const SLAB_BYTES = 65_536
const MAX_POOLED_BYTES = SLAB_BYTES / 8

const slab = { buffer: new ArrayBuffer(SLAB_BYTES), usedBytes: 0 }

/**
 * Allocates zeroed bytes. Small arrays share a buffer, because allocating one each would dominate their cost. Do not
 * pass the result to user code, which may assume that `buffer` holds nothing else.
 */
export function slabBytes(length: number): Uint8Array {
  if (length > MAX_POOLED_BYTES) return new Uint8Array(length)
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
