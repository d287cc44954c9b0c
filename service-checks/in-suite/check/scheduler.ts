/** Decides when the goals of one process are attempted, in which order, and for how long. */
import type { Obstacle } from '../../../stores/contract/obstacle.ts'
import type { SentRequest } from '../../search/data/trial.ts'
import type { CacheMiss, Lookup, ResultCache } from './cache/result-cache.ts'
import type { ObservedRequest } from '../hub/requests.ts'
import { obstacleOf } from '../hub/suite-process.ts'
import type { TestRunner } from '../hub/test-runner.ts'
import type { Watcher } from '../hub/watcher.ts'
import type { Sendable } from '../trials/calls.ts'
import { attemptGoal, findRepeatObstacle } from './attempt-goal.ts'
import type { Attempt, AttemptOptions } from './attempt.ts'
import { learnSecrets } from './goal-search.ts'
import { type Goal, isWriting, listDatabases, listRoutes } from './goals.ts'
import type { Ledger } from './ledger.ts'
import type { TimeBudget } from './time-budget.ts'

export interface Progress {
  trialBegan(routes: readonly string[]): void
  attempted(routes: readonly string[], attempt: Attempt, miss?: CacheMiss): void
}

export interface SchedulerOptions extends Pick<AttemptOptions, 'control'> {
  readonly ledger: Ledger
  readonly budget: TimeBudget
  readonly progress: Progress
  readonly results?: ResultCache | undefined
}

/** A goal, with the request whose answer has led to it. */
export interface QueuedGoal {
  readonly goal: Goal
  readonly request: ObservedRequest
  readonly setupRequests: readonly SentRequest[]
  readonly file: string | undefined
}

/**
 * The most requests by which a goal may be postponed. The agent keeps 200 requests, and a goal may use one that is 50
 * older than its own.
 */
const MAX_POSTPONED_REQUESTS = 100

/**
 * Sorts goals so that the races of each route with itself come first. Among equals, later routes come first, because a
 * test sends its subject last.
 */
export function orderByUse(queue: readonly QueuedGoal[]): QueuedGoal[] {
  const lastPositions = new Map(queue.map(({ request }, position) => [request.route, position]))
  const position = ({ request }: QueuedGoal): number => lastPositions.get(request.route)!
  const rank = ({ goal }: QueuedGoal): number =>
    goal.isGuess ? goal.requests.length + Number(goal.adaptRival !== undefined) : 0
  return [...queue].sort((a, b) => rank(a) - rank(b) || position(b) - position(a))
}

export class Scheduler {
  lastCheckedRoute: string | undefined
  private readonly watcher: Watcher
  private readonly options: SchedulerOptions
  /** The checker keeps this list up to date. */
  private readonly recentRequests: readonly ObservedRequest[]
  private readonly postponed = new Map<TestRunner, QueuedGoal[]>()
  private readonly checkedAlone = new WeakSet<ObservedRequest>()
  /** The postponed requests that have not yet been repeated since their test ended. */
  private readonly unverified = new WeakSet<ObservedRequest>()
  /**
   * The application that has hung, if any. An application that has hung may have lost its connections, so a further
   * check would only blame other routes.
   */
  private spoiledApp: number | undefined

  constructor(watcher: Watcher, options: SchedulerOptions, recentRequests: readonly ObservedRequest[]) {
    this.recentRequests = recentRequests
    this.watcher = watcher
    this.options = options
  }

  /** Resolves when the test may have the response to the request. */
  async add(request: ObservedRequest, goals: readonly Goal[], setupRequests: readonly SentRequest[]): Promise<void> {
    const runner = this.watcher.findSender(request.captured)
    const queue = goals.map((goal) => ({ goal, request, setupRequests, file: runner.file }))
    if (!this.canPostpone(request, runner)) return await this.run(queue, false)
    const urgent = queue.filter(({ goal }) => this.options.ledger.needsCheckAtRequest(goal))
    if (!this.postponed.has(runner)) {
      this.postponed.set(runner, [])
      runner.afterBody(() => this.runPostponed(runner))
    }
    this.postponed.get(runner)!.push(...queue.filter((queued) => !urgent.includes(queued)))
    this.unverified.add(request)
    await this.run(urgent, false)
  }

  /** Checks in the middle of a long test, before the agent forgets its first requests. */
  async runOverdue(latest: ObservedRequest): Promise<void> {
    for (const [runner, [oldest]] of this.postponed) {
      const age = latest.captured.id - (oldest?.request ?? latest).captured.id
      if (age >= MAX_POSTPONED_REQUESTS) await this.runPostponed(runner)
    }
  }

  /** Call this when the command has ended. A test whose body never ended has left its goals here. */
  finish(): void {
    const attempt = { status: 'obstructed', obstacle: { kind: 'process ended' }, isTooLate: true } as const
    for (const { goal, file } of [...this.postponed.values()].flat())
      if (this.wants(goal)) this.options.ledger.record(goal, attempt, file)
  }

  /**
   * Whether the check of a request can wait until the body of its test has ended. A test that opens connections or
   * fakes the date in its body usually undoes that there too.
   */
  private canPostpone(request: ObservedRequest, runner: TestRunner): boolean {
    const { ledger } = this.options
    const { file, phase, bodyBeganAtMs } = runner
    if (phase === 'none') return false
    if (ledger.run > 1 && ledger.filesKeepingConnections.has(file)) return true
    const links = [...request.links]
    const isOlderThanBody =
      request.captured.usesLastingPool ?? links.some(({ openedAtMs }) => openedAtMs < bodyBeganAtMs)
    const outlastsBody = phase === 'set-up' || isOlderThanBody || this.postponed.has(runner)
    if (outlastsBody && request.beganAtMs !== undefined) return true
    runner.afterBody(async () => {
      if (links.some(({ id }) => this.watcher.process.peers.has(id))) ledger.filesKeepingConnections.add(file)
    })
    return false
  }

  private async runPostponed(runner: TestRunner): Promise<void> {
    const queue = this.postponed.get(runner) ?? []
    this.postponed.delete(runner)
    await this.run(queue, true)
  }

  private async run(queue: readonly QueuedGoal[], isPostponed: boolean): Promise<void> {
    const { hub, process } = this.watcher
    if (!queue.some(({ goal }) => this.wants(goal))) return
    const waitingRoutes = queue
      .filter(({ goal }) => !goal.isGuess && this.wants(goal))
      .map(({ request }) => request.route)
    await hub.whilePaused(async () => {
      // Each attempt meets these failures again, and reports them.
      await Promise.allSettled([this.watcher.untilTimersHaveFired(), isPostponed && readSchemas(queue)])
      for (const queued of orderByUse(queue)) {
        const { goal } = queued
        await hub.inTurn(process, goal.key, listDatabases(goal), () => this.pursue(queued, isPostponed, waitingRoutes))
      }
    })
  }

  private wants(goal: Goal): boolean {
    const isDone = goal.requests.length === 1 && this.checkedAlone.has(goal.requests[0].original)
    return !isDone && this.options.ledger.wants(goal)
  }

  private async pursue(queued: QueuedGoal, isPostponed: boolean, waitingRoutes: readonly string[]): Promise<void> {
    const { ledger, control, budget, progress } = this.options
    const { goal, request, setupRequests, file } = queued
    // Another worker may have had its turn first.
    if (!this.wants(goal)) return
    if (ledger.wrongGuesses.has(goal)) return ledger.record(goal, { status: 'not applicable' }, file)
    ledger.isOutOfTime ||= control.isStopping()
    if (this.mustDefer(queued)) return ledger.record(goal, undefined, file)
    const [obstacle] = goal.requests.flatMap(({ original }) => original.obstacle ?? original.captured.obstacle ?? [])
    if (obstacle !== undefined) {
      if (!goal.isGuess) ledger.record(goal, { status: 'obstructed', obstacle }, file)
      return
    }

    const shareMs = ledger.run === 1 ? budget.allot(request.route, waitingRoutes) : Infinity
    const options: AttemptOptions = {
      watcher: this.watcher,
      knowledge: ledger,
      control,
      setupRequests,
      recentRequests: this.recentRequests,
      isPostponed,
      faultsUntilMs: budget.elapsedMs() + shareMs,
      leftMs: budget.leftMs,
      injectsFaults: ledger.injectsFaults(goal),
      onTrial: () => progress.trialBegan(listRoutes(goal)),
    }
    const lookup = await this.lookUp(goal, options)
    if (lookup?.attempt !== undefined) return this.conclude(queued, lookup.attempt)

    this.lastCheckedRoute = request.route
    const lateObstacle = isPostponed && goal.isGuess ? await this.verifyRequests(goal, options) : undefined
    if (lateObstacle !== undefined) {
      const attempt = { status: 'obstructed', obstacle: lateObstacle, isTooLate: true } as const
      progress.attempted(listRoutes(goal), attempt)
      return ledger.record(goal, attempt, file)
    }
    do await this.attempt(queued, options, lookup)
    while (ledger.wantsAgainAtOnce(goal))
  }

  /** A deferred goal is left to a further run, if there is time for one. */
  private mustDefer({ goal, request }: QueuedGoal): boolean {
    const { ledger, budget } = this.options
    if (ledger.isOutOfTime || request.captured.app === this.spoiledApp) return true
    const isFirstOfRoute = goal.requests.length === 1 && !budget.hasServed(request.route)
    return ledger.run === 1 && !isFirstOfRoute && !budget.hasSpareTime
  }

  /**
   * Checks that postponed requests still do what they did in the test. Otherwise it would be wrong to drop a guess (see
   * `Goal.isGuess`) silently when they fail.
   */
  private async verifyRequests({ requests }: Goal, options: AttemptOptions): Promise<Obstacle | undefined> {
    const isInDoubt = ({ original }: Sendable): boolean =>
      this.unverified.has(original) && (requests.length === 1 || isWriting(original))
    for (const request of requests) {
      if (!isInDoubt(request)) continue
      const obstacle = await findRepeatObstacle(request, options)
      if (obstacle !== undefined) return obstacle
      this.unverified.delete(request.original)
    }
    return undefined
  }

  /**
   * Looks up a goal in the cache. Returns undefined without `--cache`, and after a failure, which the attempt meets
   * again and reports.
   */
  private async lookUp(goal: Goal, options: AttemptOptions): Promise<Lookup | undefined> {
    const { setupRequests, injectsFaults } = options
    const context = [setupRequests.map((sent) => sent.arguments), injectsFaults]
    try {
      const lookup = await this.options.results?.find(goal, context, this.watcher.process)
      if (lookup?.attempt?.status === 'checked') await learnSecrets(goal, options)
      return lookup
    } catch (error) {
      // obstacleOf rethrows any error that comes from Petrel's own code.
      obstacleOf(error)
      return undefined
    }
  }

  private async attempt(queued: QueuedGoal, options: AttemptOptions, lookup: Lookup | undefined): Promise<void> {
    const { budget, results } = this.options
    const { process } = this.watcher
    const { goal } = queued
    const beganMs = budget.elapsedMs()
    const borrowedBefore = process.borrowedResponses
    const attempt = await attemptGoal(goal, options)
    this.conclude(queued, attempt, lookup?.miss)
    if (goal.requests.length === 1 && attempt.isTooLate !== true)
      budget.charge(goal.requests[0].original.route, budget.elapsedMs() - beganMs)
    // The cache does not compare what providers have answered to other tests. A process that has ended saves nothing.
    if (lookup !== undefined && process.borrowedResponses === borrowedBefore)
      await results!.add(lookup.situation, attempt, process).catch(obstacleOf)
  }

  private conclude({ goal, request, file }: QueuedGoal, attempt: Attempt, miss?: CacheMiss): void {
    const { ledger, budget, progress } = this.options
    ledger.record(goal, attempt, file)
    if (attempt.status === 'not applicable' && attempt.wasObstructed !== true) ledger.wrongGuesses.add(goal)
    progress.attempted(listRoutes(goal), attempt, miss)
    const obstacleKind = attempt.status === 'obstructed' ? attempt.obstacle.kind : undefined
    if (obstacleKind === 'hang' || obstacleKind === 'hang after fault') {
      this.spoiledApp = request.captured.app
      this.watcher.process.hasHungInTrial = true
    }
    if (goal.requests.length > 1 || attempt.isTooLate === true) return
    const [{ original }] = goal.requests
    this.checkedAlone.add(original)
    this.unverified.delete(original)
    if (attempt.isReused === true) budget.charge(original.route, 0)
  }
}

/**
 * Reads the databases of the queued goals again. A copy gets the present schema, which the test may have changed since
 * its requests.
 */
async function readSchemas(queue: readonly QueuedGoal[]): Promise<void> {
  const databases = new Set(queue.flatMap(({ request }) => [...request.before.keys()]))
  for (const database of databases) await database.image()
}
