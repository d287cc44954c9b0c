/** What the checks get, and what they return. */
import type { Line, View } from '../page/screen.ts'
import { carriesData, hasSucceeded, type PageRequest } from '../user/requests.ts'
import { countMarker } from '../user/values.ts'
import { listNewMarkers, type StepRecord, type VisitLog } from '../user/visit-log.ts'
import { CONTENT, difference } from './lines.ts'

export const PAGE_CHECKS = [
  'the page throws no error',
  'the page is not blank',
  'the page survives a failed request',
  'a failed write does not look saved',
  'a failed write keeps the typed text',
  'a response keeps the typed text',
  'a value is stored once',
  'a late response leaves no stale data',
] as const
export type PageCheck = (typeof PAGE_CHECKS)[number]

export type Remark =
  | {
      readonly level: 'failure'
      readonly check: PageCheck
      /** Continues a sentence that begins with the change, such as "After POST /notes fails, ". */
      readonly text: string
      /** Identifies the cause, if that is not the changed request. */
      readonly cause?: string
      /** What to do if the page is meant to behave like this. */
      readonly advice?: string
    }
  /** What breaks no rule, but may surprise. */
  | { readonly level: 'harmless'; readonly text: string }
  /** The comparison lacks what it needs, so the verdict is UNKNOWN. The remedy is a sentence without its full stop. */
  | { readonly level: 'undecided'; readonly text: string; readonly remedy: string }

export const SHOW_STORED_DATA = 'Let the server store it, and return it in a response that the page reads'

/** A visit that has ended with its `look`. */
export type WholeVisit = VisitLog & Required<Pick<VisitLog, 'final' | 'reloaded'>>

/** A run with one change, and the same steps without it. */
export class Comparison {
  readonly run: WholeVisit
  readonly reference: WholeVisit
  /** The changed request, and the step that has sent it. */
  readonly target: PageRequest
  readonly step: StepRecord
  /** The typed markers that it was to store. */
  readonly markers: readonly string[]
  private readonly noisyPlaces: ReadonlySet<string>

  constructor(run: WholeVisit, reference: WholeVisit, later?: WholeVisit) {
    this.run = run
    this.reference = reference
    this.target = run.target!
    this.step = run.steps[this.target.step]!
    this.markers = listNewMarkers(run, this.target)
    const listVarying = (moment: 'final' | 'reloaded'): readonly Line[] =>
      later === undefined ? [] : difference(linesOf(reference[moment], CONTENT), linesOf(later[moment], CONTENT))
    this.noisyPlaces = new Set([...listVarying('final'), ...listVarying('reloaded')].map(({ place }) => place))
  }

  /** The lines of these types, without the places that vary with time and chance alone. */
  steady(view: View | undefined, types: readonly Line['type'][]): readonly Line[] {
    return linesOf(view, types).filter(({ place }) => !this.noisyPlaces.has(place))
  }
}

export function linesOf(view: View | undefined, types: readonly Line['type'][]): readonly Line[] {
  return view?.lines.filter(({ type }) => types.includes(type)) ?? []
}

export function isWhole(log: VisitLog): log is WholeVisit {
  return log.isComplete && log.final !== undefined && log.reloaded !== undefined
}

/** How often each response after the reload has a marker, by its route. */
export function countStored({ requests }: WholeVisit, marker: string): ReadonlyMap<string, number> {
  const isAfterReload = ({ phase }: PageRequest): boolean => phase === 'reload' || phase === 'reads'
  const counts = new Map<string, number>()
  for (const request of requests.filter((one) => isAfterReload(one) && carriesData(one) && hasSucceeded(one)))
    counts.set(request.route, Math.max(counts.get(request.route) ?? 0, countMarker(request.answer, marker)))
  return counts
}

export function isStored(visit: WholeVisit, marker: string): boolean {
  return [...countStored(visit, marker).values()].some((count) => count > 0)
}
