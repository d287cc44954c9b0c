/** Judges a page after a response has come later than the user's next step. */
import type { Line } from '../page/screen.ts'
import { carriesData, hasSent, isFromScript, type PageRequest } from '../user/requests.ts'
import { usesControl } from '../user/steps.ts'
import { countMarker, LATE_MARKER } from '../user/values.ts'
import type { VisitLog } from '../user/visit-log.ts'
import type { Comparison, Remark } from './comparison.ts'
import { CONTENT, difference, quote, showsMarker, subtract } from './lines.ts'
import { ServerData } from '../user/server-data.ts'

const CHECK = 'a late response leaves no stale data'
/** The parts of a body that differ between equal writes: ids, boundaries and times. */
const VARYING = /[\da-f-]{16,}|-{4}[\w-]+|\d{4}-\d\d-\d\dT[\d:.]+Z?|\d{10,}/g

/** A page may ignore a click while it is busy. Then the user has asked for other things, and the screens may differ. */
export function hasSameIntent({ run, reference, target }: Comparison): boolean {
  const listWrites = (log: VisitLog): string =>
    JSON.stringify(
      listAsked(log)
        .filter(({ isWrite }) => isWrite)
        .map(describeWrite)
        .sort(),
    )
  const lastStep = reference.steps.length - 2
  const lastRead = [...listAsked(reference)].reverse().find(({ isWrite, step }) => !isWrite && step === lastStep)
  const sinceTarget = listAsked(run).slice(listAsked(run).indexOf(target))
  const hasLastRead = lastRead === undefined || sinceTarget.some((one) => addressOf(one) === addressOf(lastRead))
  return (
    listWrites(run) === listWrites(reference) &&
    (target.isWrite || hasLastRead) &&
    run.final.address === reference.final.address
  )
}

export function judgeLateResponse(comparison: Comparison): Remark | undefined {
  const { run, reference } = comparison
  const extra = subtract(comparison.steady(run.final, CONTENT), comparison.steady(reference.final, CONTENT))
  const missing = subtract(comparison.steady(reference.final, CONTENT), comparison.steady(run.final, CONTENT))
  return findUnlikeReload(comparison, extra, missing) ?? findOvertakenRead(comparison, extra, missing)
}

/** Compares the places that a load fills, and fills as the run without the delay has left them. */
function findUnlikeReload(
  comparison: Comparison,
  extra: readonly Line[],
  missing: readonly Line[],
): Remark | undefined {
  const { run, reference } = comparison
  if (run.reloaded.address !== run.final.address) return undefined
  const [reloaded, usuallyReloaded] = [run, reference].map((one) => comparison.steady(one.reloaded, CONTENT))
  const ofPageAlone = difference(comparison.steady(reference.final, CONTENT), usuallyReloaded!)
  const loadedPlaces = listLoadedPlaces(comparison)
  const counts = ({ place }: Line): boolean =>
    loadedPlaces.has(place) && !ofPageAlone.some((one) => one.place === place)
  const stale = subtract(extra, subtract(reloaded!, usuallyReloaded!)).filter(counts)
  const fresh = subtract(missing, subtract(usuallyReloaded!, reloaded!)).filter(counts)
  if (stale.length + fresh.length === 0) return undefined
  return { level: 'failure', check: CHECK, text: `the page shows ${quote(stale)} where a reload shows ${quote(fresh)}` }
}

/** A read changes nothing on the server, so its lateness must not change the data on the screen. */
function findOvertakenRead(
  comparison: Comparison,
  extra: readonly Line[],
  missing: readonly Line[],
): Remark | undefined {
  const { run, reference, target } = comparison
  if (target.isWrite) return undefined
  const data = new ServerData().add(run.requests).add(reference.requests)
  const differing = [...extra, ...missing].filter(({ type, text }) => type === 'check' || data.isIn(text))
  if (differing.length === 0) return undefined
  const text = `the page shows ${quote(extra)} in place of ${quote(missing)}`
  const loadedPlaces = listLoadedPlaces(comparison)
  // Any other place may be a log of what has arrived, for which the order of arrival is right.
  const isView = showsChoice(comparison) || differing.some(({ place }) => loadedPlaces.has(place))
  if (isView) return { level: 'failure', check: CHECK, text }
  return { level: 'undecided', text, remedy: 'Unless that is a log of what has arrived, ignore the older response' }
}

/** Whether the screen says what the user has chosen last: in a field, in its address, or by marking a control. */
function showsChoice({ reference }: Comparison): boolean {
  const { step, before, after } = reference.steps.at(-2)!
  if (!usesControl(step)) return false
  return (
    step.verb !== 'click' || before!.view.address !== after!.view.address || before!.view.marks !== after!.view.marks
  )
}

function listLoadedPlaces({ reference }: Comparison): ReadonlySet<string> {
  const loaded = [reference.steps[0]!.after!.view, reference.reloaded]
  return new Set(loaded.flatMap(({ lines }) => lines.filter(({ type }) => type !== 'shape').map(({ place }) => place)))
}

export function judgeTyping({ run }: Comparison): Remark | undefined {
  const { lateFields, waiting, final, requests } = run
  const wasShown = waiting !== undefined && showsMarker(waiting, LATE_MARKER)
  const wasSent = requests.some((one) => one.isWrite && hasSent(one, LATE_MARKER))
  const countIn = (lines: readonly Line[]): number =>
    lines.filter(({ text }) => countMarker(text, LATE_MARKER) > 0).length
  const keepsFields = lateFields !== undefined && lateFields.left === lateFields.typed
  if (!wasShown || wasSent || !keepsFields || countIn(final.lines) >= countIn(waiting.lines)) return undefined
  return {
    level: 'failure',
    check: 'a response keeps the typed text',
    text: 'the response erases what the user has typed meanwhile',
    advice: 'Make the field read-only while the page waits, or replace its text only if that has not changed.',
  }
}

function listAsked({ requests }: VisitLog): readonly PageRequest[] {
  return requests.filter((one) => one.phase === 'steps' && carriesData(one) && (one.isWrite || isFromScript(one)))
}

function describeWrite(request: PageRequest): string {
  return JSON.stringify(
    [request.request.method, addressOf(request), request.body].map((text) => text.replaceAll(VARYING, '')),
  )
}

function addressOf({ request: { url } }: PageRequest): string {
  return url.pathname + url.search
}
