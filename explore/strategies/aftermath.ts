import { NOTED } from '../../sim/faults/faults.ts'
import type { Millis, NodeId, Random } from '../../sim/machine/machine.ts'
import { type PlanSubject, toMicros, type Unnumbered } from '../faults/draft.ts'
import { applyFaultModel, offeredKinds } from '../faults/fault-menu.ts'
import { serversOf } from './messages.ts'

/** The step to interrupt. */
export interface Interruption {
  readonly node: NodeId
  readonly atMs: Millis
  /** About how long the other nodes take to give up on this one. */
  readonly timeoutMs: Millis
  /** How often the fault model's `leads` note was written up to the step. */
  readonly earlierLeaders: number
}

/** The next microsecond, when the step's handler has finished. */
const AFTER_HANDLER_MS = 0.001
/**
 * The chance that the interrupted node is also cut off. Replies that wait for a paused node often complete its step, so
 * most runs lose them.
 */
const CHANCE_OF_ISOLATION = 0.7
/**
 * The chance that a resumed node handles messages before timers. An overdue timer often cleans up before the node
 * learns what has changed.
 */
const CHANCE_OF_TIMERS_LAST = 0.85
/** In a cluster of five, any one node is likely to win one of this many elections. */
const MAX_DEPOSED_LEADERS = 12

/** Interrupts a node without erasing its memory, and then makes the system depend on that node. */
export function drawAftermath(random: Random, subject: PlanSubject, step: Interruption): readonly Unnumbered[] {
  const offered: readonly string[] = offeredKinds(subject)
  const { node, timeoutMs } = step
  const span = { atMs: toMicros(step.atMs + AFTER_HANDLER_MS), forMs: toMicros((1.5 + 2 * random.float()) * timeoutMs) }
  const faults: Unnumbered[] = [{ kind: 'pause', node, ...span, timersLast: random.chance(CHANCE_OF_TIMERS_LAST) }]
  if (random.chance(CHANCE_OF_ISOLATION) || !offered.includes('pause')) {
    const others = subject.nodes.map(({ id }) => id).filter((id) => id !== node)
    // The links return first, so that the node resumes with news of what has changed.
    faults.push({ kind: 'partition', groups: [[node], others], ...span, forMs: toMicros(span.forMs - timeoutMs / 2) })
  }
  const caughtUpAtMs = toMicros(span.atMs + span.forMs + timeoutMs)
  faults.push(...returnRole(random, subject, step, caughtUpAtMs))
  const possible = faults.filter(({ kind, atMs }) => offered.includes(kind) && atMs < subject.calmAtMs)
  return applyFaultModel(possible, subject)
}

function returnRole(random: Random, subject: PlanSubject, step: Interruption, atMs: Millis): readonly Unnumbered[] {
  const { node, timeoutMs, earlierLeaders } = step
  const servers = serversOf(subject)
  if (!servers.includes(node)) return []
  const rivals = servers.filter((id) => id !== node)
  const faults: Unnumbered[] = []
  // In a star, only the hub reaches a large quorum.
  if (rivals.length > 1)
    faults.push({ kind: 'partition', groups: rivals.map((id) => [id]), atMs, forMs: 4 * timeoutMs })
  const span = { atMs, forMs: 2 * timeoutMs }
  const { leads } = subject.menu
  if (leads === undefined) {
    // While its rivals are paused, the node is the first to time out and to claim the role.
    const paused = random.chance(0.5) ? rivals : []
    return [...faults, ...paused.map((id): Unnumbered => ({ kind: 'pause', node: id, ...span, timersLast: true }))]
  }
  const depose = { kind: 'partition', groups: [[NOTED], servers], ...span } as const
  const rivalLeads = { note: leads, spares: [node] }
  faults.push({ ...depose, when: rivalLeads })
  // The first successor stays until the node has caught up with it.
  for (let later = 2; later <= MAX_DEPOSED_LEADERS; later++)
    faults.push({ ...depose, atMs: timeoutMs, when: { ...rivalLeads, occurrence: earlierLeaders + later } })
  return faults
}
