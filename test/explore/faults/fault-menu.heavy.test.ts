import { describe, expect, test } from 'vitest'
import { drawFaults } from '../../../explore/strategies/fault-plan.ts'
import { INGREDIENT_NAMES, type IngredientName, type StrategyName } from '../../../explore/strategies/names.ts'
import type { FaultMenu } from '../../../explore/scenario/scenario.ts'
import { type Fault, NOTED } from '../../../sim/faults/faults.ts'

const nodes = [
  ...['n1', 'n2', 'n3'].map((id) => ({ id, role: 'server' })),
  ...['c1', 'c2'].map((id) => ({ id, role: 'client' })),
]
const DAY_MS = 86_400_000

/** All faults drawn from this menu for 60 seeds per strategy. */
function drawn(
  menu: FaultMenu,
  calmAtMs = 6000,
  strategies: readonly (StrategyName | IngredientName)[] = [
    'default',
    'uniform',
    'mixed',
    'cycles',
    ...INGREDIENT_NAMES,
  ],
): readonly Fault[] {
  const noting: FaultMenu = { quorumRole: 'server', moments: ['elected'], leads: 'elected', ...menu }
  return strategies.flatMap((strategy) =>
    Array.from(
      { length: 60 },
      (_, seed) => drawFaults(seed, { nodes, menu: noting, calmAtMs }, strategy).faults,
    ).flat(),
  )
}

const lengthOf = (fault: Fault): number =>
  fault.forGood === true ? 0 : 'forMs' in fault ? fault.forMs : ('restartAfterMs' in fault && fault.restartAfterMs) || 0

describe('FaultMenu', () => {
  test('draws no faults under any strategy when kinds is empty', () => {
    expect(drawn({ kinds: [] })).toEqual([])
  })

  test('excludes the kinds listed in "without"', () => {
    const kinds = new Set(drawn({ without: ['clock-drift', 'slow-link'] }).map(({ kind }) => kind))
    expect([kinds.has('clock-drift'), kinds.has('slow-link'), kinds.has('clock-jump')]).toEqual([false, false, true])
  })

  test('limits clock drift, clock jumps and outage length', () => {
    const bounds = { clockRate: [0.99, 1.01], clockOffsetMs: 100, outageMs: 50 } as const
    const faults = drawn({ bounds })
    const rates = faults.flatMap((fault) => (fault.kind === 'clock-drift' ? [fault.rate] : []))
    expect([...new Set(rates)].sort((a, b) => a - b)).toEqual([0.99, 1.01])
    const offsets = faults.flatMap((fault) => (fault.kind === 'clock-jump' ? [Math.abs(fault.byMs)] : []))
    expect([...new Set(offsets)]).toEqual([100])
    expect(Math.max(...faults.map(lengthOf))).toBe(50)
  })

  test('restricts a fault kind to the given roles, including faults aimed at the leader', () => {
    const hit = (roles: FaultMenu['roles']): ReadonlySet<string> =>
      new Set(drawn({ roles: roles! }).flatMap((fault) => (fault.kind === 'kill' ? [fault.node] : [])))
    expect([...hit({ kill: ['client'] })].sort()).toEqual(['c1', 'c2'])
    expect([...hit({ kill: ['server'] })].sort()).toEqual([NOTED, 'n1', 'n2', 'n3'])
  })
})

test('outage length scales with the fault phase, up to hours when it lasts weeks', () => {
  const longestMs = (faults: readonly Fault[]): number => Math.max(...faults.map(lengthOf))
  const long = drawn({ kinds: ['kill', 'partition', 'pause'] }, 18 * DAY_MS, ['default']).filter(
    (fault) => lengthOf(fault) > 0,
  )
  expect(longestMs(drawn({ kinds: ['kill', 'pause'] }, 6000))).toBeLessThanOrEqual(6000)
  expect(longestMs(long)).toBeGreaterThan(DAY_MS / 4)
  expect(long.filter((fault) => lengthOf(fault) < 10_000).length).toBeGreaterThan(long.length / 10)
})
