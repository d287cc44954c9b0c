import {
  type BreakerOptions,
  mayAsk,
  noteAnswer,
  noteFailure,
  noteRequest,
} from '../../circuit-breaker/circuit-breaker.ts'
import { isDoubtful } from '../../dht/membership/doubt.ts'
import type { Member } from '../../dht/messages/member.ts'
import type { SearchNode } from '../state/search-node.ts'

/**
 * A member with a slow disk or a high load can send heartbeats on time but answer searches late. After this many
 * timeouts in a row, a circuit breaker makes searches skip it.
 */
const FAILURES = 3
/** The circuit stays open for this many search timeouts, which limits the time lost to trial requests. */
const OPEN_FOR_WAITS = 20

function breakerOf({ options }: SearchNode): BreakerOptions {
  return { failures: FAILURES, openForMs: OPEN_FOR_WAITS * options.lookAgainMs }
}

export function isExpectedToAnswer(node: SearchNode, member: Member): boolean {
  const { state, ctx, dht } = node
  if (isDoubtful(dht, member)) return false
  if (mayAsk(state.circuits, member.id, ctx.now, breakerOf(node))) return true
  state.tally.spared++
  return false
}

export function noteAsked({ state, ctx }: SearchNode, { id }: Member): void {
  noteRequest(state.circuits, id, ctx.now)
}

export function noteAnswered({ state, ctx }: SearchNode, { id, uri }: Member): void {
  if (noteAnswer(state.circuits, id)) ctx.note('asks again in searches', uri)
}

export function noteSilent(node: SearchNode, { id, uri }: Member): void {
  const { state, ctx } = node
  if (noteFailure(state.circuits, id, ctx.now, breakerOf(node))) ctx.note('spares in searches', uri)
}
