/** What the exploring user has done and seen in one run. It holds nothing of the page, so it can outlive the run. */
import type { Thrown } from '../../../nodejs/host/thrown.ts'
import type { Crash } from '../../../sim/machine/kernel.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import { isBlank, type View } from '../page/screen.ts'
import type { Gesture } from './hands.ts'
import type { KnownOffer } from './offers.ts'
import { hasSent, hasSucceeded, type PageRequest } from './requests.ts'
import type { UserStep } from './steps.ts'

export interface PlannedStep {
  /** The id of its operation. */
  readonly id: number
  readonly step: UserStep
}

/** The page at a moment when it is quiet. */
export interface Moment {
  readonly view: View
  readonly offers: readonly KnownOffer[]
  readonly asksForPassword: boolean
}

export interface StepRecord extends PlannedStep, Gesture {
  /** Undefined for the step that opens the tab. */
  readonly before: Moment | undefined
  /** Undefined if the run has ended first. */
  after?: Moment
}

/** An error that the page has not handled. */
export interface PageError {
  readonly thrown: Thrown
  readonly crash: Crash
  /** The index of the step during which it was thrown. */
  readonly step: number
  /** What the page has asked for at that instant, and only a browser has: a size, a canvas or a missing feature. */
  readonly lack: string | undefined
}

export interface VisitLog {
  readonly steps: StepRecord[]
  readonly requests: PageRequest[]
  readonly errors: PageError[]
  /** The texts that the page has shown since the last step before `look` began, including those of `alert`. */
  readonly shownTexts: Set<string>
  /** The request at which the run's fault is aimed, and the screen just before its response reaches the page. */
  target?: PageRequest
  waiting?: View | undefined
  /** When `look` began. */
  lookedAtMs?: Millis
  /** The screen once retries are over, and after the reload that follows. */
  final?: View
  reloaded?: View
  /** What could still change the final screen: the requests that have not ended, and the page's timers. */
  pending?: { readonly routes: readonly string[]; readonly longestTimerMs: Millis }
  /** After `keep typing`: how many fields took the text, and how many of them were still there at the end. */
  lateFields?: { readonly typed: number; readonly left: number }
  /** Set if the user has taken all steps. */
  isComplete: boolean
}

/** Whether the first page has loaded, and shows nothing. */
export function startsBlank({ steps: [first], requests }: VisitLog): boolean {
  const hasFailedToLoad = requests.some((one) => one.request.destination === 'document' && !hasSucceeded(one))
  return first?.after !== undefined && isBlank(first.after.view) && !hasFailedToLoad
}

export function createLog(): VisitLog {
  return { steps: [], requests: [], errors: [], shownTexts: new Set(), isComplete: false }
}

/** The writes that follow from the use of a control. */
export function listOwnWrites({ requests, steps }: VisitLog): readonly PageRequest[] {
  return requests.filter(({ isWrite, step, phase }) => isWrite && phase === 'steps' && 'control' in steps[step]!.step)
}

/** The typed markers that a write is the first to send. An earlier step than its own may have typed them. */
export function listNewMarkers({ steps, requests }: VisitLog, write: PageRequest): readonly string[] {
  const earlier = requests.filter((one) => one.step < write.step && one.isWrite && hasSucceeded(one))
  const isNew = (marker: string): boolean => !earlier.some((one) => hasSent(one, marker))
  const typed = steps.slice(0, write.step + 1).flatMap(({ markers }) => markers)
  return write.isWrite ? typed.filter((marker) => hasSent(write, marker) && isNew(marker)) : []
}
