import { copyFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeAll, describe, expect, test, vi } from 'vitest'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { spawnSync } from '../../support/child-process.ts'
import { reportMissing } from '../../support/services.ts'
import { sharedFolder, temporaryFolder } from '../../support/temp-folder.ts'
import { executeRun, maelstromScenario, outsidePromises, planRun, type RunPlan } from '../../../index.ts'

const hasGo = spawnSync('sh', ['-c', 'command -v go']).status === 0
if (!hasGo) reportMissing('go is not on PATH')

afterEach(() => void vi.unstubAllEnvs())

describe.skipIf(!hasGo)('a Go program', () => {
  const folder = sharedFolder()
  const program = join(folder, 'node.wasm')
  beforeAll(() => {
    const env = { ...process.env, GOOS: 'js', GOARCH: 'wasm', CGO_ENABLED: '0' }
    const source = join(import.meta.dirname, 'go/main.go')
    const built = spawnSync('go', ['build', '-o', program, source], { env, encoding: 'utf8', timeout: 600_000 })
    if (built.status !== 0) throw new Error(built.stderr)
  }, 600_000)

  function run(variant: string, change: Partial<RunPlan> = {}) {
    const defaults = { operations: 30 }
    const scenario = maelstromScenario({ workload: 'unique-ids', program, arguments: [variant], defaults })
    const plan = { ...planRun(scenario, 1, scenario.defaults), ...change }
    return outsidePromises(() => executeRun(scenario, plan))
  }

  test('takes its clock, random numbers and map order from the seed', async () => {
    const first = await run('random')
    expect(first).toMatchObject({ verdict: 'ok', operations: { ok: 30 } })
    expect((await run('random')).history).toEqual(first.history)
    expect((await run('random', { luck: 2 })).history[0]!.output).not.toEqual(first.history[0]!.output)
  })

  test('can return 64-bit ids that differ only in their low bits', async () => {
    expect(await run('snowflake')).toMatchObject({ verdict: 'ok', operations: { ok: 30 } })
  })

  test('keeps its files and loses its memory when it is killed', async () => {
    const faults = [{ id: 1, kind: 'kill', node: 'n0', atMs: 5000, restartAfterMs: 10 }] as const
    expect((await run('disk', { faults })).violations).toEqual([])
    expect((await run('memory', { faults })).violations[0]?.summary).toContain('more than once')
  })

  test('reports a panic with its line, and a fatal log message', async () => {
    expect((await run('panic')).violations[0]?.summary).toMatch(/panic: assignment to .* nil map, at .*main\.go:\d+$/)
    expect((await run('fatal')).violations[0]?.summary).toMatch(/exit code 1.*out of ids$/)
  })

  test('is stopped if a goroutine never blocks', async () => {
    await expect(run('spin')).rejects.toThrow('never blocks')
  })

  test("is rejected with exit code 64 if Go's wasm_exec.js cannot be found", async () => {
    const args = ['maelstrom', 'test', '-w', 'unique-ids', '--time-limit', '2', '--bin', 'node.wasm', 'memory']
    expect(await petrelInProcess(folder, args)).toMatchObject({ status: 0 })
    const other = temporaryFolder({})
    copyFileSync(program, join(other, 'node.wasm'))
    vi.stubEnv('GOROOT', other)
    expect(await petrelInProcess(other, args)).toMatchObject({ status: 64, stderr: expect.stringContaining('GOROOT') })
  })
})
