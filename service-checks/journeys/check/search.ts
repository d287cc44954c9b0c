/** Replays the journeys, tries suspicious writes, explores the states, checks a few of those, and reports each cause once. */
import type { RouteCoverage } from '../../../checks/check-result.ts'
import type { JourneysResult } from '../../../checks/journey-results.ts'
import type { OperationsResult } from '../../../checks/operation-results.ts'
import {
  type Branching,
  type DirectedRun,
  type SearchControl,
  SKIPPED,
} from '../../../explore/scenario/directed-search.ts'
import type { Evidence } from '../../search/data/executor.ts'
import { distinct, groupBy, sortedBy, unique } from '../../search/data/lists.ts'
import type { SerialStates } from '../../search/data/serial-states.ts'
import type { RouteTableUse } from '../../search/data/table-use.ts'
import { STOPPED_EARLY } from '../../search/run/worlds.ts'
import type { SimulatedSearch } from '../../simulated/executor.ts'
import { factsOfCause, groupFindings } from './causes.ts'
import { Cover, guessedStates, recordedStates, type StatePlan } from './cover.ts'
import { mergedStates } from './effects.ts'
import type { Exploration } from './explore.ts'
import { landmarksOf } from './landmarks.ts'
import type { Subject } from './player.ts'
import { type Proposal, Proposer } from './proposals.ts'
import type { Replay } from './replay.ts'
import { type Candidate, candidatesOf, SIGNS, type Suspect } from './screen.ts'
import { startMsOf } from './secrets.ts'
import { StateCheck, type StateExperiment } from './state-check.ts'
import { commonSpec, stateSpec } from './state-spec.ts'
import { type State, type Stop, Survey } from './stops.ts'
import { type CheckedState, mergeResults, problemOf, routeCoverage, routeGaps } from './tally.ts'

/** What one run does. */
export type Task =
  | { readonly replay: readonly string[] }
  | { readonly screen: readonly Candidate[] }
  | { readonly explore: readonly Stop[] }
  | { readonly examine: Proposal }
  | StateExperiment

export interface Outcome {
  readonly routes: readonly RouteCoverage[]
  readonly operations: OperationsResult
  readonly journeys: Omit<JourneysResult, 'unreached'>
}

/** Smaller worlds can run in parallel, and keep their clocks close to those of their journeys. */
const MAX_JOURNEYS_PER_WORLD = 25
const MAX_SPAN_PER_WORLD_MS = 5 * 60_000
/** Smaller worlds can run in parallel. */
const MAX_STOPS_PER_WORLD = 12
/** If more journeys than this fail in shared worlds, sharing is not the cause. */
const MAX_REPLAYS_ALONE = 20
/** Each is learned again with the other routes of its state. */
const MAX_SUSPECTS = 5
/** How much a route counts in the order of the states. A login is slow, and its races are mostly harmless. */
const WEIGHTS = { concurrent: 100, usual: 1, login: 0.1, suspect: 0.01 }

export class JourneySearch {
  private readonly subject: Subject
  private readonly seed: number
  private readonly control: SearchControl | undefined
  private readonly selected: readonly string[] | undefined
  /** The checks of suspicious writes, which only race them with themselves. */
  private readonly suspects: StateCheck[] = []
  private readonly checks: StateCheck[] = []
  private tableUses: readonly RouteTableUse[] = []
  /** True if a stop has left out some of the work that finds the states. */
  private isCutShort = false

  constructor(subject: Subject, seed: number, control: SearchControl | undefined, selected?: readonly string[]) {
    this.subject = subject
    this.seed = seed
    this.control = control
    this.selected = selected
  }

  /** Returns undefined if a run has failed, which then reports why. */
  *run(): Branching<Outcome | undefined> {
    const { catalogue, setup } = this.subject
    const replays = yield* this.replay()
    if (replays === undefined) return undefined
    this.tableUses = distinct(replays.flatMap(({ tableUses = [] }) => tableUses))
    const survey = new Survey(catalogue, replays, setup.observe !== undefined)
    if (!(yield* this.checkSuspects(survey))) return undefined

    const tasks = this.inWorlds(survey.stops(this.isWanted)).map((explore) => ({ explore }))
    const explorations = yield* this.perform<Exploration>(tasks, 'trying requests in other states')
    if (explorations === undefined) return undefined
    this.isCutShort ||= explorations.some(({ isCutShort }) => isCutShort)
    const explored = explorations.flatMap(({ states }) => states)
    const onlyRecordedStates = explorations.some(({ isPossible }) => !isPossible)
    const proposed = yield* this.propose(survey, explorations.length > 0 && !onlyRecordedStates)
    if (proposed === undefined) return undefined

    const found = [...explored, ...recordedStates(survey, explored), ...proposed.flatMap(({ states }) => states)]
    const cover = new Cover(mergedStates(found), this.isWanted)
    const states = yield* this.checkStates(cover, survey)
    const merged = yield* this.report(states)

    const isComplete = !this.isCutShort && states.length === this.checks.length
    const needsReason = !isComplete && !merged.unknown.some(({ kind }) => kind === 'stopped')
    const coverage = routeCoverage(catalogue, survey, states, this.isWanted)
    // A route whose journey has broken before its first request is in no survey.
    const mayWrite = (route: string): boolean =>
      survey.writers.has(route) || this.isCutShort || coverage.unchecked.some((one) => one.route === route)
    const journeys = {
      journeys: catalogue.files.length,
      requests: catalogue.entries.length,
      replayed: replays.flatMap(({ observations }) => observations).filter(({ matches }) => matches).length,
      states: states.length,
      ...(this.selected && { selected: this.selected.filter(mayWrite) }),
      ...coverage,
      // What involves an unchecked route follows from that.
      leftOut: cover
        .leftOut()
        .filter(({ routes }) => routes.filter(this.isWanted).every((route) => coverage.checked.includes(route))),
      broken: replays.flatMap(({ broken }) => broken ?? []),
      crashes: distinct([...replays, ...explorations, ...proposed].flatMap(({ crashes }) => crashes)).filter(
        ({ route }) => this.isWanted(route),
      ),
      bookkeeping: survey.bookkeeping.filter(this.isWanted),
      onlyRecordedStates,
    }
    const operations = { ...merged, unknown: [...merged.unknown, ...(needsReason ? [STOPPED_EARLY] : [])] }
    const sockets = unique(replays.flatMap(({ webSocketServers }) => webSocketServers)).map(
      (service): RouteCoverage => ({ name: `WebSocket ${service}`, gaps: [{ reason: 'websocket' }] }),
    )
    return { routes: [...routeGaps(catalogue, survey, journeys), ...sockets], operations, journeys }
  }

  private readonly isWanted = (route: string): boolean =>
    !this.subject.catalogue.excluded.has(route) && (this.selected?.includes(route) ?? true);

  /** Finds the likeliest bugs before the states are explored. Returns false if a run has failed. */
  private *checkSuspects(survey: Survey): Branching<boolean> {
    const routeOf = ({ choice }: Candidate): string => this.subject.catalogue.entry(choice).route
    // Logins get their own worlds, where they cannot use up a rate limit that other requests depend on.
    const groups = groupBy(candidatesOf(survey, this.isWanted), (one) => survey.isLogin(routeOf(one)))
    const tasks = [false, true].flatMap((isLogin) => this.inWorlds(groups.get(isLogin) ?? []))
    const screened = yield* this.perform<Suspect[]>(
      tasks.map((screen) => ({ screen })),
      'sending writes twice at once',
    )
    // The trials show and explain whatever has made a screening fail.
    if (screened === undefined) return true
    const ranked = sortedBy(screened.flat(), (suspect) => [
      Number(!survey.isConcurrent(routeOf(suspect))),
      SIGNS.indexOf(suspect.sign),
      Number(survey.isLogin(routeOf(suspect))),
    ])
    for (const { journey, prefix, choice, redirect } of ranked.slice(0, MAX_SUSPECTS)) {
      const label = this.subject.catalogue.entry(choice).route
      const operation = { label, choice, isCheckedAlone: true, derivesArguments: false, redirect }
      this.suspects.push(this.checkOf({ journey, prefix, operations: [operation], pairs: [] }, label))
    }
    yield* advanceAll(this.suspects)
    return !this.suspects.some(hasFailed)
  }

  /** Builds the states that no test has, such as one with a second user. */
  private *propose(survey: Survey, canReset: boolean): SimulatedSearch<readonly Exploration[] | undefined> {
    const { catalogue } = this.subject
    const proposer = new Proposer(survey, catalogue.excluded)
    const isWantedPair = ({ first, second = first }: Proposal['pairs'][number]): boolean =>
      [first, second].some((choice) => this.isWanted(catalogue.entry(choice).route))
    if (!canReset) {
      const states = guessedStates(survey, [...proposer.proposals(), ...proposer.withOwnRows(new Set())])
      return [{ states, crashes: [], isPossible: false }]
    }
    const tasksOf = (proposals: readonly Proposal[]): Task[] =>
      proposals
        .map((proposal) => ({ examine: { ...proposal, pairs: proposal.pairs.filter(isWantedPair) } }))
        .filter(({ examine }) => examine.pairs.length > 0)
    const first = yield* this.perform<Exploration>(tasksOf(proposer.proposals()), 'trying limits, users and rows')
    if (first === undefined) return undefined
    const served = first
      .flatMap(({ states }) => states)
      .filter(({ conflicts }) => conflicts.some(({ purpose }) => purpose?.kind === 'two users'))
      .map(({ options }) => options[0]!.route)
    const second = yield* this.perform<Exploration>(
      tasksOf(proposer.withOwnRows(new Set(served))),
      'trying users with rows of their own',
    )
    return second && [...first, ...second]
  }

  private *replay(): SimulatedSearch<readonly Replay[] | undefined> {
    const names = this.subject.catalogue.files
      .filter(({ journey }) => journey.requests.length > 0)
      .map(({ name }) => name)
    const worlds = this.worldsOf(names)
    const shared = yield* this.perform<Replay[]>(
      worlds.map((replay) => ({ replay })),
      'replaying the journeys',
      true,
    )
    if (shared === undefined) return undefined
    // An earlier journey may have left something behind, in memory or in a store without a fixture.
    const suspects = shared.flatMap((replays) => replays.slice(1)).filter(({ broken }) => broken !== undefined)
    const tasks = suspects.slice(0, MAX_REPLAYS_ALONE).map(({ journey }) => ({ replay: [journey] }))
    const alone = yield* this.perform<Replay[]>(tasks, 'replaying journeys on their own')
    if (alone === undefined) return undefined
    const doubtful = new Set(tasks.flatMap(({ replay }) => replay))
    const trusted = [...shared.flat().filter(({ journey }) => !doubtful.has(journey)), ...alone.flat()]
    const latest = new Map(trusted.map((replay) => [replay.journey, replay]))
    this.isCutShort ||= latest.size < names.length
    return names.flatMap((name) => latest.get(name) ?? [])
  }

  /** Divides states among worlds. Those of one journey keep their order. */
  private inWorlds<Item extends State>(states: readonly Item[]): Item[][] {
    const byJourney = groupBy(states, ({ journey }) => journey)
    return this.worldsOf([...byJourney.keys()]).flatMap((names) => {
      const all = names.flatMap((name) => byJourney.get(name)!)
      return Array.from({ length: Math.ceil(all.length / MAX_STOPS_PER_WORLD) }, (_, part) =>
        all.slice(part * MAX_STOPS_PER_WORLD, (part + 1) * MAX_STOPS_PER_WORLD),
      )
    })
  }

  /** Journeys can follow each other in one world if their fixtures replace all rows. */
  private worldsOf(names: readonly string[]): string[][] {
    const { catalogue } = this.subject
    const timeOf = (name: string): number => startMsOf(catalogue.journey(name))
    const kindsOf = (name: string): string => Object.keys(catalogue.journey(name).fixtures ?? {}).join()
    const worlds: string[][] = []
    for (const name of sortedBy(names, (one) => [timeOf(one)])) {
      const last = worlds.at(-1)
      const fits =
        last !== undefined &&
        last.length < MAX_JOURNEYS_PER_WORLD &&
        kindsOf(name) !== '' &&
        kindsOf(name) === kindsOf(last[0]!) &&
        timeOf(name) - timeOf(last[0]!) <= MAX_SPAN_PER_WORLD_MS
      if (fits) last.push(name)
      else worlds.push([name])
    }
    return worlds
  }

  /** The first world of a check always runs, because it shows whether the services start. */
  private *perform<Report>(
    tasks: readonly Task[],
    phase: string,
    isFirst = false,
  ): SimulatedSearch<readonly Report[] | undefined> {
    if (tasks.length === 0) return []
    const reports = yield tasks.map((experiment, index) => ({
      seed: this.seed,
      isSkippable: !isFirst || index > 0,
      isAdvisory: 'screen' in experiment,
      script: { experiment, progress: `${phase}, world ${index + 1} of ${tasks.length}` },
    }))
    this.isCutShort ||= reports.includes(SKIPPED)
    return reports.includes(undefined)
      ? undefined
      : (reports.filter((report) => report !== SKIPPED) as readonly Report[])
  }

  /** All states race their writes with themselves, then get their faults, then race their pairs, and then their jobs. */
  private *checkStates(cover: Cover, survey: Survey): Branching<readonly CheckedState[]> {
    const suspected = new Set(this.suspects.map(({ plan }) => plan.operations[0]!.label))
    const weightOf = (route: string): number => {
      if (suspected.has(route)) return WEIGHTS.suspect
      if (survey.isConcurrent(route)) return WEIGHTS.concurrent
      return survey.isLogin(route) ? WEIGHTS.login : WEIGHTS.usual
    }
    const states: CheckedState[] = []
    for (let plans = cover.plans(weightOf); plans.length > 0; plans = cover.plans(weightOf)) {
      const checks = plans.map((plan, index) => this.checkOf(plan, `state ${this.checks.length + index + 1}`))
      this.checks.push(...checks)
      if (this.isCutShort) break
      const paused = (): StateCheck[] => checks.filter(({ status }) => status === 'paused')
      const withOwnWork = checks.filter(({ plan }) => plan.operations.some(({ isCheckedAlone }) => isCheckedAlone))
      yield* advanceAll(withOwnWork)
      if (!checks.some(hasFailed)) yield* advanceAll(paused())
      if (!checks.some(hasFailed))
        yield* advanceAll([...paused(), ...checks.filter((check) => !withOwnWork.includes(check))])
      while (paused().length > 0 && !checks.some(hasFailed)) yield* advanceAll(paused())
      for (const check of paused()) yield* check.windDown()
      for (const { plan, result } of checks) {
        if (result === undefined) continue
        states.push({ plan, result })
        cover.finish(plan, (label, isInPair) => problemOf(this.subject.catalogue, { plan, result }, label, isInPair))
      }
      if (states.length < this.checks.length) break
    }
    return states
  }

  private checkOf(plan: StatePlan, title: string): StateCheck {
    const spec = { ...stateSpec(this.subject, plan), tableUses: this.tableUses }
    return new StateCheck({
      plan,
      landmarks: landmarksOf(this.subject.catalogue, plan),
      spec,
      title,
      seed: this.seed,
      control: this.control,
    })
  }

  /** Reports each cause once. The check of a suspect counts only if it has found something that no state has. */
  private *report(states: readonly CheckedState[]): Branching<OperationsResult> {
    const announced = new Set(
      this.checks.flatMap(({ findings, announcements }) => (findings.length > 0 ? announcements : [])),
    )
    const withNews = this.suspects.filter(({ announcements }) => announcements.some((one) => !announced.has(one)))
    yield withNews.map((check) => ({ branch: check.windDown() }))
    const ids = new Set(this.checks.flatMap(({ findings }) => findings.flatMap(({ finding }) => finding.related.ids)))
    const kept = withNews.filter(({ findings }) => findings.some(({ finding }) => !ids.has(finding.id)))

    const all = [...this.checks, ...kept]
    const causes = groupFindings(all.flatMap(({ findings }) => findings))
    const serialStates = all.map((check) => check.serialStates)
    yield causes.map((cause, index) => {
      const ordinal = causes.slice(0, index).filter(([{ finding }]) => finding.id === cause[0].finding.id).length
      return reportingRun(cause[0].run, factsOfCause(cause), ordinal, serialStates)
    })
    const ofSuspects = kept.flatMap(({ result }) => (result ? { result: { ...result, unknown: [] } } : []))
    return mergeResults(commonSpec(this.subject).settleMs, [...states, ...ofSuspects], causes)
  }
}

function hasFailed({ status }: StateCheck): boolean {
  return status === 'failed'
}

/** Checks need nothing from each other, so they can run in parallel. */
function* advanceAll(checks: readonly StateCheck[]): Branching<void> {
  yield checks.map((check) => ({ branch: check.advance() }))
}

/** Repeats the run that confirmed a finding, as one that fails with it. */
function reportingRun(
  { seed, script }: DirectedRun,
  facts: Evidence['facts'],
  ordinal: number,
  seen: readonly SerialStates[],
): DirectedRun {
  const { defersFinding: _defers, confirms, ...rest } = script.experiment as StateExperiment
  const experiment = { ...rest, confirms: { ...confirms, ordinal } }
  const evidence = script.cached as Evidence
  const states = Object.keys(evidence.states ?? {}).map((table) => [table, seen.flatMap((one) => one.of(table))])
  const cached = { ...evidence, facts, states: Object.fromEntries(states) }
  return { seed, script: { ...script, experiment, cached, progress: 'writing the findings' } }
}
