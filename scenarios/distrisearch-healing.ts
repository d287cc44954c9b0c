import type { AdjustablePlan, PlannedOperation, Scenario } from '../explore/scenario/scenario.ts'
import { healingBugs } from '../nodes/distrisearch/bugs/healing.ts'
import { healingProperties } from '../nodes/distrisearch/properties/healing.ts'
import { describeBugs } from '../nodes/planted-bug.ts'
import type { Fault } from '../sim/faults/faults.ts'
import type { Random } from '../sim/machine/machine.ts'
import { independentStream } from '../sim/random/random.ts'
import { AS_DEPLOYED, distriSearch, FIXED_VOTER_PROPERTIES, searchTopology, STATUS_PROPERTIES } from './distrisearch.ts'

const FOUNDERS = 3
/** A node is down after 3 s of silence, so its copies are replaced after about 4 s. */
const REPLACE_AFTER_MS = 1_000
const LONG_OUTAGE_MS = [4_000, 7_000] as const
/** Five roster intervals, after which `status` fails. */
const HEARD_WITHIN_MS = 2_500

/** Turns some of the first client's operations into commands that replace each founder with a spare node. */
function withFoundersReplaced(plan: AdjustablePlan): AdjustablePlan {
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
function withLongOutage(plan: AdjustablePlan, random: Random): AdjustablePlan {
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

/** Nodes as deployed: the voters follow the members, and a node that stays down has its copies replaced. */
export const distriSearchHealing: Scenario = {
  ...distriSearch,
  name: 'distrisearch-healing',
  about: 'distrisearch while its founders are replaced, and nodes stay down until their copies are replaced',
  defaults: { nodes: 6, clients: 3, operations: 90, durationMs: 20_000 },
  bugs: describeBugs(healingBugs),
  faults: {
    ...distriSearch.faults,
    moments: [...distriSearch.faults.moments!, 'voters changed', 'replaces the copies of a node'],
  },
  adjustPlan: (plan, seed) => {
    const random = independentStream(seed, 'healing')
    const maintained = random.chance(0.5) ? withFoundersReplaced(plan) : plan
    return random.chance(0.4) ? withLongOutage(maintained, random) : maintained
  },
  topology: (input) =>
    searchTopology(input, {
      ...AS_DEPLOYED,
      followsMembers: true,
      // Tokens before version 7 were recorded without it.
      keepsDownTimes: input.settings.socketRules === true,
      replaceAfterMs: (input.timeoutFactor ?? 1) * REPLACE_AFTER_MS,
    }),
  properties: (settings) => [
    ...distriSearch
      .properties(settings)
      .filter((property) => !STATUS_PROPERTIES.includes(property) && !FIXED_VOTER_PROPERTIES.has(property.name)),
    ...healingProperties(HEARD_WITHIN_MS),
  ],
}
