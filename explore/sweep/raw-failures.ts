import type { Violation } from '../../checks/verdict.ts'
import type { Recipe } from '../plan/recipe.ts'
import type { Provocation, RunResult } from '../result.ts'
import { fingerprintOf } from '../run/fingerprint.ts'
import type { LaterStrategy } from '../strategies/names.ts'
import { includesAll, listKindsOfEffects } from '../../sim/faults/effects.ts'

/** A distinct failure, before shrinking. */
export interface RawFailure {
  readonly seed: number
  /** The first few failing seeds, in order. Some shrink better than others. */
  readonly seeds: readonly number[]
  /** The plans of those seeds, if the search of a script test made them. They cannot be derived from the seeds. */
  readonly recipes?: readonly Recipe[] | undefined
  /** The strategy of those seeds, if a later pass has run them. */
  readonly strategy?: LaterStrategy | undefined
  /** The failing runs whose kinds of fault do not include those of another. */
  readonly provocations: readonly Provocation[]
  readonly fingerprint: string
  readonly violation: Violation
  readonly count: number
  /** True if it has only ever followed another failure of its run, known or not. */
  readonly isSecondary?: boolean | undefined
  /** In a sweep that lists all failures: the fingerprints of those that come before it in the run of `seed`. */
  readonly after?: readonly string[] | undefined
  /** How many of its runs had already failed otherwise. */
  readonly laterCount?: number | undefined
}

const MAX_SEEDS = 12
/** Shrinking takes seconds per failure, so any beyond this number are reported unshrunk. */
export const MAX_SHRUNK = 8

/** The first failure of a run, or all if it has continued past them in order to list them. */
export function listFailures(scenario: string, result: RunResult, seed: number, recipe?: Recipe): RawFailure[] {
  const [first] = result.violations
  if (first === undefined) return []
  const { passed = [] } = result
  const common = { seed, seeds: [seed], ...(recipe && { recipes: [recipe] }), count: 1 }
  const listed = passed.filter(({ entries }) => entries.length === 0)
  if (listed.length === 0) {
    const provocations = [{ seed, faultKinds: listKindsOfEffects(Object.keys(result.faults)) }]
    const failure = { ...common, provocations, fingerprint: fingerprintOf(scenario, first), violation: first }
    return [passed.length === 0 ? failure : { ...failure, isSecondary: true }]
  }
  return listed.map(({ fingerprint, violation, faultKinds }, index) => ({
    ...common,
    provocations: [{ seed, faultKinds }],
    fingerprint,
    violation,
    isSecondary: fingerprint !== passed[0]!.fingerprint,
    after: listed.slice(0, index).map((earlier) => earlier.fingerprint),
    laterCount: index === 0 ? 0 : 1,
  }))
}

/** Adds a failure to the distinct ones. Each keeps the seeds of the runs in which the least comes before it. */
export function addFailure(failures: Map<string, RawFailure>, failure: RawFailure): void {
  const before = failures.get(failure.fingerprint)
  if (before === undefined) return void failures.set(failure.fingerprint, failure)
  const counts = {
    count: before.count + failure.count,
    ...((before.laterCount ?? failure.laterCount) !== undefined && {
      laterCount: (before.laterCount ?? 0) + (failure.laterCount ?? 0),
    }),
  }
  const clearer = rankOf(failure) < rankOf(before) ? failure : before
  const isAlike = rankOf(failure) === rankOf(before) && failure.strategy === before.strategy
  const provocations = failure.provocations.reduce(addProvocation, before.provocations)
  failures.set(failure.fingerprint, { ...clearer, ...counts, provocations, ...(isAlike && joinSeeds(before, failure)) })
}

/** Keeps only the provocations that include no other. Of two equal ones, the earlier stays. */
export function addProvocation(known: readonly Provocation[], added: Provocation): readonly Provocation[] {
  if (known.some(({ faultKinds }) => includesAll(added.faultKinds, faultKinds))) return known
  return [...known.filter(({ faultKinds }) => !includesAll(faultKinds, added.faultKinds)), added]
}

/** Whether a failure has only been seen behind one that is not known, which may well be its cause. */
export function followsNewFailure({ after = [] }: Pick<RawFailure, 'after'>): boolean {
  return after.length > 0
}

/** Whether a sweep stops at once. A run that uses up its budget of work takes seconds, so one of those is enough. */
export function cutsSweepShort(failures: Iterable<RawFailure>, bail = false): boolean {
  return [...failures].some(({ violation }) => bail || violation.isEndless === true)
}

/** Puts the failures that only follow others last. */
export function inOrderOfReport(failures: readonly RawFailure[]): readonly RawFailure[] {
  return [...failures.filter((one) => !followsNewFailure(one)), ...failures.filter(followsNewFailure)]
}

function rankOf(failure: RawFailure): number {
  return Number(failure.isSecondary === true) + Number(followsNewFailure(failure))
}

function joinSeeds(first: RawFailure, second: RawFailure): Pick<RawFailure, 'seeds' | 'recipes'> {
  const seeds = [...first.seeds, ...second.seeds].slice(0, MAX_SEEDS)
  if (first.recipes === undefined || second.recipes === undefined) return { seeds }
  return { seeds, recipes: [...first.recipes, ...second.recipes].slice(0, MAX_SEEDS) }
}
