/** Judges a page after one of its requests has failed before it reached the server. */
import { withoutNames } from '../../../explore/run/fingerprint.ts'
import type { Line, View } from '../page/screen.ts'
import { hasSent, hasSucceeded, isRepeatOf } from '../user/requests.ts'
import { MARKER } from '../user/values.ts'
import { type Comparison, isStored, linesOf, type Remark, SHOW_STORED_DATA } from './comparison.ts'
import { CONTENT, CONTROLS, difference, EVERYTHING, intersect, quote, showsMarker, subtract } from './lines.ts'

const SURVIVES = 'the page survives a failed request'
/** A timer up to this length has fired while the user waited, so it has had its chance to end the waiting. */
const MAX_RETRY_MS = 60_000

/** The checks are in the order of their causes: an error page loses the typed text too, and is reported alone. */
export function judgeFailure(comparison: Comparison): Remark | undefined {
  if (wasRepeated(comparison)) return undefined
  const ofWrite = comparison.target.isWrite ? [findLooksSaved, findLostText, findUnseenWrite] : []
  for (const find of [findBlankPage, findErrorScreen, ...ofWrite, findStuck]) {
    const remark = find(comparison)
    if (remark !== undefined) return remark
  }
  return undefined
}

function wasRepeated({ run, target }: Comparison): boolean {
  const later = run.requests.slice(run.requests.indexOf(target) + 1)
  return later.some((one) => one.phase === 'steps' && isRepeatOf(target, one) && hasSucceeded(one))
}

/** Whether the page has shown any text that it shows neither before the failure nor without it. */
function hasSaidSomething(comparison: Comparison): boolean {
  const { final, shownTexts } = comparison.run
  const finalTexts = new Set(final.lines.map(({ text }) => text))
  const passing = [...shownTexts].filter((text) => !finalTexts.has(text))
  return showsMessage(comparison) || hasUnusualText(comparison, passing)
}

/** Whether such a text is still there at the end. */
function showsMessage(comparison: Comparison): boolean {
  const lasting = comparison.steady(comparison.run.final, ['text']).map(({ text }) => text)
  return hasUnusualText(comparison, lasting)
}

function hasUnusualText(comparison: Comparison, texts: readonly string[]): boolean {
  const { run, reference, step } = comparison
  const views = [step.before?.view, step.ready, run.waiting, reference.steps.at(-1)!.before?.view, reference.final]
  const usual = new Set([
    ...reference.shownTexts,
    ...views.flatMap((view) => view?.lines.map(({ text }) => text) ?? []),
  ])
  // A time or a count in a usual text is no message.
  const usualShapes = new Set([...usual].map(withoutNames))
  return texts.some((text) => !usualShapes.has(withoutNames(text)))
}

function findBlankPage(comparison: Comparison): Remark | undefined {
  const { run, reference } = comparison
  const isBlank = linesOf(run.final, [...CONTENT, ...CONTROLS]).length === 0
  if (!isBlank || linesOf(reference.final, CONTENT).length === 0 || hasSaidSomething(comparison)) return undefined
  return { level: 'failure', check: SURVIVES, text: 'the page is blank', cause: 'a blank page' }
}

/** The error boundary of a framework. All writes that lead to one such screen are one failure. */
function findErrorScreen(comparison: Comparison): Remark | undefined {
  const { run, reference, step, target } = comparison
  const usual = [step.before?.view, step.ready, run.waiting, reference.final].map((view) => linesOf(view, CONTENT))
  const message = subtract(linesOf(run.final, CONTENT), ...usual)
  if (message.length === 0) return undefined
  const controls = linesOf(run.final, CONTROLS)
  const lasting = intersect(linesOf(step.ready ?? reference.final, CONTROLS), linesOf(reference.final, CONTROLS))
  const isWholeScreen = lasting.length > 0 && intersect(lasting, controls).length === 0
  const text = `the screen is replaced by ${quote(message)}`
  // A screen without its data may well be an error message.
  if (!target.isWrite) return isWholeScreen ? { level: 'harmless', text } : undefined
  const failure = { level: 'failure', check: SURVIVES, cause: withoutNames(quote(message.slice(0, 1))) } as const
  if ((isWholeScreen || hasFormVanished(comparison)) && listLostMarkers(comparison).length > 0)
    return { ...failure, text: `${text}, and the typed text is lost` }
  return isWholeScreen && controls.length === 0 ? { ...failure, text: `${text}, without any control` } : undefined
}

/** An error boundary within a layout leaves the navigation. A dialog that closes is another matter. */
function hasFormVanished({ run, step }: Comparison): boolean {
  const wasInOverlay = step.before?.offers.some(({ isInOverlay }) => isInOverlay) === true
  const places = new Set(linesOf(run.final, ['field']).map(({ place }) => place))
  const typedFields = linesOf(step.ready, ['field']).filter(({ text }) => MARKER.test(text))
  return !wasInOverlay && typedFields.every(({ place }) => !places.has(place))
}

/** Whether the write has an effect that a reload shows. */
function isLost(comparison: Comparison): boolean {
  const { run, reference, markers } = comparison
  const [reloaded, usuallyReloaded] = [run, reference].map((one) => comparison.steady(one.reloaded, CONTENT))
  const lacksMarker = markers.some((marker) => isStored(reference, marker) && !isStored(run, marker))
  return lacksMarker || difference(reloaded!, usuallyReloaded!).length > 0
}

function looksAsAfterSuccess(comparison: Comparison): boolean {
  const { run, reference } = comparison
  const [lines, usualLines] = [run, reference].map(({ final }) => comparison.steady(final, EVERYTHING))
  const isAlike = run.final.address === reference.final.address && run.final.marks === reference.final.marks
  return isAlike && difference(lines!, usualLines!).length === 0
}

function findLooksSaved(comparison: Comparison): Remark | undefined {
  const { run, reference, step } = comparison
  const check = 'a failed write does not look saved'
  const content = (view: View | undefined): readonly Line[] => comparison.steady(view, CONTENT)
  if (!isLost(comparison) || !looksAsAfterSuccess(comparison)) return undefined
  if (!hasSaidSomething(comparison))
    return { level: 'failure', check, text: 'the page looks as it does after a success, and says nothing else' }
  const shownChange = difference(content(step.ready), content(reference.final))
  const undone = intersect(shownChange, difference(content(run.final), content(run.reloaded)))
  if (undone.length === 0) return undefined
  return { level: 'failure', check, text: `the page keeps showing a change that a reload undoes: ${quote(undone)}` }
}

/** The write may be one that does not matter to the user, such as a count of views, or a stand-in may have dropped it. */
function findUnseenWrite(comparison: Comparison): Remark | undefined {
  if (!looksAsAfterSuccess(comparison) || hasSaidSomething(comparison)) return undefined
  const text = 'the page looks as it does after a success, and no reload shows what that write changes'
  return { level: 'undecided', text, remedy: SHOW_STORED_DATA }
}

function findLostText(comparison: Comparison): Remark | undefined {
  const [lost] = listLostMarkers(comparison)
  if (lost === undefined) return undefined
  const text = `the typed text "${lost}" is neither on the page nor on the server`
  return { level: 'failure', check: 'a failed write keeps the typed text', text }
}

/** A form for a password is often cleared on purpose, so there the text must be one that the server would have kept. */
function listLostMarkers({ run, reference, step, markers }: Comparison): readonly string[] {
  const isSaved = (marker: string): boolean =>
    run.requests.some((one) => one.isWrite && hasSucceeded(one) && hasSent(one, marker))
  const isWorthKeeping = (marker: string): boolean =>
    (step.step.verb === 'submit' && !step.hasPassword) || isStored(reference, marker)
  const isShown = (marker: string): boolean => showsMarker(run.final, marker) || showsMarker(run.reloaded, marker)
  return markers.filter((marker) => isWorthKeeping(marker) && !isShown(marker) && !isSaved(marker))
}

/** Looks at what the page has only while it waits for the response, and still has long after the failure. */
function findStuck(comparison: Comparison): Remark | undefined {
  const { run, reference, step } = comparison
  const all = (view: View | undefined): readonly Line[] => comparison.steady(view, EVERYTHING)
  const usual = [step.ready, reference.steps.at(-1)!.before?.view, reference.final].map(all)
  const whileWaiting = subtract(comparison.steady(run.waiting, ['text', 'shape', 'disabled']), ...usual)
  const lasting = intersect(whileWaiting, all(run.final))
  const wasEnabled = ({ place }: Line): boolean => linesOf(step.ready, ['enabled']).some((one) => one.place === place)
  const disabled = lasting.filter((line) => line.type === 'disabled' && wasEnabled(line))
  const keepsFields = difference(linesOf(run.final, ['field']), linesOf(step.ready, ['field'])).length === 0
  const hasNewControl = subtract(comparison.steady(run.final, ['enabled']), all(run.waiting)).length > 0
  const isUnchanged = difference(all(run.final), all(run.waiting)).length === 0 && !hasSaidSomething(comparison)
  if (disabled.length > 0 && (isUnchanged || (keepsFields && !hasNewControl)))
    return {
      level: 'failure',
      check: SURVIVES,
      text: `${disabled[0]!.text} stays disabled`,
    }
  const isOfWaiting = ({ type, text }: Line): boolean =>
    type === 'shape' ? !reference.final.boxes.has(text) : type === 'text' && !MARKER.test(text)
  const signs = lasting.filter(isOfWaiting)
  return signs.length === 0 || showsMessage(comparison) ? undefined : judgeEndlessWait(comparison, signs)
}

function judgeEndlessWait({ run, reference }: Comparison, signs: readonly Line[]): Remark {
  const { routes, longestTimerMs } = run.pending!
  const hasOwnRequest = routes.some((route) => !reference.pending!.routes.includes(route))
  const text = `the page still looks as it did while it was waiting: ${quote(signs)}`
  if (hasOwnRequest || longestTimerMs > MAX_RETRY_MS)
    return {
      level: 'undecided',
      text: `${text}. A pending ${hasOwnRequest ? 'request' : 'timer'} may change that later`,
      remedy: 'Show a message, or try again within a minute',
    }
  // A deliberate fallback, such as "Unknown author", cannot be told from "Loading".
  const advice = 'If the page is meant to stay like this without a message, accept the failure with known.'
  return { level: 'failure', check: SURVIVES, text: `${text}, and it has stopped trying`, advice }
}
