import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { ChunkDecoder } from '../../../runtime/text/chunk-decoder.ts'

function decoded(bytes: Buffer, cuts: readonly number[], encoding = 'utf-8'): string {
  const places = [4, ...cuts.map((cut) => 4 + (cut % Math.max(1, bytes.length)))].sort((one, other) => one - other)
  const reader = new ChunkDecoder(encoding)
  const text = [0, ...places].map((from, index) => reader.push(bytes.subarray(from, places[index])))
  return [...text, reader.end()].join('')
}

test('decoding does not depend on chunk boundaries', async () => {
  const text = 'name,price\nCafé,1\nä€𝒳日,2\n'
  const cuts = fc.array(fc.nat(100), { maxLength: 6 })
  await fc.assert(
    fc.property(cuts, (places) => {
      expect(decoded(Buffer.from(text), places)).toBe(text)
      expect(decoded(Buffer.from(`\ufeff${text}`), places)).toBe(text)
      expect(decoded(Buffer.from(`\ufeff${text}`, 'utf16le'), places, 'utf-16le')).toBe(`${text}`)
    }),
    { seed: 1, numRuns: 200 },
  )
})

test('invalid UTF-8 is reported with its line number, regardless of chunk boundaries', () => {
  const damaged = Buffer.concat([Buffer.from('name\nCafé\nx'), Buffer.of(0xff), Buffer.from('\nmore\n')])
  for (let cut = 0; cut < damaged.length; cut++)
    expect(() => decoded(damaged, [cut])).toThrow(
      expect.objectContaining({ line: 3, message: expect.stringMatching(/invalid UTF-8/) }),
    )
})
