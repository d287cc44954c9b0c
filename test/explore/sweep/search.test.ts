import { describe, expect, test } from 'vitest'
import { settingsWithBug } from '../../../explore/scenario/planted.ts'
import { executeRun } from '../../../explore/run/run.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { openSearch } from '../../../explore/sweep/search.ts'
import { dice } from '../support/dice.ts'

const scenario = dice(4, 3)
const request = { settings: settingsWithBug(scenario, 'D1') }

describe('a search by seeds', () => {
  test('runs consecutive seeds', () => {
    const search = openSearch(scenario, request, 100)
    expect([search.next().seed, search.next().seed, search.runs]).toEqual([100, 101, 2])
  })

  test('resumes after completed runs with the same results', () => {
    const whole = openSearch(scenario, request, 100)
    const hashes = Array.from({ length: 8 }, () => whole.next().traceHash)
    const rest = openSearch(scenario, request, 100, 5)
    expect(Array.from({ length: 3 }, () => rest.next().traceHash)).toEqual(hashes.slice(5))
    expect(rest.runs).toBe(8)
  })
})

describe('a run with a broken invariant', () => {
  const results = Array.from({ length: 60 }, (_, seed) => {
    const plan = planRun(scenario, seed + 1, request.settings)
    return { ends: executeRun(scenario, plan), goesOn: executeRun(scenario, plan, { keepGoing: true }) }
  }).filter(({ ends }) => ends.verdict === 'violated')

  test('stops there without checking the client history', () => {
    expect(results.length).toBeGreaterThan(5)
    for (const { ends } of results) {
      expect(ends.violations.map(({ property }) => property)).toEqual(['wholeness'])
      expect(ends.clientVisible).toBe(undefined)
      expect(ends.virtualMs).toBeLessThan(scenario.defaults.durationMs)
    }
  })

  test('runs to the end with keepGoing and reports each violation once', () => {
    const reported = new Set(results.map(({ goesOn }) => goesOn.violations.map(({ property }) => property).join()))
    expect(reported).toEqual(new Set(['wholeness', 'wholeness,nobody notices']))
    for (const { goesOn } of results) {
      expect(goesOn.virtualMs).toBe(scenario.defaults.durationMs)
      expect(goesOn.clientVisible).toBe(goesOn.violations[1])
    }
  })
})

test('a control (a variant that must pass) can override the default settings of its scenario', () => {
  const controls = [{ id: 'C2', about: 'harmless among three', settings: { nodes: 3, bug: 'D1' } }]
  expect(settingsWithBug({ ...scenario, controls }, 'C2')).toMatchObject({ nodes: 3, bug: 'D1' })
  expect(settingsWithBug(scenario, 'C1')).toMatchObject({ nodes: 1, bug: 'C1' })
  expect(settingsWithBug(scenario)).toBe(scenario.defaults)
})
