import { expect, test } from 'vitest'
import { patternOf, queryOf } from '../../../nodes/full-text/query.ts'
import { snippetOf } from '../../../nodes/full-text/snippet.ts'

/** The snippet with its highlights in brackets. */
function shown(text: string, words: string): string {
  const { snippet, marked } = snippetOf(text, queryOf(words).terms.map(patternOf))
  return [...marked].reverse().reduce((all, [from, to]) => {
    return `${all.slice(0, from)}[${all.slice(from, to)}]${all.slice(to)}`
  }, snippet)
}

test('a short text is shown whole, on one line', () => {
  expect(shown('  The\n\tCafé <b>is</b> open ', 'cafe open')).toBe('The [Café] <b>is</b> [open]')
})

test('a long text is cut at word boundaries around the most matches', () => {
  const filling = 'nothing to see here, '.repeat(30)
  const text = `A lone cat. ${filling}The cat sat on a red mat. ${filling}`
  const snippet = shown(text, 'cat "red mat"')
  expect(snippet).toContain('The [cat] sat on a [red mat].')
  expect(snippet.length).toBeLessThan(210)
  expect(text).toContain(snippet.replaceAll(/[[\]]/g, ''))
})

test('a text without matches is shown from its start', () => {
  expect(shown('Dear all, '.repeat(50), 'budget')).toMatch(/^Dear all, .*all,$/)
})

test('adjacent or overlapping highlights are merged', () => {
  expect(shown('the red mat', '"the red" "red mat" mat*')).toBe('[the red mat]')
})

test('no character is cut in half', () => {
  expect(shown('🐧'.repeat(500), 'penguin')).toBe('🐧'.repeat(100))
  expect(shown(`.${'🐧'.repeat(500)}`, 'penguin')).toBe(`.${'🐧'.repeat(99)}`)
})
