import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'

const page = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')

test('the README leads to both pipelines, and to a command that starts a system', () => {
  expect(page('README.md')).toContain('(systems/pipeline/README.md)')
  expect(page('README.md')).toMatch(/petrel up \w/)
  for (const text of ['(../coffee-shop/README.md)', '(../bike-rides/README.md)', 'petrel run coffee-shop'])
    expect(page('systems/pipeline/README.md')).toContain(text)
})
