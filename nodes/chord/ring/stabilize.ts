import type { Chord } from '../state/chord.ts'
import { isBetween, type Peer } from '../messages/identifiers.ts'
import type { Neighbours } from '../messages/messages.ts'
import { drop, isMember, meet, setPredecessor, setSuccessors } from '../state/neighbours.ts'
import { ask, isPending } from '../state/requests.ts'

/**
 * Ring maintenance. Each node periodically asks its successor whether another node lies between them, and notifies it.
 * The operations and their names are those that Zave proved correct ("Reasoning about identifier spaces: how to make
 * Chord correct", 2017, section 3).
 */

/** Stabilize from successor: requests the successor's predecessor and successor list. */
export function stabilize(chord: Chord): void {
  const { state, ctx } = chord
  ctx.setTimer('stabilize', [chord.options.stabilizeMs * 0.75, chord.options.stabilizeMs * 1.25])
  if (!isMember(state) || state.phase === 'lost' || isPending(state, 'stabilize') || isPending(state, 'adopt')) return
  const [successor] = state.successors
  if (successor !== undefined) {
    ask(chord, successor, (request) => ({ type: 'AskNeighbours', request }), { type: 'stabilize' })
  } else if (state.predecessor !== null) {
    // This node was alone, so its new predecessor is also its successor.
    chord.rules.consider(chord, state.predecessor, false)
  }
}

/** Drops a successor that is dead or has left, and tries the next one immediately. */
export function onSuccessorGone(chord: Chord, gone: Peer): void {
  drop(chord, gone)
  stabilize(chord)
}

export function onSuccessorAnswer(chord: Chord, successor: Peer, answer: Neighbours): void {
  const { state, ctx } = chord
  if (!isMember(state) || state.successors[0]?.node !== successor.node) return
  setSuccessors(chord, chord.rules.reconciled(state, successor, answer.successors))
  const between = answer.predecessor
  if (between !== null && isBetween(state.self.id, between.id, successor.id)) {
    chord.rules.consider(chord, between, false)
  } else ctx.send(successor.node, { type: 'Notify', peer: state.self })
}

/**
 * Stabilize from predecessor: a closer candidate becomes the successor only after it has replied with its list, because
 * a pointer to a dead node would break the ring.
 */
export function consider(chord: Chord, candidate: Peer, reunites: boolean): void {
  ask(chord, candidate, (request) => ({ type: 'AskNeighbours', request }), {
    type: 'adopt',
    reunites,
  })
}

/** Adopts a candidate that replied as a member, if it is still closer than the current successor. */
export function onCandidateAnswer(chord: Chord, candidate: Peer, answer: Neighbours, reunites: boolean): void {
  const { state, ctx } = chord
  const [successor] = state.successors
  if (!isMember(state) || state.phase === 'lost') return
  if (successor === undefined || isBetween(state.self.id, candidate.id, successor.id)) {
    setSuccessors(chord, chord.rules.reconciled(state, candidate, answer.successors))
    if (reunites) {
      state.counts.reunited++
      ctx.note('rings reunited', { by: candidate.node })
    }
    // When rings merge, many nodes may lie in between. Taking one step per period would be too slow.
    const between = answer.predecessor
    if (between !== null && isBetween(state.self.id, between.id, candidate.id)) {
      chord.rules.consider(chord, between, reunites)
      return
    }
  }
  notifySuccessor(chord)
}

export function notifySuccessor({ state, ctx }: Chord): void {
  const [successor] = state.successors
  if (successor !== undefined) ctx.send(successor.node, { type: 'Notify', peer: state.self })
}

/** Handles a node that considers this node its successor. */
export function onNotify(chord: Chord, notifier: Peer): void {
  const { state } = chord
  if (!isMember(state) || notifier.node === state.self.node || notifier.id === state.self.id) return
  meet(chord, notifier)
  chord.rules.rectify(chord, notifier)
}

/** Rectify: adopts a closer predecessor immediately, and a more distant one only if the current one is dead. */
export function rectify(chord: Chord, notifier: Peer): void {
  const { state } = chord
  const { predecessor, self } = state
  if (predecessor === null || isBetween(predecessor.id, notifier.id, self.id)) setPredecessor(chord, notifier)
  else if (predecessor.node !== notifier.node && !isPending(state, 'rectify')) {
    ask(chord, predecessor, (request) => ({ type: 'AskNeighbours', request }), {
      type: 'rectify',
      notifier,
    })
  }
}

/** Replaces a predecessor that timed out or has left with the notifier. */
export function onPredecessorGone(chord: Chord, gone: Peer, notifier: Peer): void {
  const { state } = chord
  const wasPredecessor = state.predecessor?.node === gone.node
  drop(chord, gone)
  if (wasPredecessor && isMember(state)) setPredecessor(chord, notifier)
}
