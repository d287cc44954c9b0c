import type { Disk, NodeId } from '../../sim/machine/machine.ts'
import { readAtomically, writeAtomically } from '../storage/atomic-file.ts'
import type { LockMessage, Token } from './messages.ts'

/**
 * Distributed mutual exclusion by Ricart and Agrawala ("An optimal algorithm for mutual exclusion in computer
 * networks", CACM 24:1, 1981). To enter, a node sends all others a request with a number higher than any it has seen,
 * and waits for all their replies. A node that holds the lock, or has an earlier request, defers its reply until it
 * leaves.
 *
 * The paper assumes no message loss and no crashes. To tolerate both, requests are retried, and a node persists an
 * upper bound on the numbers that it has seen. No request can be granted while a node is down.
 */
export interface Lock {
  readonly others: readonly NodeId[]
  /** The highest request number seen, including this node's own. */
  highest: number
  /** A persisted upper bound on `highest`, from which a restarted node continues. */
  reserved: number
  /** The number of this node's current request, or 0. */
  own: number
  /** The nodes that have not yet granted the current request. */
  readonly awaited: Set<NodeId>
  isInside: boolean
  /** The request numbers whose replies are deferred until this node leaves, by sender. */
  readonly deferred: Map<NodeId, number>
}

/** The part of a node's context that the lock uses. */
export interface LockContext {
  readonly self: NodeId
  readonly disk: Disk
  send(to: NodeId, message: LockMessage): void
  note(event: string): void
}

/** The decisions that mutual exclusion depends on. A planted bug replaces one of them. */
export interface LockRules {
  readonly isEarlier: (one: Token, other: Token) => boolean
  readonly hasEnough: (lock: Lock) => boolean
  /** Called before each retry of an unanswered request. A correct node does nothing. */
  readonly whenSilent: (lock: Lock) => void
  readonly reserve: (lock: Lock, disk: Disk, number: number) => void
}

const PATH = 'lock/reserved'
/** Numbers are reserved in blocks, because skipping some after a crash is cheaper than a sync for each. */
const RESERVATION_SIZE = 100

/** The total order of requests: by number, then by node name. */
export function isEarlier(one: Token, other: Token): boolean {
  return one.number < other.number || (one.number === other.number && one.holder < other.holder)
}

export function isSame(one: Token, other: Token): boolean {
  return one.number === other.number && one.holder === other.holder
}

export const lockRules: LockRules = {
  isEarlier,
  hasEnough: ({ awaited }) => awaited.size === 0,
  whenSilent: () => {},
  reserve: (lock, disk, number) => {
    if (number <= lock.reserved) return
    lock.reserved = number + RESERVATION_SIZE
    writeAtomically(disk, PATH, lock.reserved)
  },
}

/** Initializes a node's lock state at startup. */
export function openLock(members: readonly NodeId[], { self, disk }: LockContext): Lock {
  const reserved = (readAtomically(disk, PATH) as number | undefined) ?? 0
  return {
    others: members.filter((member) => member !== self),
    highest: reserved,
    reserved,
    own: 0,
    awaited: new Set(),
    isInside: false,
    deferred: new Map(),
  }
}

/** Requests the lock. Returns true if it is acquired immediately, because there are no other nodes. */
export function enter(lock: Lock, ctx: LockContext, rules = lockRules): boolean {
  lock.own = lock.highest + 1
  observeNumber(lock, ctx, rules, lock.own)
  for (const other of lock.others) lock.awaited.add(other)
  sendRequests(lock, ctx)
  return tryEnter(lock, ctx, rules)
}

/** Resends the request, since it or a reply may have been lost. Returns whether the lock is now acquired. */
export function repeatRequest(lock: Lock, ctx: LockContext, rules = lockRules): boolean {
  rules.whenSilent(lock)
  sendRequests(lock, ctx)
  return tryEnter(lock, ctx, rules)
}

/** Handles a lock message. Returns whether this node has just acquired the lock. */
export function hear(lock: Lock, ctx: LockContext, from: NodeId, message: LockMessage, rules = lockRules): boolean {
  const { number } = message
  if (message.type === 'Request') {
    observeNumber(lock, ctx, rules, number)
    const hasPriority =
      lock.own > 0 && rules.isEarlier({ number: lock.own, holder: ctx.self }, { number, holder: from })
    if (lock.isInside || hasPriority) {
      ctx.note('defers a reply')
      lock.deferred.set(from, Math.max(number, lock.deferred.get(from) ?? 0))
    } else ctx.send(from, { type: 'Reply', number })
    return false
  }
  // Ignore replies to earlier requests.
  if (number !== lock.own || lock.isInside || !lock.awaited.delete(from)) return false
  return tryEnter(lock, ctx, rules)
}

/** Releases the lock and sends the deferred replies. */
export function leave(lock: Lock, ctx: LockContext): void {
  lock.own = 0
  lock.isInside = false
  lock.awaited.clear()
  for (const [other, number] of lock.deferred) ctx.send(other, { type: 'Reply', number })
  lock.deferred.clear()
}

/** Returns the holder's token. Later holders get higher tokens, so a resource can reject stale requests. */
export function fencingToken({ own }: Lock, { self }: LockContext): Token {
  return { number: own, holder: self }
}

function sendRequests({ own, awaited }: Lock, ctx: LockContext): void {
  for (const other of awaited) ctx.send(other, { type: 'Request', number: own })
}

function tryEnter(lock: Lock, ctx: LockContext, rules: LockRules): boolean {
  if (lock.isInside || !rules.hasEnough(lock)) return false
  lock.isInside = true
  ctx.note('enters')
  return true
}

function observeNumber(lock: Lock, { disk }: LockContext, rules: LockRules, number: number): void {
  lock.highest = Math.max(lock.highest, number)
  rules.reserve(lock, disk, number)
}
