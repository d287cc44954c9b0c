import { NOTHING } from '../calls/calls.ts'
import type { Entry } from '../calls/entry.ts'
import type { RegisterFacts } from './register-facts.ts'

/** A placeholder for the writer of the initial value. */
export const INITIAL = -1
/** Stands for no operation at all. */
export const NOBODY = -2

/** The reads-from relation of one register. Operations are indexes of entries. */
export interface ReadsFrom {
  /** For each operation, the writer that it read from: an index, INITIAL, or NOBODY if there is no certain one. */
  readonly source: Int32Array
  /** 1 for operations that write. */
  readonly writes: Uint8Array
  /** 1 if the operation certainly took effect: it returned, or another certain operation read its value. */
  readonly certain: Uint8Array
  /** For a crashed write that certainly took effect, the operation that read its value. */
  readonly observer: Int32Array
  /** Completed read-only operations whose source is unknown. */
  readonly loose: readonly number[]
  /** The first certain operation that read a value that was never written, or NOBODY. */
  readonly unwritten: number
}

/**
 * Returns undefined if an update read a value that has several writers. Repeated values that are never read do not
 * matter.
 */
export function readsFromOf(entries: readonly Entry[], facts: RegisterFacts): ReadsFrom | undefined {
  const relation = new Relation(entries, facts)
  for (let operation = 0; operation < entries.length; operation++) {
    if (entries[operation]!.returned !== Infinity) relation.ascertain(operation)
  }
  return relation.unwritten === NOBODY && relation.isAmbiguous ? undefined : relation
}

const SEVERAL = -3

/** The writer of each value. */
function writersOf({ wrote, initial, valueCount }: RegisterFacts): Int32Array {
  const writers = new Int32Array(valueCount).fill(NOBODY)
  writers[initial] = INITIAL
  for (let operation = 0; operation < wrote.length; operation++) {
    const value = wrote[operation]!
    if (value !== NOTHING) writers[value] = writers[value] === NOBODY ? operation : SEVERAL
  }
  return writers
}

class Relation implements ReadsFrom {
  readonly source: Int32Array
  readonly writes: Uint8Array
  readonly certain: Uint8Array
  readonly observer: Int32Array
  readonly loose: number[] = []
  unwritten = NOBODY
  isAmbiguous = false
  private readonly facts: RegisterFacts
  private readonly writers: Int32Array

  constructor(entries: readonly Entry[], facts: RegisterFacts) {
    this.facts = facts
    this.writers = writersOf(facts)
    this.source = new Int32Array(entries.length).fill(NOBODY)
    this.observer = new Int32Array(entries.length).fill(NOBODY)
    this.writes = new Uint8Array(entries.length)
    this.certain = new Uint8Array(entries.length)
    for (let operation = 0; operation < entries.length; operation++) {
      if (facts.wrote[operation] !== NOTHING) this.writes[operation] = 1
      if (entries[operation]!.returned !== Infinity) this.certain[operation] = 1
    }
  }

  /** Marks the chain of writes that this operation read from as having taken effect. */
  ascertain(operation: number): void {
    for (let reader = operation; ;) {
      const writer = this.writerFor(reader)
      if (writer < 0 || this.certain[writer] === 1) return
      this.certain[writer] = 1
      this.observer[writer] = reader
      reader = writer
    }
  }

  private writerFor(reader: number): number {
    const found = this.facts.found[reader]!
    const writer = found === NOTHING ? NOBODY : this.writers[found]!
    if (writer === SEVERAL && this.writes[reader] === 1) this.isAmbiguous = true
    else if (writer === NOBODY && found !== NOTHING) {
      if (this.unwritten === NOBODY) this.unwritten = reader
    } else if (writer !== SEVERAL && writer !== NOBODY) this.source[reader] = writer
    else if (this.writes[reader] === 0) this.loose.push(reader)
    return writer
  }
}
