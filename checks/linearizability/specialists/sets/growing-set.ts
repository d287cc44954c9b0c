import type { Entry } from '../../calls/entry.ts'
import type { Member, Members } from './members.ts'
import type { Finding, Placed } from './timeline.ts'

/**
 * Checks a grow-only set with unique values and whole-set reads. A larger read must follow a smaller one, and the
 * values that it adds were inserted in between. That gives each operation a level: the values of the smallest read,
 * then the reads of exactly those, then the next read's new values, and so on, with unread values last. Lower levels
 * must precede higher ones. Placing each operation as early as possible achieves that, unless one begins after an
 * operation on a higher level has ended.
 */
export function growingSet(members: Members, entries: readonly Entry[]): Finding {
  const readings = nestedReadings(members)
  if ('conflict' in readings) return readings
  const tasks = readings.map(({ operation, level }): Task => {
    const { invoked, returned } = entries[operation]!
    return { operation, level, from: invoked, to: returned, witnesses: [operation], member: undefined }
  })
  const placed = members.idle.map((operation) => whenInvoked(operation, entries, 0))
  const levels = levelsOf(members, readings)
  for (const [number, member] of members.list.entries()) {
    const level = levels[number]!
    const task = insertionOf(member, level, level < (readings.at(-1)?.level ?? 0), entries)
    if (task === undefined) placed.push(...member.foundOut.map((operation) => whenInvoked(operation, entries, 0)))
    else if ('conflict' in task) return task
    else tasks.push(task)
  }
  tasks.sort((left, right) => left.level - right.level)
  const finding = inTime(tasks, readings, entries)
  return 'conflict' in finding ? finding : { placed: [...placed, ...finding.placed] }
}

/** An operation that must take effect between two ranks, as the `witnesses` prove. */
interface Task {
  readonly operation: number
  readonly level: number
  readonly from: number
  readonly to: number
  readonly witnesses: readonly number[]
  /** Undefined for a read. */
  readonly member: Member | undefined
}

interface Reading {
  readonly operation: number
  readonly values: readonly number[]
  /** An odd number. The values that first appear in this read are one level lower. */
  readonly level: number
}

/** Sorts reads by size. Returns a conflict if one has a value that was never inserted, or two are not nested. */
function nestedReadings({ list, readings }: Members): readonly Reading[] | { readonly conflict: readonly number[] } {
  /** For each value, the last read seen to contain it. */
  const seenBy = new Int32Array(list.length).fill(-1)
  const bySize: { readonly operation: number; readonly values: readonly number[] }[] = []
  for (const { operation, values } of readings) {
    const known: number[] = []
    for (const value of values) {
      if (value === undefined || list[value]!.insertions.length === 0) return { conflict: [operation] }
      if (seenBy[value] !== operation) known.push(value)
      seenBy[value] = operation
    }
    bySize.push({ operation, values: known })
  }
  bySize.sort((left, right) => left.values.length - right.values.length)
  seenBy.fill(-1)
  const nested: Reading[] = []
  for (const { operation, values } of bySize) {
    const smaller = nested.at(-1)
    for (const value of values) seenBy[value] = operation
    const missing = smaller?.values.find((value) => seenBy[value] !== operation)
    if (smaller !== undefined && missing !== undefined) {
      const own = values.find((value) => !smaller.values.includes(value))!
      const insertions = [missing, own].map((value) => list[value]!.insertions[0]!)
      return { conflict: [operation, smaller.operation, ...insertions] }
    }
    const isLarger = smaller === undefined || values.length > smaller.values.length
    nested.push({ operation, values, level: (smaller?.level ?? -1) + (isLarger ? 2 : 0) })
  }
  return nested
}

/** The level of each value's insertion. */
function levelsOf({ list }: Members, readings: readonly Reading[]): Int32Array {
  const unread = (readings.at(-1)?.level ?? -1) + 1
  const levels = new Int32Array(list.length).fill(unread)
  for (const { values, level } of readings) {
    for (const value of values) if (levels[value] === unread) levels[value] = level - 1
  }
  return levels
}

/** The window of a value's insertion. Undefined if there is none, or it crashed and was never observed. */
function insertionOf(
  member: Member,
  level: number,
  isRead: boolean,
  entries: readonly Entry[],
): Task | { readonly conflict: readonly number[] } | undefined {
  const [operation] = member.insertions
  const { foundIn, foundOut } = member
  if (operation === undefined) return foundIn.length === 0 ? undefined : { conflict: [foundIn[0]!] }
  const returnedAt = (number: number) => entries[number]!.returned
  const first = foundIn.reduce((one, other) => (returnedAt(other) < returnedAt(one) ? other : one), operation)
  const last = Math.max(operation, foundOut.at(-1) ?? operation)
  const [from, to] = [entries[last]!.invoked, returnedAt(first)]
  if (to === Infinity && !isRead) return undefined
  const witnesses = [operation, first, last]
  return from < to ? { operation, level, from, to, witnesses, member } : { conflict: witnesses }
}

/** Places each task as early as its window and the lower levels allow, or returns a conflict. */
function inTime(
  tasks: readonly Task[],
  readings: readonly Reading[],
  entries: readonly Entry[],
): { readonly conflict: readonly number[] } | { readonly placed: readonly Placed[] } {
  const placed: Placed[] = []
  let below: Task | undefined
  let here: Task | undefined
  for (const task of tasks) {
    if (here !== undefined && here.level < task.level) below = here
    if (here === undefined || here.from < task.from) here = task
    if (below !== undefined && task.to < below.from) {
      return { conflict: [...below.witnesses, ...task.witnesses, ...between(below, task, readings)] }
    }
    const moment = Math.max(task.from, below?.from ?? 0) + 0.5
    placed.push({ operation: task.operation, moment, rank: rankOf(task.level) })
    for (const operation of task.member?.foundOut ?? []) placed.push(whenInvoked(operation, entries, task.level))
    for (const operation of task.member?.foundIn ?? []) {
      const place = whenInvoked(operation, entries, task.level)
      placed.push({ ...place, moment: Math.max(place.moment, moment), rank: rankOf(task.level) + 1 })
    }
  }
  return { placed }
}

/** The read that proves the order of two insertions. None is needed if either task is itself a read. */
function between(below: Task, above: Task, readings: readonly Reading[]): readonly number[] {
  if (below.member === undefined || above.member === undefined) return []
  return [readings.find(({ level }) => level > below.level)!.operation]
}

/** Breaks ties in time by level, leaving room for negative lookups before an insertion and positive ones after it. */
function rankOf(level: number): number {
  return 3 * level + 1
}

function whenInvoked(operation: number, entries: readonly Entry[], level: number): Placed {
  return { operation, moment: entries[operation]!.invoked + 0.5, rank: rankOf(level) - 1 }
}
