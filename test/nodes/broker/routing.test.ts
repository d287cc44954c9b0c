import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { fits } from '../../../nodes/broker/server/routing.ts'

const word = fc.constantFrom('a', 'b', '')
const part = fc.constantFrom('a', 'b', '*', '#')

/** A naive recursive definition of topic matching. */
function defined([first, ...rest]: readonly string[], words: readonly string[]): boolean {
  if (first === undefined) return words.length === 0
  if (first === '#')
    return words.length > 0 ? defined(rest, words) || defined([first, ...rest], words.slice(1)) : defined(rest, [])
  return words.length > 0 && (first === '*' || first === words[0]) && defined(rest, words.slice(1))
}

test('in a topic binding, * matches one word and # matches any number', async () => {
  await fc.assert(
    fc.property(fc.array(part, { maxLength: 6 }), fc.array(word, { maxLength: 6 }), (pattern, words) => {
      expect(fits(pattern, words)).toBe(defined(pattern, words))
    }),
    { seed: 5, numRuns: 1_000 },
  )
})
