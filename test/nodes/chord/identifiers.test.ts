import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { sha1Identifier } from '../../../nodes/chord/messages/hash.ts'
import { distance, isBetween, isWithin, powerOfTwo } from '../../../nodes/chord/messages/identifiers.ts'

const SIZE = 16
const place = fc.integer({ min: 0, max: SIZE - 1 })

/** The positions passed clockwise after `from`, up to and including `to`. Equal ends give a full circle. */
function walk(from: number, to: number): number[] {
  const met: number[] = []
  let at = from
  do {
    at = (at + 1) % SIZE
    met.push(at)
  } while (at !== to)
  return met
}

describe('ring identifiers', () => {
  test('have intervals and distances that match a clockwise walk', async () => {
    await fc.assert(
      fc.property(place, place, place, (from, id, to) => {
        const met = walk(from, to)
        expect(isWithin(from, id, to)).toBe(met.includes(id))
        expect(isBetween(from, id, to)).toBe(id !== to && met.includes(id))
        expect(distance(from, to, SIZE) || SIZE).toBe(met.length)
      }),
      { seed: 1, numRuns: 500 },
    )
  })

  test('are the leading bits of SHA-1', () => {
    // SHA-1 of "abc" is a9993e36 4706816a … (FIPS 180-4).
    expect(sha1Identifier(32)('abc')).toBe(0xa9993e36)
    expect(sha1Identifier(8)('abc')).toBe(0xa9)
    expect(sha1Identifier(32, 'a')('bc')).toBe(0xa9993e36)
    expect(powerOfTwo(32)).toBe(0x100000000)
  })
})
