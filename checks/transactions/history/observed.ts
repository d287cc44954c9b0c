import type { Inference } from './inference.ts'
import type { TransactionTable } from './table.ts'

/** A placeholder for the writer of a key's initial value. */
export const INITIAL = -1
/** The source of a read whose result is unknown or comes from its own transaction. */
export const NO_SOURCE = -2

/** A read of another transaction's write or of the initial value. Transactions are indexes into `members`. */
export interface ObservedRead {
  readonly reader: number
  /** The index within the transaction. */
  readonly place: number
  readonly key: number
  /** The writing transaction, or INITIAL. */
  readonly source: number
}

/** A version of a key that a transaction committed. */
export interface ObservedWrite {
  readonly writer: number
  /** The index of the transaction's last write to the key. */
  readonly place: number
  /** Lower ranks are older. Equal ranks mean that the order is unknown. */
  readonly rank: number
}

/** Committed transactions and the known facts about them, prepared for an order search. */
export interface Observed {
  /** Their indexes in the transaction table, in invocation order. */
  readonly members: readonly number[]
  readonly reads: readonly ObservedRead[]
  /** By key. */
  readonly writes: ReadonlyMap<number, readonly ObservedWrite[]>
  /** Pairs of writes whose order is known in addition to the ranks. */
  readonly follows: readonly (readonly [key: number, older: ObservedWrite, newer: ObservedWrite])[]
  /** Whether `first` returned before `second` was invoked. For `process`, they must also share a process. */
  readonly isEarlier: (first: number, second: number, time: 'process' | 'realtime') => boolean
  /** The rank of the invocation. */
  readonly invoked: (member: number) => number
  /** The rank of the return, or Infinity if the outcome is unknown. */
  readonly returned: (member: number) => number
}

/** Extracts the known facts about a subset of the transactions. */
export class Observer {
  private readonly table: TransactionTable
  private readonly inference: Inference
  /** The ranks of each transaction's invocation and return. A missing return is Infinity. */
  private ends: { readonly invoked: Float64Array; readonly returned: Float64Array } | undefined

  constructor(table: TransactionTable, inference: Inference) {
    this.table = table
    this.inference = inference
  }

  /**
   * Omits reads from non-members within `part`, so that any valid order of the part is valid for the members too.
   * Writes from outside the part are treated as initial values.
   */
  among(members: readonly number[], part: ReadonlySet<number>): Observed {
    const { table, inference } = this
    const placeOf = new Map(members.map((transaction, member) => [transaction, member]))
    const reads: ObservedRead[] = []
    const writes = new Map<number, ObservedWrite[]>()
    const known = new Map<number, ObservedWrite>()
    members.forEach((transaction, reader) => {
      const first = table.firstMicro[transaction]!
      for (let place = 0; place < table.transactions[transaction]!.length; place++) {
        const write = inference.sources[first + place]!
        const writer = write < 0 ? write : inference.writes.writerOf[write]!
        const source = writer < 0 ? writer : (placeOf.get(writer) ?? (part.has(writer) ? NO_SOURCE : INITIAL))
        if (source !== NO_SOURCE) reads.push({ reader, place, key: table.keyOf[first + place]!, source })
      }
      for (const write of inference.writes.lastOf(transaction)) {
        const key = inference.writes.keyOf[write]!
        const one = { writer: reader, place: inference.writes.placeOf[write]!, rank: inference.rankOf(write) }
        known.set(write, one)
        if (writes.has(key)) writes.get(key)!.push(one)
        else writes.set(key, [one])
      }
    })
    const follows = inference.follows.flatMap(([older, newer]) => {
      const [one, other] = [known.get(older), known.get(newer)]
      return one && other ? [[inference.writes.keyOf[newer]!, one, other] as const] : []
    })
    return {
      members,
      reads,
      writes,
      follows,
      invoked: (member) => (this.ends ??= endsOf(table)).invoked[members[member]!]!,
      returned: (member) => (this.ends ??= endsOf(table)).returned[members[member]!]!,
      isEarlier: (first, second, time) => this.isEarlier(members[first]!, members[second]!, time),
    }
  }

  private isEarlier(first: number, second: number, time: 'process' | 'realtime'): boolean {
    const { invoked, returned } = (this.ends ??= endsOf(this.table))
    if (time === 'realtime') return returned[first]! < invoked[second]!
    const { isOk, processOf } = this.table
    return isOk[first] === 1 && processOf[first] === processOf[second] && invoked[first]! < invoked[second]!
  }
}

function endsOf({ operations, ends }: TransactionTable) {
  const invoked = new Float64Array(operations.length)
  const returned = new Float64Array(operations.length).fill(Infinity)
  ends.forEach((end, place) => {
    const places = end % 2 === 0 ? invoked : returned
    places[end >> 1] = place
  })
  return { invoked, returned }
}
