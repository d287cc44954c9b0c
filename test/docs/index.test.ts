import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../support/compiler.ts'
import { projectFiles } from '../tidy/source.ts'

test("the manual's index links to every page", () => {
  const index = readFileSync(join(ROOT, 'docs/README.md'), 'utf8')
  const pages = projectFiles(['docs'], /\.md$/).map((path) => path.slice('docs/'.length))
  expect(pages.filter((page) => page !== 'README.md' && !index.includes(`](${page})`))).toEqual([])
})
