import type { Remark } from '../../checks/remarks.ts'
import type { ChoiceFault } from '../../sim/faults/faults.ts'

/** What a run of a script test does, apart from the faults that its plan lists. */
export interface ScriptPlan {
  /** Draw faults from the seed as the run goes. */
  readonly random?: boolean
  /** Makes the run report its observations (a "lesson"), from which the search plans later runs. */
  readonly teaches?: boolean
  /** `baseline` counts the possible faults, `single` tries one of them, and `locate` finds source lines. */
  readonly role?: 'baseline' | 'single' | 'locate'
  /** What `checkOperations` does in this run, as plain data. */
  readonly experiment?: unknown
  /** Results of other runs, which this one would otherwise repeat. Tokens leave them out. */
  readonly cached?: unknown
  /** How far the search is, for display. */
  readonly progress?: string
  /** The real time after which a run that does many things may leave out the rest. Tokens leave it out. */
  readonly timeLeftMs?: number
}

/** A run that a search asks for. */
export interface DirectedRun {
  /** Decides the timing and the programs' randomness. */
  readonly seed: number
  readonly script: ScriptPlan
  readonly faults?: readonly ChoiceFault[]
  /** True for the runs after all single faults have been planned. An exhaustive sweep skips them. */
  readonly isOptional?: boolean
  /** True if the search can do without this run when it is asked to stop. Its lesson is then {@link SKIPPED}. */
  readonly isSkippable?: boolean
  /** True if it confirms a finding. It is skipped only if that would overrun the time budget. */
  readonly isConfirming?: boolean
  /** True if it only helps a finite search to choose an order. It does not count, even if it fails. */
  readonly isAdvisory?: boolean
}

/** A part of a finite search that needs nothing from the others in its batch. The search receives what it returns. */
export interface Branch {
  readonly branch: Branching<unknown>
}

/** Yields batches, and receives the result of each of their items. */
export type Branching<Result> = Generator<readonly (DirectedRun | Branch)[], Result, readonly unknown[]>

export function isBranch(item: DirectedRun | Branch): item is Branch {
  return 'branch' in item
}

/** Follows the branches of a search one after another, so that it yields only runs. */
export function* withoutBranches<Result>(
  search: Branching<Result>,
): Generator<readonly DirectedRun[], Result, readonly unknown[]> {
  let batch = search.next([])
  while (batch.done !== true) {
    const runs = batch.value.filter((item): item is DirectedRun => !isBranch(item))
    const ofRuns = runs.length === 0 ? [] : [...(yield runs)]
    const answers: unknown[] = []
    for (const item of batch.value) answers.push(isBranch(item) ? yield* withoutBranches(item.branch) : ofRuns.shift())
    batch = search.next(answers)
  }
  return batch.value
}

type BranchingStart = (firstSeed: number, control?: SearchControl) => Branching<Facts>

/** By the function itself, so that a program which replaces `start` gets its own function called. */
const branchingStarts = new WeakMap<DirectedSearch['start'], BranchingStart>()

/** The `start` of a search that has branches. */
export function startOf(branching: BranchingStart): DirectedSearch['start'] {
  const start: DirectedSearch['start'] = (firstSeed, control) => withoutBranches(branching(firstSeed, control))
  branchingStarts.set(start, branching)
  return start
}

/** For a runner that can follow branches side by side. */
export function withBranches(start: DirectedSearch['start']): BranchingStart {
  return branchingStarts.get(start) ?? start
}

export const SKIPPED = 'skipped'

/** The result of a finite search, as plain data. The folder that implements the search declares its fields. */
export interface SearchResult {}

/** What a sweep needs to know about the result of a finite search. */
export interface SearchOutline {
  readonly notes: readonly string[]
  readonly warnings: readonly Remark[]
  /** Why a search without failures is no pass. */
  readonly problems: readonly string[]
  readonly faults: { readonly tried: number; readonly possible: number }
  /** How often each entry of `known` occurred. */
  readonly known: Readonly<Record<string, number>>
  /** Further fields for the summary that the user gets. */
  readonly details: object
}

export interface ResultReader {
  readonly outline: (result: SearchResult) => SearchOutline
  /** Joins the results of two shards. */
  readonly join: (one: SearchResult, other: SearchResult) => SearchResult
}

/** Connects a finite search with the process that drives it. */
export interface SearchControl {
  /** The part of the work to do. `index` counts from 1. */
  readonly shard?: { readonly index: number; readonly of: number } | undefined
  /** Patterns that replace the option `routes` of a check of journeys. */
  readonly routes?: readonly string[] | undefined
  /** The real time since the search began. */
  readonly elapsedMs: () => number
  /** True once the search should wind down and report what it has. */
  readonly isStopping: () => boolean
  /** Tells the user of a finding before the search has ended. It may be called again with the same text. */
  readonly announce: (text: string) => void
  /** Receives the result at the end. It is not called if a run has failed before there was one. */
  readonly finish?: (result: SearchResult) => void
}

/** Named counters of what a run exercised. They are summed over all runs. */
export type Facts = Readonly<Record<string, number>>

/** Yields batches of runs, and receives the observations of those marked `teaches`. It may return further counters. */
export type DirectedRuns = Generator<readonly DirectedRun[], Facts, readonly unknown[]>

/** A search in which later runs depend on earlier ones. */
export interface DirectedSearch {
  readonly start: (firstSeed: number, control?: SearchControl) => DirectedRuns
  /** True if it ends by itself, and has no verdict before then. */
  readonly isFinite?: boolean
  /** True if it follows `SearchControl.routes`. */
  readonly hasRoutes?: boolean
  /** Set if the search is finite. */
  readonly results?: ResultReader
  /** For a check of operations: the absolute path of the file that defines it. */
  readonly definedIn?: string
  /** The real time after which a finite search is asked to stop. */
  readonly timeBudgetMs?: number | undefined
}
