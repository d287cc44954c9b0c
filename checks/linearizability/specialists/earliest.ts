import { entriesUpTo } from '../calls/entry.ts'
import type { Entry } from '../calls/entry.ts'
import type { SpecialistVerdict } from '../specialist.ts'

/** A valid order, a core that proves there is none, or undefined if the checker cannot decide. */
export type Outcome<Input, Output> =
  | { readonly order: () => readonly Entry<Input, Output>[] }
  | { readonly core: readonly Entry<Input, Output>[] }
  | undefined

export type Decide<Input, Output> = (some: readonly Entry<Input, Output>[]) => Outcome<Input, Output>

/** Splits a core into groups that are sound to remove: if the rest still fails, so does the whole history. */
export type Parts<Input, Output> = (
  core: readonly Entry<Input, Output>[],
) => readonly (readonly Entry<Input, Output>[])[]

/** The budget of operations to examine for the earliest core, in addition to twice the history's length. */
const MAX_EXAMINED = 400_000
/** Larger cores are not minimized. */
const LARGEST_CORE = 60

/** Runs a type-specific check. For a violation, the core ends as early as possible and is minimized. */
export function verdictOf<Input, Output>(
  entries: readonly Entry<Input, Output>[],
  decide: Decide<Input, Output>,
  parts: Parts<Input, Output>,
): SpecialistVerdict<Input, Output> | undefined {
  const outcome = decide(entries)
  if (outcome === undefined) return undefined
  if ('order' in outcome) return { verdict: 'ok', steps: entries.length, order: outcome.order }
  const core = () => smallerCore(earliestCore(entries, outcome.core, decide), decide, parts)
  return { verdict: 'violated', steps: entries.length, core }
}

/**
 * Finds the core of the shortest failing prefix. It gallops back from the end of the known core, which is often the
 * earliest already, and then bisects. The budget may stop it early on a long history.
 */
function earliestCore<Input, Output>(
  entries: readonly Entry<Input, Output>[],
  known: readonly Entry<Input, Output>[],
  decide: Decide<Input, Output>,
): readonly Entry<Input, Output>[] {
  let core = known
  let examined = 0
  const end = completedAt(core)
  const cuts = Float64Array.from(
    entries.filter(({ returned }) => returned <= end).map(({ returned }) => returned),
  ).sort()
  let [good, bad] = [-1, cuts.length - 1]
  let stride = 1
  while (bad - good > 1 && examined < MAX_EXAMINED + 2 * entries.length) {
    const cut = stride === 0 ? (good + bad) >> 1 : Math.max(good + 1, bad - stride)
    const prefix = entriesUpTo(entries, cuts[cut]!)
    examined += prefix.length
    const outcome = decide(prefix)
    if (outcome === undefined || 'order' in outcome) {
      good = cut
      stride = 0
    } else {
      core = outcome.core
      stride *= 2
      while (bad > 0 && cuts[bad]! > completedAt(core)) bad -= 1
    }
  }
  return core
}

/** The rank of the last return. */
function completedAt(core: readonly Entry[]): number {
  return core.reduce((last, { returned }) => (returned === Infinity ? last : Math.max(last, returned)), -1)
}

function smallerCore<Input, Output>(
  whole: readonly Entry<Input, Output>[],
  decide: Decide<Input, Output>,
  parts: Parts<Input, Output>,
): readonly Entry<Input, Output>[] {
  let core = whole
  /** The first entry of each part without which the rest passed. Any smaller subset would pass without it too. */
  const needed = new Set<Entry<Input, Output>>()
  for (let length = Infinity; core.length < length && core.length <= LARGEST_CORE;) {
    length = core.length
    for (const part of parts(core)) {
      if (needed.has(part[0]!)) continue
      const rest = core.filter((entry) => !part.includes(entry))
      const outcome = decide(rest)
      if (outcome !== undefined && 'core' in outcome) core = rest
      else needed.add(part[0]!)
    }
  }
  return core
}
