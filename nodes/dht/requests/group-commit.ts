import { unknownOutcome } from '../messages/requests.ts'
import { answerTo } from '../state/answer.ts'
import type { Dht } from '../state/dht.ts'
import { makeDurable } from '../state/persistence.ts'
import type { Change, Follower } from '../state/state.ts'
import { coordinateWrite } from './write.ts'

/**
 * Group commit for file-backed values. The disk already batches syncs of one file, but each value file would need its
 * own sync, and a slow disk would fall ever further behind requests and their retries. Changes that arrive during a
 * sync are therefore queued and share the next one. Returns whether this change was queued.
 *
 * Queued changes are not applied yet, so the node never reveals data that is not durable.
 */
export function waitsForSync({ state }: Dht, change: Change): boolean {
  const { commits } = state
  if (!commits.isUnderWay || commits.group !== null) return false
  commits.waiting.push(change)
  return true
}

/** Sends a reply or replicates a write once the preceding changes are durable. */
export function whenDurable(dht: Dht, continuation: Follower): void {
  const { group } = dht.state.commits
  if (group === null) commit(dht, [continuation])
  else group.push(continuation)
}

/** After a sync, applies all queued changes and commits them with a single sync. */
export function onCommitted(dht: Dht, applyChange: (change: Change) => void): void {
  const { commits } = dht.state
  commits.isUnderWay = false
  const group: Follower[] = []
  commits.group = group
  for (const change of commits.waiting.splice(0)) applyChange(change)
  commits.group = null
  if (group.length > 0) commit(dht, group)
}

function commit(dht: Dht, group: readonly Follower[]): void {
  const { state, ctx, options } = dht
  makeDurable(dht)
  for (const continuation of group) runContinuation(dht, continuation)
  if (options.largeValueBytes === Infinity) return
  state.commits.isUnderWay = true
  ctx.send(ctx.self, { type: 'Committed' })
}

function runContinuation(dht: Dht, continuation: Follower): void {
  const { state, ctx } = dht
  if (continuation.kind === 'answer') ctx.send(continuation.to, continuation.message)
  else if (state.inForce.length > 0) coordinateWrite(dht, continuation.asker, continuation.key, continuation.siblings)
  else answerTo(ctx, continuation.asker, unknownOutcome('this node has left the ring'))
}
