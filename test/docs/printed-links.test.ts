import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../support/compiler.ts'
import { LIBRARY, projectFiles } from '../tidy/source.ts'

test('the source names only current pages', () => {
  const sources = projectFiles(LIBRARY, /\.(?:ts|c|h)$/).map((path) => readFileSync(join(ROOT, path), 'utf8'))
  const pages = sources.flatMap((source) => source.match(/\b(?:docs|contributing)\/[\w/-]+\.md/g) ?? [])
  expect(pages).toContain('docs/guides/recipes.md')
  expect(pages.filter((page) => !existsSync(join(ROOT, page)))).toEqual([])
})
