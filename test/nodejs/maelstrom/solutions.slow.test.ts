import { describe, expect, test } from 'vitest'
import { executeRun, planRun, type RunResult, type Scenario } from '../../../index.ts'
import { outsidePromises } from '../../../nodejs/host/microtasks.ts'
import { maelstromScenario, type MaelstromOptions } from '../../../nodejs/maelstrom/maelstrom-scenario.ts'

/** Runs the first seeds, until one fails. */
async function firstRuns(scenario: Scenario, runs: number): Promise<RunResult> {
  return await outsidePromises(() => {
    for (let seed = 1; ; seed++) {
      const result = executeRun(scenario, planRun(scenario, seed, scenario.defaults))
      if (result.verdict !== 'ok' || seed === runs) return result
    }
  })
}

describe.each<[MaelstromOptions['workload'], string, string]>([
  ['echo', 'echo.js', 'came back as'],
  ['unique-ids', 'unique-ids.ts', 'given more than once'],
  ['broadcast', 'broadcast.ts', 'missing'],
  ['g-set', 'g-set.ts', 'missing'],
  ['g-counter', 'counter.ts', 'of the counter'],
  ['pn-counter', 'counter.ts', 'of the counter'],
  ['kafka', 'kafka.ts', 'went past offset'],
  ['lin-kv', 'lin-kv.ts', 'cannot be ordered'],
  ['txn-list-append', 'transactions.ts', 'transactions'],
  ['txn-rw-register', 'transactions.ts', 'transactions'],
])('Maelstrom’s workload %s', (workload, file, wrong) => {
  const scenarioOf = (...given: readonly string[]): Scenario =>
    maelstromScenario({ workload, program: `./solutions/${file}`, arguments: given })

  test('passes a correct solution', async () => {
    const { verdict, violations, operations } = await firstRuns(scenarioOf(), 2)
    expect({ verdict, violations }).toEqual({ verdict: 'ok', violations: [] })
    expect(operations.ok).toBeGreaterThan(40)
  })

  test('finds the bug in a wrong solution', async () => {
    const { violations } = await firstRuns(scenarioOf('buggy'), 20)
    expect(violations.map(({ summary }) => summary).join()).toContain(wrong)
  })
})

test('transactions are checked at the requested isolation level', async () => {
  const scenario = maelstromScenario({
    workload: 'txn-rw-register',
    program: './solutions/transactions.ts',
    arguments: ['buggy'],
    consistency: 'read-uncommitted',
  })
  expect(await firstRuns(scenario, 3)).toMatchObject({ verdict: 'ok' })
})
