import type { AlwaysProperty } from '../../../checks/property.ts'
import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import { followsModel, type Step } from '../../node-model.ts'
import type { MonitorMessage } from '../messages/messages.ts'
import type { MonitorOptions, MonitorState, Tallies } from '../state/monitor.ts'
import { computerState, monitorState, recentRestarts } from './looking.ts'

export type Policy = Omit<MonitorOptions, 'monitors' | 'nodes'>

/** What the messages delivered to a leader say about one node. */
interface Evidence {
  missedPings: number
  backoffUntilMs: Millis
  /** An earlier missed ping already called for a restart. */
  isOverdue: boolean
  isStopping: boolean
  isGivenUp: boolean
}

interface Model {
  epoch: number
  readonly nodes: Map<NodeId, Evidence>
  readonly pings: Map<number, { readonly to: NodeId; readonly sentMs: Millis; readonly restarts: number }>
  /** The restart counts before this event. */
  tallies: Tallies
}

/** Clocks are rounded to microseconds. */
const ROUNDING_MS = 0.01

const stateOf: typeof monitorState = (node) =>
  computerState(node)?.process?.hangs === false ? monitorState(node) : undefined

/** Whether a wait ended early. Checked only in the recovery phase, because a clock fault can shorten a timer. */
function endedEarly({ id, truth }: Step<MonitorState>, sinceMs: Millis, timeoutMs: Millis): boolean {
  return truth.recoveryMs() > 4 * timeoutMs && truth.clockMs(id) - sinceMs < timeoutMs - ROUNDING_MS
}

/** A follower's own timer starts an election only after the leader has been silent for the whole timeout. */
export function electionsFollowSilence({ leaderTimeoutMs }: Policy): AlwaysProperty {
  return followsModel('a leader is suspected only when it is silent', {
    implementationRule: true,
    stateOf,
    initial: (): { heardMs: Millis } => ({ heardMs: -Infinity }),
    check: (model, step) => {
      const { id, state, truth } = step
      const received = truth.received()
      if (state.standing === 'following') {
        const message = received?.message as MonitorMessage | undefined
        if (message?.type === 'Heartbeat' && received?.from === state.leader && message.epoch === state.epoch)
          model.heardMs = truth.clockMs(id)
        return undefined
      }
      const isEarly = received === undefined && endedEarly(step, model.heardMs, leaderTimeoutMs)
      model.heardMs = -Infinity
      return isEarly ? `${id} started an election although it had just received the leader's heartbeat` : undefined
    },
  })
}

/** A leader stops, restarts and gives up on a node when the replies delivered to it call for that, and only then. */
export function restartsFollowPings(policy: Policy): AlwaysProperty {
  return followsModel('restart decisions follow the health checks', {
    implementationRule: true,
    stateOf,
    initial: (): Model => ({ epoch: 0, nodes: new Map(), pings: new Map(), tallies: new Map() }),
    check: (model, step) => {
      const { id, state, truth } = step
      if (state.standing !== 'leading') return undefined
      const nowMs = truth.clockMs(id)
      if (model.epoch !== state.epoch) beginEpoch(model, state, policy, nowMs)
      const wrong = checkEvent(model, step, policy)
      if (hasChanged(model.tallies, state.tallies)) model.tallies = new Map(state.tallies)
      for (const [ping, { to }] of state.pings.pending) {
        if (!model.pings.has(ping))
          model.pings.set(ping, { to, sentMs: nowMs, restarts: allRestarts(state.tallies, to) })
      }
      return wrong === undefined ? undefined : `${id} ${wrong}`
    },
  })
}

function beginEpoch(model: Model, { epoch, tallies, watches }: MonitorState, policy: Policy, nowMs: Millis): void {
  model.epoch = epoch
  model.tallies = new Map(tallies)
  model.pings.clear()
  for (const node of watches.keys()) {
    const backoffUntilMs = nowMs + backoffMs(policy, recentRestarts(tallies, node))
    model.nodes.set(node, { missedPings: 0, backoffUntilMs, isOverdue: false, isStopping: false, isGivenUp: false })
  }
}

function checkEvent(model: Model, step: Step<MonitorState>, policy: Policy): string | undefined {
  const { state, truth } = step
  const received = truth.received()
  const message = received?.message as MonitorMessage | undefined
  let missed: NodeId | undefined
  let stable: NodeId | undefined
  for (const [ping, { to, sentMs, restarts }] of model.pings) {
    const evidence = model.nodes.get(to)!
    if (message?.type === 'health/Ok' && message.message.id === ping && received?.from === to) {
      evidence.missedPings = 0
      if (message.message.upMs >= policy.settledAfterMs && restarts === allRestarts(model.tallies, to)) stable = to
    } else if (state.pings.pending.has(ping)) continue
    else if (endedEarly(step, sentMs, policy.pingTimeoutMs)) return `stopped waiting for ${to} before the ping timeout`
    else {
      evidence.missedPings++
      missed = to
    }
    model.pings.delete(ping)
  }
  // Skip restart counts received from another monitor, which were checked on that monitor.
  if (message?.type === 'Revivals') return undefined
  for (const [node, evidence] of model.nodes) {
    const before = recentRestarts(model.tallies, node)
    const after = recentRestarts(state.tallies, node)
    if (node === stable && after > 0) return `did not reset the restart count of ${node}, which has been stable`
    if (node !== stable && after !== before && after !== before + 1)
      return `changed the restart count of ${node} from ${before} to ${after}`
    const wrong = checkDecision(evidence, step, policy, { node, before, after, hasMissed: node === missed })
    if (wrong !== undefined) return wrong
  }
  return undefined
}

/** What an event meant for one node, with its restart count before and after. */
interface Effect {
  readonly node: NodeId
  readonly before: number
  readonly after: number
  readonly hasMissed: boolean
}

function checkDecision(
  evidence: Evidence,
  { id, state, truth }: Step<MonitorState>,
  policy: Policy,
  { node, before, after, hasMissed }: Effect,
): string | undefined {
  const watch = state.watches.get(node)
  if (watch === undefined) return `no longer watches ${node}`
  const nowMs = truth.clockMs(id)
  const isDown = evidence.missedPings >= policy.maxFailedAttempts
  if (watch.givenUp && !evidence.isGivenUp && !(isDown && before >= policy.maxRevivals))
    return `gave up on ${node} after ${before} restarts and ${evidence.missedPings} missed pings`
  if (evidence.isStopping) {
    if (!watch.ending && after <= before) return `stopped ${node} without counting a restart`
  } else if (watch.ending || after > before) {
    if (!isDown) return `restarts ${node} after only ${evidence.missedPings} consecutive missed pings`
    if (nowMs < evidence.backoffUntilMs) return `restarts ${node} before its backoff has elapsed`
    // A restart that never comes is left to the liveness property.
    if (evidence.isOverdue) return `restarts ${node} later than its missed pings and backoff require`
  } else if (hasMissed && isDown && before < policy.maxRevivals && nowMs >= evidence.backoffUntilMs) {
    evidence.isOverdue = true
  }
  if (after > before) {
    evidence.missedPings = 0
    evidence.backoffUntilMs = nowMs + backoffMs(policy, after)
  }
  evidence.isStopping = watch.ending
  evidence.isGivenUp = watch.givenUp
  return undefined
}

function backoffMs({ backoffMs: [firstMs, maxMs] }: Policy, restarts: number): Millis {
  return restarts === 0 ? 0 : Math.min(maxMs, firstMs * (1 << Math.min(restarts - 1, 30)))
}

function allRestarts(tallies: Tallies, node: NodeId): number {
  let restarts = 0
  for (const tally of tallies.values()) if (tally.node === node) restarts += tally.revivals
  return restarts
}

function hasChanged(before: Tallies, after: Tallies): boolean {
  for (const [key, tally] of after) if (before.get(key) !== tally) return true
  return before.size !== after.size
}
