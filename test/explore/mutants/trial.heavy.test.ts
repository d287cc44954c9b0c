import { describe, expect, test } from 'vitest'
import { settingsWithBug } from '../../../explore/scenario/planted.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { continueTrial } from '../../../explore/mutants/trial-slice.ts'
import { isOver, type Oracle, type TrialProgress, UNBEGUN } from '../../../explore/mutants/trial.ts'
import { trialFigures } from '../../../explore/mutants/trial-figures.ts'
import { dice } from '../support/dice.ts'

const scenario = dice(8, 5)
const request = { settings: settingsWithBug(scenario, 'D1') }

function trial(oracle: Oracle, budgetRuns: number, slice = budgetRuns): TrialProgress {
  let progress = UNBEGUN
  while (!isOver(progress, oracle, budgetRuns)) {
    const count = Math.min(slice, budgetRuns - progress.runs)
    progress = continueTrial(scenario, request, { firstSeed: 1, begun: progress, oracle, count })
  }
  return progress
}

/** The number of the first run that violates the property, starting at 1. */
function firstRunWith(property: string): number {
  for (let seed = 1; ; seed++) {
    const { violations } = executeRun(scenario, planRun(scenario, seed, request.settings), { keepGoing: true })
    if (violations.some((violation) => violation.property === property)) return seed
  }
}

describe('a trial', () => {
  const broken = { run: firstRunWith('wholeness'), seed: firstRunWith('wholeness'), property: 'wholeness' }
  const noticed = {
    run: firstRunWith('nobody notices'),
    seed: firstRunWith('nobody notices'),
    property: 'nobody notices',
  }

  test('with the internal oracle stops at the first violation', () => {
    expect(noticed.run).toBeGreaterThan(broken.run)
    expect(trial('internal', 10_000)).toEqual({ runs: broken.run, hit: broken, unknown: 0 })
  })

  test.each(['client', 'both'] as const)(
    'with the "%s" oracle continues until a violation is visible to clients',
    (oracle) => {
      expect(trial(oracle, 10_000)).toEqual({ runs: noticed.run, hit: broken, clientHit: noticed, unknown: 0 })
    },
  )

  test('ends when its budget is spent', () => {
    expect(trial('both', noticed.run - 1)).toEqual({ runs: noticed.run - 1, hit: broken, unknown: 0 })
    expect(trial('internal', broken.run - 1)).toEqual({ runs: broken.run - 1, unknown: 0 })
  })

  test('gives the same result when run in slices of any size', () => {
    for (const slice of [1, 2, 3, 7]) expect(trial('both', 10_000, slice)).toEqual(trial('both', 10_000))
  })
})

describe('trial statistics', () => {
  const found = (run: number): TrialProgress => ({ runs: run, hit: { run, seed: run, property: 'p' }, unknown: 0 })
  const missed = (runs: number): TrialProgress => ({ runs, unknown: 0 })
  const figures = (...trials: readonly TrialProgress[]) => trialFigures(trials, 100, ({ hit }) => hit)

  test('report the median number of runs until the first detection', () => {
    expect(figures(found(9), found(1), found(4))).toEqual({ done: 3, found: 3, medianRuns: 4, isAtLeast: false })
    expect(figures(found(9), found(1), found(4), found(5)).medianRuns).toBe(4.5)
  })

  test('count a miss as the budget and flag a median that is only a lower bound', () => {
    expect(figures(found(9), found(1), missed(100))).toEqual({ done: 3, found: 2, medianRuns: 9, isAtLeast: false })
    expect(figures(found(9), missed(100), missed(100))).toMatchObject({ medianRuns: 100, isAtLeast: true })
    expect(figures(found(10), missed(100))).toMatchObject({ medianRuns: 55, isAtLeast: true })
  })

  test('omit unfinished trials and have no median until one finishes', () => {
    expect(figures(found(9), missed(60))).toMatchObject({ done: 1, found: 1, medianRuns: 9 })
    expect(figures(missed(60))).toEqual({ done: 0, found: 0, medianRuns: null, isAtLeast: false })
  })

  test('treat a detection beyond the budget as a miss', () => {
    expect(trialFigures([found(90)], 50, ({ hit }) => hit)).toMatchObject({ done: 1, found: 0, medianRuns: 50 })
  })
})
