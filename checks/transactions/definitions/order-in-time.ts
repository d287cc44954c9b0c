import { INITIAL } from '../history/observed.ts'
import type { Observed } from '../history/observed.ts'

/** The versions that a transaction reads and writes. */
interface Task {
  readonly reads: readonly number[]
  readonly writes: readonly number[]
}

/** A backtracking point. Candidates are transactions, or commits encoded as `~transaction`, with the best first. */
interface Frame {
  readonly candidates: readonly number[]
  next: number
}

/**
 * `serial`: transactions run one at a time. `snapshot`: each reads at one point and commits later, and writers of the
 * same key do not overlap.
 */
export type Kind = 'serial' | 'snapshot'

/**
 * Searches for a serial or snapshot order that respects real time. Finding one proves all weaker levels too. The search
 * is greedy, earliest return first, so a correct history of any length takes a few steps per transaction.
 *
 * @returns undefined if the budget ran out.
 */
export function hasOrderInTime(observed: Observed, kind: Kind, budgetSteps: number): boolean | undefined {
  return new OrderSearch(observed, kind).run(budgetSteps)
}

class OrderSearch {
  private readonly tasks: readonly Task[]
  private readonly keyOf: number[] = []
  /** The number of remaining readers of each version. */
  private readonly readersLeft: number[] = []
  /** The version of each key now. */
  private readonly current: number[]
  /** The transactions that have begun but not committed, and the keys that they will write. */
  private readonly open = new Set<number>()
  private readonly isTaken: Uint8Array
  private readonly kind: Kind
  private readonly waiting: Waiting
  private readonly done: number[] = []
  private readonly replaced: (readonly number[])[] = []
  private left: number

  constructor(observed: Observed, kind: Kind) {
    this.kind = kind
    const keys = new Map<number, number>()
    const versions = new Map<string, number>()
    const versionOf = (key: number, writer: number): number => {
      const name = `${key} ${writer}`
      const known = versions.get(name)
      if (known !== undefined) return known
      if (!keys.has(key)) keys.set(key, keys.size)
      versions.set(name, versions.size)
      this.readersLeft.push(0)
      return this.keyOf.push(keys.get(key)!) - 1
    }
    const tasks = observed.members.map(() => ({ reads: new Set<number>(), writes: [] as number[] }))
    for (const { reader, key, source } of observed.reads) tasks[reader]!.reads.add(versionOf(key, source))
    for (const [key, writes] of observed.writes) {
      for (const { writer } of writes) tasks[writer]!.writes.push(versionOf(key, writer))
    }
    this.tasks = tasks.map(({ reads, writes }) => ({ reads: [...reads], writes }))
    this.current = [...keys.keys()].map((key) => versionOf(key, INITIAL))
    this.isTaken = new Uint8Array(keys.size)
    for (const { reads } of this.tasks) for (const version of reads) this.readersLeft[version]! += 1
    this.waiting = new Waiting(observed)
    this.left = this.tasks.length
  }

  run(budgetSteps: number): boolean | undefined {
    const frames: Frame[] = [this.frame()]
    for (let steps = 0; this.left > 0; steps++) {
      if (steps > budgetSteps) return undefined
      const top = frames.at(-1)!
      const next = top.candidates[top.next++]
      if (next !== undefined) {
        this.take(next)
        frames.push(this.frame())
        continue
      }
      frames.pop()
      if (frames.length === 0) return false
      this.undo()
    }
    return true
  }

  /**
   * A commit or read-only transaction that can run now never rules out an order, so no alternatives are tried for it.
   */
  private frame(): Frame {
    for (const member of this.open) if (this.canCommit(member, 0)) return { candidates: [~member], next: 0 }
    const candidates = this.waiting.next().filter((member) => this.canBegin(member))
    const reader = candidates.find((member) => this.tasks[member]!.writes.length === 0)
    return { candidates: reader === undefined ? candidates : [reader], next: 0 }
  }

  private canBegin(member: number): boolean {
    const { reads, writes } = this.tasks[member]!
    return (
      reads.every((version) => this.current[this.keyOf[version]!] === version) &&
      writes.every((version) => this.isTaken[this.keyOf[version]!] === 0) &&
      (this.kind === 'snapshot' || this.canCommit(member, 1))
    )
  }

  /** Whether no other transaction still has to read a version that this one overwrites. */
  private canCommit(member: number, own: number): boolean {
    const { reads, writes } = this.tasks[member]!
    return writes.every((version) => {
      const old = this.current[this.keyOf[version]!]!
      return this.readersLeft[old] === (reads.includes(old) ? own : 0)
    })
  }

  private take(step: number): void {
    this.done.push(step)
    const member = step < 0 ? ~step : step
    const { reads, writes } = this.tasks[member]!
    if (step >= 0) {
      for (const version of reads) this.readersLeft[version]! -= 1
      this.waiting.invoked.take(member)
      if (writes.length > 0) this.setOpen(member, true)
      else this.finish(member)
    } else {
      this.setOpen(member, false)
      this.replaced.push(writes.map((version) => this.current[this.keyOf[version]!]!))
      for (const version of writes) this.current[this.keyOf[version]!] = version
      this.finish(member)
    }
  }

  private undo(): void {
    const step = this.done.pop()!
    const member = step < 0 ? ~step : step
    const { reads, writes } = this.tasks[member]!
    if (step < 0 || writes.length === 0) {
      this.left += 1
      this.waiting.returned.putBack(member)
    }
    if (step >= 0) {
      if (writes.length > 0) this.setOpen(member, false)
      this.waiting.invoked.putBack(member)
      for (const version of reads) this.readersLeft[version]! += 1
    } else {
      const before = this.replaced.pop()!
      writes.forEach((version, at) => {
        this.current[this.keyOf[version]!] = before[at]!
      })
      this.setOpen(member, true)
    }
  }

  private finish(member: number): void {
    this.left -= 1
    this.waiting.returned.take(member)
  }

  private setOpen(member: number, isOpen: boolean): void {
    for (const version of this.tasks[member]!.writes) this.isTaken[this.keyOf[version]!] = Number(isOpen)
    if (isOpen) this.open.add(member)
    else this.open.delete(member)
  }
}

/** The transactions that have not begun, by invocation, and those that have not finished, by return. */
class Waiting {
  private readonly observed: Observed
  readonly invoked: Links
  readonly returned: Links
  private readonly placeByReturn: readonly number[]

  constructor(observed: Observed) {
    this.observed = observed
    const all = [...observed.members.keys()]
    const byReturn = [...all].sort((left, right) => {
      const [one, other] = [observed.returned(left), observed.returned(right)]
      return one === other ? left - right : one - other
    })
    const places = new Array<number>(all.length)
    byReturn.forEach((member, place) => {
      places[member] = place
    })
    this.placeByReturn = places
    this.invoked = new Links(all)
    this.returned = new Links(byReturn)
  }

  /** The transactions that no unfinished one precedes in real time, earliest return first. */
  next(): number[] {
    const [first] = this.returned.from()
    if (first === undefined) return []
    const next: number[] = []
    for (const member of this.invoked.from()) {
      if (member !== first && this.observed.isEarlier(first, member, 'realtime')) break
      next.push(member)
    }
    return next.sort((left, right) => this.placeByReturn[left]! - this.placeByReturn[right]!)
  }
}

/** A linked list whose removals can be undone in reverse order (D. Knuth, "Dancing links", 2000). */
class Links {
  private readonly before: Int32Array
  private readonly after: Int32Array
  private readonly end: number

  constructor(items: readonly number[]) {
    this.end = items.length
    this.before = new Int32Array(items.length + 1)
    this.after = new Int32Array(items.length + 1)
    let last = this.end
    for (const item of [...items, this.end]) {
      this.after[last] = item
      this.before[item] = last
      last = item
    }
  }

  *from(): Generator<number> {
    for (let item = this.after[this.end]!; item !== this.end; item = this.after[item]!) yield item
  }

  take(item: number): void {
    this.after[this.before[item]!] = this.after[item]!
    this.before[this.after[item]!] = this.before[item]!
  }

  putBack(item: number): void {
    this.after[this.before[item]!] = item
    this.before[this.after[item]!] = item
  }
}
