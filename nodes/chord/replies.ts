import type { NodeId } from '../../sim/machine/machine.ts'
import type { Chord } from './state/chord.ts'
import { answer } from './state/answers.ts'
import { onHop, onHopSilent } from './lookup.ts'
import type { Neighbours, Reply } from './messages/messages.ts'
import { onCompared, onStored, onTargetSilent } from './pairs/placement.ts'
import { onFetched, onReplicaSilent } from './pairs/reading.ts'
import { settle } from './state/requests.ts'
import { onDone } from './service.ts'
import {
  notifySuccessor,
  onCandidateAnswer,
  onPredecessorGone,
  onSuccessorAnswer,
  onSuccessorGone,
} from './ring/stabilize.ts'
import type { Pending } from './state/state.ts'

/** Dispatches a reply according to its request's purpose. Unexpected replies are ignored. */
export function onReply(chord: Chord, from: NodeId, reply: Reply): void {
  const { ctx } = chord
  const pending = settle(chord, from, reply.request)
  if (pending === undefined) return
  const { to, purpose } = pending
  switch (reply.type) {
    case 'Neighbours':
      onNeighbours(chord, pending, reply)
      break
    case 'Hop':
      if (purpose.type === 'lookup') onHop(chord, purpose.lookup, to, reply)
      break
    case 'Stored':
      if (purpose.type === 'place') onStored(chord, purpose.placement, to, reply)
      break
    case 'Compared':
      if (purpose.type === 'place') onCompared(chord, purpose.placement, to, reply)
      break
    case 'Fetched':
      if (purpose.type === 'read') onFetched(chord, purpose.reading, from, reply)
      break
    case 'Done':
      if (purpose.type === 'put' || purpose.type === 'get') onDone(ctx, purpose, reply)
      break
  }
}

function onNeighbours(chord: Chord, pending: Pending, reply: Neighbours): void {
  const { to, purpose } = pending
  if (!chord.rules.isMember(reply)) onSilence(chord, pending)
  else if (purpose.type === 'stabilize') onSuccessorAnswer(chord, to, reply)
  else if (purpose.type === 'adopt') onCandidateAnswer(chord, to, reply, purpose.reunites)
}

/** Handles a request whose receiver timed out or is not a member. */
export function onSilence(chord: Chord, { to, purpose }: Pending): void {
  const { state, ctx } = chord
  switch (purpose.type) {
    case 'stabilize':
      onSuccessorGone(chord, to)
      break
    case 'adopt':
      notifySuccessor(chord)
      break
    case 'rectify':
      onPredecessorGone(chord, to, purpose.notifier)
      break
    case 'lookup':
      onHopSilent(chord, purpose.lookup, to)
      break
    case 'place':
      onTargetSilent(state, purpose.placement)
      break
    case 'read':
      onReplicaSilent(chord, purpose.reading, to.node)
      break
    case 'put':
    case 'get':
      answer(ctx, purpose, 'busy')
      break
  }
}
