/** What a strike does to a step, as ordinary timed faults. */
import type { FaultKind } from '../../sim/faults/faults.ts'
import type { Millis, NodeId, Random } from '../../sim/machine/machine.ts'
import { sample, toMicros, type Unnumbered } from '../faults/draft.ts'

type Action = 'isolate' | 'mute' | 'deafen' | 'crash' | 'pause' | 'delay'

/** Here and below, repeated entries are picked more often. */
const ACTIONS: readonly Action[] = [
  'isolate',
  'isolate',
  'isolate',
  'mute',
  'deafen',
  'crash',
  'crash',
  'crash',
  'pause',
  'delay',
]
const VICTIMS = ['self', 'self', 'self', 'self', 'self', 'self', 'self', 'sender', 'receiver', 'rivals'] as const
const LENGTHS = ['short', 'short', 'medium', 'medium', 'medium', 'long', 'long', 'long'] as const
const AUDIENCES = ['nobody', 'nobody', 'some', 'all'] as const

/** The fault model must allow one of these kinds for an action. */
const KINDS_OF: Readonly<Record<Action, readonly FaultKind[]>> = {
  isolate: ['partition'],
  mute: ['one-way-partition'],
  deafen: ['one-way-partition'],
  crash: ['kill', 'power-loss'],
  pause: ['pause'],
  delay: ['delay'],
}

/** The next microsecond, when the step's handler has finished. */
const AFTER_HANDLER_MS = 0.001
/** The chance that an isolated node keeps one peer, with which it can go on for a while. */
const CHANCE_OF_COMPANION = 0.3
/** The chance that a client shares the isolation of the node that it has asked. Otherwise it soon asks another. */
const CHANCE_OF_KEEPING_REQUESTER = 0.7
/** The chance that a cut also separates the clients from its victim. Otherwise they keep it busy. */
const CHANCE_OF_CUTTING_CLIENTS = 0.2
/** An overdue timer often cleans up before a resumed node learns what has changed, so messages mostly come first. */
const CHANCE_OF_TIMERS_LAST = 0.7
const CHANCE_OF_POWER_LOSS = 0.7
/** A cluster that has used up its redundancy can no longer hide a server that is stuck. */
const CHANCE_OF_LOSS = 0.5

/** A way to strike, which is not yet tied to a step. */
export interface Move {
  readonly action: Action
  readonly victim: (typeof VICTIMS)[number]
  readonly length: (typeof LENGTHS)[number]
  /** Who gets the step's messages before the fault begins. */
  readonly audience: (typeof AUDIENCES)[number]
}

/**
 * The node has acted, and nobody learns of it until the others have moved on. A free combination would seldom give
 * this move, which is what leaves a node with state that it must take back.
 */
const STRAND: Move = { action: 'isolate', victim: 'self', length: 'long', audience: 'nobody' }
const CHANCE_OF_STRANDING = 0.3

/** A step that is struck. Its lists hold only nodes that faults may affect. */
export interface Target {
  readonly node: NodeId
  readonly nowMs: Millis
  /** The time from now until the step's messages have arrived. */
  readonly outputMs: Millis
  /** The client whose request the step has handled, if any. */
  readonly requesters: readonly NodeId[]
  /** The peer whose message it has handled, if any. */
  readonly senders: readonly NodeId[]
  readonly receivers: readonly NodeId[]
  /** The other nodes with its role. */
  readonly rivals: readonly NodeId[]
  /** All nodes but the clients. */
  readonly members: readonly NodeId[]
  readonly clients: readonly NodeId[]
}

/** What is the same for all strikes of a run. */
export interface Arena {
  readonly random: Random
  readonly kinds: readonly FaultKind[]
  /** About how long the other nodes take to give up on one. */
  readonly timeoutMs: Millis
  readonly maxDelayMs: Millis
  readonly calmAtMs: Millis
  /** Whether the fault model lets this node crash permanently now. */
  mayLose(node: NodeId): boolean
}

/** Undefined if the fault model allows no move. */
export function drawMove({ random, kinds }: Arena): Move | undefined {
  const actions = ACTIONS.filter((action) => KINDS_OF[action].some((kind) => kinds.includes(kind)))
  if (actions.length === 0) return undefined
  if (actions.includes(STRAND.action) && random.chance(CHANCE_OF_STRANDING)) return STRAND
  return {
    action: random.pick(actions),
    victim: random.pick(VICTIMS),
    length: random.pick(LENGTHS),
    audience: random.pick(AUDIENCES),
  }
}

export function drawFaultsOfMove(arena: Arena, move: Move, target: Target): readonly Unnumbered[] {
  const { random, kinds } = arena
  const nextMs = toMicros(target.nowMs + AFTER_HANDLER_MS)
  const forMs = drawLengthMs(arena, move)
  if (move.action === 'delay') return [delayReplies(arena, target, { atMs: nextMs, forMs })]

  const victims = pickVictims(random, move, target)
  const waitMs = move.audience === 'nobody' ? 0 : target.outputMs * (0.5 + random.float())
  const span = { atMs: toMicros(nextMs + waitMs), forMs }
  const faults = disable(arena, move, target, victims, span)
  const peers = target.members.filter((id) => id !== target.node)
  if (move.audience !== 'some' || peers.length === 0 || !kinds.includes('one-way-partition')) return faults

  const silenceMs = toMicros(waitMs + (victims.includes(target.node) ? forMs : target.outputMs))
  const to = pickSome(random, peers)
  return [{ kind: 'one-way-partition', from: [target.node], to, atMs: nextMs, forMs: silenceMs }, ...faults]
}

interface Span {
  readonly atMs: Millis
  readonly forMs: Millis
}

function disable(arena: Arena, move: Move, target: Target, victims: readonly NodeId[], span: Span): Unnumbered[] {
  const { random } = arena
  if (move.action === 'crash') return crash(arena, victims, span)
  if (move.action === 'pause')
    return victims.map((node) => ({ kind: 'pause', node, ...span, timersLast: random.chance(CHANCE_OF_TIMERS_LAST) }))

  const peers = target.members.filter((id) => !victims.includes(id))
  const cutsClients = peers.length === 0 || random.chance(CHANCE_OF_CUTTING_CLIENTS)
  const others = cutsClients ? [...peers, ...target.clients] : peers
  if (others.length === 0) return []
  if (move.action === 'isolate')
    return [{ kind: 'partition', groups: drawSides(random, target, victims, others), ...span }]
  const farSide = random.chance(0.5) ? others : pickSome(random, others)
  const [from, to] = move.action === 'mute' ? [victims, farSide] : [farSide, victims]
  return [{ kind: 'one-way-partition', from, to, ...span }]
}

function drawSides(
  random: Random,
  { requesters }: Target,
  victims: readonly NodeId[],
  others: readonly NodeId[],
): readonly (readonly NodeId[])[] {
  // Several victims are cut from each other. That leaves a star, in which only the hub reaches a large quorum.
  if (victims.length > 1) return victims.map((id) => [id])
  const peers = others.length > 2 && random.chance(CHANCE_OF_COMPANION) ? [random.pick(others)] : []
  const keepsRequester = others.length > 1 && random.chance(CHANCE_OF_KEEPING_REQUESTER)
  const companions = [...new Set([...peers, ...(keepsRequester ? requesters : [])])]
  return [[...victims, ...companions], others.filter((id) => !companions.includes(id))]
}

function crash(arena: Arena, victims: readonly NodeId[], { atMs, forMs }: Span): Unnumbered[] {
  const { random, kinds } = arena
  const losesPower = kinds.includes('power-loss') && (!kinds.includes('kill') || random.chance(CHANCE_OF_POWER_LOSS))
  const isLost = victims.length === 1 && arena.mayLose(victims[0]!) && random.chance(CHANCE_OF_LOSS)
  const restart = isLost ? { forGood: true } : { restartAfterMs: forMs }
  return victims.map((node) => ({ kind: losesPower ? 'power-loss' : 'kill', node, atMs, ...restart }))
}

/** The step's own messages have left by the next microsecond, so this delays what comes back. */
function delayReplies({ random, maxDelayMs }: Arena, target: Target, { atMs, forMs }: Span): Unnumbered {
  const from = target.receivers.length > 0 ? target.receivers : target.members
  const delay = { shape: 'constant', ms: Math.min(forMs, maxDelayMs) } as const
  const lastsMs = random.chance(0.5) ? toMicros(2 * target.outputMs) : forMs
  return { kind: 'delay', from, to: [target.node], atMs, forMs: lastsMs, probability: 1, delay }
}

function pickVictims(random: Random, { victim }: Move, target: Target): readonly NodeId[] {
  if (victim === 'rivals' && target.rivals.length > 0) return target.rivals
  const partners = victim === 'sender' ? target.senders : victim === 'receiver' ? target.receivers : []
  return [partners.length > 0 ? random.pick(partners) : target.node]
}

/** Picks at least one of the nodes, and not all if there are several. */
function pickSome(random: Random, nodes: readonly NodeId[]): readonly NodeId[] {
  return sample(random, nodes, random.integer(1, Math.max(1, nodes.length - 1)))
}

/** A short fault ends before the peers notice, a medium one about when they react, and a long one well after that. */
function drawLengthMs({ random, timeoutMs, calmAtMs }: Arena, { length }: Move): Millis {
  const roll = random.float()
  if (length === 'short') return toMicros((0.005 + 0.3 * roll * roll) * timeoutMs)
  if (length === 'medium') return toMicros((0.7 + 2 * roll) * timeoutMs)
  return toMicros(3 * timeoutMs + roll * roll * calmAtMs)
}
