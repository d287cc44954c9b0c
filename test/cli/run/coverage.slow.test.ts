import { expect, test } from 'vitest'
import type { CodeCoverage } from '../../../reports/code-coverage.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { petrel, petrelJson } from '../support/petrel.ts'

const MACHINE = `import * as petrel from 'petrel'
export * from './helper.ts'
export const machine = (side: string): petrel.AnyMachine => ({
  start: (ctx) => {
    if (side === 'left') ctx.note('left')
    if (side === 'neither') throw new Error('an assertion')
    if (side === 'middle') {
      for (const name of side) ctx.note(name)
    }
    if (side !== '') ctx.note(side ?? 'unset')
    try {
      ctx.note('tried')
    } catch {
      ctx.note('caught')
    }
    return null
  },
  onMessage: () => undefined,
})
`
const CONFIG = `import { machine } from './machine.ts'
const scenario = (name: string) => ({
  name, about: '', defaults: { nodes: 1, clients: 1, operations: 0, durationMs: 100 }, calmAt: 0.5, evidence: 0,
  network: { latencyMs: [1, 2], loss: 0, duplication: 0 }, faults: { kinds: [] }, workload: () => [], properties: () => [],
  topology: () => ({ protocol: {}, nodes: [{ id: 'n1', role: 'server', machine: () => machine(name) }] }),
})
export default { scenarios: [scenario('left'), scenario('right')] }
`
const FILES = { 'machine.ts': MACHINE, 'helper.ts': 'export const one = 1\n', 'petrel.config.ts': CONFIG }

test("lists the branches of a user's machine that no worker of any scenario executed", () => {
  const folder = temporaryFolder(FILES)
  const flags = ['--runs', '16', '--jobs', '2', '--coverage-exclude', '*.config.ts']
  const { files } = petrelJson(folder, ['run', ...flags]).codeCoverage as CodeCoverage
  expect(files).toMatchObject([{ file: 'machine.ts', branches: { executed: 5, total: 10 } }])
  expect(files[0]!.missed.map(({ line, kind, isNested }) => [line, kind, isNested])).toEqual([
    [7, 'true', false],
    [8, 'loop', true],
    [10, 'false', false],
    [10, 'operand', false],
    [13, 'catch', false],
    [18, 'function', false],
  ])
  const { stdout } = petrel(folder, ['run', 'right', '--runs', '1', '--coverage'])
  expect(stdout).toMatch(/line 5 +never true +if \(side === 'left'\)/)
  expect(stdout).not.toContain('line 8')
})

test('a guard that always returns is never false, although the code before it sometimes throws', () => {
  const machine = `const check = (side: string) => { if (side === 'left') throw new Error('left') }
const guarded = (side: string) => {
  check(side)
  if (side !== '') return side
  return 'empty'
}
export const machine = (side: string) => ({
  start: () => { try { return guarded(side) } catch { return null } },
  onMessage: () => undefined,
})
`
  const folder = temporaryFolder({ ...FILES, 'machine.ts': machine })
  const { files } = petrelJson(folder, ['run', '--runs', '1', '--coverage-include', 'machine.ts'])
    .codeCoverage as CodeCoverage
  expect(files[0]!.missed).toContainEqual(expect.objectContaining({ line: 4, kind: 'false' }))
})

test('reports on the source files of a bundled system, without its bugs and properties, and changes no run', () => {
  const run = ['run', 'two-phase-commit', '--runs', '3']
  const { codeCoverage, traceHash } = petrelJson(temporaryFolder(), [...run, '--coverage'])
  const files = (codeCoverage as CodeCoverage).files.map(({ file }) => file)
  expect(files).toContain('nodes/two-phase-commit/coordinator.ts')
  expect(files.filter((file) => !/^nodes\/two-phase-commit\/[\w-]+\.ts$/.test(file))).toEqual([])
  expect([traceHash]).toEqual([expect.stringMatching(petrelJson(temporaryFolder(), run).traceHash)])
})
