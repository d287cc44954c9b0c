import { describe, expect, test } from 'vitest'
import { afterwards, always, type Property } from '../../../checks/property.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { fingerprintOf } from '../../../explore/run/fingerprint.ts'
import { executeRun } from '../../../explore/run/run.ts'
import type { FaultMenu } from '../../../explore/scenario/scenario.ts'
import { shrinkFailure } from '../../../explore/shrinking/shrink.ts'
import type { Fault, FaultKind } from '../../../sim/faults/faults.ts'
import { DRAWN_KINDS } from '../../../explore/faults/draw-faults.ts'
import { namedIn } from '../../../sim/faults/unknown-nodes.ts'
import { echo } from '../../runner/vitest/echo.ts'

/** Almost any fault violates this property, so the shrinker could choose any kind. */
const mostlyAnswered = afterwards('few questions go unanswered', (history) =>
  history.filter(({ outcome }) => outcome !== 'ok').length >= 3
    ? { summary: 'three went unanswered', operations: [], because: [] }
    : undefined,
)

const startedOnce = always('nobody starts again', (_view, _memory, { incarnation }) =>
  incarnation > 1 ? 'somebody did' : undefined,
)

const FAILURES = 6

/** The faults that remain after shrinking the first few failures. */
function leftOf(property: Property, menu: FaultMenu, nemesis?: readonly FaultKind[]): readonly Fault[] {
  const network = { latencyMs: [1, 5], loss: 0, duplication: 0 } as const
  const scenario = echo({ properties: [property], faults: menu, network })
  const failures = Array.from({ length: 100 }, (_, place) => {
    const plan = planRun(scenario, place + 1, scenario.defaults, { nemesis })
    return { plan, violation: executeRun(scenario, plan).violations[0] }
  }).filter(({ violation }) => violation !== undefined)
  expect(failures.length).toBeGreaterThanOrEqual(FAILURES)
  const left = failures.slice(0, FAILURES).flatMap(({ plan, violation }) => {
    const fingerprint = fingerprintOf(scenario.name, violation!)
    return shrinkFailure(scenario, plan, fingerprint, { maxReplays: 600, nemesis }).plan.faults
  })
  expect(left).not.toEqual([])
  return left
}

const kindsOf = (faults: readonly Fault[]) => [
  ...new Set(faults.map(({ kind }) => (kind === 'lost-message' ? 'loss' : kind))),
]

describe('a shrunk failure has only faults that a sweep could have drawn', () => {
  test('no kinds that the scenario excludes', () => {
    expect(kindsOf(leftOf(mostlyAnswered, { without: DRAWN_KINDS.filter((kind) => kind !== 'loss') }))).toEqual([
      'loss',
    ])
  })

  test('only the kinds selected for the sweep', () => {
    expect(kindsOf(leftOf(mostlyAnswered, {}, ['loss']))).toEqual(['loss'])
  })

  test('no outage that is longer than the bounds allow', () => {
    const faults = leftOf(mostlyAnswered, { kinds: ['pause'], bounds: { outageMs: 150 } })
    expect(Math.max(...faults.map((fault) => ('forMs' in fault ? fault.forMs : Infinity)))).toBeLessThanOrEqual(150)
  })

  test('no faults on roles outside the list for their kind', () => {
    const faults = leftOf(startedOnce, { kinds: ['kill'], roles: { kill: ['client'] } })
    expect(faults.flatMap(namedIn).join(' ')).toMatch(/^c\d( c\d)*$/)
  })

  test('no faults on spared nodes', () => {
    const faults = leftOf(mostlyAnswered, { kinds: ['pause', 'partition'], sparedRoles: ['client'] })
    expect(faults.flatMap(namedIn).filter((id) => id.startsWith('c'))).toEqual([])
  })
})
