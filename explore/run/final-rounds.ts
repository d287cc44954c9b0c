import { type FollowUp, isProvisional } from '../../checks/follow-up.ts'
import { actionOf, type History, type Operation } from '../../checks/history.ts'
import { samePlain } from '../../checks/plain.ts'
import type { HistoryProperty } from '../../checks/property.ts'
import type { Verdict, Violation } from '../../checks/verdict.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { RunPlan } from '../result.ts'
import { hasGeneratedTimes } from '../scenario/define-scenario.ts'
import type { PlannedOperation, Scenario } from '../scenario/scenario.ts'
import { planOperations } from '../scenario/topology.ts'
import { recoveryDeadlineMs } from './recovery.ts'

/** The wait before the second round. It doubles after each, so that a stuck system costs about eight rounds. */
const FIRST_WAIT_MS = 250
/** How long the last round may take. It is the default time to recover, which outlasts the timeouts of clients. */
const LAST_ROUND_MS = 30_000

type Request = Pick<PlannedOperation, 'client' | 'input' | 'server'>

/** A hand-written workload may have placed its own final reads, so its pass stands. */
export function needsFinalRounds(scenario: Scenario, followUp: FollowUp, verdict: Verdict): boolean {
  if (scenario.scripted === true || scenario.asyncNodes !== undefined) return false
  return isProvisional(followUp, verdict) || (followUp.isAlwaysNeeded === true && hasGeneratedTimes(scenario))
}

/** Whether a verdict on a recorded history may only mean that a generated workload has no final reads. */
export function lacksFinalReads(scenario: Scenario, { followUp }: HistoryProperty, verdict: Verdict): boolean {
  return followUp !== undefined && hasGeneratedTimes(scenario) && isProvisional(followUp, verdict)
}

/** Plans the operations of a property's `FollowUp`, and judges them as they end. */
export class FinalRounds {
  /** The plan of the run, continued with all rounds. */
  readonly plan: RunPlan
  readonly startMs: Millis
  /** The verdict after the last round that has ended. Undefined before the first. */
  private verdict: Verdict | undefined
  private readonly followUp: FollowUp
  private readonly rounds: readonly (readonly PlannedOperation[])[]
  private judgedRounds = 0

  constructor(scenario: Scenario, plan: RunPlan, followUp: FollowUp, nodes: readonly SimulatedNode[]) {
    // Shrinking may have removed the workload's reads, so their inputs come from the whole workload of the seed.
    const workload = [...plan.operations, ...planOperations(scenario, plan.seed, plan.settings)]
    const requests = listRequests(followUp, workload, plan, listServers(scenario, followUp, nodes))
    const copies = followUp.kind === 'drain' ? Math.ceil(plan.operations.length / plan.settings.clients) : 1
    const round = requests.flatMap((request) => Array.from({ length: copies }, () => request))
    this.followUp = followUp
    this.startMs = Math.ceil(Math.max(plan.endMs, plan.calmAtMs))
    const timesMs = listRoundTimesMs(this.startMs, recoveryDeadlineMs(scenario, plan) - plan.calmAtMs)
    let id = workload.reduce((max, operation) => Math.max(max, operation.id), 0) + 1
    this.rounds = timesMs.map((atMs) => round.map((request) => ({ ...request, id: id++, atMs, isFinal: true })))
    const operations = [...plan.operations, ...this.rounds.flat()].sort((a, b) => a.client - b.client)
    this.plan = { ...plan, operations, endMs: timesMs.at(-1)! + LAST_ROUND_MS }
  }

  get isEmpty(): boolean {
    return this.rounds[0]!.length === 0
  }

  /** Judges the rounds that have ended since the last call. Returns true once no further round can matter. */
  look(history: History, nodes: readonly SimulatedNode[]): boolean {
    const clients = nodes.filter(({ role }) => role === 'client')
    const byId = new Map(history.map((operation) => [operation.id, operation]))
    const isOver = ({ id, client }: PlannedOperation): boolean => hasEnded(byId.get(id)) || isGone(clients[client])
    const ended = this.rounds.filter((round) => round.every(isOver))
    if (ended.length === this.judgedRounds) return false
    this.judgedRounds = ended.length
    const finalIds = new Set(this.rounds.flat().map(({ id }) => id))
    const workload = history.filter(({ id }) => !finalIds.has(id))
    const results = ended.map((round) => round.flatMap(({ id }) => byId.get(id) ?? []))
    if (results.at(-1)!.length === 0) return true
    this.verdict = this.followUp.check(workload, results)
    return !isProvisional(this.followUp, this.verdict) || ended.length === this.rounds.length
  }

  /** The property's verdict, given the one without the rounds. `place` moves a violation into the reported run. */
  conclude(property: string, first: Verdict, place: (violation: Violation) => Violation): Verdict {
    const { verdict } = this
    if (verdict === undefined && this.followUp.isAlwaysNeeded !== true) return first
    if (verdict === undefined)
      return { verdict: 'unknown', steps: 0, reason: `${property}: the final reads never ended` }
    if (verdict.verdict !== 'violated') return verdict
    // A loss that the rounds confirm is reported as first seen, because that matches the trace.
    const isConfirmed = first.verdict === 'violated' && first.violations[0]!.summary === verdict.violations[0]!.summary
    if (isConfirmed && this.followUp.isAlwaysNeeded !== true) return first
    return { ...verdict, violations: verdict.violations.map(place) }
  }
}

/** An operation in flight has the outcome `info` too, but no reason. */
function hasEnded(operation: Operation | undefined): boolean {
  return operation !== undefined && (operation.outcome !== 'info' || operation.reason !== undefined)
}

function isGone(node: SimulatedNode | undefined): boolean {
  return node === undefined || node.lost || node.ended
}

function listServers({ faults }: Scenario, { servers }: FollowUp, nodes: readonly SimulatedNode[]): readonly NodeId[] {
  const serverRole = faults.quorumRole ?? nodes[0]?.role
  const chosen = nodes.filter(({ id, role }) => servers?.includes(id) ?? role === serverRole)
  return chosen.filter((node) => !isGone(node)).map(({ id }) => id)
}

/** Each client asks each server, unless the workload names replicas, which its clients then know how to reach. */
function listRequests(
  { action, isAlwaysNeeded }: FollowUp,
  workload: readonly PlannedOperation[],
  { settings }: RunPlan,
  servers: readonly NodeId[],
): readonly Request[] {
  const examples: Request[] = []
  for (const { client, input } of workload.filter((operation) => actionOf(operation) === action)) {
    const isKnown = examples.some((one) => one.client === client && samePlain(replicaOf(one), replicaOf({ input })))
    if (!isKnown) examples.push({ client, input })
  }
  if (examples.length === 0 && isAlwaysNeeded === true)
    for (let client = 0; client < settings.clients; client++) examples.push({ client, input: { action } })
  return examples.flatMap((example) =>
    replicaOf(example) === undefined ? servers.map((server) => ({ ...example, server })) : [example],
  )
}

function replicaOf({ input }: Pick<Request, 'input'>): unknown {
  return (input as { readonly replica?: unknown }).replica
}

function listRoundTimesMs(startMs: Millis, maxWaitMs: Millis): readonly Millis[] {
  const timesMs = [startMs]
  for (let waitMs = FIRST_WAIT_MS; waitMs < maxWaitMs; waitMs *= 2) timesMs.push(startMs + waitMs)
  return [...timesMs, startMs + Math.ceil(maxWaitMs)]
}
