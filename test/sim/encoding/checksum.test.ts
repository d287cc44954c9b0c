import { crc32 as expected } from 'node:zlib'
import { expect, test } from 'vitest'
import { crc32 } from '../../../sim/encoding/checksum.ts'

test('crc32 matches the standard CRC-32 for any length, whole or incrementally', () => {
  for (let length = 0; length < 100; length++) {
    const bytes = Uint8Array.from({ length }, (_, place) => (place * 37 + length) & 255)
    expect(crc32(bytes)).toBe(expected(bytes))
    const middle = length >> 1
    expect(crc32(bytes, middle, length, crc32(bytes, 0, middle))).toBe(expected(bytes))
  }
})
