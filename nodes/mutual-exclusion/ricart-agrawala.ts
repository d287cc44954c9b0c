import type { Disk, NodeId } from '../../sim/machine/machine.ts'
import { readAtomically, writeAtomically } from '../storage/atomic-file.ts'
import type { LockMessage, Token } from './messages.ts'

/**
 * Mutual exclusion without a server, by Ricart and Agrawala ("An optimal algorithm for mutual exclusion in computer
 * networks", CACM 24:1, 1981). Whoever wants to enter asks all others with a number that is higher than any it has
 * seen, and enters once every one of them has replied. Who is inside, or has asked with a lower number, replies only
 * when it leaves.
 *
 * The paper's network loses nothing and its nodes never stop. Here both happen: what is not replied to is asked again,
 * and a node never again asks with a number that it has seen, whatever it forgot. While a node is down nobody enters.
 */
export interface Lock {
  readonly others: readonly NodeId[]
  /** The highest number that was seen in any request, the own ones too. */
  highest: number
  /** Durable: an incarnation before this one may have seen every number up to it, and none above. */
  reserved: number
  /** The number of the own request; 0 where there is none. */
  own: number
  /** Who has not replied to it. */
  readonly awaited: Set<NodeId>
  isInside: boolean
  /** Requests that wait until this node leaves: who asked, with which number. */
  readonly deferred: Map<NodeId, number>
}

/** What the lock needs of the context of its node. */
export interface LockContext {
  readonly self: NodeId
  readonly disk: Disk
  send(to: NodeId, message: LockMessage): void
  note(event: string): void
}

/** The rules on which exclusion hangs, so that a planted bug is one other rule. */
export interface LockRules {
  readonly isEarlier: (one: Token, other: Token) => boolean
  readonly hasEnough: (lock: Lock) => boolean
  /** What becomes of those that are asked in vain, each time they are asked again. */
  readonly whenSilent: (lock: Lock) => void
  readonly reserve: (lock: Lock, disk: Disk, number: number) => void
}

const PATH = 'lock/reserved'
/** So many numbers are reserved at a time: a sync for each would cost more than to skip some after a crash. */
const RESERVED_AT_ONCE = 100

/** The total order of requests: by number, and by name where two have the same. */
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
    lock.reserved = number + RESERVED_AT_ONCE
    writeAtomically(disk, PATH, lock.reserved)
  },
}

/** The lock of a node that starts, between all of `members`. */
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

/** Asks all others. True where the node is inside at once, as it is alone. */
export function enter(lock: Lock, ctx: LockContext, rules = lockRules): boolean {
  lock.own = lock.highest + 1
  see(lock, ctx, rules, lock.own)
  for (const other of lock.others) lock.awaited.add(other)
  askAgain(lock, ctx)
  return goIn(lock, ctx, rules)
}

/** Asks those that have not replied: the request or the reply may be lost. True where the node is inside now. */
export function repeatRequest(lock: Lock, ctx: LockContext, rules = lockRules): boolean {
  rules.whenSilent(lock)
  askAgain(lock, ctx)
  return goIn(lock, ctx, rules)
}

/** A message of another node's lock. True where this node is inside now, and was not before. */
export function hear(lock: Lock, ctx: LockContext, from: NodeId, message: LockMessage, rules = lockRules): boolean {
  const { number } = message
  if (message.type === 'Request') {
    see(lock, ctx, rules, number)
    const isBehind = lock.own > 0 && rules.isEarlier({ number: lock.own, holder: ctx.self }, { number, holder: from })
    if (lock.isInside || isBehind) {
      ctx.note('defers a reply')
      lock.deferred.set(from, Math.max(number, lock.deferred.get(from) ?? 0))
    } else ctx.send(from, { type: 'Reply', number })
    return false
  }
  // A reply to an earlier request says nothing of this one.
  if (number !== lock.own || lock.isInside || !lock.awaited.delete(from)) return false
  return goIn(lock, ctx, rules)
}

/** Leaves, and replies to those that have waited for it. */
export function leave(lock: Lock, ctx: LockContext): void {
  lock.own = 0
  lock.isInside = false
  lock.awaited.clear()
  for (const [other, number] of lock.deferred) ctx.send(other, { type: 'Reply', number })
  lock.deferred.clear()
}

/** Later holders have higher ones, so a resource that has seen a higher one knows that the holder's time is over. */
export function fencingToken({ own }: Lock, { self }: LockContext): Token {
  return { number: own, holder: self }
}

function askAgain({ own, awaited }: Lock, ctx: LockContext): void {
  for (const other of awaited) ctx.send(other, { type: 'Request', number: own })
}

function goIn(lock: Lock, ctx: LockContext, rules: LockRules): boolean {
  if (lock.isInside || !rules.hasEnough(lock)) return false
  lock.isInside = true
  ctx.note('enters')
  return true
}

function see(lock: Lock, { disk }: LockContext, rules: LockRules, number: number): void {
  lock.highest = Math.max(lock.highest, number)
  rules.reserve(lock, disk, number)
}
