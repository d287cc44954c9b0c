/** Faults that are aimed at one step of a program. Random times rarely hit such short windows. */
import type { Fault, FaultKind } from '../../sim/faults/faults.ts'
import type { Millis, NodeId, Random } from '../../sim/machine/machine.ts'
import { type PlanSubject, toMicros, type Unnumbered } from './draft.ts'
import { hitsSparedDatabase } from './draw-database-faults.ts'
import { allowedKinds, applyFaultModel, fitsFaultModel, withoutSpared } from './fault-menu.ts'

/** A node sends `peer` data or a request that changes something, or starts a sync after hearing from `peer`. */
export interface Step {
  readonly kind: 'send' | 'request' | 'write'
  readonly node: NodeId
  readonly peer: NodeId
  readonly atMs: Millis
}

interface Target extends Pick<Step, 'node' | 'peer'> {
  /** Every node except `node`. */
  readonly others: readonly NodeId[]
  readonly beforeMs: Millis
  readonly afterMs: Millis
  readonly forMs: Millis
  readonly random: Random
}

type Move = (target: Target) => readonly Unnumbered[]

/** A fault model must allow one of these kinds for aiming to be worthwhile. */
export const STEP_FAULT_KINDS: readonly FaultKind[] = [
  'pause',
  'stream-reset',
  'delay',
  'partition',
  'kill',
  'power-loss',
]

/** The resolution of virtual time. A fault this far from a step is certain to precede or follow it. */
const INSTANT_MS = 0.001
/** Lengths that exceed a round trip, a retry, and common timeouts and leases. Each is stretched by up to two. */
const SCALES_MS = [20, 150, 600, 1200, 1200, 3000] as const
/** Most restarts are quick, so that the other nodes still remember the old process. */
const DOWNTIMES_MS = [5, 30, 300] as const

const pause: Move = ({ node, afterMs, forMs, random }) => [
  { kind: 'pause', node, atMs: afterMs, forMs, timersLast: random.chance(0.5) },
]

const reset: Move = ({ node, peer, afterMs }) => [{ kind: 'stream-reset', from: [node], to: [peer], atMs: afterMs }]

/** Holds up one connection, so that the others can overtake it. */
const stall: Move = ({ node, peer, beforeMs, forMs }) => [
  {
    kind: 'delay',
    from: [node],
    to: [peer],
    atMs: beforeMs,
    forMs: 2 * INSTANT_MS,
    probability: 1,
    delay: { shape: 'constant', ms: forMs },
  },
]

const cutOff: Move = ({ node, others, afterMs, forMs }) => [
  { kind: 'partition', groups: [[node], others], atMs: afterMs, forMs },
]

const disconnect: Move = ({ node, others, afterMs, forMs }) => [
  { kind: 'partition', groups: [[node], others], atMs: afterMs, forMs, rejects: true },
]

const leaveHalfOpen: Move = ({ node, peer, beforeMs, forMs }) => [
  { kind: 'idle-drop', from: [node], to: [peer], idleMs: 0, atMs: beforeMs, forMs },
]

function crash(kind: 'kill' | 'power-loss'): Move {
  return ({ node, afterMs, random }) => [{ kind, node, atMs: afterMs, restartAfterMs: random.pick(DOWNTIMES_MS) }]
}

const slowWrite: Move = ({ node, beforeMs, forMs }) => [
  { kind: 'slow-sync', node, atMs: beforeMs, forMs: 2 * INSTANT_MS, byMs: forMs },
]

/** Lets the peer reconnect and repeat its request while the first one is still being stored. */
const resetInSlowWrite: Move = (target) => [...slowWrite(target), ...reset(target)]

/** Lets the messages that were sent during a write arrive, and then loses the write. */
const powerLossInSlowWrite: Move = (target) => [
  ...slowWrite(target),
  ...crash('power-loss')({ ...target, afterMs: toMicros(target.afterMs + target.forMs / 2) }),
]

function atPeer(move: Move): Move {
  return ({ node, peer, others, ...times }) =>
    move({ ...times, node: peer, peer: node, others: [node, ...others.filter((id) => id !== peer)] })
}

/** Repeated entries are picked more often. */
const MOVES: Readonly<Record<Step['kind'], readonly Move[]>> = {
  send: [
    ...[pause, pause, disconnect, crash('kill')].flatMap((move) => [move, atPeer(move)]),
    reset,
    reset,
    reset,
    stall,
    stall,
    cutOff,
    leaveHalfOpen,
    crash('power-loss'),
  ],
  // What a response grants, such as a lease, may have expired by the time that a paused client reads it.
  request: [pause, pause, pause, pause, pause, atPeer(pause), reset, stall, cutOff, crash('kill')],
  write: [
    resetInSlowWrite,
    resetInSlowWrite,
    powerLossInSlowWrite,
    slowWrite,
    pause,
    crash('kill'),
    crash('power-loss'),
  ],
}

/** Draws the faults of one move at a step. Empty if the fault model allows none. */
export function drawStepFaults(step: Step, subject: PlanSubject, random: Random): readonly Unnumbered[] {
  const { node, peer, atMs } = step
  const forMs = Math.round(random.pick(SCALES_MS) * (1 + random.float()))
  const exposed = withoutSpared(subject)
  const target: Target = {
    node,
    peer,
    others: exposed.nodes.map(({ id }) => id).filter((id) => id !== node),
    beforeMs: toMicros(Math.max(0, atMs - INSTANT_MS)),
    afterMs: toMicros(atMs + INSTANT_MS),
    forMs: Math.min(forMs, subject.menu.bounds?.outageMs ?? Infinity),
    random,
  }
  const kinds = allowedKinds(subject)
  const isAllowed = (entry: Unnumbered): boolean =>
    kinds.includes(entry.kind) &&
    entry.atMs < subject.calmAtMs &&
    (entry.kind !== 'partition' || entry.groups.every((group) => group.length > 0)) &&
    fitsFaultModel(entry as Fault, subject) &&
    !hitsSparedDatabase(entry, subject)
  const choices = MOVES[step.kind]
    .map((move) => applyFaultModel(move(target), exposed))
    .filter((entries) => entries.length > 0 && entries.every(isAllowed))
  return choices.length === 0 ? [] : random.pick(choices)
}
