import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../support/compiler.ts'
import { LIBRARY, projectFiles } from '../tidy/source.ts'
import { FORWARDING_PAGES } from './pages.ts'

/** Pages named in reports, help and written files, with the first release. recipes.test.ts checks the anchors. */
const PRINTED_PAGES = [
  ['docs/check.md', '4450c0d'],
  ['docs/performance.md', '4450c0d'],
  ['docs/figures.md', 'eadc9f56'],
  ['docs/histories.md', 'eadc9f56'],
  ['docs/guides/queues-and-storage.md', '820a3b31'],
  ['docs/agents.md', 'f1dc213c'],
  ['docs/guides/journeys.md', 'f1dc213c'],
  ['docs/guides/recipes.md', 'f1dc213c'],
]

test.each(PRINTED_PAGES)('%s, which release %s prints, still exists', (page) => {
  expect(existsSync(join(ROOT, page))).toBe(true)
})

test('the source names only current pages', () => {
  const sources = projectFiles(LIBRARY, /\.(?:ts|c|h)$/).map((path) => readFileSync(join(ROOT, path), 'utf8'))
  const pages = sources.flatMap((source) => source.match(/\b(?:docs|contributing)\/[\w/-]+\.md/g) ?? [])
  expect(pages).toContain('docs/guides/recipes.md')
  expect(pages.filter((page) => FORWARDING_PAGES.includes(page) || !existsSync(join(ROOT, page)))).toEqual([])
})
