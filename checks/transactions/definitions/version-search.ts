import { ClosedOrder } from '../graph/closed-order.ts'
import type { Definition } from './definitions.ts'
import { INITIAL } from '../history/observed.ts'
import type { Observed, ObservedRead, ObservedWrite } from '../history/observed.ts'

export interface Search {
  /** `ok`: there is an order that explains everything; `unknown`: the budget ran out. */
  readonly verdict: 'ok' | 'violated' | 'unknown'
  readonly steps: number
}

/** A guessed order of two versions, linked to the previous guess. */
interface Choice {
  readonly older: Version
  readonly newer: Version
  readonly before: Choice | undefined
}

/**
 * Searches for version and transaction orders that satisfy a level's definition. It propagates constraints to a fixed
 * point, then guesses the order of two versions and backtracks on a contradiction.
 */
export function searchOrders(observed: Observed, definition: Definition, budgetSteps: number): Search {
  const places = new Places(observed, definition)
  const rules = new Rules(observed, definition, places)
  const start = new ClosedOrder(places.count)
  let isPossible = rules.begin(start) && rules.follow(start)
  let order = start.copy()
  let steps = start.steps + rules.steps
  let chosen: Choice | undefined
  const others: Choice[] = []
  for (;;) {
    if (steps > budgetSteps) return { verdict: 'unknown', steps }
    const undecided = isPossible ? rules.undecided(order) : undefined
    if (isPossible && undecided === undefined) return { verdict: 'ok', steps }
    if (undecided === undefined) {
      const next = others.pop()
      if (next === undefined) return { verdict: 'violated', steps }
      order = start.copy()
      chosen = next
      isPossible = isAdded(order, places, next)
    } else {
      const [first, second] = undecided
      others.push({ older: second, newer: first, before: chosen })
      chosen = { older: first, newer: second, before: chosen }
      isPossible = places.follow(order, first, second)
    }
    rules.steps = 0
    isPossible &&= rules.follow(order)
    steps += order.steps + rules.steps
    order.steps = 0
  }
}

/** Adds a chain of guesses to the order. Returns false on a contradiction. */
function isAdded(order: ClosedOrder, places: Places, last: Choice): boolean {
  for (let choice: Choice | undefined = last; choice !== undefined; choice = choice.before) {
    if (!places.follow(order, choice.older, choice.newer)) return false
  }
  return true
}

/** A version's points in the order: `after` follows all older versions, and `before` precedes all newer ones. */
interface Version {
  readonly write: ObservedWrite
  readonly after: number
  readonly before: number
}

/** Assigns each transaction its points in the order. */
class Places {
  count = 0
  readonly commits: number[] = []
  readonly firsts: number[] = []
  readonly versions = new Map<number, readonly Version[]>()
  /** The point of each read in `Observed.reads`. */
  readonly reads: readonly number[]
  private readonly ofOperations: ReadonlyMap<number, number>[] = []

  constructor({ members, reads, writes }: Observed, { places, overwrites }: Definition) {
    const operations = members.map(() => new Set<number>())
    for (const { reader, place } of reads) operations[reader]!.add(place)
    for (const versions of writes.values()) for (const { writer, place } of versions) operations[writer]!.add(place)
    members.forEach((_transaction, member) => {
      this.firsts.push(this.count)
      const own = [...operations[member]!].sort((left, right) => left - right)
      const each = places === 'each' ? own.map((place) => [place, this.count++] as const) : []
      this.ofOperations.push(new Map(each))
      if (places === 'snapshot') this.count++
      this.commits.push(this.count++)
    })
    const placeOf = (member: number, place: number): number =>
      this.ofOperations[member]!.get(place) ?? this.firsts[member]!
    this.reads = reads.map(({ reader, place }) => placeOf(reader, place))
    for (const [key, all] of writes) {
      this.versions.set(
        key,
        all.map((write) => {
          const before = this.commits[write.writer]!
          return { write, before, after: overwrites === 'commit' ? before : placeOf(write.writer, write.place) }
        }),
      )
    }
  }

  /** Orders two versions. Returns false on a contradiction. */
  follow(order: ClosedOrder, older: Version, newer: Version): boolean {
    return order.add(older.before, newer.after)
  }
}

/** The visibility rules that depend on the version order. */
const MATTERS: ReadonlySet<Definition['sees']> = new Set(['past', 'overwritten'])

/** Propagates ordering constraints to a fixed point. */
class Rules {
  /** The number of version pairs and read-version pairs examined. */
  steps = 0
  private readonly observed: Observed
  private readonly definition: Definition
  private readonly places: Places
  private readonly causes: ClosedOrder
  private readonly isWriter: readonly boolean[]
  private readonly readFrom = new Map<number, number>()
  private readonly pairs: readonly (readonly [Version, Version])[]
  /** The number of such pairs in one pass. */
  private readonly pairsPerPass: number

  constructor(observed: Observed, definition: Definition, places: Places) {
    this.observed = observed
    this.definition = definition
    this.places = places
    this.causes = new ClosedOrder(observed.members.length)
    for (const { reader, source, place } of observed.reads) {
      const pair = source * observed.members.length + reader
      if (!this.readFrom.has(pair)) this.readFrom.set(pair, place)
    }
    const writers = new Set([...observed.writes.values()].flat().map(({ writer }) => writer))
    this.isWriter = observed.members.map((_transaction, member) => writers.has(member))
    this.pairs = [...places.versions.values()].flatMap((versions) =>
      versions.flatMap((first, at) => versions.slice(at + 1).map((second) => [first, second] as const)),
    )
    const versionsOf = (key: number): number => places.versions.get(key)?.length ?? 0
    this.pairsPerPass = observed.reads.reduce((sum, { key }) => sum + versionsOf(key), this.pairs.length)
  }

  /** Adds the initial constraints. Returns false on a contradiction. */
  begin(order: ClosedOrder): boolean {
    const { observed, places, definition } = this
    const inTurn = places.firsts.every((first, member) => {
      for (let place = first; place < places.commits[member]!; place++) order.add(place, place + 1)
      return true
    })
    const { time } = definition
    const inTime = time === undefined || this.inTime(order, time)
    const read = observed.reads.every(({ reader, source }, at) => {
      if (source === INITIAL) return true
      return this.causes.add(source, reader) && order.add(places.commits[source]!, places.reads[at]!)
    })
    const ranked = this.pairs.every(([first, second]) => {
      const difference = first.write.rank - second.write.rank
      if (difference === 0 || Number.isNaN(difference)) return true
      return difference < 0 ? places.follow(order, first, second) : places.follow(order, second, first)
    })
    return inTurn && inTime && read && ranked && this.followsAssumed(order)
  }

  private inTime(order: ClosedOrder, time: 'process' | 'realtime'): boolean {
    const { firsts, commits } = this.places
    // Go backwards, so that each transaction has no predecessors yet whose closure would need updating.
    for (let first = commits.length - 1; first >= 0; first--) {
      const isRight = firsts.every(
        (place, second) =>
          first === second || !this.observed.isEarlier(first, second, time) || order.add(commits[first]!, place),
      )
      if (!isRight) return false
    }
    return true
  }

  private followsAssumed(order: ClosedOrder): boolean {
    return this.observed.follows.every(([key, older, newer]) => {
      const versions = this.places.versions.get(key)!
      const versionOf = (write: ObservedWrite): Version => versions.find((version) => version.write === write)!
      return older.writer === newer.writer || this.places.follow(order, versionOf(older), versionOf(newer))
    })
  }

  /** Adds all implied constraints. Returns false if they form a cycle. */
  follow(order: ClosedOrder): boolean {
    for (let before = -1; before !== order.changes;) {
      before = order.changes
      this.steps += this.pairsPerPass
      for (const [first, second] of this.pairs) {
        // If one version cannot follow the other, it must precede it.
        if (order.has(first.after, second.before) && !this.places.follow(order, first, second)) return false
        if (order.has(second.after, first.before) && !this.places.follow(order, second, first)) return false
      }
      const { reads } = this.observed
      for (let read = 0; read < reads.length; read++) if (!this.followRead(order, reads[read]!, read)) return false
    }
    return true
  }

  private followRead(order: ClosedOrder, read: ObservedRead, at: number): boolean {
    const { places, definition } = this
    const versions = places.versions.get(read.key)
    if (versions === undefined) return true
    const found = versions.find(({ write }) => write.writer === read.source)
    // The reader's own write directly follows the version that it read, so it precedes all other newer versions.
    const own =
      definition.sees === 'overwritten' ? versions.find(({ write }) => write.writer === read.reader) : undefined
    const counts = definition.misses === 'everybody' || (definition.misses === 'writers' && this.isWriter[read.reader]!)
    for (const other of versions) {
      const { writer } = other.write
      if (writer === read.reader || writer === read.source) continue
      if (this.isSeen(order, other, read, at) && (found === undefined || !places.follow(order, other, found)))
        return false
      const isNewer = found === undefined || order.has(found.before, other.after)
      if (isNewer && own !== undefined && !places.follow(order, own, other)) return false
      if (counts && isNewer && !order.add(places.reads[at]!, other.before)) return false
    }
    return true
  }

  private isSeen(order: ClosedOrder, { write, before }: Version, read: ObservedRead, at: number): boolean {
    const { reader, key, place } = read
    switch (this.definition.sees) {
      case 'nobody':
        return false
      case 'past':
        return order.has(before, this.places.reads[at]!)
      case 'causes':
        return this.causes.has(write.writer, reader)
      case 'sources':
        return this.firstReadFrom(write.writer, reader) < Infinity
      case 'sources so far':
        return this.firstReadFrom(write.writer, reader) < place
      case 'overwritten': {
        const own = this.places.versions.get(key)!.find((version) => version.write.writer === reader)
        return own !== undefined && order.has(before, own.after)
      }
    }
  }

  /** The index of the reader's first read from this writer, or Infinity. */
  private firstReadFrom(writer: number, reader: number): number {
    return this.readFrom.get(writer * this.observed.members.length + reader) ?? Infinity
  }

  /** Two versions of a key whose order is still undecided. */
  undecided(order: ClosedOrder): readonly [Version, Version] | undefined {
    // If no read depends on the version order, any topological order will do.
    if (!MATTERS.has(this.definition.sees) && this.definition.misses === 'nobody') return undefined
    return this.pairs.find(
      ([first, second]) => !order.has(first.before, second.after) && !order.has(second.before, first.after),
    )
  }
}
