import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { temporaryFolder } from '../support/temp-folder.ts'
import { interrupted, petrel, petrelJson } from './support/petrel.ts'
import { EXTENDED } from '../support/extended.ts'

/**
 * A project whose scenario violates an invariant at a known rate, and visibly to clients in a fraction of those runs.
 */
function diceFolder(options: { readonly brokenControl?: boolean; readonly says?: boolean } = {}): string {
  return temporaryFolder({
    'petrel.config.mjs': `
      const first = (sides) => Array.from({ length: sides }, (_, side) => side === 0)
      const stateOf = (view) => view.node('n1')?.state
      export default { scenarios: [{
        name: 'dice', about: 'throws dice', system: 'games', calmAt: 0.5, evidence: 0, faults: { kinds: ['loss'] },
        bugs: [{ id: 'D1', about: 'the dice may break', violates: 'wholeness', rarity: 'common' }],
        controls: [{ id: 'C1', about: 'other dice, which are as good' }],
        defaults: { nodes: 1, clients: 0, operations: 0, durationMs: 4 },
        network: { latencyMs: [1, 1], loss: 0, duplication: 0 },
        workload: () => [],
        properties: () => [
          { kind: 'always', name: 'wholeness', memory: () => undefined,
            check: (view) => (stateOf(view)?.broken === true ? 'n1 is broken' : undefined) },
          { kind: 'history', name: 'nobody notices', check: (history, view) => stateOf(view)?.noticed === true
            ? { verdict: 'violated', steps: 0, violations: [{ property: 'nobody notices', shape: 'noticed',
                summary: 'it was noticed', because: [], operations: [], atMs: 4 }] }
            : { verdict: 'ok', steps: 0 } },
        ],
        topology: ({ settings, choose }) => {
          const bad = settings.bug === 'D1' || (${options.brokenControl === true} && settings.bug === 'C1')
          const broken = bad && choose('broken', first(12))
          const noticed = broken && choose('noticed', first(4))
          const start = () => {
            if (${options.says === true}) console.log('start')
            return { broken, noticed }
          }
          return { protocol: {}, nodes: [{ id: 'n1', role: 'server', machine: () => ({ start, onMessage: () => undefined }) }] }
        },
      }] }`,
  })
}

interface Reported {
  readonly id: string
  readonly runs: number
  readonly reported: readonly object[]
}

const GAMES = ['mutants', '--system', 'games'] as const

describe('planted bugs of a scenario in petrel.config', () => {
  test.runIf(EXTENDED)('are found in about the statistically expected number of runs', () => {
    const folder = diceFolder()
    const { status, stdout } = petrel(folder, [...GAMES, '--bugs', 'D1', '--jobs', '1'])
    expect(stdout).toMatch(/^PASS mutants/)
    expect(stdout).toContain('20 of 20')
    expect(status).toBe(0)
    const { bugs, ...rest } = petrelJson(folder, [...GAMES, '--bugs', 'D1', '--jobs', '1'])
    expect(rest).toMatchObject({ schema: 1, command: 'mutants', verdict: 'ok', complete: true, firstSeed: '0x1' })
    expect(bugs).toHaveLength(1)
    expect(bugs[0]).toMatchObject({
      id: 'D1',
      system: 'games',
      scenario: 'dice',
      rarity: 'common',
      budget: 1000,
      searches: 20,
      done: 20,
      found: 20,
      baselineDone: 20,
      baselineFound: 20,
      properties: { wholeness: 20 },
    })
    // The median first hit is run 8 at a rate of 1 in 12, and run 33 at a rate of 1 in 48.
    expect(bugs[0].internal.medianRuns).toBeGreaterThan(2)
    expect(bugs[0].internal.medianRuns).toBeLessThan(24)
    expect(bugs[0].clientVisible.medianRuns).toBeGreaterThan(11)
    expect(bugs[0].clientVisible.medianRuns).toBeLessThan(99)
  })

  test('are all searched for by default, and the controls report nothing', () => {
    const folder = diceFolder()
    const { bugs, controls } = petrelJson(folder, [...GAMES, '--searches', '2', '--jobs', '1'])
    expect(bugs.map(({ id }: { readonly id: string }) => id)).toEqual(['D1'])
    expect(controls.map(({ id, runs, reported }: Reported) => [id, runs, reported])).toEqual([
      ['correct', 2000, []],
      ['C1', 2000, []],
    ])
  })

  test.runIf(EXTENDED)('take the same number of runs with one worker and with three', () => {
    const folder = diceFolder()
    const few = [...GAMES, '--bugs', 'D1,C1', '--searches', '5', '--budget', '60'] as const
    const [alone, shared] = ['1', '3'].map((jobs) => petrelJson(folder, [...few, '--jobs', jobs]))
    expect({ ...shared, wallMs: 0 }).toEqual({ ...alone, wallMs: 0 })
    expect(alone.bugs[0]).toMatchObject({ searches: 5, done: 5, budget: 60 })
  })

  test.runIf(EXTENDED)('take a different number of runs with another first seed', () => {
    const folder = diceFolder()
    const [one, other] = ['1', '2000'].map((seed) => petrelJson(folder, [...GAMES, '--bugs', 'D1', '--seed', seed]))
    expect(other.runs).not.toBe(one.runs)
  })

  test.runIf(EXTENDED)('take fewer runs with the internal oracle, which ends searches sooner', () => {
    const folder = diceFolder()
    const [both, internal] = ['both', 'internal'].map((oracle) =>
      petrelJson(folder, [...GAMES, '--bugs', 'D1', '--no-baseline', '--oracle', oracle]),
    )
    expect(internal.bugs[0].medianRuns).toBe(both.bugs[0].medianRuns)
    expect(internal.bugs[0]).toMatchObject({ baselineDone: null, baselineMedianRuns: null, timesFewer: null })
    expect(internal.bugs[0].clientVisible).toBe(undefined)
    expect(internal.runs).toBeLessThan(both.runs)
  })

  test('cause exit code 1 when a search misses them within its budget', () => {
    const folder = diceFolder()
    const { status, stdout } = petrel(folder, [...GAMES, '--bugs', 'D1', '--budget', '1'])
    expect(stdout).toContain('not every search found D1 (exit 1)')
    expect(status).toBe(1)
  })

  test('cause exit code 2 when the time limit ends the measurement early', () => {
    const folder = diceFolder()
    const long = ['--bugs', 'correct', '--budget', '1000000000', '--time-limit', '1ms', '--jobs', '1'] as const
    const { status, stdout } = petrel(folder, [...GAMES, ...long])
    expect(stdout).toContain('UNKNOWN mutants')
    expect(stdout).toContain('correct 0 of 20')
    expect(status).toBe(2)
  })
})

test('a violation in a control causes exit code 1', () => {
  const folder = diceFolder({ brokenControl: true })
  const { status, stdout } = petrel(folder, [...GAMES, '--searches', '3'])
  expect(stdout).toMatch(/control +C1 of dice: .*REPORTED 3\s+times, first wholeness/)
  expect(status).toBe(1)
})

test.runIf(EXTENDED)(
  'an interrupted measurement resumes and gives the same result as an uninterrupted one',
  async () => {
    const folder = diceFolder({ says: true })
    const args = [...GAMES, '--searches', '2', '--budget', '1000', '--jobs', '1'] as const
    const first = await interrupted(folder, [...args, '--state', 'state.jsonl'])
    expect(first).toMatchObject({ status: 130, stderr: expect.stringContaining('petrel: interrupted') })
    expect(first.stdout).toContain('completed searches')
    const whole = petrelJson(folder, args)
    expect({ ...petrelJson(folder, [...args, '--state', 'state.jsonl']), wallMs: 0 }).toEqual({ ...whole, wallMs: 0 })
    // A finished measurement runs nothing again.
    const lines = readFileSync(join(folder, 'state.jsonl'), 'utf8')
    expect({ ...petrelJson(folder, [...args, '--state', 'state.jsonl']), wallMs: 0 }).toEqual({ ...whole, wallMs: 0 })
    expect(readFileSync(join(folder, 'state.jsonl'), 'utf8')).toBe(lines)
  },
)

test.runIf(EXTENDED)('a state file from different code can be reported, but no searches can be added to it', () => {
  const folder = diceFolder()
  const args = [...GAMES, '--bugs', 'D1', '--state', 'state.jsonl'] as const
  petrel(folder, args)
  expect(existsSync(join(folder, 'state.jsonl'))).toBe(true)
  const config = join(folder, 'petrel.config.mjs')
  writeFileSync(config, `${readFileSync(config, 'utf8')}\n// changed`)
  const kept = readFileSync(join(folder, 'state.jsonl'), 'utf8')
  const whole = petrel(folder, args)
  expect(whole.stderr).toMatch(/--state state.jsonl: all of it was measured with code [0-9a-f]{7}; this is /)
  expect(whole).toMatchObject({ status: 0, stdout: expect.stringContaining('D1') })
  const more = petrel(folder, [...args, '--searches', '21'])
  expect(more.stderr).toMatch(/--state state.jsonl: its results were measured with a different version of the code/)
  expect(more.status).toBe(64)
  expect(readFileSync(join(folder, 'state.jsonl'), 'utf8')).toBe(kept)
})

test.runIf(EXTENDED)("every search finds Raft's wrong quorum size (R14) as a client-visible violation", () => {
  const document = petrelJson(temporaryFolder(), ['mutants', '--system', 'raft', '--bugs', 'R14', '--searches', '3'])
  expect(document).toMatchObject({ verdict: 'ok', bugs: [{ id: 'R14', system: 'raft', found: 3 }] })
  expect(document.bugs[0].clientVisible.found).toBe(3)
})
