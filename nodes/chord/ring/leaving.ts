import { answer } from '../state/answers.ts'
import type { Chord } from '../state/chord.ts'
import type { Goodbye } from '../messages/messages.ts'
import { drop, isMember, seeksPlace, setPredecessor } from '../state/neighbours.ts'
import { persistDrop, persistMembership } from '../state/persistence.ts'
import { placePairs } from '../pairs/placement.ts'
import { stabilize } from './stabilize.ts'
import type { Asker, ChordState, Placement } from '../state/state.ts'

/** The delay before retrying a failed handover. */
const PAUSE_MS = 100

/**
 * Starts a graceful leave (Stoica et al. 2003, section 4.4). The node copies its pairs to its first `copies`
 * successors, then introduces its neighbours to each other. Until then it stays in the ring but accepts no pairs.
 */
export function onLeaveRequest(chord: Chord, asker: Asker): void {
  const { state, ctx } = chord
  if (state.phase === 'outside') {
    answer(ctx, asker, 'ok')
    return
  }
  if (seeksPlace(state)) {
    answer(ctx, asker, 'busy')
    return
  }
  if (state.phase === 'member' && !isSpare(state)) {
    answer(ctx, asker, 'refused')
    return
  }
  state.asker = asker
  if (state.phase === 'leaving') return
  ctx.note('leaving')
  state.phase = 'leaving'
  state.sinceMs = ctx.now
  state.placed.clear()
  handOver(chord)
}

/** Whether at least r + 1 members would remain, as the proof requires (Zave 2017, section 5). */
function isSpare({ predecessor, successors, redundancy }: ChordState): boolean {
  return successors.length === redundancy && successors.every(({ node }) => node !== predecessor?.node)
}

/** Hands over the next batch of pairs, or leaves if none remain. */
export function handOver(chord: Chord): void {
  const { state, ctx } = chord
  if (state.phase !== 'leaving') return
  if (ctx.now - state.sinceMs > chord.options.leaveWithinMs) {
    stay(chord)
    return
  }
  const targets = state.successors.slice(0, state.copies)
  const enough = targets.length === state.copies
  const left = [...state.pairs.values()].filter(({ key }) => !state.placed.has(key))
  if (chord.rules.mayGo(state, left.length) && enough) leave(chord)
  else if (enough) {
    placePairs(chord, left.slice(0, chord.options.pairsPerMessage), targets, { type: 'leave' })
  } else ctx.setTimer('leave', PAUSE_MS)
}

export function mayGo(_state: ChordState, pairsLeft: number): boolean {
  return pairsLeft === 0
}

export function onHandedOver(chord: Chord, { pairs }: Placement, placed: boolean): void {
  const { state, ctx } = chord
  if (state.phase !== 'leaving') return
  if (placed) {
    for (const { key } of pairs) state.placed.add(key)
    handOver(chord)
  } else ctx.setTimer('leave', PAUSE_MS)
}

/** Cancels the leave, because the pairs could not be handed over in time. */
function stay({ state, ctx }: Chord): void {
  ctx.note('stays')
  state.phase = 'member'
  const { asker } = state
  state.asker = null
  if (asker !== null) answer(ctx, asker, 'refused')
}

function leave(chord: Chord): void {
  const { state, ctx } = chord
  const { predecessor, successors, asker } = state
  for (const peer of predecessor === null ? successors.slice(0, 1) : [predecessor, successors[0]!]) {
    ctx.send(peer.node, { type: 'Goodbye', predecessor, successors })
  }
  for (const key of state.pairs.keys()) persistDrop(chord, key)
  state.pairs.clear()
  state.going.clear()
  state.phase = 'outside'
  state.predecessor = null
  state.successors = []
  state.fingers.fill(null)
  state.counts.left++
  state.asker = null
  ctx.note('left')
  persistMembership(chord, false)
  if (asker !== null) answer(ctx, asker, 'ok')
}

/** Handles a neighbour's departure. If this message is lost, stabilization detects the departure later. */
export function onGoodbye(chord: Chord, from: string, message: Goodbye): void {
  const { state } = chord
  if (!isMember(state)) return
  const wasPredecessor = state.predecessor?.node === from
  const { predecessor, successors } = message
  drop(chord, { node: from, id: chord.identify(from) }, successors)
  if (!isMember(state)) return
  if (wasPredecessor && predecessor !== null && predecessor.node !== state.self.node) {
    setPredecessor(chord, predecessor)
  }
  stabilize(chord)
}
