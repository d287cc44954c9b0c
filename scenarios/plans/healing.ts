import type { AdjustablePlan, PlannedOperation } from '../../explore/scenario/scenario.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import type { Random } from '../../sim/machine/machine.ts'

const FOUNDERS = 3
const LONG_OUTAGE_MS = [4_000, 7_000] as const

/** Turns some of the first client's operations into commands that replace each founder with a spare node. */
export function withFoundersReplaced(plan: AdjustablePlan): AdjustablePlan {
  const { operations = [], settings, calmAtMs } = plan
  const replaced = Math.max(0, Math.min(FOUNDERS, settings.nodes - FOUNDERS))
  const commands = Array.from({ length: replaced }, (_, index) => [
    { action: 'join', node: `n${FOUNDERS + index + 1}` },
    { action: 'leave', node: `n${index + 1}` },
  ]).flat()
  let next = 0
  const adjust = (operation: PlannedOperation): PlannedOperation => {
    const isDue = next < commands.length && operation.atMs >= (next * calmAtMs) / commands.length
    if (isDue && operation.client === 0) return { ...operation, input: commands[next++]! }
    const changesMembers = 'node' in (operation.input as object)
    return changesMembers ? { ...operation, input: { action: 'search', isThorough: true } } : operation
  }
  return { ...plan, operations: operations.map(adjust) }
}

/** Replaces the faults with one outage that outlasts the failover, which random faults seldom do. */
export function withLongOutage(plan: AdjustablePlan, random: Random): AdjustablePlan {
  const servers = Array.from({ length: plan.settings.nodes }, (_, index) => `n${index + 1}`)
  const node = random.pick(servers)
  const forMs = random.integer(...LONG_OUTAGE_MS)
  const atMs = random.integer(0, Math.max(0, Math.floor(plan.calmAtMs - forMs)))
  const outages: readonly Fault[] = [
    { id: 1, kind: 'kill', node, atMs, restartAfterMs: forMs },
    { id: 1, kind: 'partition', groups: [[node], servers.filter((other) => other !== node)], atMs, forMs },
  ]
  // A kind that the plan lacks may have been excluded with --nemesis.
  const allowed = outages.filter(({ kind }) => plan.faults.some((fault) => fault.kind === kind))
  return allowed.length === 0 ? plan : { ...plan, faults: [random.pick(allowed)] }
}
