/** Plans whose faults are aimed at the steps of programs and async nodes. */
import type { Fault, FaultKind } from '../../sim/faults/faults.ts'
import type { Millis, Random } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'
import { type PlanSubject, toMicros, type Unnumbered } from '../faults/draft.ts'
import { drawOutage, drawStepFaults, type Step } from '../faults/step-faults.ts'
import type { RunPlan } from '../result.ts'
import type { AsyncNodes, Scenario } from '../scenario/scenario.ts'
import { subjectOf } from '../scenario/topology.ts'
import { databasesOf } from './programs.ts'
import { type ScoutedStep, scoutSteps } from './scout-steps.ts'
import { BROWSER_ROLE } from '../../sim/faults/tab-faults.ts'

type Nemesis = readonly FaultKind[] | undefined

/** A run with a long outage costs as much as ten others if its nodes poll. This gives a sweep a few of each kind. */
const CHANCE_OF_LONG_OUTAGE = 0.15
/** The other runs keep the faults of the general strategies, which concentrate on the first role. */
const CHANCE_OF_AIMING_AT_ACTIONS = 0.6
/** Few faults, because each reconnect can repair what an earlier fault has broken. */
const MOVE_COUNTS = [1, 1, 2, 2, 3, 5] as const
/** A fault comes up to this many latencies after an action: at its own message, at the response, or at what follows. */
const LATENCIES_AFTER_ACTION = [0, 2, 2, 6] as const

/**
 * Adds `count` moves to a plan without faults. Each is aimed at a step of the run with the moves before it, so later
 * moves can hit retries and reconnects. Undefined if the run has no step at which the fault model allows one.
 */
export function aimAtSteps(scenario: Scenario, quiet: RunPlan, count: number, nemesis: Nemesis): RunPlan | undefined {
  const random = independentStream(quiet.seed, 'steps', count)
  let plan = quiet
  for (let move = 0; move < count; move++) {
    const groups = scoutSteps(scenario, plan, plan.faults.at(-1)?.atMs ?? 0)
    if (groups.length === 0) break
    // Picking the group first keeps heartbeats and polls from taking most of the faults.
    const group = random.pick(groups)
    // The first step of its kind after a fault belongs to the recovery from that fault.
    const step = move > 0 && random.chance(0.5) ? group[0]! : pickByContent(group, random)
    plan = addFaults(scenario, plan, drawStepFaults(step, planSubject(scenario, plan, nemesis), random))
  }
  return plan.faults.length === 0 ? undefined : plan
}

/** Equal payloads count once, so that the one poll which gets an answer is as likely as all that get none. */
function pickByContent(steps: readonly ScoutedStep[], random: Random): Step {
  const picked = random.pick([...new Set(steps.map(({ content }) => content))])
  return random.pick(steps.filter(({ content }) => content === picked))
}

/** Replaces the faults of some default plans of async nodes with a long outage, or with faults just after actions. */
export function aimAtActions(scenario: Scenario, nodes: AsyncNodes, plan: RunPlan, nemesis: Nemesis): RunPlan {
  const random = independentStream(plan.seed, 'actions')
  const subject = planSubject(scenario, plan, nemesis)
  const steps = estimateSteps(nodes, plan, subject, random)
  if (steps.length === 0) return plan
  const outageMs = random.chance(CHANCE_OF_LONG_OUTAGE) ? nodes.longOutageMs() : undefined
  const entries: Unnumbered[] = []
  if (outageMs !== undefined) entries.push(...drawOutage(random.pick(steps), outageMs, subject, random))
  else if (random.chance(CHANCE_OF_AIMING_AT_ACTIONS))
    for (let left = random.pick(MOVE_COUNTS); left > 0; left--)
      entries.push(...drawStepFaults(random.pick(steps), subject, random))
  return entries.length === 0 ? plan : addFaults(scenario, { ...plan, faults: [] }, entries)
}

/** Assumes that each action leads to messages, which saves the run that would find them. */
function estimateSteps(nodes: AsyncNodes, plan: RunPlan, subject: PlanSubject, random: Random): readonly Step[] {
  const [, latencyMs] = plan.network.latencyMs
  const performerOf = nodes.assign(plan.settings)
  const actions = plan.operations.map((operation) => ({ performer: performerOf(operation), atMs: operation.atMs }))
  // Nodes without actions still need their outages.
  const anyTimes =
    actions.length > 0 ? [] : subject.nodes.map(({ id }) => ({ performer: id, atMs: random.float() * plan.calmAtMs }))
  return [...actions, ...anyTimes].flatMap((operation): readonly Step[] => {
    const { performer } = operation
    const node = subject.nodes.find(({ id }) => id === performer)
    if (node === undefined || operation.atMs >= plan.calmAtMs) return []
    const ofOtherRoles = subject.nodes.filter(({ role }) => role !== node.role && role !== BROWSER_ROLE)
    const peers = ofOtherRoles.length > 0 ? ofOtherRoles : subject.nodes.filter((other) => other !== node)
    const peer = peers.length > 0 ? random.pick(peers) : node
    const atMs = operation.atMs + random.float() * random.pick(LATENCIES_AFTER_ACTION) * latencyMs
    return [{ kind: 'send', node: node.id, peer: peer.id, atMs }]
  })
}

function planSubject(scenario: Scenario, { seed, settings, calmAtMs }: RunPlan, nemesis: Nemesis): PlanSubject {
  return { ...subjectOf(scenario, seed, settings), databases: databasesOf(scenario, seed, settings), calmAtMs, nemesis }
}

function addFaults(scenario: Scenario, plan: RunPlan, entries: readonly Unnumbered[]): RunPlan {
  const added = entries.map((entry, index) => ({ ...entry, id: plan.faults.length + index + 1 }) as Fault)
  const withFaults = { ...plan, faults: [...plan.faults, ...added].sort((a, b) => a.atMs - b.atMs) }
  // The workloads and properties of other scenarios may rely on the time at which the faults end.
  if (scenario.asyncNodes === undefined) return withFaults
  return moveRecovery(withFaults, Math.max(plan.calmAtMs, ...added.map(lastEffectMs)))
}

/** The time after which a fault no longer affects the run. */
export function lastEffectMs(fault: Fault): Millis {
  const lengthMs = 'forMs' in fault ? fault.forMs : 0
  const downMs = 'restartAfterMs' in fault ? (fault.restartAfterMs ?? 0) : 0
  const syncMs = fault.kind === 'slow-sync' ? fault.byMs : 0
  return Math.ceil(fault.atMs + lengthMs + downMs + syncMs)
}

/** Starts the recovery phase at another time. It keeps its length and its operations. */
export function moveRecovery(plan: RunPlan, calmAtMs: Millis): RunPlan {
  const move = (atMs: Millis): Millis => (atMs < plan.calmAtMs ? atMs : toMicros(atMs + calmAtMs - plan.calmAtMs))
  return {
    ...plan,
    calmAtMs,
    endMs: move(plan.endMs),
    settings: { ...plan.settings, durationMs: move(plan.settings.durationMs) },
    operations: plan.operations.map((operation) => ({ ...operation, atMs: move(operation.atMs) })),
  }
}
