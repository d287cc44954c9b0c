import type { Entry } from '../../linearizability/calls/entry.ts'
import type { Grant, MutexInput } from './mutex-input.ts'

/** A period in which a process certainly holds a lock. */
export interface Hold {
  readonly acquire: Entry<MutexInput, unknown>
  /** The release or lease renewal that ended it, if any. */
  readonly release: Entry<MutexInput, unknown> | undefined
  readonly token: number | undefined
  /** The return of the acquire, as a time and as a rank among all invocations and returns. */
  readonly from: End
  readonly until: End
}

interface End {
  readonly atMs: number
  /** Undefined for a lease expiry, which is not an event in the history. */
  readonly rank: number | undefined
}

/** @param entries the operations on one lock, in invocation order. */
export function holdsOf(entries: readonly Entry<MutexInput, unknown>[], leaseMs: number): Hold[] {
  const holds: Hold[] = []
  const holding = new Map<string, Entry<MutexInput, unknown>>()
  const end = (acquire: Entry<MutexInput, unknown>, release: Entry<MutexInput, unknown> | undefined): void => {
    holds.push(holdOf(acquire, release, leaseMs))
    holding.delete(acquire.operation.process)
  }
  for (const entry of entries) {
    const { process } = entry.operation
    const held = holding.get(process)
    if (entry.input.action === 'acquire' && entry.output !== undefined) {
      if (held !== undefined) end(held, hasLease(held, leaseMs) ? entry : undefined)
      holding.set(process, entry)
    }
    if (entry.input.action === 'release' && held !== undefined) end(held, entry)
  }
  for (const acquire of holding.values()) end(acquire, undefined)
  return holds
}

function holdOf(
  acquire: Entry<MutexInput, unknown>,
  release: Entry<MutexInput, unknown> | undefined,
  leaseMs: number,
): Hold {
  const { token, leaseMs: granted = leaseMs } = grantOf(acquire)
  const lease: End = { atMs: acquire.operation.invokedAtMs + granted, rank: undefined }
  const released: End =
    release === undefined
      ? { atMs: Infinity, rank: Infinity }
      : { atMs: release.operation.invokedAtMs, rank: release.invoked }
  return {
    acquire,
    release,
    token,
    from: { atMs: acquire.operation.returnedAtMs, rank: acquire.returned },
    until: lease.atMs < released.atMs ? lease : released,
  }
}

/** A process renews a lease by acquiring the lock again while it holds it. */
function hasLease(acquire: Entry, leaseMs: number): boolean {
  return (grantOf(acquire).leaseMs ?? leaseMs) !== Infinity
}

export function grantOf({ output }: Entry): Grant {
  if (typeof output === 'number') return { token: output }
  return typeof output === 'object' && output !== null ? (output as Grant) : {}
}

/** Sorts holds by their start, omitting those whose lease had expired before the acquire returned. */
export function inOrder(holds: readonly Hold[]): Hold[] {
  return holds
    .filter(({ from, until }) => until.atMs >= from.atMs)
    .sort((left, right) => left.from.rank! - right.from.rank!)
}

export type Pair = readonly [first: Hold, second: Hold]

/** Pairs each hold that began during another with the earlier hold that ends last. */
export function overlapping(holds: readonly Hold[]): Pair[] {
  const found: Pair[] = []
  let longest: Hold | undefined
  for (const hold of holds) {
    if (longest !== undefined && isBefore(hold.from, longest.until)) found.push([longest, hold])
    if (longest === undefined || isBefore(longest.until, hold.until)) longest = hold
  }
  return found
}

/** Compares by rank where possible, which also orders events in the same millisecond. */
function isBefore(left: End, right: End): boolean {
  if (left.rank !== undefined && right.rank !== undefined) return left.rank < right.rank
  return left.atMs < right.atMs
}

/**
 * Finds releases by processes that cannot have held the lock. This is skipped with leases, since a holder may not know
 * that its lease has expired, and for processes with an acquire whose outcome is unknown.
 */
export function releasedUnheld(entries: readonly Entry<MutexInput, unknown>[], leaseMs: number): Entry[] {
  if (entries.some((entry) => entry.input.action === 'acquire' && hasLease(entry, leaseMs))) return []
  const mayHold = new Set<string>()
  const uncertain = new Set<string>()
  const found: Entry[] = []
  for (const entry of entries) {
    const { process } = entry.operation
    const isAnswered = entry.output !== undefined
    if (entry.input.action === 'acquire') (isAnswered ? mayHold : uncertain).add(process)
    if (entry.input.action !== 'release' || !isAnswered || uncertain.has(process)) continue
    if (!mayHold.has(process)) found.push(entry)
    mayHold.delete(process)
  }
  return found
}
