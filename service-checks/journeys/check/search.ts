/** Runs the phases of a check of journeys. See "Journeys" in contributing/verdicts.md. */
import type { RouteCoverage } from '../../results/check-result.ts'
import type { JourneysResult } from '../../results/journey-results.ts'
import type { OperationsResult } from '../../results/operation-results.ts'
import { type Branching, type SearchControl, SKIPPED } from '../../../explore/scenario/directed-search.ts'
import { distinct, sortedBy, unique } from '../../search/data/lists.ts'
import type { RouteTableUse } from '../../search/data/table-use.ts'
import { STOPPED_EARLY } from '../../search/run/worlds.ts'
import type { SimulatedSearch } from '../../simulated/executor.ts'
import type { Catalogue, PlannedRequest } from './catalogue.ts'
import { Cover, type StatePlan } from './cover.ts'
import { type ExploredState, mergedStates } from './effects.ts'
import type { Exploration } from './explore.ts'
import { type GuessedPair, type GuessedState, StateGuesser } from './guessed-states.ts'
import { landmarksOf } from './landmarks.ts'
import type { Subject } from './player.ts'
import type { Replay } from './replay.ts'
import { reportCauses, selectSuspectsWithNews } from './report-causes.ts'
import { classifyRoutes, findProblem, listRouteGaps } from './route-gaps.ts'
import { type ScreenedWrite, selectWritesToScreen, SIGNS, type Suspect } from './screen.ts'
import { StateCheck, type StateExperiment } from './state-check.ts'
import { commonSpec, stateSpec } from './state-spec.ts'
import { type ExplorationPoint, Survey } from './survey.ts'
import { type CheckedState, mergeResults } from './tally.ts'
import { assumeGuessedStates, listRecordedStates } from './unexplored-states.ts'
import { divideJourneys, divideStates } from './worlds.ts'

/** The work of one run. Tokens store the task. */
export type Task =
  | { readonly replay: readonly string[] }
  | { readonly screen: readonly ScreenedWrite[] }
  | { readonly explore: readonly ExplorationPoint[] }
  | { readonly examine: GuessedState }
  | StateExperiment

export interface Outcome {
  readonly routes: readonly RouteCoverage[]
  readonly operations: OperationsResult
  readonly journeys: Omit<JourneysResult, 'unreached'>
}

/** The states that could be checked, and the crashes that occurred while looking for them. */
interface Discovery extends Pick<JourneysResult, 'crashes' | 'onlyRecordedStates'> {
  readonly states: readonly ExploredState[]
}

interface PhaseResults {
  readonly replays: readonly Replay[]
  readonly survey: Survey
  readonly discovery: Discovery
  readonly cover: Cover
  readonly checkedStates: readonly CheckedState[]
}

/** If more journeys than this fail in shared worlds, sharing is not the cause. */
const MAX_REPLAYS_ALONE = 20
/**
 * The most suspicious writes that are checked early. Each costs extra time, because it is learned again with the other
 * routes of its state.
 */
const MAX_SUSPECTS = 5
/** The weight of a route in the order of the states. A login is slow, and its races are mostly harmless. */
const WEIGHTS = { concurrent: 100, usual: 1, login: 0.1, suspect: 0.01 }

/** The phases of one check. A phase returns undefined if one of its runs has failed. That run then reports why. */
export class JourneySearch {
  private readonly subject: Subject
  private readonly catalogue: Catalogue
  private readonly seed: number
  private readonly control: SearchControl | undefined
  private readonly selected: readonly string[] | undefined
  /** The checks that only race a suspicious write with itself. */
  private readonly suspectChecks: StateCheck[] = []
  private readonly stateChecks: StateCheck[] = []
  private tableUses: readonly RouteTableUse[] = []
  /** True if the search was stopped before it had found all states. */
  private isCutShort = false

  constructor(subject: Subject, seed: number, control: SearchControl | undefined, selected?: readonly string[]) {
    this.subject = subject
    this.catalogue = subject.catalogue
    this.seed = seed
    this.control = control
    this.selected = selected
  }

  *run(): Branching<Outcome | undefined> {
    // 1. Learn what each recorded request reads and writes.
    const replays = yield* this.replayJourneys()
    if (replays === undefined) return undefined
    this.tableUses = distinct(replays.flatMap(({ tableUses = [] }) => tableUses))
    const hasOtherState = this.subject.setup.observe !== undefined
    const survey = new Survey(this.catalogue, replays, hasOtherState)

    // 2. Look for the likeliest bugs first, in case the time runs out.
    yield* this.checkSuspects(survey)
    if (this.suspectChecks.some(hasFailed)) return undefined

    // 3. Find the states in which each write works.
    const discovery = yield* this.discoverStates(survey)
    if (discovery === undefined) return undefined

    // 4. Check enough of those states to reach every goal.
    const cover = new Cover(discovery.states, this.isWanted)
    const checkedStates = yield* this.checkStates(cover, survey)

    // 5. Report the findings, and what was left unchecked.
    const operations = yield* this.reportFindings(checkedStates)
    const journeys = this.summarizeJourneys({ replays, survey, discovery, cover, checkedStates })
    const routes = [...listRouteGaps(this.catalogue, survey, journeys), ...listWebSocketGaps(replays)]
    return { routes, operations, journeys }
  }

  private *replayJourneys(): SimulatedSearch<readonly Replay[] | undefined> {
    const files = this.catalogue.files.filter(({ journey }) => journey.requests.length > 0)
    const names = files.map(({ name }) => name)
    const sharedTasks = divideJourneys(this.catalogue, names).map((world) => ({ replay: world }))
    const shared = yield* this.runTasks<Replay[]>(sharedTasks, 'replaying the journeys', { isFirstPhase: true })
    if (shared === undefined) return undefined

    // An earlier journey may have left something behind, in memory or in a store without a fixture.
    const followers = shared.flatMap((replays) => replays.slice(1))
    const brokenFollowers = followers.filter(({ broken }) => broken !== undefined)
    const namesToRetry = brokenFollowers.slice(0, MAX_REPLAYS_ALONE).map(({ journey }) => journey)
    const retryTasks = namesToRetry.map((name) => ({ replay: [name] }))
    const retried = yield* this.runTasks<Replay[]>(retryTasks, 'replaying journeys on their own')
    if (retried === undefined) return undefined

    const replaysByName = new Map(shared.flat().map((replay) => [replay.journey, replay]))
    // A journey whose retry was skipped counts as not replayed, rather than as broken.
    for (const name of namesToRetry) replaysByName.delete(name)
    for (const replay of retried.flat()) replaysByName.set(replay.journey, replay)
    if (replaysByName.size < names.length) this.isCutShort = true
    return names.flatMap((name) => replaysByName.get(name) ?? [])
  }

  private *checkSuspects(survey: Survey): Branching<void> {
    const suspects = yield* this.screenWrites(survey)
    // The later trials show and explain whatever has made a screening fail.
    if (suspects === undefined) return

    const likeliestFirst = sortedBy(suspects, (suspect) => this.rankSuspect(suspect, survey))
    for (const { journey, prefix, choice: request, redirect } of likeliestFirst.slice(0, MAX_SUSPECTS)) {
      const label = this.getRoute(request)
      const operation = { label, choice: request, isCheckedAlone: true, derivesArguments: false, redirect }
      const plan = { journey, prefix, operations: [operation], pairs: [] }
      this.suspectChecks.push(this.createCheck(plan, label))
    }
    yield* advanceAll(this.suspectChecks)
  }

  private *screenWrites(survey: Survey): SimulatedSearch<readonly Suspect[] | undefined> {
    const writes = selectWritesToScreen(survey, this.isWanted)
    // Logins get their own worlds, where they cannot use up a rate limit that other requests depend on.
    const logins = writes.filter((write) => survey.isLogin(this.getRoute(write.choice)))
    const others = writes.filter((write) => !logins.includes(write))
    const worlds = [...divideStates(this.catalogue, others), ...divideStates(this.catalogue, logins)]
    const tasks = worlds.map((world) => ({ screen: world }))
    const suspectsByWorld = yield* this.runTasks<Suspect[]>(tasks, 'sending writes twice at once')
    return suspectsByWorld?.flat()
  }

  private rankSuspect(suspect: Suspect, survey: Survey): number[] {
    const route = this.getRoute(suspect.choice)
    const concurrentFirst = survey.isConcurrent(route) ? 0 : 1
    const strongestSignFirst = SIGNS.indexOf(suspect.sign)
    const loginsLast = survey.isLogin(route) ? 1 : 0
    return [concurrentFirst, strongestSignFirst, loginsLast]
  }

  private *discoverStates(survey: Survey): SimulatedSearch<Discovery | undefined> {
    const points = survey.listExplorationPoints(this.isWanted)
    const tasks = divideStates(this.catalogue, points).map((world) => ({ explore: world }))
    const explorations = yield* this.runTasks<Exploration>(tasks, 'trying requests in other states')
    if (explorations === undefined) return undefined
    if (explorations.some(({ isCutShort }) => isCutShort)) this.isCutShort = true

    const onlyRecordedStates = explorations.some(({ isPossible }) => !isPossible)
    const canReset = explorations.length > 0 && !onlyRecordedStates
    const examinations = yield* this.guessStates(survey, canReset)
    if (examinations === undefined) return undefined

    const explored = explorations.flatMap(({ states }) => states)
    const recorded = listRecordedStates(survey, explored)
    const guessed = examinations.flatMap(({ states }) => states)
    return {
      states: mergedStates([...explored, ...recorded, ...guessed]),
      crashes: [...explorations, ...examinations].flatMap(({ crashes }) => crashes),
      onlyRecordedStates,
    }
  }

  /** Builds the states that no test has, such as one with a second user. */
  private *guessStates(survey: Survey, canReset: boolean): SimulatedSearch<readonly Exploration[] | undefined> {
    const guesser = new StateGuesser(survey, this.catalogue.excluded)
    const guesses = guesser.guessStates()
    if (!canReset) {
      const allGuesses = [...guesses, ...guesser.withOwnRows(new Set())]
      return [{ states: assumeGuessedStates(survey, allGuesses), crashes: [], isPossible: false }]
    }

    const firstRound = yield* this.examineGuesses(guesses, 'trying limits, users and rows')
    if (firstRound === undefined) return undefined

    const guessesWithOwnRows = guesser.withOwnRows(findRoutesWithTwoUsers(firstRound))
    const secondRound = yield* this.examineGuesses(guessesWithOwnRows, 'trying users with rows of their own')
    if (secondRound === undefined) return undefined
    return [...firstRound, ...secondRound]
  }

  private *examineGuesses(
    guesses: readonly GuessedState[],
    phase: string,
  ): SimulatedSearch<readonly Exploration[] | undefined> {
    const tasks: Task[] = []
    for (const guess of guesses) {
      const pairs = guess.pairs.filter((pair) => this.isWantedPair(pair))
      if (pairs.length > 0) tasks.push({ examine: { ...guess, pairs } })
    }
    return yield* this.runTasks<Exploration>(tasks, phase)
  }

  /** Checks in rounds, because the cover plans a goal again if one of its requests has failed. */
  private *checkStates(cover: Cover, survey: Survey): Branching<readonly CheckedState[]> {
    const checkedStates: CheckedState[] = []
    while (true) {
      const plans = cover.planStates((route) => this.weighRoute(route, survey))
      if (plans.length === 0) return checkedStates

      const firstNumber = this.stateChecks.length + 1
      const checks = plans.map((plan, index) => this.createCheck(plan, `state ${firstNumber + index}`))
      this.stateChecks.push(...checks)
      if (this.isCutShort) return checkedStates

      yield* runStages(checks)
      for (const check of checks.filter(isPaused)) yield* check.windDown()

      for (const { plan, result } of checks) {
        if (result === undefined) continue
        const state = { plan, result }
        checkedStates.push(state)
        cover.finish(plan, (label, isInPair) => findProblem(this.catalogue, state, label, isInPair))
      }
      const hasUnfinishedCheck = checkedStates.length < this.stateChecks.length
      if (hasUnfinishedCheck) return checkedStates
    }
  }

  private weighRoute(route: string, survey: Survey): number {
    const isSuspect = this.suspectChecks.some(({ plan }) => plan.operations[0]!.label === route)
    if (isSuspect) return WEIGHTS.suspect
    if (survey.isConcurrent(route)) return WEIGHTS.concurrent
    if (survey.isLogin(route)) return WEIGHTS.login
    return WEIGHTS.usual
  }

  private *reportFindings(checkedStates: readonly CheckedState[]): Branching<OperationsResult> {
    const suspectChecks = yield* selectSuspectsWithNews(this.suspectChecks, this.stateChecks)
    const causes = yield* reportCauses([...this.stateChecks, ...suspectChecks])

    const results: Pick<CheckedState, 'result'>[] = [...checkedStates]
    for (const { result } of suspectChecks) {
      // The check of a suspect ends early on purpose, which must not make the verdict unknown.
      if (result !== undefined) results.push({ result: { ...result, unknown: [] } })
    }
    const merged = mergeResults(commonSpec(this.subject).settleMs, results, causes)

    const isComplete = !this.isCutShort && checkedStates.length === this.stateChecks.length
    const isMarkedAsStopped = merged.unknown.some(({ kind }) => kind === 'stopped')
    if (isComplete || isMarkedAsStopped) return merged
    return { ...merged, unknown: [...merged.unknown, STOPPED_EARLY] }
  }

  private summarizeJourneys({ replays, survey, discovery, cover, checkedStates }: PhaseResults): Outcome['journeys'] {
    const coverage = classifyRoutes(this.catalogue, survey, checkedStates, this.isWanted)
    const mayWrite = (route: string): boolean => {
      if (this.isCutShort || survey.writers.has(route)) return true
      // A route whose journey has broken before its first request is in no survey.
      return coverage.unchecked.some((unchecked) => unchecked.route === route)
    }
    const selection = this.selected === undefined ? {} : { selected: this.selected.filter(mayWrite) }

    // An unchecked route is reported as a whole, so its goals need no entries of their own.
    const isUnchecked = (route: string): boolean => this.isWanted(route) && !coverage.checked.includes(route)
    const leftOut = cover.listLeftOut().filter(({ routes }) => !routes.some(isUnchecked))

    const observations = replays.flatMap((replay) => replay.observations)
    const replayCrashes = replays.flatMap((replay) => replay.crashes)
    const crashes = distinct([...replayCrashes, ...discovery.crashes])
    return {
      journeys: this.catalogue.files.length,
      requests: this.catalogue.entries.length,
      replayed: observations.filter(({ matches }) => matches).length,
      states: checkedStates.length,
      ...selection,
      ...coverage,
      leftOut,
      broken: replays.flatMap(({ broken }) => broken ?? []),
      crashes: crashes.filter(({ route }) => this.isWanted(route)),
      bookkeeping: survey.bookkeeping.filter(this.isWanted),
      onlyRecordedStates: discovery.onlyRecordedStates,
    }
  }

  /** Runs each task in a world of its own, and returns the reports of the tasks that were not skipped. */
  private *runTasks<Report>(
    tasks: readonly Task[],
    phase: string,
    { isFirstPhase = false } = {},
  ): SimulatedSearch<readonly Report[] | undefined> {
    if (tasks.length === 0) return []
    const reports = yield tasks.map((task, index) => ({
      seed: this.seed,
      // The first world of a check always runs, because it shows whether the services start.
      isSkippable: !isFirstPhase || index > 0,
      isAdvisory: 'screen' in task,
      script: { experiment: task, progress: `${phase}, world ${index + 1} of ${tasks.length}` },
    }))
    if (reports.includes(SKIPPED)) this.isCutShort = true
    if (reports.includes(undefined)) return undefined
    return reports.filter((report) => report !== SKIPPED) as readonly Report[]
  }

  private createCheck(plan: StatePlan, title: string): StateCheck {
    const spec = { ...stateSpec(this.subject, plan), tableUses: this.tableUses }
    const landmarks = landmarksOf(this.catalogue, plan)
    return new StateCheck({ plan, landmarks, spec, title, seed: this.seed, control: this.control })
  }

  private getRoute(request: PlannedRequest): string {
    return this.catalogue.entry(request).route
  }

  private isWantedPair({ first, second = first }: GuessedPair): boolean {
    return this.isWanted(this.getRoute(first)) || this.isWanted(this.getRoute(second))
  }

  private readonly isWanted = (route: string): boolean => {
    if (this.catalogue.excluded.has(route)) return false
    return this.selected === undefined || this.selected.includes(route)
  }
}

/** Takes all checks through each stage before any begins the next. A failed run ends the stages. */
function* runStages(checks: readonly StateCheck[]): Branching<void> {
  const withSingleWrites = checks.filter(({ plan }) => plan.operations.some(({ isCheckedAlone }) => isCheckedAlone))
  const withOnlyPairs = checks.filter((check) => !withSingleWrites.includes(check))

  // 1. Race each write with itself.
  yield* advanceAll(withSingleWrites)
  if (checks.some(hasFailed)) return

  // 2. Inject faults.
  yield* advanceAll(checks.filter(isPaused))
  if (checks.some(hasFailed)) return

  // 3. Race the pairs.
  yield* advanceAll([...checks.filter(isPaused), ...withOnlyPairs])

  // 4. Run the remaining stages, such as the races with jobs.
  while (checks.some(isPaused) && !checks.some(hasFailed)) yield* advanceAll(checks.filter(isPaused))
}

/** Advances each check by one stage. Checks need nothing from each other, so they can run in parallel. */
function* advanceAll(checks: readonly StateCheck[]): Branching<void> {
  yield checks.map((check) => ({ branch: check.advance() }))
}

function hasFailed({ status }: StateCheck): boolean {
  return status === 'failed'
}

function isPaused({ status }: StateCheck): boolean {
  return status === 'paused'
}

function findRoutesWithTwoUsers(explorations: readonly Exploration[]): Set<string> {
  const routes = new Set<string>()
  for (const { writes, conflicts } of explorations.flatMap(({ states }) => states)) {
    const hasTwoUsers = conflicts.some(({ purpose }) => purpose?.kind === 'two users')
    if (hasTwoUsers) routes.add(writes[0]!.route)
  }
  return routes
}

function listWebSocketGaps(replays: readonly Replay[]): RouteCoverage[] {
  const services = unique(replays.flatMap(({ webSocketServers }) => webSocketServers))
  return services.map((service) => ({ name: `WebSocket ${service}`, gaps: [{ reason: 'websocket' }] }))
}
