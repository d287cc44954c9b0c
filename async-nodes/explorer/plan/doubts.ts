/** What the walks have met and no experiment can judge, so that a PASS would say nothing about it. */
import type { Doubt } from '../../../checks/remarks.ts'
import { hasSent, hasSucceeded, type PageRequest } from '../user/requests.ts'
import { describeControl, keyOf, usesControl } from '../user/steps.ts'
import { countMarker } from '../user/values.ts'
import { listOwnWrites, type StepRecord, type VisitLog } from '../user/visit-log.ts'
import { describeRequest } from './changes.ts'
import { screenOf } from './kinds.ts'
import { doubtUnlessSkipped, type Skips } from './skips.ts'
import type { Walker } from './walker.ts'

const FIRST_SERVER_ERROR = 500

export function listDoubts(logs: readonly VisitLog[], walker: Walker, skips: Skips): readonly Doubt[] {
  const doubts = [
    ...logs.flatMap((log) => listServerErrors(log, skips)),
    ...listRefusedWrites(logs, skips),
    ...logs.flatMap((log) => listWritesWithoutText(log, skips)),
    ...listUnsentForms(logs, walker),
  ]
  return [...new Map(doubts.map((doubt) => [doubt.problem, doubt])).values()]
}

export function nameIn({ steps }: VisitLog, request: PageRequest): string {
  const record = steps[request.step]
  return record === undefined ? request.route : describeRequest(request, record.step)
}

function isServerError({ status = 0 }: PageRequest): boolean {
  return status >= FIRST_SERVER_ERROR
}

function listServerErrors(log: VisitLog, skips: Skips): readonly Doubt[] {
  const failed = log.requests.filter((one) => isServerError(one) && !skips.has(nameIn(log, one)))
  return failed.map((one) => {
    const name = nameIn(log, one)
    const problem = `${name} was answered with ${one.status} without any fault, so what follows its success was not tested.`
    return doubtUnlessSkipped(problem, 'Correct the server, or give it what it lacks', name)
  })
}

/** A refused password is expected, and `findGap` says whether the user had to get past it. */
function listRefusedWrites(logs: readonly VisitLog[], skips: Skips): readonly Doubt[] {
  const writes = logs.flatMap((log) => listOwnWrites(log).map((write) => ({ write, log, name: nameIn(log, write) })))
  const reached = new Set(writes.filter(({ write }) => hasSucceeded(write)).map(({ name }) => name))
  return writes.flatMap(({ write, log, name }) => {
    const isRefused = write.status !== undefined && !isServerError(write) && !reached.has(name)
    if (!isRefused || log.steps[write.step]!.hasPassword || skips.has(name)) return []
    const problem = `${name} was never judged, because the server always refused it, with ${write.status}.`
    return doubtUnlessSkipped(problem, 'Log in, or give valid explore.values', name)
  })
}

/** The checks follow the typed text. Without it, they can see neither a loss nor a duplicate. */
function listWritesWithoutText(log: VisitLog, skips: Skips): readonly Doubt[] {
  const writes = listOwnWrites(log)
  return writes.flatMap((write) => {
    const record = log.steps[write.step]!
    const { markers } = record
    if (!hasSucceeded(write) || markers.length === 0 || !sendsFields(record)) return []
    const name = nameIn(log, write)
    const entry = `${name} has no typed text`
    const hasLeft = writes.some((one) => markers.some((marker) => hasSent(one, marker)))
    if (hasLeft || skips.has(name, entry)) return []
    const problem = `${name} was not judged, because the text that the user had typed never left the page.`
    return doubtUnlessSkipped(problem, 'Check how the page reads its fields', entry)
  })
}

/** The user fills the fields of a dialog before any of its buttons, also before "Delete". */
function sendsFields({ step, before }: StepRecord): boolean {
  if (!usesControl(step)) return false
  return step.verb !== 'submit' || before!.offers.some((offer) => offer.sendsForm && keyOf(offer) === keyOf(step))
}

function listUnsentForms(logs: readonly VisitLog[], walker: Walker): readonly Doubt[] {
  const records = logs.flatMap(({ steps }) => steps)
  const unsent = [...walker.goals.values()].filter(({ status }) => status === 'refused' || status === 'unsent')
  return unsent.flatMap(({ kind, offer, address }) => {
    const isAttempt = ({ step }: StepRecord): boolean =>
      usesControl(step) && walker.kindsOfSteps.get(step.number) === kind
    const attempts = records.filter(isAttempt)
    const hasWritten = logs.some((log) => listOwnWrites(log).some(({ step }) => isAttempt(log.steps[step]!)))
    if (hasWritten || attempts.some((one) => one.hasPassword || showsTypedText(one))) return []
    return {
      problem: `The form of ${describeControl(offer.control)} on ${screenOf(address)} was never judged, because it sent nothing.`,
      remedy: 'Give its fields valid explore.values. If it needs no server, add its button to explore.avoid.',
    }
  })
}

/** Such a form has accepted its values, and keeps them in the browser. */
function showsTypedText({ markers, after }: StepRecord): boolean {
  const texts = after?.view.lines.filter(({ type }) => type === 'text') ?? []
  return texts.some(({ text }) => markers.some((marker) => countMarker(text, marker) > 0))
}
