import { clockEntries } from '../../versions/clock.ts'
import { isEqual, isSameValue, merge, NOTHING, type Siblings, type Value, valuesOf } from '../../versions/siblings.ts'
import { answerTo } from '../state/answer.ts'
import { isOwn, keep } from '../state/contents.ts'
import type { Dht } from '../state/dht.ts'
import { positionOf } from '../state/items.ts'
import { shownValue } from '../state/kept-value.ts'
import { readItem } from '../state/long-values.ts'
import type { Member } from '../messages/member.ts'
import type { Found } from '../messages/messages.ts'
import { makeDurable } from '../state/persistence.ts'
import { armRetry, firstWaitMs, isInDoubt, isOverdue, endOperation } from '../state/patience.ts'
import { bytesMovedBy } from './admission.ts'
import { everyHome, everyoneListed, homesOf, isRead, seesEverything } from './quorum.ts'
import { awaitsAnyone, mayBeOvertaken, nextRound, silentTargets } from './replies.ts'
import { overlap } from '../messages/quorums.ts'
import { type Answer, type ShownCopy, unavailable } from '../messages/requests.ts'
import type { Asker, DhtState, ReadOperation } from '../state/state.ts'
import { withoutDeleted } from '../state/collected.ts'

/** Queries all replicas, responds once a quorum has replied, and repairs stale replicas (Dynamo, section 5). */
export function beginRead(dht: Dht, asker: Asker, key: string, type: 'GET' | 'GET LIVE' | 'COPIES' = 'GET'): void {
  const { state, ctx } = dht
  const position = positionOf(key)
  const bytes = bytesMovedBy(dht, { type: 'GET', key })
  const operation: ReadOperation = {
    kind: 'read',
    showsCopies: type === 'COPIES',
    ...(type === 'GET LIVE' && { acceptsLiveCopies: true }),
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
    found: new Map(),
  }
  findHere(dht, operation)
  if (operation.homes.length > 1) state.tally.jointQuorums++
  state.operations.set(operation.id, operation)
  continueRead(dht, operation)
}

/** Adds the local copy to the replies, unless it is corrupt. */
export function findHere(dht: Dht, { position, found }: ReadOperation): void {
  const siblings = readItem(dht, position)
  if (siblings !== undefined) found.set(dht.state.identity.id, siblings)
}

export function continueRead(dht: Dht, operation: ReadOperation): void {
  const { state, ctx } = dht
  if (operation.showsCopies) {
    continueCopiesQuery(dht, operation)
    return
  }
  const { id, view, key } = operation
  concludeRead(dht, operation)
  if (!state.operations.has(id)) return
  if (!operation.isAnswered && isOverdue(ctx, operation) && !awaitsAnyone(dht, operation)) {
    giveUpReading(dht, operation)
    return
  }
  for (const { id: to, uri } of silentTargets(dht, operation)) ctx.send(uri, { type: 'Read', id, view, to, key })
  armRetry(ctx, operation)
}

function continueCopiesQuery(dht: Dht, operation: ReadOperation): void {
  const { ctx } = dht
  const { id, view, key, homes, found } = operation
  const silent = everyoneListed(homes).filter((member) => !found.has(member.id))
  if (silent.length === 0 || isOverdue(ctx, operation)) {
    showCopies(dht, operation)
    return
  }
  for (const { id: to, uri } of silent) ctx.send(uri, { type: 'Read', id, view, to, key })
  armRetry(ctx, operation)
}

/** Responds to COPIES with the values on each replica and fallback of the newest ring. */
function showCopies(dht: Dht, operation: ReadOperation): void {
  const { ctx } = dht
  const { members, standIns } = operation.homes.at(-1)!
  const copies = [...members, ...standIns].map((member, place): ShownCopy => {
    const { id: nodeId, name, uri } = member
    const siblings = operation.found.get(nodeId)
    return {
      nodeId,
      name,
      uri,
      isReplica: place < members.length,
      values: siblings === undefined ? null : valuesOf(siblings).map((value) => shownValue(value)),
    }
  })
  answerTo(ctx, operation.asker, { status: 200, position: operation.position, copies })
  endOperation(dht, operation)
}

export function onFound(dht: Dht, { id, view, by, siblings }: Found): void {
  const { state } = dht
  const operation = state.operations.get(id)
  if (operation?.kind !== 'read' || operation.view !== view || operation.found.has(by)) return
  operation.found.set(by, withoutDeleted(state.collected, operation.position, siblings))
  if (operation.showsCopies) {
    if (everyoneListed(operation.homes).every(({ id: to }) => operation.found.has(to))) showCopies(dht, operation)
    return
  }
  if (operation.isAnswered) repair(dht, operation)
  concludeRead(dht, operation)
}

function concludeRead(dht: Dht, operation: ReadOperation): void {
  const { state } = dht
  const { homes, found } = operation
  if (!operation.isAnswered && isRead(state.quorums, homes, found)) {
    if (mayBeOvertaken(dht, operation)) {
      const again = nextRound(dht, operation)
      findHere(dht, again)
      continueRead(dht, again)
      return
    }
    answer(dht, operation)
  } else if (!operation.isAnswered && settlesForLiveCopies(dht, operation)) answer(dht, operation)
  if (everyHome(homes).some(({ id }) => !found.has(id))) return
  endOperation(dht, operation)
}

function settlesForLiveCopies(dht: Dht, operation: ReadOperation): boolean {
  return operation.acceptsLiveCopies === true && !awaitsAnyone(dht, operation)
}

/**
 * Responds if the replies allow it. A read waits until no acknowledged write can have been missed, and otherwise ends in
 * a 503. A read that accepts stale data waits only briefly for a value, but it too needs that proof for a 404.
 */
function answer(dht: Dht, operation: ReadOperation): void {
  const { state, ctx } = dht
  const known = mergeReplies(operation)
  const values = distinctValues(valuesOf(known))
  const isComplete = seesEverything(state.quorums, operation.homes, operation.found)
  if (!isComplete && (values.length === 0 || waitsForMore(dht, operation))) return
  operation.isAnswered = true
  state.tally.readsAnswered++
  if (values.length > 1) state.tally.siblingsShown++
  const context = clockEntries(known.clock)
  answerTo(
    ctx,
    operation.asker,
    values.length > 0
      ? { status: 200, ...splitByType(values), context, isComplete }
      : { status: 404, message: 'there is no such key', context, isComplete },
  )
  repair(dht, operation)
}

/** Removes the duplicate values that a client creates by repeating a write. */
function distinctValues(values: readonly Value[]): readonly Value[] {
  return values.filter((value, place) => values.findIndex((other) => isSameValue(other, value)) === place)
}

/** Splits values into text and binary. */
function splitByType(all: readonly Value[]): Pick<Answer, 'values' | 'bytes'> {
  const values = all.filter((value) => typeof value === 'string')
  const bytes = all.filter((value) => typeof value !== 'string')
  return { values, ...(bytes.length > 0 ? { bytes } : {}) }
}

function waitsForMore(dht: Dht, operation: ReadOperation): boolean {
  return operation.acceptsLiveCopies !== true || mayWait(dht, operation)
}

/** With R + W > N clients expect the latest write, so wait briefly for the remaining replies. */
function mayWait(dht: Dht, operation: ReadOperation): boolean {
  const { state } = dht
  return overlap(state.quorums) && !isInDoubt(dht, operation) && awaitsAnyone(dht, operation)
}

function mergeReplies({ found }: ReadOperation): Siblings {
  let known: Siblings = NOTHING
  for (const siblings of found.values()) known = merge(known, siblings)
  return known
}

/** Read repair: sends the merged versions to each stale replica, including this node. */
function repair(dht: Dht, operation: ReadOperation): void {
  const { state, ctx } = dht
  const { id, view, key, position, found } = operation
  const known = mergeReplies(operation)
  const isLost = state.items.get(position)?.isLost === true
  const isStale = (to: string): boolean =>
    found.has(to) ? !isEqual(found.get(to)!, known) : isLost && to === state.identity.id
  for (const { id: to, uri } of presentHomes(state, operation)) {
    if (!isStale(to)) continue
    found.set(to, known)
    state.tally.readRepairs++
    if (to !== state.identity.id) {
      ctx.send(uri, { type: 'Store', id, view, to, item: { key, siblings: known }, standInFor: null })
    } else if (isOwn(state, position, key) && keep(dht, [{ key, siblings: known }]).news > 0) makeDurable(dht)
  }
}

/** Returns the key's replicas in the newest ring. */
function presentHomes(state: DhtState, { homes }: ReadOperation): readonly Member[] {
  return (homes.at(-1)?.members ?? []).filter(({ id }) => state.history.members.has(id))
}

export function giveUpReading(dht: Dht, operation: ReadOperation): void {
  const { ctx } = dht
  if (!operation.isAnswered) {
    answerTo(ctx, operation.asker, unavailable('too few replicas answer'))
  }
  endOperation(dht, operation)
}
