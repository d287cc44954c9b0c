import { join } from 'node:path'
import { expect, test } from 'vitest'
import { baselineText, withAccepted } from '../../../service-checks/search/baseline.ts'
import { project } from '../../nodejs/support/programs.ts'

function knownWith(text: string, name = 'shop', file = 'test/a.mjs'): unknown {
  const folder = project({ 'petrel-baseline.json': text, [file]: '' })
  return withAccepted({ known: ['own'] }, name, join(folder, file)).known
}

const TEXT = baselineText({ 'test/a.mjs': { shop: ['race: b', 'race: a'], empty: [] } })

test('a check gets only its own entries of the baseline, also from a file that an editor has converted', () => {
  expect(knownWith(`\uFEFF${TEXT.replaceAll('\n', '\r\n')}`)).toEqual(['own', 'race: a', 'race: b'])
  expect([knownWith(TEXT, 'constructor'), knownWith(TEXT, 'shop', 'test/b.mjs')]).toEqual([['own'], ['own']])
  expect(TEXT).not.toContain('empty')
})

test.each([
  [`<<<<<<< ours\n${TEXT}`, 'is not JSON'],
  ['null', 'is not a baseline'],
  ['{ "schema": 1, "accepted": { "a": { "shop": "race" } } }', 'must list strings'],
])('a damaged baseline is refused with its path: %j', (text, reason) => {
  expect(() => knownWith(text)).toThrow(`petrel-baseline.json ${reason}`)
})
