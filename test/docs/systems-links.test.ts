import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { SYSTEM_NAMES } from '../../systems/index.ts'

const page = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')

test.each(SYSTEM_NAMES)('the README links to a first page of %s', (name) => {
  const path = `systems/${name}/README.md`
  expect(page('README.md')).toContain(`(${path})`)
  for (const text of [`petrel up ${name}`, '```mermaid', 'In the original design']) expect(page(path)).toContain(text)
})

test('the README leads to both pipelines, and to a command that starts a system', () => {
  expect(page('README.md')).toContain('(systems/pipeline/README.md)')
  expect(page('README.md')).toMatch(/petrel up \w/)
  for (const text of ['(../coffee-shop/README.md)', '(../bike-rides/README.md)', 'petrel run coffee-shop'])
    expect(page('systems/pipeline/README.md')).toContain(text)
})
