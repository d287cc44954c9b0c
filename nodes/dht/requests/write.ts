import { answerTo } from '../state/answer.ts'
import { siblingsAt } from '../state/contents.ts'
import type { Dht } from '../state/dht.ts'
import { isDoubtful } from '../membership/doubt.ts'
import { bytesOf, positionOf } from '../state/items.ts'
import type { Member } from '../messages/member.ts'
import type { Item, Stored } from '../messages/messages.ts'
import type { KeptSiblings } from '../state/kept-value.ts'
import { readItem } from '../state/long-values.ts'
import { readValues } from '../state/value-file.ts'
import { armRetry, firstWaitMs, isInDoubt, endOperation } from '../state/patience.ts'
import { SMALL_BYTES } from './admission.ts'
import { everyHome, everyoneListed, homesOf, isWritten, mayBeFallback } from './quorum.ts'
import { unknownOutcome } from '../messages/requests.ts'
import type { Asker, WriteOperation } from '../state/state.ts'

/**
 * Replicates a locally durable write and responds once it has a quorum.
 *
 * @param inMemory The versions to send, which saves reading their values back from disk.
 */
export function coordinateWrite(dht: Dht, asker: Asker, key: string, inMemory: KeptSiblings): void {
  const { state, ctx } = dht
  const position = positionOf(key)
  const bytes = bytesOf({ key, siblings: inMemory })
  const operation: WriteOperation = {
    kind: 'write',
    id: state.nextId++,
    asker,
    key,
    position,
    view: state.history.view,
    homes: homesOf(dht, position, key),
    beganMs: ctx.now,
    bytes,
    waitMs: firstWaitMs(dht, bytes),
    isAnswered: false,
    siblings: siblingsAt(state, position),
    kept: new Set([state.identity.id]),
  }
  if (operation.homes.length > 1) state.tally.jointQuorums++
  state.operations.set(operation.id, operation)
  continueWrite(dht, operation, inMemory)
}

/**
 * Sends the write to the replicas that have not acknowledged it, and schedules a retry.
 *
 * @param inMemory The versions to send, if their values are still in memory.
 */
export function continueWrite(dht: Dht, operation: WriteOperation, inMemory: KeptSiblings = operation.siblings): void {
  const { state, ctx } = dht
  const { id, homes, kept } = operation
  concludeWrite(dht, operation)
  if (!state.operations.has(id)) return
  // If a value's file is gone, the value was overwritten. Send the current versions, which supersede this write.
  const siblings = readValues(ctx.disk, inMemory, dht.rules.isIntact) ?? readItem(dht, operation.position)
  if (siblings !== undefined) {
    const item = { key: operation.key, siblings }
    for (const home of everyHome(homes)) {
      if (!kept.has(home.id) && !state.history.gone.has(home.id)) store(dht, operation, item, home, null)
    }
    if (mayBeFallback(state.quorums)) storeOnFallbacks(dht, operation, item)
  }
  armRetry(ctx, operation)
}

function store(dht: Dht, operation: WriteOperation, item: Item, to: Member, standInFor: string | null): void {
  const { ctx } = dht
  const { id, view, bytes, beganMs } = operation
  // A stream loses nothing, so a large value must not queue up behind its own earlier copy, or for a silent member.
  const mayPileUp = ctx.now > beganMs || isDoubtful(dht, to)
  if (bytes > SMALL_BYTES && mayPileUp && ctx.outboxLength(to.uri) > 0) return
  ctx.send(to.uri, { type: 'Store', id, view, to: to.id, item, standInFor })
}

/** Sloppy quorum: stores the write on one fallback for each unresponsive replica (Dynamo, section 4.6). */
function storeOnFallbacks(dht: Dht, operation: WriteOperation, item: Item): void {
  const { homes, kept } = operation
  const isAwaited = isInDoubt(dht, operation)
  const asked = new Set<string>()
  for (const { members, standIns } of homes) {
    const missing = members.filter((home) => !kept.has(home.id) && (isAwaited || isDoubtful(dht, home)))
    const eligible = standIns.filter((other) => kept.has(other.id) || !isDoubtful(dht, other))
    for (const [place, fallback] of eligible.slice(0, missing.length).entries()) {
      if (kept.has(fallback.id) || asked.has(fallback.id)) continue
      asked.add(fallback.id)
      store(dht, operation, item, fallback, missing[place]!.id)
    }
  }
}

export function onStored(dht: Dht, { id, view, by }: Stored): void {
  const { state } = dht
  const operation = state.operations.get(id)
  if (operation?.kind !== 'write' || operation.view !== view) return
  if (everyoneListed(operation.homes).some((member) => member.id === by)) operation.kept.add(by)
  concludeWrite(dht, operation)
}

function concludeWrite(dht: Dht, operation: WriteOperation): void {
  const { state, ctx } = dht
  const { homes, kept } = operation
  if (!operation.isAnswered && isWritten(state.quorums, homes, kept)) {
    operation.isAnswered = true
    answerTo(ctx, operation.asker, { status: 200 })
  }
  // A large write does not hold up later ones for the sake of a suspected replica, which anti-entropy repairs.
  const isSpared = (home: Member): boolean =>
    operation.isAnswered && operation.bytes > SMALL_BYTES && isDoubtful(dht, home)
  if (everyHome(homes).some((home) => !kept.has(home.id) && !isSpared(home))) return
  endOperation(dht, operation)
}

/** Ends a write that has no quorum. It may still become visible. */
export function giveUpWriting(dht: Dht, operation: WriteOperation): void {
  const { ctx } = dht
  if (!operation.isAnswered) {
    answerTo(ctx, operation.asker, unknownOutcome('too few replicas answered in time'))
  }
  endOperation(dht, operation)
}
