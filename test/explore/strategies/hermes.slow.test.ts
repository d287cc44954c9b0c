import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { planDrawnRun } from '../../../explore/plan/drawn-plan.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import type { Scenario } from '../../../explore/scenario/scenario.ts'
import { petrelInProcess } from '../../cli/support/in-process.ts'
import { ROOT } from '../../support/compiler.ts'
import { sized } from '../../support/extended.ts'
import { hermesScenario } from './support/hermes/petrel.config.ts'

const hermes = hermesScenario as unknown as Scenario
const PROJECT = join(ROOT, 'test/explore/strategies/support/hermes')

async function json(command: string) {
  const { status, stdout } = await petrelInProcess(PROJECT, [...command.split(' '), '--no-shrink', '--json'])
  return { status, ...JSON.parse(stdout, (key, value) => (key === 'wallMs' ? undefined : value)) }
}

describe('power losses before a sync', () => {
  const SEEDS = Array.from({ length: 40 }, (_, index) => index + 1)
  const settings = { ...hermes.defaults, bug: 'ack-before-sync' }
  const faultsOf = (scenario: Scenario, seed: number) => planRun(scenario, seed, settings).faults
  const aimedIn = (scenario: Scenario) =>
    SEEDS.flatMap((seed) => faultsOf(scenario, seed)).filter(({ when }) => when?.note.endsWith('was sent'))
  const withFaults = (faults: Scenario['faults']): Scenario => ({ ...hermes, faults: { ...hermes.faults, ...faults } })

  test.each(sized([1], [1, 10_001, 20_001, 30_001, 40_001, 50_001]))(
    'find an acknowledgement before its sync from seed %i',
    async (seed) => {
      const result = await json(
        `run --bug ack-before-sync --strategy default --seed ${seed} --runs 1000 --bail --jobs 1`,
      )
      expect(result.status).toBe(1)
    },
  )

  test('are added to the faults that a seed has anyway', () => {
    expect(aimedIn(hermes).map(({ when }) => when!.note)).toContain('ack was sent')
    for (const seed of SEEDS)
      expect(faultsOf(hermes, seed).filter(({ when }) => !when?.note.endsWith('was sent'))).toEqual(
        planDrawnRun({ scenario: hermes, seed, settings, choice: {} }).faults,
      )
  })

  test('keep to the fault model', () => {
    expect(aimedIn(withFaults({ kinds: ['kill', 'loss'] }))).toEqual([])
    expect(aimedIn(withFaults({ roles: { 'power-loss': ['client'] } }))).toEqual([])
    const sparing = aimedIn(withFaults({ sparedRoles: ['client'] }))
    expect(sparing[0]!.when!.spares).toEqual(['c1', 'c2', 'c3'])
  })

  test('follow only acknowledgements if crash-in-output is allowed too', () => {
    const scenario = withFaults({ kinds: ['power-loss', 'crash-in-output'] })
    expect(new Set(aimedIn(scenario).map(({ when }) => when!.note))).toEqual(new Set(['ack was sent']))
    const correct = SEEDS.flatMap((seed) => planRun(scenario, seed, scenario.defaults).faults)
    expect(correct.filter(({ when }) => when?.note.endsWith('was sent'))).toEqual([])
  })
})

describe('with --bail, the passes take turns', () => {
  test('so the second finds its flaw after one round of the first, whatever the number of workers', async () => {
    const command = 'run --bug val-any-stamp --runs 1000 --bail --jobs'
    const result = await json(`${command} 1`)
    expect(result).toMatchObject({ status: 1, runs: 32, failures: [{ strategy: 'messages' }] })
    expect(await json(`${command} 2`)).toEqual(result)
    const again = await json(`run --bug val-any-stamp --strategy messages --seed ${result.failures[0].seed}`)
    expect(again.failures[0].fingerprint).toBe(result.failures[0].fingerprint)
  })

  test('and a sweep that finds nothing has the same totals', async () => {
    const result = await json('run --runs 100 --jobs 1 --bail')
    expect(result).toMatchObject({ status: 0, runs: 100 })
    expect(result.passes.slice(0, 3)).toMatchObject([{ runs: 100 }, { runs: 100 }, { runs: 40 }])
    expect(result).toEqual(await json('run --runs 100 --jobs 1'))
  })
})

describe('the report of a failure that needs only random latencies', () => {
  const token = readFileSync(join(ROOT, 'test/reports/failure/tokens/hermes-any-order.token'), 'utf8').trim()

  test('names them, also on the last screen, and does not say that no fault is needed', async () => {
    const { stdout } = await petrelInProcess(PROJECT, ['shrink', token])
    expect(stdout).toMatch(/ {4}always each message takes 0.1 to 10 times the usual .* \(anyOrder\)/)
    expect(stdout).not.toMatch(/FAULTS +none|no fault is required/)
    expect((await petrelInProcess(PROJECT, ['replay', token])).stdout).toMatch(/FAULTS +always each message/)
  })
})
