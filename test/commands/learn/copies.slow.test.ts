import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { compileFindings, createWorkspace } from '../../docs/workspace.ts'
import { ROOT } from '../../support/compiler.ts'

const FOLDER = join(ROOT, 'scenarios', 'lessons')
const SYSTEMS = readFileSync(join(ROOT, 'systems', 'systems.ts'), 'utf8')

/** Imports each name from the entry point that has it. */
function withPublicImports(source: string): string {
  return source.replaceAll(/import (type )?\{([^}]*)\} from '\.[^']*'/g, (_, keyword = '', list: string) => {
    const names = list.split(',').filter((name) => name.trim() !== '')
    const entryOf = (name: string): string =>
      SYSTEMS.includes(` ${name.trim().split(' ').at(-1)} }`) ? 'petrel/systems' : 'petrel'
    return names.map((name) => `import ${keyword}{${name}} from '${entryOf(name)}'`).join('\n')
  })
}

test('every lesson compiles with imports from the package alone, so teachers can copy it', () => {
  const copies = readdirSync(FOLDER)
    .filter((name) => /^\d/.test(name))
    .map((fileName) => {
      const own = readFileSync(join(FOLDER, fileName), 'utf8')
      const code = `${withPublicImports(own)}\nexport default lesson\n`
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
