/** A value of one register. */
export interface Version {
  readonly register: Register
  /** The number of its readers that have not been ordered. */
  readersLeft: number
  /** The rank of the first return of a reader. */
  firstRead: number
}

export interface Register {
  current: Version
}

/** An atomic access to several registers. Its lists name no version twice. */
export interface Access {
  /** The ranks of its invocation and return. The latter is Infinity if its outcome is unknown. */
  readonly invoked: number
  readonly returned: number
  readonly reads: readonly Version[]
  readonly writes: readonly Version[]
  /** True if nothing else can write its registers first, so that it need never wait. */
  readonly isExclusive?: boolean
}

/** A point at which several operations could come next. */
interface Choice {
  readonly placedCount: number
  readonly untried: number[]
}

/**
 * Orders operations on groups of registers whose reads identify their writes. A value may be overwritten only when all
 * its readers have been ordered. The set of ordered operations therefore determines every value that still matters, and
 * only a write that has readers is a choice: anything else goes as soon as it fits.
 */
export class VersionOrdering {
  steps = 0
  /** The latest deadline that the search has been held up by. */
  furthestRank = 0
  /** Indexes of the ordered operations, and the versions that they replaced. */
  private readonly placed: number[] = []
  private readonly replaced: Version[] = []
  private readonly accesses: readonly Access[]
  /** The rank by which each has taken effect. */
  private readonly deadlines: readonly number[]
  /** A doubly linked ring of the other operations in invocation order. Its head is `accesses.length`. */
  private readonly next: Int32Array
  private readonly previous: Int32Array

  /** @param accesses in invocation order, with versions whose readers have been counted by {@link countReads}. */
  constructor(accesses: readonly Access[]) {
    this.accesses = accesses
    this.deadlines = accesses.map(deadlineOf)
    const size = accesses.length + 1
    this.next = Int32Array.from({ length: size }, (_, index) => (index + 1) % size)
    this.previous = Int32Array.from({ length: size }, (_, index) => (index + size - 1) % size)
  }

  run(budgetSteps: number): 'ok' | 'violated' | 'unknown' {
    const choices: Choice[] = []
    const visited = new Set<string>()
    while (this.steps < budgetSteps) {
      const pending = this.settle()
      if (pending.length === 0) return 'ok'
      // Nothing that was invoked after the earliest deadline has been ordered, so these identify the ordered set.
      const key = pending.join()
      if (!visited.has(key)) choices.push({ placedCount: this.placed.length, untried: this.optionsAmong(pending) })
      visited.add(key)
      while (choices.at(-1)?.untried.length === 0) choices.pop()
      const choice = choices.at(-1)
      if (choice === undefined) return 'violated'
      while (this.placed.length > choice.placedCount) this.takeBack()
      this.place(choice.untried.pop()!)
    }
    return 'unknown'
  }

  /** The indexes of the operations in the order that was found. */
  order(): readonly number[] {
    return this.placed
  }

  /** Orders the operations that are no choice, and returns those that real time then allows to come next. */
  private settle(): number[] {
    for (;;) {
      const pending = this.listPending()
      const countBefore = this.placed.length
      for (const index of pending) {
        const access = this.accesses[index]!
        const isChoice = access.isExclusive !== true && access.writes.some(({ readersLeft }) => readersLeft > 0)
        if (!isChoice && fits(access)) this.place(index)
      }
      if (this.placed.length === countBefore) return pending
    }
  }

  private listPending(): number[] {
    const { accesses, next } = this
    const pending: number[] = []
    let deadline = Infinity
    for (let index = next[accesses.length]!; index < accesses.length; index = next[index]!) {
      if (accesses[index]!.invoked > deadline) break
      deadline = Math.min(deadline, this.deadlines[index]!)
      pending.push(index)
    }
    this.steps += pending.length
    if (pending.length > 0) this.furthestRank = Math.max(this.furthestRank, deadline)
    return pending
  }

  /** The operations that fit, with the most urgent one last. */
  private optionsAmong(pending: readonly number[]): number[] {
    const { accesses } = this
    const options = pending.filter((index) => fits(accesses[index]!))
    return options.sort((left, right) => urgencyRank(accesses[right]!) - urgencyRank(accesses[left]!))
  }

  private place(index: number): void {
    const { reads, writes } = this.accesses[index]!
    for (const version of reads) version.readersLeft -= 1
    for (const version of writes) {
      this.replaced.push(version.register.current)
      version.register.current = version
    }
    this.placed.push(index)
    this.next[this.previous[index]!] = this.next[index]!
    this.previous[this.next[index]!] = this.previous[index]!
  }

  private takeBack(): void {
    const index = this.placed.pop()!
    const { reads, writes } = this.accesses[index]!
    for (const version of reads) version.readersLeft += 1
    for (const version of this.replaced.splice(this.replaced.length - writes.length)) version.register.current = version
    this.next[this.previous[index]!] = index
    this.previous[this.next[index]!] = index
  }
}

/** Whether the access reads current values, and overwrites none that another operation has yet to read. */
function fits({ reads, writes }: Access): boolean {
  if (!reads.every((version) => version.register.current === version)) return false
  return writes.every(({ register: { current } }) => current.readersLeft === (reads.includes(current) ? 1 : 0))
}

/** The first return of the operation, or of a reader of its writes. */
export function urgencyRank({ returned, writes }: Pick<Access, 'returned' | 'writes'>): number {
  return writes.reduce((rank, { firstRead }) => Math.min(rank, firstRead), returned)
}

/** An operation with an unknown outcome has taken effect once one of its writes has been read. */
function deadlineOf(access: Access): number {
  const rank = access.returned === Infinity ? urgencyRank(access) : access.returned
  // A reader that returned before the write began is stuck in any case.
  return rank > access.invoked ? rank : Infinity
}

export function countReads({ reads, returned }: Pick<Access, 'reads' | 'returned'>): void {
  for (const version of reads) {
    version.readersLeft += 1
    version.firstRead = Math.min(version.firstRead, returned)
  }
}
