import { withoutAnswer, type Entry } from '../../calls/entry.ts'
import type { Model } from '../../../model.ts'
import type { Specialist } from '../../specialist.ts'
import { VersionOrdering } from '../../../version-ordering.ts'
import { accessesOf } from './versions.ts'

/** The search is exponential in the number of concurrent writes, so it gives up after this much work. */
const STEPS_PER_OPERATION = 300
const MIN_STEPS = 100_000
/** A core is first sought within this many ranks before the place where the search is stuck. */
const FIRST_REACH_RANKS = 16
/** A longer core is not reduced further, because each removal takes a search. */
const MAX_REDUCED = 300

/** Decides a history of registers that are accessed in groups, if no value that was read has two sources. */
export const uniqueWriteGroups: Specialist = <Input, Output>(
  entries: readonly Entry<Input, Output>[],
  model: Model<any, Input, Output>,
) => {
  const decided = decide(entries, model)
  if (decided === undefined || decided.verdict === 'unknown') return undefined
  const { verdict, ordering, accesses } = decided
  const { steps, furthestRank } = ordering
  if (verdict === 'violated')
    return { verdict, steps, core: () => coreNear(furthestRank, entries, model) as Entry<Input, Output>[] }
  return {
    verdict: 'ok',
    steps,
    order: () => ordering.order().map((index) => accesses[index]!.entry as Entry<Input, Output>),
  }
}

function decide(entries: readonly Entry[], model: Model) {
  const accesses = accessesOf(entries, model)
  if (accesses === undefined) return undefined
  const ordering = new VersionOrdering(accesses)
  return { verdict: ordering.run(MIN_STEPS + STEPS_PER_OPERATION * entries.length), ordering, accesses }
}

/** Finds a few operations around the rank that fail by themselves, together with the writes that they read. */
function coreNear(rank: number, entries: readonly Entry[], model: Model): readonly Entry[] {
  const sources = sourcesOf(entries, model)
  const withSources = (some: readonly Entry[]): Entry[] => {
    const writers = new Set(some.flatMap((entry) => sources.get(entry) ?? [])).difference(new Set(some))
    return [...some, ...[...writers].map(withoutAnswer)].sort((left, right) => left.invoked - right.invoked)
  }
  const fails = (some: readonly Entry[]): boolean => decide(withSources(some), model)?.verdict === 'violated'
  // A much later reader of an old value holds up the write that replaces it.
  const readsEarlyValue = (entry: Entry): boolean => {
    const writers = sources.get(entry) ?? []
    const readCount = model.registers!(entry.input, entry.output)!.found.length
    return writers.length < readCount || writers.some(({ invoked }) => invoked <= rank)
  }
  const relevant = entries.filter((entry) => entry.invoked <= rank || readsEarlyValue(entry))
  for (let reachRanks = FIRST_REACH_RANKS; reachRanks <= 4 * rank + FIRST_REACH_RANKS; reachRanks *= 4) {
    let core = relevant.filter(({ returned }) => returned >= rank - reachRanks && returned !== Infinity)
    if (!fails(core)) continue
    for (const entry of core.length > MAX_REDUCED ? [] : core.toReversed()) {
      const fewer = core.filter((other) => other !== entry)
      if (fails(fewer)) core = fewer
    }
    return withSources(core)
  }
  return entries
}

/** Maps each operation to those that wrote the values that it read. */
function sourcesOf(entries: readonly Entry[], model: Model): ReadonlyMap<Entry, readonly Entry[]> {
  const accesses = accessesOf(entries, model)!
  return new Map(accesses.map(({ entry, reads }) => [entry, reads.flatMap(({ writer }) => writer ?? [])]))
}
