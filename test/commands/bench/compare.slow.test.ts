import { mkdirSync, writeFileSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { describe, expect, test } from 'vitest'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { spawnSync } from '../../support/child-process.ts'

const COMPARE = resolve(import.meta.dirname, '../../../dist/bench/compare/compare.js')

/** Compares fake clones, each with the given source as its CLI. */
function compare(clones: Readonly<Record<string, string>>, words: readonly string[]) {
  const cwd = temporaryFolder()
  for (const [name, program] of Object.entries(clones)) {
    mkdirSync(join(cwd, name, 'dist'), { recursive: true })
    writeFileSync(join(cwd, name, 'dist', 'cli.js'), program)
  }
  return spawnSync(process.execPath, [COMPARE, ...words], { cwd, encoding: 'utf8' })
}

function reporting(runsPerSecond: number): string {
  const figures = [
    { name: 'runs', value: runsPerSecond, unit: 'runs/s' },
    { name: 'heap', value: 50, unit: 'MiB' },
  ]
  return `process.stdout.write(${JSON.stringify(JSON.stringify({ figures }))})`
}

describe('comparing the speed of clones', () => {
  test('reports rates relative to the first clone and ignores other results', () => {
    const { status, stdout } = compare({ old: reporting(80), new: reporting(100) }, ['--rounds', '2', 'old', 'new'])
    expect({ status, stdout }).toEqual({ status: 0, stdout: 'runs: new is 1.25 times old (1.25 to 1.25)\n' })
  })

  test('exits without a result as soon as one benchmark fails', () => {
    const clones = { old: 'setInterval(() => {}, 1000)', new: 'throw new Error("no such benchmark")' }
    const { status, stdout, stderr } = compare(clones, ['old', 'new'])
    expect({ status, stdout }).toEqual({ status: 1, stdout: '' })
    expect(stderr).toContain('no such benchmark')
  })

  test.each([
    [['old'], 'Pass at least two clones'],
    [['old', 'other'], 'other is not built'],
    [['--rounds', '0', 'old', 'old'], '--rounds must be a whole number'],
    [['--only', 'sweep-scaling', 'old', 'old'], '--only must be one of'],
  ])('refuses %j', (words, reason) => {
    const { status, stderr } = compare({ old: reporting(80) }, words)
    expect(status).toBe(64)
    expect(stderr).toContain(reason)
  })
})
