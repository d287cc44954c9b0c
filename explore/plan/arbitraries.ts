import * as fc from 'fast-check'
import { type Fault, type FaultKind, FILE_DAMAGE_KINDS } from '../../sim/faults/faults.ts'
import { drawFaults } from '../strategies/fault-plan.ts'
import { subjectOf } from './plan-run.ts'
import type { Scenario, Settings } from '../scenario/scenario.ts'

export interface FaultPlanConstraints {
  /** The fault kinds to use. Default: those of the scenario. */
  readonly kinds?: readonly FaultKind[]
  /** The number of candidate faults (default: 100). A plan has at most 12 of them by default. */
  readonly entries?: number
  readonly mostFaults?: number
  /** The seed that generates the candidate faults. */
  readonly seed?: number
  readonly settings?: Partial<Settings>
}

/** A system tolerates these only on a limited number of nodes, which an arbitrary subset could exceed. */
const DISK_DAMAGE_KINDS: ReadonlySet<FaultKind> = new Set([...FILE_DAMAGE_KINDS, 'lost-sync', 'misdirected-write'])
const MAX_DRAWS = 10_000

/**
 * A fast-check arbitrary of fault plans for a scenario. Run one with `executeRun(scenario, { ...planRun(scenario, 1,
 * scenario.defaults), faults })`. A plan is a subset of pregenerated faults with stable ids, so it shrinks by omitting
 * faults. Permanent crashes, wiped disks and faults that damage synced data are excluded.
 */
export function faultPlans(scenario: Scenario, constraints: FaultPlanConstraints = {}): fc.Arbitrary<readonly Fault[]> {
  const { entries = 100, mostFaults = 12 } = constraints
  return fc.subarray(drawEntries(scenario, constraints, entries), { maxLength: Math.min(mostFaults, entries) })
}

function drawEntries(scenario: Scenario, constraints: FaultPlanConstraints, count: number): Fault[] {
  const { seed = 1, kinds, settings } = constraints
  const sizes = { ...scenario.defaults, ...settings }
  const { nodes, menu } = subjectOf(scenario, seed, sizes)
  const subject = { nodes, menu, calmAtMs: sizes.durationMs * scenario.calmAt, nemesis: kinds }
  const drawn: Fault[] = []
  for (let draw = 0; drawn.length < count && draw < MAX_DRAWS; draw++) {
    drawn.push(...drawFaults(seed + draw, subject, 'swarm').faults.filter(anyNumberMayHappen))
  }
  return drawn
    .slice(0, count)
    .sort((a, b) => a.atMs - b.atMs)
    .map((fault, index) => ({ ...fault, id: index + 1 }))
}

function anyNumberMayHappen(fault: Fault): boolean {
  return fault.forGood !== true && !DISK_DAMAGE_KINDS.has(fault.kind) && !('disk' in fault && fault.disk === 'empty')
}
