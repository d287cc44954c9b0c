import type { IsolationLevel } from '../../../../checks/transactions/levels/levels.ts'
import type { TransactionHistory, Workload } from '../../../../checks/transactions/history/transaction.ts'
import { accountsOf } from './accounts.ts'
import type { Account } from './accounts.ts'
import { isEarlier, type Relation, type Time } from './time-order.ts'
import { hasWriteOrder } from './write-order.ts'

/** The levels whose definition is satisfied by some execution of the history. */
export function levelsOf(history: TransactionHistory, workload: Workload): ReadonlySet<IsolationLevel> {
  const kept = new Set<IsolationLevel>()
  if (hasWriteOrder(history, workload, undefined)) kept.add('read-uncommitted')
  if (hasWriteOrder(history, workload, 'process')) kept.add('strong-session-read-uncommitted')
  if (hasWriteOrder(history, workload, 'realtime')) kept.add('strong-read-uncommitted')
  const open = new Set(Object.keys(ALLOWS) as (keyof typeof ALLOWS)[])
  for (const account of accountsOf(history, workload)) {
    if (!isCommitted(account)) continue
    for (const level of open) {
      if (!ALLOWS[level](account)) continue
      kept.add(level)
      open.delete(level)
    }
    if (open.size === 0) break
  }
  return kept
}

/**
 * The definition of each level, for executions in which no transaction reads from a later one. Sources: A. Adya, 1999
 * (G-monotonic, G-cursor, G-single, G-update); P. Bailis, 2013 (observed transaction vanishes); A. Cerone, 2015
 * (visibility axioms).
 */
const ALLOWS = {
  'read-committed': () => true,
  'monotonic-atomic-view': (account) => !vanishes(account),
  'monotonic-view': (account) => account.every((_member, reader) => !goesBack(account, reader)),
  'monotonic-snapshot-read': readsSnapshots,
  'cursor-stability': (account) => !losesCursor(account),
  'read-atomic': (account) => isVisible(account, {}),
  'update-atomic': (account) => isVisible(account, {}) && !losesUpdate(account),
  causal: (account) => isVisible(account, { isTransitive: true }),
  prefix: (account) => isVisible(account, { isPrefix: true }),
  'consistent-view': (account) => !hasSingle(account),
  'forward-consistent-view': (account) => !hasSingle(account),
  'parallel-snapshot-isolation': (account) => isVisible(account, { isTransitive: true, hasNoConflict: true }),
  'repeatable-read': (account) => !isCircular(account, account.keys(), allEdges(account)),
  'snapshot-isolation': (account) => isVisible(account, { isPrefix: true, hasNoConflict: true }),
  'update-serializable': isSerializableForEach,
  serializable: (account) => isSerial(account, undefined),
  'strong-session-read-committed': (account) => keepsTime(account, 'process'),
  'strong-session-snapshot-isolation': (account) =>
    isVisible(account, { isPrefix: true, hasNoConflict: true, time: 'process' }),
  'strong-session-serializable': (account) => isSerial(account, 'process'),
  'strong-read-committed': (account) => keepsTime(account, 'realtime'),
  'strong-snapshot-isolation': (account) =>
    isVisible(account, { isPrefix: true, hasNoConflict: true, time: 'realtime' }),
  'strict-serializable': (account) => isSerial(account, 'realtime'),
} as const satisfies Partial<Record<IsolationLevel, (account: Account) => boolean>>

/** Whether every read is from an earlier transaction, which rules out cycles of write and read dependencies. */
function isCommitted(account: Account): boolean {
  return account.every(({ reads }, reader) => reads.every(({ from }) => from < reader))
}

function keepsTime(account: Account, time: Time): boolean {
  const earlier = isEarlier(account, time)
  return account.every((_one, first) => account.every((_other, second) => second >= first || !earlier(first, second)))
}

function writersOf(account: Account, key: unknown): readonly number[] {
  return [...account.keys()].filter((member) => account[member]!.writes.has(key))
}

/** The latest writer of `key` that satisfies `isSeen`, or -1. */
function lastWriter(account: Account, key: unknown, isSeen: (writer: number) => boolean): number {
  return Math.max(-1, ...writersOf(account, key).filter(isSeen))
}

function isSerial(account: Account, time: Time): boolean {
  if (!keepsTime(account, time)) return false
  return account.every(({ reads }, reader) =>
    reads.every(({ key, from }) => from === lastWriter(account, key, (writer) => writer < reader)),
  )
}

/** Dependencies: the second transaction overwrote or read a version written by the first. */
function dependencies(account: Account): Relation {
  return (first, second) =>
    (first < second && [...account[first]!.writes.keys()].some((key) => account[second]!.writes.has(key))) ||
    account[second]!.reads.some(({ from }) => from === first)
}

/** Anti-dependencies: the first transaction read a version older than the one that the second wrote. */
function misses(account: Account): Relation {
  return (first, second) =>
    first !== second && account[first]!.reads.some(({ key, from }) => from < second && account[second]!.writes.has(key))
}

function allEdges(account: Account): Relation {
  const [depends, missed] = [dependencies(account), misses(account)]
  return (first, second) => depends(first, second) || missed(first, second)
}

/** The nodes reachable from `from` over one or more edges. */
function reachable<Node>(
  nodes: readonly Node[],
  from: Node,
  hasEdge: (first: Node, second: Node) => boolean,
): Set<Node> {
  const reached = new Set<Node>()
  const next = [from]
  for (const node of next) {
    for (const other of nodes) {
      if (reached.has(other) || !hasEdge(node, other)) continue
      reached.add(other)
      next.push(other)
    }
  }
  return reached
}

function isCircular(_account: Account, members: Iterable<number>, hasEdge: Relation): boolean {
  const nodes = [...members]
  return nodes.some((node) => reachable(nodes, node, hasEdge).has(node))
}

function hasSingle(account: Account): boolean {
  const [depends, missed] = [dependencies(account), misses(account)]
  const nodes = [...account.keys()]
  return nodes.some((writer) => {
    const after = reachable(nodes, writer, depends)
    return nodes.some((reader) => missed(reader, writer) && after.has(reader))
  })
}

/** Whether each transaction is serializable with all writers. Read-only transactions need not agree with each other. */
function isSerializableForEach(account: Account): boolean {
  const hasEdge = allEdges(account)
  return account.every((_member, one) => {
    const members = [...account.keys()].filter((member) => member === one || account[member]!.writes.size > 0)
    return !isCircular(account, members, hasEdge)
  })
}

/** G-monotonic: whether the reader observes a transaction and later misses it or one of its dependencies. */
function goesBack(account: Account, reader: number): boolean {
  const depends = dependencies(account)
  const others = [...account.keys()].filter((member) => member !== reader)
  const { reads, writes } = account[reader]!
  return reads.some((read) =>
    others.some((missed) => {
      if (read.from >= missed || !account[missed]!.writes.has(read.key)) return false
      const after = new Set([missed, ...reachable(others, missed, depends)])
      const seesByRead = reads.some(({ place, from }) => place <= read.place && after.has(from))
      const seesByWrite = [...writes].some(
        ([key, place]) =>
          place < read.place &&
          others.some((other) => other < reader && after.has(other) && account[other]!.writes.has(key)),
      )
      return seesByRead || seesByWrite
    }),
  )
}

function vanishes(account: Account): boolean {
  return account.some(({ reads }) =>
    reads.some((seen) =>
      reads.some(
        (later) => later.place > seen.place && later.from < seen.from && account[seen.from]!.writes.has(later.key),
      ),
    ),
  )
}

/** Whether another write to a key falls between the versions that a transaction read and wrote. */
function losesCursor(account: Account): boolean {
  return account.some(({ reads, writes }, reader) =>
    reads.some(
      ({ key, from }) => writes.has(key) && writersOf(account, key).some((writer) => from < writer && writer < reader),
    ),
  )
}

function losesUpdate(account: Account): boolean {
  const updates = account.flatMap(({ reads, writes }, member) =>
    reads.filter(({ key }) => writes.has(key)).map(({ key, from }) => ({ member, key, from })),
  )
  return updates.some((one) =>
    updates.some((other) => one.member !== other.member && one.key === other.key && one.from === other.from),
  )
}

/** Whether each read sees a prefix of the commit order, and later reads never see a shorter prefix. */
function readsSnapshots(account: Account): boolean {
  return account.every(({ reads }, reader) => {
    let length = 0
    return reads.every(({ key, from }) => {
      const finds = (first: number): boolean =>
        lastWriter(account, key, (writer) => writer < first && writer !== reader) === from
      while (length <= reader && !finds(length)) length += 1
      return length <= reader
    })
  })
}

interface Axioms {
  readonly isTransitive?: boolean
  readonly isPrefix?: boolean
  readonly hasNoConflict?: boolean
  readonly time?: Time
}

/**
 * Whether each transaction has a fixed set of visible predecessors that satisfies the axioms, such that every read
 * returns the latest visible version.
 */
function isVisible(account: Account, axioms: Axioms): boolean {
  const earlier = isEarlier(account, axioms.time)
  if (!keepsTime(account, axioms.time)) return false
  const extend = (seen: readonly number[]): boolean => {
    const reader = seen.length
    if (reader === account.length) return true
    for (let view = 0; view < 1 << reader; view++) {
      const sees = (member: number): boolean => (view & (1 << member)) !== 0
      if (isAllowed(account, seen, reader, sees, axioms, earlier) && extend([...seen, view])) return true
    }
    return false
  }
  return extend([])
}

function isAllowed(
  account: Account,
  seen: readonly number[],
  reader: number,
  sees: (member: number) => boolean,
  { isTransitive, isPrefix, hasNoConflict }: Axioms,
  earlier: Relation,
): boolean {
  const { reads, writes } = account[reader]!
  const before = [...seen.keys()]
  const conflicts = (member: number): boolean => [...writes.keys()].some((key) => account[member]!.writes.has(key))
  return (
    reads.every(({ key, from }) => lastWriter(account, key, (writer) => writer < reader && sees(writer)) === from) &&
    before.every((member) => sees(member) || !earlier(member, reader)) &&
    (!hasNoConflict || before.every((member) => sees(member) || !conflicts(member))) &&
    (!isPrefix || before.every((member) => sees(member) || !before.some((later) => later > member && sees(later)))) &&
    (!isTransitive ||
      before.every(
        (member) => !sees(member) || before.every((cause) => (seen[member]! & (1 << cause)) === 0 || sees(cause)),
      ))
  )
}
