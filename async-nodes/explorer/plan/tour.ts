/** The walks through an application without faults, and what the sweep learns from them. */
import { type Doubt, type Remark, remark } from '../../../checks/remarks.ts'
import type { Exploration } from '../../../explore/scenario/survey.ts'
import type { ExploreOptions } from '../../types.ts'
import type { Guide } from '../user/guide.ts'
import { carriesData, hasSucceeded } from '../user/requests.ts'
import { describeControl, type UserStep } from '../user/steps.ts'
import { listOwnWrites, type PlannedStep, startsBlank, type VisitLog } from '../user/visit-log.ts'
import type { Conditions, QuietVisit, QuietVisits } from '../visits.ts'
import { describeRequest } from './changes.ts'
import { listDoubts, nameIn } from './doubts.ts'
import { addressToRead, type Experiment, listExperiments, nameOf } from './experiments.ts'
import { findGap, hasLogin } from './gaps.ts'
import { screenOf } from './kinds.ts'
import { listWays } from './paths.ts'
import { Skips } from './skips.ts'
import { type Goal, Walker } from './walker.ts'

export interface Tour {
  readonly experiments: readonly Experiment[]
  /** For each different error or crash of the walks: the ways to it, shortest first. */
  readonly mishaps: readonly Experiment['ways'][]
  readonly exploration: Exploration
  readonly remarks: readonly Remark[]
  readonly doubts: readonly Doubt[]
  /** Why the walks cannot support a pass. */
  readonly gap: string | undefined
}

/** Each walk that ends in a crash costs a start of the servers. */
const MAX_WALKS = 8
/** Each may render a whole screen on the server. */
const MAX_FINAL_READS = 20

export function makeTour(visits: QuietVisits, { starts = [], skip }: ExploreOptions, conditions: Conditions): Tour {
  const walker = new Walker(starts, hasLogin(visits.role))
  const walks: QuietVisit[] = []
  while (walks.length < MAX_WALKS && walker.beginWalk()) {
    const walk = visits.make({ guide: withFinalReads(walker) }, conditions)
    walks.push(walk)
    // The next walk would not get past its start either.
    if (walks.length === 1 && walk.log.steps[0]?.after === undefined) break
  }
  const logs = walks.map(({ log }) => log)
  const skips = new Skips(skip)
  const possible = listExperiments(logs, walker)
  const isSkipped = (one: Experiment): boolean => skips.has(describeRequest(one.request, one.step), nameOf(one))
  const skipped = new Set(possible.filter(isSkipped))
  const gap = findGap(logs, possible.length > 0, visits.role)
  const doubts = listDoubts(logs, walker, skips)
  return {
    experiments: possible.filter((one) => !skipped.has(one)),
    mishaps: listMishaps(walks),
    exploration: describeExploration(logs, walker),
    remarks: describeSkips([...skipped], skips),
    // A gap is the cause of most doubts beside it.
    doubts: gap === undefined ? doubts : [],
    gap,
  }
}

/** Ends a walk that has typed something by reading its addresses again, to learn which of them show what was stored. */
function withFinalReads(walker: Walker): Guide {
  return {
    get upcoming(): UserStep | undefined {
      return walker.upcoming
    },
    next(log: VisitLog): PlannedStep | undefined {
      const next = walker.next(log)
      if (next !== undefined || log.steps.every(({ markers }) => markers.length === 0)) return next
      const reads = log.requests.filter((one) => one.request.method === 'GET' && carriesData(one) && hasSucceeded(one))
      const byRoute = new Map(reads.reverse().map((one) => [one.route, addressToRead(one)]))
      return { id: log.steps.length, step: { verb: 'read', reads: [...byRoute.values()].slice(-MAX_FINAL_READS) } }
    },
  }
}

function listMishaps(walks: readonly QuietVisit[]): Tour['mishaps'] {
  const byPlace = new Map<string, Experiment['ways']>()
  const add = (place: string, log: VisitLog, step: number): void => {
    if (!byPlace.has(place)) byPlace.set(place, step < 0 ? [[{ verb: 'open' }]] : listWays(log, step))
  }
  for (const { log, finding } of walks) {
    for (const { crash, step } of log.errors) add(crash.place ?? '', log, step)
    if (finding !== undefined) add(finding.crash?.place ?? finding.summary, log, log.steps.length - 1)
  }
  const first = walks[0]!.log
  if (byPlace.size === 0 && startsBlank(first)) return [[[first.steps[0]!.step]]]
  return [...byPlace.values()]
}

function describeExploration(logs: readonly VisitLog[], walker: Walker): Exploration {
  const addresses = logs.flatMap(({ steps }) => steps.flatMap(({ after }) => after?.view.address ?? []))
  const writes = logs.flatMap((log) => listOwnWrites(log).map((one) => ({ one, name: nameIn(log, one) })))
  const reached = new Set(writes.filter(({ one }) => hasSucceeded(one)).map(({ name }) => name))
  const refused = writes.filter(({ name }) => !reached.has(name))
  const listControls = (...statuses: readonly Goal['status'][]): readonly string[] => {
    const goals = [...walker.goals.values()].filter(({ status }) => statuses.includes(status))
    return [...new Set(goals.map(({ offer, address }) => `${describeControl(offer.control)} on ${screenOf(address)}`))]
  }
  return {
    screens: [...new Set(addresses.map(screenOf))],
    writes: [...reached],
    refusedWrites: [...new Set(refused.map(({ one, name }) => `${name} (${one.status ?? 'no response'})`))],
    unsentForms: listControls('refused', 'unsent'),
    unusedControls: listControls('new'),
  }
}

function describeSkips(skipped: readonly Experiment[], skips: Skips): readonly Remark[] {
  const names = [...new Set(skipped.map(nameOf))]
  return [
    ...(names.length === 0 ? [] : [remark('user choice', `explore.skip leaves out: ${names.join('; ')}.`)]),
    ...skips.unused.map((entry) =>
      remark('unused entry', `The entry ${String(entry)} of explore.skip matched nothing.`),
    ),
  ]
}
