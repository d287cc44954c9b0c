import fc from 'fast-check'
import { expect, test } from 'vitest'
import { nodeStream, randomStream } from '../../../sim/random/random.ts'

test('the stream of a node gives the numbers of seedrandom, under any names', () => {
  const name = fc.string({ unit: 'binary' })
  fc.assert(
    fc.property(fc.maxSafeNat(), name, fc.array(name, { maxLength: 3 }), (seed, word, names) => {
      const [own, theirs] = [nodeStream, randomStream].map((open) => {
        const stream = names.reduce((outer, inner) => outer.named(inner), open(seed, word))
        return Array.from({ length: 10 }, stream.float)
      })
      expect(own).toEqual(theirs)
    }),
    { seed: 1 },
  )
})
