import { type Fault, selectorOf } from '../../sim/faults/faults.ts'
import type { NodeId, PlainData, Random } from '../../sim/machine/machine.ts'
import { isNoisy, withoutLuck } from '../../sim/network/network-options.ts'
import type { Violation } from '../../checks/verdict.ts'
import type { RunPlan, RunResult } from '../result.ts'
import type { PlannedOperation, Scenario } from '../scenario/scenario.ts'
import { coveringFault } from './covering.ts'
import { type NodeGroups, nodeGroupsOf, renameInOperations, renameNodes } from '../plan/nodes.ts'
import { databasesOf } from '../plan/programs.ts'
import type { AllowedFaults } from './offer.ts'
import { endOf, isTimed, retimed, toMicros } from './retime.ts'
import { isChance } from './weight.ts'

/** The information available to a shrinking move. */
export interface MoveContext {
  readonly scenario: Scenario
  readonly offer: AllowedFaults
  /** The result of the plan that the move starts from. */
  readonly result: RunResult
  readonly random: Random
}

/** Transforms a plan, or returns undefined if it does not apply. */
type Move = (plan: RunPlan, context: MoveContext) => RunPlan | undefined

const MIN_SERVERS = 3
/** Runs longer than this are worth shortening, because every attempt replays them. */
const LONG_MS = 2000
/** Most systems have finished starting up by this time. */
const ELECTED_MS = 400
/** The probability that a sampled fault is replaced by a simpler one. */
const PLAINER = 0.5
/** The cause of a violation usually lies within this time before it. */
const BEFORE_MS = 2500
/** Above this count, faults and operations are also removed in bulk. */
const MANY = 6

/** Removes one or two faults, or a fraction of a long list. */
const dropFaults: Move = (plan, { random }) => {
  const { faults } = plan
  if (faults.length === 0) return undefined
  if (faults.length > MANY && random.chance(0.5)) {
    const keep = random.pick([0.25, 0.5, 0.75])
    return { ...plan, faults: faults.filter(() => random.chance(keep)) }
  }
  const dropped = new Set(Array.from({ length: random.pick([1, 1, 2]) }, () => random.pick(faults)))
  return { ...plan, faults: faults.filter((fault) => !dropped.has(fault)) }
}

/** Removes a random fraction of the operations, a contiguous range, or all that the violation does not name. */
const dropOperations: Move = (plan, { random, result }) => {
  const { operations } = plan
  if (operations.length === 0) return undefined
  const named = namedOperations(result)
  if (named.size > 0 && random.chance(0.2)) return { ...plan, operations: operations.filter(({ id }) => named.has(id)) }
  if (operations.length > MANY && random.chance(0.4)) {
    const keep = random.pick([0.1, 0.3, 0.6, 0.8])
    return { ...plan, operations: operations.filter(({ id }) => random.chance(named.has(id) ? 0.9 : keep)) }
  }
  const from = random.integer(0, operations.length - 1)
  const count = random.integer(1, Math.max(2, operations.length >> 2))
  return { ...plan, operations: operations.filter((_, place) => place < from || place >= from + count) }
}

/** Operations that the violation names. */
export function namedOperations(result: RunResult): ReadonlySet<number> {
  return new Set(result.violations[0]?.operations)
}

/** Turns the operations of spawned clients into planned ones, so that the `spawn` faults can be removed. */
const planLateOperations: Move = (plan, { random, result }) => {
  const spawned = plan.faults.filter(({ kind }) => kind === 'spawn')
  if (spawned.length === 0) return undefined
  const planned = new Set(plan.operations.map(({ id }) => id))
  const named = namedOperations(result)
  const onlyNamed = named.size > 0 && random.chance(0.5)
  const late = result.history.filter(({ id }) => !planned.has(id) && (!onlyNamed || named.has(id)))
  const anyone = random.chance(0.5)
  // Clients run operations in id order, so these keep their high ids.
  const operations = late.map(({ id, input, invokedAtMs }): PlannedOperation => ({
    id,
    client: anyone ? random.integer(0, plan.settings.clients - 1) : plan.settings.clients,
    atMs: toMicros(invokedAtMs),
    input: input as PlainData,
  }))
  const settings = anyone ? plan.settings : { ...plan.settings, clients: plan.settings.clients + 1 }
  return {
    ...plan,
    settings,
    faults: plan.faults.filter(({ kind }) => kind !== 'spawn'),
    operations: [...plan.operations, ...operations].sort((a, b) => a.id - b.id),
  }
}

/** Makes a probabilistic fault certain, usually narrowing it to one link or server. */
const certain: Move = (plan, { scenario, random }) => {
  const chances = plan.faults.filter(isChance)
  if (chances.length === 0) return undefined
  const fault = random.pick(chances)
  const { servers } = nodeGroupsOf(scenario, plan)
  const links = random.pick([
    () => ({ from: [random.pick(servers)] }),
    () => ({ to: [random.pick(servers)] }),
    () => ({ from: [random.pick(servers)], to: [random.pick(servers)] }),
    () => ({}),
  ])()
  const types = selectorOf(fault)?.types
  const select = types && { select: { types: random.chance(0.5) ? types : [random.pick(types)] } }
  return replaced(plan, fault, { ...fault, ...links, ...select, probability: 1 } as Fault)
}

/** Replaces one or more nearby faults with a single simple one. */
const coverFaults: Move = (plan, { scenario, offer, random }) => {
  if (plan.faults.length === 0) return undefined
  const first = random.pick(plan.faults)
  const nearest = [...plan.faults].sort((a, b) => Math.abs(a.atMs - first.atMs) - Math.abs(b.atMs - first.atMs))
  const limit = plan.faults.length > MANY ? plan.faults.length : 3
  const covered = nearest.slice(0, random.integer(1, Math.min(limit, nearest.length)))
  const covering = coveringFault(covered, nodeGroupsOf(scenario, plan), offer.kinds, random)
  if (covering === undefined) return undefined
  return { ...plan, faults: inTime([...plan.faults.filter((fault) => !covered.includes(fault)), covering]) }
}

/** Turns off background loss, duplication and reordering. */
const quietNetwork: Move = (plan) => {
  if (!isNoisy(plan.network)) return undefined
  return { ...plan, network: withoutLuck(plan.network) }
}

/** Removes random servers and renames the rest consecutively. */
export const fewerServers: Move = (plan, { scenario, random }) => {
  const { nodes } = plan.settings
  if (nodes <= MIN_SERVERS || scenario.nodesAreGiven === true) return undefined
  const settings = { ...plan.settings, nodes: random.chance(0.7) ? MIN_SERVERS : nodes - 1 }
  const [before, after] = [nodeGroupsOf(scenario, plan), nodeGroupsOf(scenario, plan, settings)]
  const dropped = new Set<NodeId>()
  while (before.servers.length - dropped.size > after.servers.length) dropped.add(random.pick(before.servers))
  const kept = before.servers.filter((id) => !dropped.has(id))
  const names = new Map([
    ...kept.map((id, place): [NodeId, NodeId] => [id, after.servers[place]!]),
    ...before.others.map((id, place): [NodeId, NodeId] => [id, after.others[place] ?? id]),
    ...joiningNames(before, after),
  ])
  const operations = renameInOperations(plan.operations, before.servers, names)
  return { ...plan, settings, operations, faults: renameNodes(plan.faults, names) }
}

/** Removes idle clients or, if there are none, gives one client's operations to another. */
const fewerClients: Move = (plan, { scenario, random }) => {
  if (plan.settings.clients <= 1 || scenario.asyncNodes !== undefined) return undefined
  const used = [...new Set(plan.operations.map(({ client }) => client))].sort((a, b) => a - b)
  if (used.length >= plan.settings.clients) used.splice(random.integer(0, used.length - 1), 1)
  if (used.length === 0) used.push(0)
  const settings = { ...plan.settings, clients: used.length }
  const [before, after] = [nodeGroupsOf(scenario, plan), nodeGroupsOf(scenario, plan, settings)]
  const place = (client: number): number => Math.max(0, used.indexOf(client))
  const databases = databasesOf(scenario, plan.seed, settings).map(({ id }) => id)
  const clientsOf = ({ others }: NodeGroups): readonly NodeId[] => others.filter((id) => !databases.includes(id))
  const unchanged = [...before.servers, ...databases]
  const names = new Map([...unchanged.map((id): [NodeId, NodeId] => [id, id]), ...joiningNames(before, after)])
  for (const [index, client] of used.entries()) {
    const [from, to] = [clientsOf(before)[client], clientsOf(after)[index]]
    if (from !== undefined && to !== undefined) names.set(from, to)
  }
  const operations = plan.operations.map((operation) => ({ ...operation, client: place(operation.client) }))
  return { ...plan, settings, operations, faults: renameNodes(plan.faults, names) }
}

/** Joining servers must keep their side of a partition. Otherwise they would bridge it, which is a harder fault. */
function joiningNames(before: NodeGroups, after: NodeGroups): readonly [NodeId, NodeId][] {
  return before.joining.map((id, place) => [id, after.joining[place] ?? id])
}

/** Shifts the plan so that its first fault or operation comes soon after the start. */
export const earlier: Move = (plan, { random }) => {
  const first = Math.min(...timesOf(plan))
  const soonMs = random.pick([0, 50, 200, 400, 800]) * (0.5 + random.float())
  return first <= soonMs || first === Infinity ? undefined : retimed(plan, (atMs) => atMs - (first - soonMs))
}

/** Compresses the timeline after the first fault or operation. */
const closer: Move = (plan, { random }) => {
  const first = Math.min(...timesOf(plan))
  const share = random.pick([0.3, 0.6, 0.8])
  return first === Infinity
    ? undefined
    : retimed(plan, (atMs) => (atMs < first ? atMs : first + (atMs - first) * share))
}

/** Shifts one fault slightly, and sometimes changes its duration. */
const jitter: Move = (plan, { random }) => {
  const timed = plan.faults.filter(isTimed)
  if (timed.length === 0) return undefined
  const chosen = random.pick(timed)
  const byMs = random.pick([5, 30, 150, 500]) * (2 * random.float() - 1)
  const moved = { ...chosen, atMs: toMicros(Math.max(0, chosen.atMs + byMs)) } as Fault
  return replaced(plan, chosen, random.chance(0.4) ? otherLength(moved, random) : moved)
}

function otherLength(fault: Fault, random: Random): Fault {
  if ('restartAfterMs' in fault && fault.restartAfterMs !== undefined)
    return { ...fault, restartAfterMs: random.pick([1, 5, 30, 200, 800]) }
  if (!('forMs' in fault) || fault.forMs === Infinity) return fault
  return { ...fault, forMs: toMicros(Math.max(1, fault.forMs * random.pick([0.2, 0.5, 1.5, 3]))) } as Fault
}

/** Moves a node fault to a random server. */
const elsewhere: Move = (plan, { scenario, random }) => {
  const chosen = plan.faults.filter((fault) => isTimed(fault) && 'node' in fault)
  if (chosen.length === 0) return undefined
  const fault = random.pick(chosen)
  return replaced(plan, fault, { ...fault, node: random.pick(nodeGroupsOf(scenario, plan).servers) } as Fault)
}

/** Moves the operations close to the faults, and sometimes reassigns their clients. */
const gather: Move = (plan, { random }) => {
  if (plan.operations.length === 0) return undefined
  const timed = plan.faults.filter(isTimed)
  const from = Math.min(plan.endMs, ...timed.map(({ atMs }) => atMs)) - random.pick([0, 100, 400])
  const until = Math.max(
    from + 50,
    Math.min(plan.endMs, Math.max(...timed.map(endOf), from) + random.pick([0, 200, 800])),
  )
  const others = random.chance(0.3)
  const operations = plan.operations.map((operation): PlannedOperation => ({
    ...operation,
    atMs: toMicros(Math.max(0, from + random.float() * (until - from))),
    client: others ? random.integer(0, plan.settings.clients - 1) : operation.client,
  }))
  return { ...plan, operations }
}

/** Moves that make a plan smaller. Repeated entries are picked more often. */
const SMALLER: readonly Move[] = [
  dropFaults,
  dropFaults,
  dropFaults,
  dropOperations,
  dropOperations,
  dropOperations,
  coverFaults,
  coverFaults,
  certain,
  planLateOperations,
  planLateOperations,
  quietNetwork,
  fewerServers,
  fewerClients,
]

/** Moves that only change times and targets, so that the smaller plan may still trigger the bug. */
const PERTURBATIONS: readonly Move[] = [earlier, earlier, closer, closer, jitter, jitter, elsewhere, gather, gather]

/** Proposes a smaller plan, or returns undefined if the chosen move does not apply. */
export function smallerPlan(plan: RunPlan, context: MoveContext): RunPlan | undefined {
  const { random } = context
  let next = random.pick(SMALLER)(plan, context)
  if (next === undefined) return undefined
  if (random.chance(0.3)) next = random.pick(SMALLER)(next, context) ?? next
  if (plan.endMs > LONG_MS && random.chance(0.7)) next = random.pick([earlier, closer])(next, context) ?? next
  return perturb(next, context)
}

function perturb(plan: RunPlan, context: MoveContext): RunPlan {
  let next = plan
  for (let steps = context.random.integer(0, 2); steps > 0; steps--)
    next = context.random.pick(PERTURBATIONS)(next, context) ?? next
  return next
}

/**
 * Samples a few faults and operations of the original plan around one point in time, usually shortly before the
 * violation. Such plans run quickly, so many can be tried.
 */
export function fewOf(
  whole: RunPlan,
  violation: Violation,
  limit: { readonly faults: number; readonly operations: number },
  context: MoveContext,
): RunPlan {
  const { random } = context
  const plan = random.chance(0.5) ? (fewerServers(whole, context) ?? whole) : whole
  const timed = plan.faults.filter(isTimed)
  const before = timed.filter(({ atMs }) => atMs <= violation.atMs && atMs > violation.atMs - BEFORE_MS)
  const anchors = before.length > 0 && random.chance(0.7) ? before : timed
  const aroundMs = anchors.length > 0 ? random.pick(anchors).atMs : random.float() * violation.atMs
  const withinMs = random.pick([200, 600, 1500])
  const near = ({ atMs }: { readonly atMs: number }): boolean => Math.abs(atMs - aroundMs) < withinMs
  const cast = nodeGroupsOf(context.scenario, plan)
  const faults = some(timed.filter(near), random.integer(Math.min(1, limit.faults), limit.faults), random).map(
    (fault) => (random.chance(PLAINER) ? (coveringFault([fault], cast, context.offer.kinds, random) ?? fault) : fault),
  )
  const operations = some(
    relatedOperations(plan, violation, random).filter(near),
    random.integer(0, limit.operations),
    random,
  )
  const wholeCalm = plan.endMs >= plan.settings.durationMs
  const few = {
    ...plan,
    network: withoutLuck(plan.network),
    forks: undefined,
    faults,
    operations,
    endMs: wholeCalm ? plan.endMs : toMicros(Math.min(plan.endMs, aroundMs + withinMs + 500)),
  }
  return perturb(earlier(few, context) ?? few, context)
}

/** Keeps what is active at or after `fromMs` and moves it to the start. Undefined if that would save little. */
export function lastOf(plan: RunPlan, fromMs: number): RunPlan | undefined {
  if (fromMs < 2 * ELECTED_MS) return undefined
  const later = {
    ...plan,
    faults: plan.faults.filter((fault) => !isTimed(fault) || fault.atMs >= fromMs || endOf(fault) >= fromMs),
    operations: plan.operations.filter(({ atMs }) => atMs >= fromMs),
  }
  return retimed(later, (atMs) => atMs - fromMs + ELECTED_MS)
}

/** The operations that have the input fields, such as a key, common to those in the violation. Sometimes all. */
function relatedOperations(plan: RunPlan, violation: Violation, random: Random): readonly PlannedOperation[] {
  const named = plan.operations.filter(({ id }) => violation.operations.includes(id))
  if (named.length === 0 || random.chance(0.3)) return plan.operations
  const [first, ...others] = named.map(({ input }) => leavesOf(input))
  const common = [...first!].filter((leaf) => others.every((leaves) => leaves.has(leaf)))
  return plan.operations.filter(({ input }) => common.every((leaf) => leavesOf(input).has(leaf)))
}

/** The primitive fields of an input, as `name=value` strings. */
function leavesOf(input: PlainData): ReadonlySet<string> {
  if (typeof input !== 'object' || input === null) return new Set([String(input)])
  return new Set(
    Object.entries(input).flatMap(([name, value]) => (typeof value === 'object' ? [] : [`${name}=${String(value)}`])),
  )
}

function some<T>(items: readonly T[], count: number, random: Random): readonly T[] {
  if (items.length <= count) return items
  const chosen = new Set<T>()
  while (chosen.size < count) chosen.add(random.pick(items))
  return items.filter((item) => chosen.has(item))
}

function timesOf(plan: RunPlan): readonly number[] {
  return [...plan.faults.filter(isTimed), ...plan.operations].map(({ atMs }) => atMs)
}

function replaced(plan: RunPlan, before: Fault, after: Fault): RunPlan {
  return { ...plan, faults: inTime(plan.faults.map((fault) => (fault === before ? after : fault))) }
}

function inTime(faults: readonly Fault[]): readonly Fault[] {
  return [...faults].sort((a, b) => a.atMs - b.atMs || a.id - b.id)
}
