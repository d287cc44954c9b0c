const POLYNOMIAL = 0xedb88320
/** Slicing-by-8 tables. Entry `256 * n + byte` is the CRC of `byte` followed by `n` zero bytes. */
const TABLES = new Int32Array(8 * 256)
for (let byte = 0; byte < 256; byte++) {
  let rest = byte
  for (let bit = 0; bit < 8; bit++) rest = (rest >>> 1) ^ (rest & 1 ? POLYNOMIAL : 0)
  TABLES[byte] = rest
}
for (let place = 256; place < TABLES.length; place++) {
  const before = TABLES[place - 256]!
  TABLES[place] = (before >>> 8) ^ TABLES[before & 0xff]!
}

/**
 * The CRC-32 (ISO-HDLC, as in Ethernet and zip) of a range of bytes, from 0 to 2^32 − 1. To checksum incrementally,
 * pass the result for the preceding bytes as `before`.
 */
export function crc32(bytes: Uint8Array, from = 0, to = bytes.length, before = 0): number {
  let rest = ~before
  let index = from
  // Processing eight bytes per iteration is three times as fast.
  for (; index + 8 <= to; index += 8) {
    rest ^= bytes[index]! | (bytes[index + 1]! << 8) | (bytes[index + 2]! << 16) | (bytes[index + 3]! << 24)
    rest =
      TABLES[1792 + (rest & 0xff)]! ^
      TABLES[1536 + ((rest >>> 8) & 0xff)]! ^
      TABLES[1280 + ((rest >>> 16) & 0xff)]! ^
      TABLES[1024 + (rest >>> 24)]! ^
      TABLES[768 + bytes[index + 4]!]! ^
      TABLES[512 + bytes[index + 5]!]! ^
      TABLES[256 + bytes[index + 6]!]! ^
      TABLES[bytes[index + 7]!]!
  }
  for (; index < to; index++) rest = TABLES[(rest ^ bytes[index]!) & 0xff]! ^ (rest >>> 8)
  return ~rest >>> 0
}

/**
 * Finds the one byte, among `length`, whose change would alter their CRC-32 by `difference` (the two checksums,
 * combined with XOR). A CRC is linear, so running it backwards from the difference leads to that byte.
 */
export function findChangedByte(
  difference: number,
  length: number,
): { readonly index: number; readonly bits: number } | undefined {
  let rest = difference | 0
  for (let index = length - 1; index >= 0 && rest !== 0; index--) {
    for (let bit = 0; bit < 8; bit++) rest = rest < 0 ? ((rest ^ POLYNOMIAL) << 1) | 1 : rest << 1
    if (rest >>> 8 === 0) return { index, bits: rest }
  }
  return undefined
}
