import type { FaultLimits } from '../../explore/deviations/allowed.ts'
import type { SearchShard } from '../../explore/deviations/search/search.ts'
import type { Bounds } from '../../explore/exhaustive/bounds.ts'
import type { ExhaustiveResult } from '../../explore/exhaustive/result.ts'
import type { PlannedOperation, Settings } from '../../explore/scenario/scenario.ts'
import type { Story } from '../failure/story.ts'
import { addCounts } from '../../explore/sweep/known.ts'

/** The search that tries every order of steps. */
export interface OrderPass {
  readonly settings: Settings
  /** The seed from which `operations` were generated. */
  readonly seed: number
  readonly operations: readonly PlannedOperation[]
  readonly bounds: Bounds
  readonly result: ExhaustiveResult
  readonly wallMs: number
}

/** The search of whole runs with a few deviations. */
export interface DeviationPass {
  readonly bounds: FaultLimits & { readonly deviations: number; readonly maxStates?: number | undefined }
  /** Set if only this part of the runs was explored. */
  readonly shard?: SearchShard | undefined
  readonly result: ExhaustiveResult
  readonly wallMs: number
}

export interface ModelFailure {
  readonly token: string
  readonly story: Story
}

/** The model checking result for one scenario. It has at least one of the two searches. */
export interface ExhaustiveReport {
  readonly scenario: string
  readonly everyOrder?: OrderPass | undefined
  readonly byDeviations?: DeviationPass | undefined
  /** The violation as a simulated run. */
  readonly failure?: ModelFailure | undefined
}

export type Conclusion = Pick<
  ExhaustiveResult,
  'verdict' | 'violation' | 'path' | 'plan' | 'reason' | 'leftOut' | 'unbreakable' | 'neverSeen' | 'known'
>

/** What the searches of a report show together. */
export function conclusionOf({ everyOrder, byDeviations }: ExhaustiveReport): Conclusion {
  const first = everyOrder?.result
  const second = byDeviations?.result
  if (first === undefined || second === undefined) return (first ?? second)!
  if (second.verdict === 'violated') return second
  // The user has asked for no number of deviations, so running out of time only ends the second pass.
  const isSecondCut = second.cutBy?.some((limit) => limit === 'time' || limit === 'memory') === true
  const doubts = [first, ...(isSecondCut ? [] : [second])].filter(({ verdict }) => verdict === 'unknown')
  const hasJudged = first.isEmpty !== true || (second.isEmpty !== true && second.completeDeviations! >= 0)
  const doubt = doubts.find(({ isEmpty }) => isEmpty !== true || !hasJudged)
  const leftOut = first.leftOut.filter((name) => second.leftOut.includes(name))
  const unseenByFirst = new Set([...first.neverSeen, ...first.leftOut])
  return {
    verdict: doubt === undefined ? 'ok' : 'unknown',
    violation: undefined,
    path: [],
    reason: doubt?.reason,
    leftOut,
    unbreakable: leftOut,
    known: addCounts(first.known, second.known),
    neverSeen: second.neverSeen.filter((name) => unseenByFirst.has(name)),
  }
}
