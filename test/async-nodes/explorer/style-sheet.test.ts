import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseStyleSheet, PROPERTIES } from '../../../async-nodes/explorer/page/style-sheet.ts'

// oxfmt-ignore
const PARTS = [
  '.a', '#b', 'p', '[c]', '*', '&', ':hover', ':not(', ':is(', ':where(', '::after', '\\', '\\31 ', '\\ffffff',
  '{', '}', '(', ')', ',', ' ', '>', ';', '"', '/*', '@layer ', '@media ', '@supports ', '@keyframes k',
  'display:none', 'visibility:visible', 'pointer-events:', '!important', 'color:red',
]

test('any text gives rules for the known properties only, and no error', async () => {
  const texts = fc.array(fc.constantFrom(...PARTS), { maxLength: 30, size: 'max' }).map((parts) => parts.join(''))
  await fc.assert(
    fc.property(texts, (text) => {
      const rules = [...parseStyleSheet(`${text}{display:none}`, () => true).values()].flat()
      for (const { property, priority } of rules) expect(PROPERTIES.includes(property) && priority >= 0).toBe(true)
    }),
    { numRuns: 300 },
  )
})

test('a rule that depends on the size of a container may show an element, but not hide one', () => {
  const sheet = parseStyleSheet('@container (width > 1px) { .a { display: none } .b { display: flex } }', () => true)
  expect([...sheet.keys()]).toEqual(['.b'])
})
