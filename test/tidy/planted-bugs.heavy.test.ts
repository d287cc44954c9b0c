import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { ROOT } from '../support/compiler.ts'
import { importsOf } from './imports.ts'
import { parse, projectFiles } from './source.ts'

const isBugModule = (path: string): boolean => /^nodes\/.*\/bugs\//.test(path)

/** Every chain of static imports that leads from one of the files to a planted bug. */
function chainsToBugs(entries: readonly string[]): readonly string[] {
  const chains = new Map(entries.map((path) => [path, path]))
  for (const [path, chain] of chains) {
    if (isBugModule(path)) continue
    const source = parse(path, readFileSync(join(ROOT, path), 'utf8'))
    for (const { target, dynamic } of importsOf(source)) {
      if (target?.endsWith('.ts') && !dynamic && !chains.has(target)) chains.set(target, `${chain} → ${target}`)
    }
  }
  return [...chains].filter(([path]) => isBugModule(path)).map(([, chain]) => chain)
}

test('machines, applications and the commands that start servers import no planted bug', () => {
  const files = projectFiles(['nodes', 'apps', 'commands/cluster', 'commands/pipeline'], /\.ts$/)
  expect(files).toContain('nodes/raft/server.ts')
  expect(chainsToBugs(['cli.ts', 'runner/runtime/index.ts', ...files.filter((path) => !isBugModule(path))])).toEqual([])
})

test('a scenario does import its planted bugs', () => {
  expect(chainsToBugs(['scenarios/replicated-data.ts'])).toEqual([
    'scenarios/replicated-data.ts → nodes/replicated-data/bugs/index.ts',
  ])
})
