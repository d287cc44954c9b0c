import type { Entry } from '../../calls/entry.ts'
import { INITIAL, NOBODY } from '../reads-from.ts'
import type { ReadsFrom } from '../reads-from.ts'

/**
 * Operations that no other write can separate in any order: a write, its readers, the compare-and-set that replaced its
 * value, that one's readers, and so on.
 */
export interface Block {
  /** The first write, or INITIAL for the block of the initial value. */
  readonly root: number
  /** The earliest return in the block, and its operation. */
  readonly firstReturn: number
  readonly firstReturned: number
  /** The latest invocation in the block, and its operation. */
  readonly lastInvocation: number
  readonly lastInvoked: number
}

/** The successors of each write. Index 0 is the initial value, and operation i is at index i + 1. */
interface Successors {
  /** The update that read and replaced its value, or NOBODY. */
  readonly update: Int32Array
  /** Its first read-only reader. */
  readonly firstRead: Int32Array
  /** For a reader, the next reader of the same write. */
  readonly nextRead: Int32Array
  /** The blind writes. */
  readonly roots: readonly number[]
  /** Two updates that both replaced the same write, or empty. */
  readonly rivals: readonly number[]
}

export interface Blocks {
  readonly list: readonly Block[]
  /** Operations that contradict each other within a block; empty if every block is sound. */
  readonly conflict: readonly number[]
  /** A block's operations in its order: each value's writer, and then its readers in the order of their invocation. */
  readonly operationsOf: (block: Block) => readonly number[]
}

/** Groups the operations that certainly took effect into blocks, except reads whose source is unknown. */
export function blocksOf(entries: readonly Entry[], readsFrom: ReadsFrom): Blocks {
  const successors = successorsOf(readsFrom)
  const operationsOf = ({ root }: Block) => operationsFrom(root, successors)
  if (successors.rivals.length > 0) return { list: [], conflict: successors.rivals, operationsOf }
  const list: Block[] = []
  const reached = new Uint8Array(entries.length)
  for (const root of [INITIAL, ...successors.roots]) {
    const operations = operationsFrom(root, successors)
    for (const operation of operations) reached[operation] = 1
    const conflict = outOfOrder(operations, entries)
    if (conflict !== undefined) return { list, conflict, operationsOf }
    list.push(spanOf(root, operations, entries))
  }
  // Operations that no root reaches depend on a cycle of updates.
  const onCycle = reached.findIndex((isReached, operation) => isReached === 0 && isPart(operation, readsFrom))
  return { list, conflict: onCycle === -1 ? [] : [onCycle], operationsOf }
}

function isPart(operation: number, { certain, source, writes }: ReadsFrom): boolean {
  return certain[operation] === 1 && (writes[operation] === 1 || source[operation] !== NOBODY)
}

function successorsOf(readsFrom: ReadsFrom): Successors {
  const { source, writes } = readsFrom
  const update = new Int32Array(source.length + 1).fill(NOBODY)
  const firstRead = update.slice()
  const nextRead = update.slice()
  const roots: number[] = []
  let rivals: number[] = []
  for (let operation = source.length - 1; operation >= 0; operation--) {
    if (!isPart(operation, readsFrom)) continue
    const found = source[operation]! + 1
    if (source[operation] === NOBODY) {
      roots.push(operation)
    } else if (writes[operation] === 0) {
      nextRead[operation + 1] = firstRead[found]!
      firstRead[found] = operation
    } else {
      if (update[found] !== NOBODY) rivals = [operation, update[found]!]
      update[found] = operation
    }
  }
  return { update, firstRead, nextRead, roots: roots.reverse(), rivals }
}

function operationsFrom(root: number, { update, firstRead, nextRead }: Successors): number[] {
  const operations: number[] = []
  for (let writer = root; writer !== NOBODY; writer = update[writer + 1]!) {
    if (writer !== INITIAL) operations.push(writer)
    for (let reader = firstRead[writer + 1]!; reader !== NOBODY; reader = nextRead[reader + 1]!) operations.push(reader)
  }
  return operations
}

/**
 * Finds two operations whose order in the block contradicts real time. Readers of one value are in invocation order, so
 * they never conflict with each other.
 */
function outOfOrder(operations: readonly number[], entries: readonly Entry[]): readonly number[] | undefined {
  let earliest = NOBODY
  for (let place = operations.length - 1; place >= 0; place--) {
    const operation = operations[place]!
    if (earliest !== NOBODY && entries[earliest]!.returned < entries[operation]!.invoked) return [operation, earliest]
    if (earliest === NOBODY || entries[operation]!.returned < entries[earliest]!.returned) earliest = operation
  }
  return undefined
}

function spanOf(root: number, operations: readonly number[], entries: readonly Entry[]): Block {
  const isInitial = root === INITIAL
  const block = {
    root,
    firstReturn: isInitial ? AT_FIRST : Infinity,
    firstReturned: INITIAL,
    lastInvocation: isInitial ? BEFORE_ALL : -Infinity,
    lastInvoked: INITIAL,
  }
  for (const operation of operations) {
    const { invoked, returned } = entries[operation]!
    if (returned < block.firstReturn) {
      block.firstReturn = returned
      block.firstReturned = operation
    }
    if (invoked > block.lastInvocation) {
      block.lastInvocation = invoked
      block.lastInvoked = operation
    }
  }
  return block
}

/** The initial value was written before the rank of any invocation. */
const BEFORE_ALL = -2
const AT_FIRST = -1
