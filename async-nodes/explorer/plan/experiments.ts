/** Lists the steps of the walks that are worth repeating with one change, the most promising first. */
import type { KnownOffer } from '../user/offers.ts'
import { carriesData, hasSucceeded, isFromScript, type PageRequest } from '../user/requests.ts'
import { type ControlStep, keyOf, type UserStep, usesControl } from '../user/steps.ts'
import { countMarker } from '../user/values.ts'
import { listNewMarkers, type StepRecord, type VisitLog } from '../user/visit-log.ts'
import { type Change, describeChange } from './changes.ts'
import { listWays } from './paths.ts'
import { isSignOut, type Walker } from './walker.ts'

export interface Experiment {
  readonly change: Change
  /** The request of a walk that is changed, and the step that has sent it. */
  readonly request: PageRequest
  readonly step: UserStep
  /** The lists of steps that may lead to that request, shortest first. */
  readonly ways: readonly (readonly UserStep[])[]
  /** What the user does while the response is late. */
  readonly second?: ControlStep
  /** The addresses that show whether the server has stored what the step has typed. */
  readonly reads: readonly string[]
  /** Lower comes first. */
  readonly rank: number
}

interface Target {
  readonly log: VisitLog
  readonly request: PageRequest
  readonly record: StepRecord
  /** The kind of the step's control. Empty for a load. */
  readonly kind: string
}

/** What a kind of control sends: a write if it has one. */
type Effects = ReadonlyMap<string, PageRequest>

/** A failed write has shown the most bugs. The changes that a PASS needs come before all others. */
// oxfmt-ignore
const RANKS = {
  failedWrite: 0, secondPress: 1, lostResponse: 2, typingInWrite: 3,
  overtakenInStep: 4, pair: 5, failedRead: 6, lateInStep: 8, typingInRead: 9,
}
/** The second steps that are tried for one request. */
const MAX_SECOND_STEPS = 5
/** One response that shows a value is enough, and another one guards against a list that is cut short. */
const MAX_READS = 2
/** Walks have fewer steps than this, so a second step with such a number types values of its own. */
const FIRST_SECOND_NUMBER = 600

export function nameOf({ change, request, step }: Experiment): string {
  return describeChange(change, request, step)
}

/** Whether a PASS needs it. A late response can meet many second steps, so those are only sampled. */
export function isRequired({ change, request }: Experiment): boolean {
  return request.isWrite && change !== 'late response'
}

export function listExperiments(logs: readonly VisitLog[], walker: Walker): readonly Experiment[] {
  const targets = listTargets(logs, walker)
  const effects = new Map<string, PageRequest>()
  for (const { kind, request } of targets) if (effects.get(kind)?.isWrite !== true) effects.set(kind, request)
  const tried = new Set<string>()
  const isNew = (...key: readonly unknown[]): boolean => tried.size < tried.add(JSON.stringify(key)).size
  const experiments = targets.flatMap((target) => {
    const { log, request, record } = target
    const markers = listNewMarkers(log, request)
    const typedAt = log.steps.findIndex((one) => one.markers.some((marker) => markers.includes(marker)))
    const ways = listWays(log, request.step, typedAt < 0 ? request.step : typedAt)
    const common = { request, step: record.step, ways }
    const reads = listReads(target)
    const singles = listSingleChanges(target, request.isWrite || isNew(request.route))
    const seconds = listSecondSteps(target, effects, walker).filter(({ effect, distance }) =>
      isNew(request.route, request.action, effect.route, effect.action, distance === 0),
    )
    const pairs = seconds.slice(0, MAX_SECOND_STEPS).map(({ second, distance }, index) => {
      const rank = RANKS.pair + index + distance + (record.step.verb === 'open' ? 1 : 0)
      return { ...common, change: 'late response', second, reads: [], rank } as const
    })
    return [...singles.map(([change, rank]) => ({ ...common, change, reads, rank })), ...pairs]
  })
  return experiments.sort((a, b) => a.rank - b.rank)
}

/** One request for each kind of control and route. The writes of a login are not the page's own. */
function listTargets(logs: readonly VisitLog[], walker: Walker): readonly Target[] {
  const ofLogin = logs.flatMap(({ requests }) => requests.filter(({ phase, isWrite }) => phase === 'start' && isWrite))
  const isOfLogin = (request: PageRequest): boolean =>
    ofLogin.some(({ route, action }) => route === request.route && action === request.action)
  const targets = new Map<string, Target>()
  for (const log of logs)
    for (const request of log.requests) {
      const record = log.steps[request.step]
      // A document that fails is the browser's business, but a form that is sent twice is not.
      const isChangeable = isFromScript(request) || (request.isWrite && request.request.destination === 'document')
      if (record?.after === undefined || !isChangeable || !hasSucceeded(request) || isOfLogin(request)) continue
      const kind = usesControl(record.step) ? walker.kindsOfSteps.get(record.step.number)! : ''
      const key = JSON.stringify([kind, request.route, request.action])
      if (!targets.has(key)) targets.set(key, { log, request, record, kind })
    }
  return [...targets.values()]
}

function listSingleChanges({ log, request, record }: Target, isNew: boolean): readonly (readonly [Change, number])[] {
  const changes: (readonly [Change, number])[] = []
  const sendsMarker = listNewMarkers(log, request).length > 0
  if (sendsMarker && ['submit', 'click'].includes(record.step.verb)) changes.push(['second press', RANKS.secondPress])
  if (!isFromScript(request)) return changes
  if (sendsMarker) changes.push(['lost response', RANKS.lostResponse])
  if (isNew) changes.push(['failure', request.isWrite ? RANKS.failedWrite : RANKS.failedRead])
  const hasField = record.after!.view.lines.some(({ type }) => type === 'field')
  if (isNew && hasField) changes.push(['typing', request.isWrite ? RANKS.typingInWrite : RANKS.typingInRead])
  const later = log.requests.slice(log.requests.indexOf(request) + 1)
  const rivals = later.filter((one) => one.step === request.step && isFromScript(one))
  const isOvertaken = rivals.some(({ route }) => route === request.route)
  if (!request.isWrite && (isOvertaken || (isNew && rivals.length > 0)))
    changes.push(['late response', isOvertaken ? RANKS.overtakenInStep : RANKS.lateInStep])
  return changes
}

interface SecondStep {
  readonly second: ControlStep
  readonly effect: PageRequest
  /** 0 for a neighbour of the first control, 1 for another write, and 2 for another read. */
  readonly distance: number
}

/** The steps that send a request too, and that the screen offers both before and after the target's. */
function listSecondSteps({ request, record }: Target, effects: Effects, walker: Walker): readonly SecondStep[] {
  const { step, before } = record
  const after = record.after!
  if (!isFromScript(request)) return []
  const first = usesControl(step) ? step : undefined
  const earlierKeys = new Set(before?.offers.map(keyOf))
  const isRepeatedClick = (offer: KnownOffer): boolean => offer.verb === 'click' && keyOf(offer) === keyOf(first!)
  const offers = after.offers.filter((one) => !first || (earlierKeys.has(keyOf(one)) && !isRepeatedClick(one)))
  const seconds = offers.flatMap((offer): readonly SecondStep[] => {
    const { verb, control, isSearch } = offer
    const effect = effects.get(walker.kindOf(offer, after.view.address))
    if (effect === undefined || isSignOut(offer)) return []
    const words = verb === 'search' || isSearch ? walker.listWords(before ?? after) : []
    const word = words.find((one) => one[0] !== first?.word?.[0]) ?? words[0]
    const second = { verb, control, number: FIRST_SECOND_NUMBER, ...(word && { word }), isHasty: true } as const
    const isNeighbour = control.place === first?.control.place && verb === first.verb
    return [{ second, effect, distance: isNeighbour ? 0 : effect.isWrite ? 1 : 2 }]
  })
  return seconds.sort((a, b) => a.distance - b.distance)
}

/** The addresses whose responses have shown a value of the step. The last step of a walk has read them all again. */
function listReads({ log, request }: Target): readonly string[] {
  const markers = listNewMarkers(log, request)
  const showing = log.requests.filter(
    (one) =>
      one.request.method === 'GET' && carriesData(one) && markers.some((marker) => countMarker(one.answer, marker) > 0),
  )
  // A list shows a duplicate, whereas the address of one item does not.
  const lists = showing.filter(({ route }) => !route.endsWith(':id'))
  return [...new Set([...lists, ...showing].map(addressToRead))].slice(0, MAX_READS)
}

/** Without `_rsc`, Next.js answers with the document. */
export function addressToRead({ request }: PageRequest): string {
  const url = new URL(request.url)
  if (url.searchParams.has('_rsc')) url.searchParams.delete('_rsc')
  url.hash = ''
  return url.href
}
