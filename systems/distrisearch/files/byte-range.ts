/** An inclusive range of byte offsets. */
export interface ByteRange {
  readonly first: number
  readonly last: number
}

/**
 * Parses a `Range` header (RFC 9110, section 14). Returns null if it is unsatisfiable. Returns `all` if it is missing,
 * malformed, multi-part or in another unit, since a server may ignore it.
 */
export function rangeOf(header: string | undefined, sizeBytes: number): ByteRange | 'all' | null {
  const [, from = '', to = ''] = /^bytes=(\d*)-(\d*)$/.exec(header?.replaceAll(' ', '') ?? '') ?? []
  if (from === '' && to === '') return 'all'
  if (from === '') {
    const length = Math.min(Number(to), sizeBytes)
    return length === 0 ? null : { first: sizeBytes - length, last: sizeBytes - 1 }
  }
  const [first, last] = [Number(from), to === '' ? Infinity : Number(to)]
  if (last < first) return 'all'
  return first < sizeBytes ? { first, last: Math.min(last, sizeBytes - 1) } : null
}
