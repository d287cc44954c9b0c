import { describe, expect, test } from 'vitest'
import { execFileSync } from '../../support/child-process.ts'

const BALLAST_BYTES = 16_000_000
const built = (path: string) => JSON.stringify(new URL(`../../../dist/${path}`, import.meta.url).href)

/**
 * Returns the fraction of a plan's ballast that survives two minor GCs after the run. `check` is the source of a
 * property's check function.
 */
function shareLeft(check: string): number {
  const program = `
    import { always } from ${built('checks/property.js')}
    import { planRun } from ${built('explore/plan/plan-run.js')}
    import { executeRun } from ${built('explore/run/run.js')}
    import { raftKv } from ${built('scenarios/raft-kv.js')}

    const properties = (settings) => [...raftKv.properties(settings), always('it looks', ${check})]
    const scenario = { ...raftKv, properties }
    const settings = { ...raftKv.defaults, operations: 30, durationMs: 2000 }
    function run(ballast) {
      executeRun(scenario, { ...planRun(scenario, 1, settings), ballast: new Array(ballast / 8) }, { recordFates: true })
    }
    // What V8 remembers of the first calls of a function is no matter here.
    for (let warmUp = 0; warmUp < 20; warmUp++) run(0)
    gc()
    const before = process.memoryUsage().heapUsed
    run(${BALLAST_BYTES})
    gc({ type: 'minor' })
    gc({ type: 'minor' })
    console.log(process.memoryUsage().heapUsed - before)`
  // Disable the optimizing compilers, which retain objects while they compile.
  const flags = ['--expose-gc', '--no-opt', '--no-maglev', '--min-semi-space-size=64', '--input-type=module']
  return Number(execFileSync(process.execPath, [...flags, '--eval', program], { encoding: 'utf8' })) / BALLAST_BYTES
}

describe('a finished run', () => {
  test('is freed by minor GC, so a sweep does not promote every world to the old generation', () => {
    expect(shareLeft('() => {}')).toBeLessThan(0.5)
  })

  test('is retained if a property keeps a reference to its view', () => {
    expect(shareLeft('(view) => void (globalThis.kept = view)')).toBeGreaterThan(0.5)
  })
})
