import { type Fault, harmsForGood, isFileDamage } from '../../sim/faults/faults.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { subjectOf } from '../plan/plan-run.ts'
import type { RunPlan } from '../result.ts'
import type { NodeSpec, Scenario } from '../scenario/scenario.ts'

/**
 * Whether a plan stays within what the system claims to tolerate. Generated plans always do, but shrinking the cluster
 * can turn a lost minority into a lost majority, and a failure would then not be a bug.
 */
export function isSurvivable(scenario: Scenario, plan: RunPlan): boolean {
  const { nodes, menu } = subjectOf(scenario, plan.seed, plan.settings)
  const role = menu.quorumRole ?? nodes[0]?.role
  const servers = nodes.filter((node) => node.role === role).map(({ id }) => id)
  const lost = new Set(plan.faults.flatMap((fault) => lostBy(fault, servers)))
  if (servers.filter((id) => lost.has(id)).length > (menu.lostForGood ?? (servers.length - 1) >> 1)) return false
  if (menu.partialCutsForGood !== true && plan.faults.some((fault) => isPermanentPartialCut(fault, servers)))
    return false
  if (menu.rollbacks === 'unfinished' && undoesFinishedRollout(plan.faults, nodes)) return false
  const untrusted = new Set(plan.faults.flatMap((fault) => (losesSyncedData(fault) ? [fault.node] : [])))
  const stops = plan.faults.filter((fault) => isCrash(fault) || fault.kind === 'deploy')
  return stops.every((fault) => !untrusted.has(fault.node) || fault.forGood === true)
}

/** Removing the servers that a rollout has not reached makes it a finished one. */
function undoesFinishedRollout(faults: readonly Fault[], nodes: readonly NodeSpec[]): boolean {
  const upgraded = new Set(
    faults.flatMap((fault) => ('upgrade' in fault && fault.upgrade === true ? [fault.node] : [])),
  )
  const isFinished = nodes.every((node) => node.upgraded === undefined || upgraded.has(node.id))
  return isFinished && faults.some((fault) => 'rollback' in fault && fault.rollback === true)
}

/** The servers that a fault permanently stops, isolates or deprives of durable data. */
function lostBy(fault: Fault, servers: readonly NodeId[]): readonly NodeId[] {
  const sides = permanentSides(fault).map((side) => side.filter((id) => servers.includes(id)))
  if (sides.length > 0) {
    const largest = sides.reduce((left, right) => (right.length > left.length ? right : left))
    return sides.filter((side) => side !== largest).flat()
  }
  if (!('node' in fault)) return []
  const emptied = 'disk' in fault && fault.disk !== undefined && fault.disk !== 'kept'
  return harmsForGood(fault) || emptied || isFileDamage(fault.kind) || losesSyncedData(fault) ? [fault.node] : []
}

/** The sides of a permanent partition. Empty for any other fault. */
function permanentSides(fault: Fault): readonly (readonly NodeId[])[] {
  if (fault.forGood !== true) return []
  if (fault.kind === 'partition') return fault.groups
  return fault.kind === 'one-way-partition' ? [fault.from, fault.to] : []
}

/** Whether some servers stay connected to both sides, or in one direction. */
function isPermanentPartialCut(fault: Fault, servers: readonly NodeId[]): boolean {
  const sides = permanentSides(fault)
  if (sides.length === 0) return false
  return (
    fault.kind === 'one-way-partition' || servers.some((id) => sides.filter((side) => side.includes(id)).length !== 1)
  )
}

function losesSyncedData(fault: Fault): fault is Extract<Fault, { readonly kind: 'lost-sync' | 'misdirected-write' }> {
  return fault.kind === 'lost-sync' || fault.kind === 'misdirected-write'
}

type Crash = Extract<Fault, { readonly kind: 'kill' | 'power-loss' | 'crash-in-output' | 'crash-in-recovery' }>

export function isCrash(fault: Fault): fault is Crash {
  return ['kill', 'power-loss', 'crash-in-output', 'crash-in-recovery'].includes(fault.kind)
}
