import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { compileFindings, createWorkspace } from '../../docs/workspace.ts'
import { ROOT } from '../../support/compiler.ts'

const FOLDER = join(ROOT, 'scenarios', 'lessons')

const entryOf = (path: string): string =>
  /(?:coffee-shop|bike-rides|search)-cluster/.test(path) ? 'petrel/lessons' : 'petrel'

test('every lesson compiles with imports from the package alone, so teachers can copy it', () => {
  const copies = readdirSync(FOLDER)
    .filter((name) => /^\d/.test(name))
    .map((fileName) => {
      const own = readFileSync(join(FOLDER, fileName), 'utf8')
      const code = `${own.replace(/from '(\.[^']*)'/g, (_, path: string) => `from '${entryOf(path)}'`)}\nexport default lesson\n`
      return { language: 'ts', options: [], fileName, code, line: 1 }
    })
  expect(copies.length).toBeGreaterThan(5)
  const workspace = createWorkspace(copies)
  try {
    expect(compileFindings(workspace, copies)).toEqual([])
  } finally {
    workspace.remove()
  }
})
