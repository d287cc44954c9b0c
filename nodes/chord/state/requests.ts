import type { Peer } from '../messages/identifiers.ts'
import type { ChordMessage } from '../messages/messages.ts'
import type { Purpose, RetryTimer } from './purpose.ts'
import type { Chord } from './chord.ts'
import type { ChordState, Pending } from './state.ts'

/**
 * Sends a request and waits for its reply. It is repeated under the same number, so that a reply that took longer than
 * one timeout still counts.
 */
export function ask(
  { state, ctx, options }: Chord,
  to: Peer,
  message: (request: number) => ChordMessage,
  purpose: Purpose,
): void {
  const request = state.nextRequest++
  const pending: Pending = { to, message: message(request), purpose, attempts: 1 }
  state.pending.set(request, pending)
  ctx.send(to.node, pending.message)
  ctx.setTimer({ type: 'retry', request }, options.timeoutMs)
}

/** Removes and returns the request that a reply matches. Undefined if the reply is late, duplicated or misdirected. */
export function settle({ state, ctx }: Chord, from: string, request: number): Pending | undefined {
  const pending = state.pending.get(request)
  if (pending === undefined || pending.to.node !== from) return undefined
  state.pending.delete(request)
  ctx.cancelTimer({ type: 'retry', request })
  return pending
}

/** Resends a request. After the last attempt, removes and returns it instead. */
export function retry({ state, ctx, options }: Chord, { request }: RetryTimer): Pending | undefined {
  const pending = state.pending.get(request)
  if (pending === undefined) return undefined
  if (pending.attempts < options.attempts) {
    pending.attempts++
    ctx.send(pending.to.node, pending.message)
    ctx.setTimer({ type: 'retry', request }, options.timeoutMs)
    return undefined
  }
  state.pending.delete(request)
  return pending
}

/** Whether a request with this purpose is pending. */
export function isPending(state: ChordState, type: Purpose['type']): boolean {
  for (const { purpose } of state.pending.values()) if (purpose.type === type) return true
  return false
}
