import { invariant } from '../../../sim/machine/machine.ts'
import type { Entry } from '../messages/messages.ts'

/**
 * The replicated log. Indices start at 1. Entries up to `baseIndex` have been compacted into a snapshot, and only the
 * term and timestamp of the last one remain (section 7). The functions in this file map log indices to array positions.
 */
export interface Log {
  readonly entries: Entry[]
  /** The index of the last compacted entry, or 0. */
  baseIndex: number
  /** The term and timestamp of the entry at `baseIndex`. */
  baseTerm: number
  baseStampMs: number
}

export function emptyLog(): Log {
  return { entries: [], baseIndex: 0, baseTerm: 0, baseStampMs: 0 }
}

/** Returns 0 if no entry was ever appended. */
export function lastIndex(log: Log): number {
  return log.baseIndex + log.entries.length
}

export function lastTerm(log: Log): number {
  return termAt(log, lastIndex(log))
}

/** Returns the log time of the last entry, or 0 if no entry was ever appended. */
export function lastStampMs(log: Log): number {
  return log.entries[log.entries.length - 1]?.stampMs ?? log.baseStampMs
}

/** Returns the log time of an entry that is in the log, or of the last compacted one. */
export function stampAt(log: Log, index: number): number {
  return entryAt(log, index)?.stampMs ?? log.baseStampMs
}

/** Returns 0 if the index is below `baseIndex` or past the end of the log. */
export function termAt(log: Log, index: number): number {
  return index === log.baseIndex ? log.baseTerm : (entryAt(log, index)?.term ?? 0)
}

/** Returns undefined if the index is out of range or the entry was compacted. */
export function entryAt(log: Log, index: number): Entry | undefined {
  const position = index - log.baseIndex - 1
  // Check the bounds first, because out-of-bounds array reads are slow in V8.
  return position >= 0 && position < log.entries.length ? log.entries[position] : undefined
}

/**
 * Whether the log has an entry with this index and term, which implies that all earlier entries match too. Compacted
 * entries always match: they are committed, so every leader has them.
 */
export function holds(log: Log, index: number, term: number): boolean {
  return index < log.baseIndex || (index <= lastIndex(log) && termAt(log, index) === term)
}

export function appendEntry(log: Log, entry: Entry): void {
  log.entries.push(entry)
}

/** Removes the entry at the index and all that follow. */
export function truncateFrom(log: Log, index: number): void {
  invariant(index > log.baseIndex, `entry ${index} is covered by a snapshot and cannot be removed`)
  log.entries.length = index - log.baseIndex - 1
}

/** Returns the base that the log would have after compacting up to `index`. */
export function baseAt(log: Log, index: number): Omit<Log, 'entries'> {
  const last = entryAt(log, index)
  return last === undefined ? log : { baseIndex: index, baseTerm: last.term, baseStampMs: last.stampMs }
}

/** Discards the entries up to `index`, which a snapshot must cover. Does nothing if they are already gone. */
export function compactTo(log: Log, index: number): void {
  const { baseIndex, baseTerm, baseStampMs } = baseAt(log, index)
  if (baseIndex === log.baseIndex) return
  log.entries.splice(0, baseIndex - log.baseIndex)
  log.baseIndex = baseIndex
  log.baseTerm = baseTerm
  log.baseStampMs = baseStampMs
}

/** Discards all entries and restarts the log after a snapshot with this last index, term and timestamp. */
export function resetAfterSnapshot(log: Log, index: number, term: number, stampMs: number): void {
  log.entries.length = 0
  log.baseIndex = index
  log.baseTerm = term
  log.baseStampMs = stampMs
}

/** Returns the entries from `first` to `last`, inclusive. Both must be in the log. */
export function entriesBetween(log: Log, first: number, last: number): readonly Entry[] {
  return log.entries.slice(first - log.baseIndex - 1, last - log.baseIndex)
}

/** Returns the first uncompacted index with the same term as the entry at `index`. */
export function firstIndexOfTermAt(log: Log, index: number): number {
  const term = termAt(log, index)
  let first = index
  while (first > log.baseIndex + 1 && termAt(log, first - 1) === term) first--
  return first
}

/** Returns the last index at or before `from` with this term, or 0. Terms never decrease along a log. */
export function lastIndexOfTerm(log: Log, term: number, from: number): number {
  let index = Math.min(from, lastIndex(log))
  while (index > log.baseIndex && termAt(log, index) > term) index--
  return termAt(log, index) === term ? index : 0
}

/**
 * The election restriction (section 5.4.1): the log whose last entry has the higher term is more up to date. If the
 * terms are equal, the longer log is.
 */
export function isUpToDate(lastLogTerm: number, lastLogIndex: number, log: Log): boolean {
  const ownTerm = lastTerm(log)
  return lastLogTerm !== ownTerm ? lastLogTerm > ownTerm : lastLogIndex >= lastIndex(log)
}
