/** Searches one goal on copies of the databases, in one state and under one clock. */
import type { OperationFinding, OperationsResult } from '../../results/operation-results.ts'
import { type Obstacle, Obstructed } from '../../../stores/contract/obstacle.ts'
import { ID_RANGES, type Origin } from '../../search/data/masks.ts'
import type { Spec } from '../../search/data/spec.ts'
import type { TrialResult } from '../../search/data/trial.ts'
import { forEachLeaf } from '../../search/data/values.ts'
import { Profile } from '../../search/learn/profile.ts'
import { rowConflicts } from '../../search/plan/conflicts.ts'
import { searchOperations } from '../../search/search.ts'
import type { SavedState } from '../hub/requests.ts'
import { bodyOf } from '../hub/requests.ts'
import { obstacleOf } from '../hub/suite-process.ts'
import { TrialDatabases } from '../trials/databases.ts'
import { type ConfirmedFinding, NeedsStoreClock, SuiteExecutor } from '../trials/executor.ts'
import { gradeByAftermath } from './aftermath.ts'
import {
  type Attempt,
  type AttemptFinding,
  type AttemptOptions,
  type CheckedAttempt,
  type Clock,
  NOT_APPLICABLE,
} from './attempt.ts'
import { findDoubt, isRepairable } from './doubts.ts'
import { addDroppedIndexes, listDroppedIndexes } from './dropped-indexes.ts'
import { type Goal, listRoutes } from './goals.ts'
import { cachedTable, counterInMemory, explainVariation } from './memory.ts'
import { labelled, specFor } from './options.ts'
import { findOmittedStep } from './original-steps.ts'
import { findOtherValue } from './original-values.ts'
import { findUnsettledReordering } from './reordering.ts'

/**
 * The obstacles that a test can cause after its request, as by closing a pool, removing a stub or beginning a
 * transaction.
 */
const CAUSED_BY_TEST = new Set<Obstacle['kind']>([
  'not repeatable',
  'memory',
  'unawaited write',
  'hang',
  'process ended',
  'schema change',
  'open transaction',
  'session state',
  'busy',
  'unrecorded call',
  'unknown protocol',
  'file',
  'process',
])
/**
 * The least remaining time with which a search may skip the wait for the stores' clocks, since it may then have to
 * start again.
 */
const REPEAT_MARGIN_MS = 20_000

/** A search is steady if all that it has seen has recurred. */
function isSteady({ unknown, repaired, resetCosts }: OperationsResult): boolean {
  return repaired.length === 0 && resetCosts.length === 0 && unknown.every(({ kind }) => kind === 'stopped')
}

export function isPlainPass(result: OperationsResult): boolean {
  const hasFinding = result.trials.some(({ findings, hasKnownFinding }) => findings.length > 0 || hasKnownFinding)
  return !hasFinding && isSteady(result)
}

type Depth = 'only repeat' | 'search'

export class GoalSearch {
  needsStoreClock = false
  hasMissedWrites = false
  private readonly awaitsStoreClock: boolean
  private learnedOrigins: readonly Origin[] | undefined
  private readonly goal: Goal
  private readonly clock: Clock
  private readonly options: AttemptOptions
  private readonly databases = new TrialDatabases()
  private readonly obstacles: Obstacle[] = []
  private readonly graded = new Map<ConfirmedFinding, OperationFinding>()
  private spec!: Spec
  private executor!: SuiteExecutor
  /** True once a repetition has done what its original did. */
  private hasRepeated = false
  private skippedStep: string | undefined

  constructor(goal: Goal, clock: Clock, options: AttemptOptions) {
    this.goal = goal
    this.clock = clock
    this.options = options
    const shareMs = options.faultsUntilMs - options.control.elapsedMs()
    const canRepeat = Math.min(options.leftMs, shareMs) > REPEAT_MARGIN_MS
    this.awaitsStoreClock = clock === 'real' || !canRepeat || options.knowledge.storeClock.isNeeded(goal.key)
  }

  async run(state: SavedState, depth: Depth): Promise<Attempt> {
    const { isPostponed } = this.options
    try {
      await this.prepare(state)
      const attempt = await this.runOnCopies(depth)
      const mayBeCausedByTest = this.obstacles.some(({ kind }) => kind !== 'list order')
      return { ...attempt, isTooLate: isPostponed && mayBeCausedByTest }
    } catch (error) {
      const obstacle = obstacleOf(error)
      if (this.hasPassedRefusal(obstacle)) return NOT_APPLICABLE
      const isTooLate = isPostponed && !this.hasRepeated && CAUSED_BY_TEST.has(obstacle.kind)
      const skippedStep = obstacle.kind === 'memory' ? this.skippedStep : undefined
      return { status: 'obstructed', obstacle: { ...obstacle, skippedStep }, isTooLate }
    }
  }

  /** Whether a refused request has got further when it was repeated, as it does past a rate limit for one address. */
  private hasPassedRefusal({ needsOtherDatabase }: Obstacle): boolean {
    const isRefusal = this.goal.requests.every(({ expectedStatus }) => expectedStatus !== undefined)
    return isRefusal && !this.hasRepeated && needsOtherDatabase === true
  }

  private async prepare(state: SavedState): Promise<void> {
    const { goal, databases, options, awaitsStoreClock } = this
    const { watcher, knowledge, control, faultsUntilMs } = options
    const { hub, process } = watcher
    await watcher.untilAtRest()
    await learnSecrets(goal, options)
    await hub.dropUnusedCopies(process)
    await databases.add(state)
    const requests = labelled(goal.requests)
    const routes = listRoutes(goal)
    const requestTimesMs = goal.requests.map(({ original }) => original.beganAtMs ?? 0)
    this.spec = specFor(knowledge.rules, requests, databases.services)
    // The time limit may cut off only faults. Setting `scope` makes the search finish all races before them.
    if (faultsUntilMs < Infinity) this.spec = { scope: { alone: [...requests.keys()], pairs: [] }, ...this.spec }
    const awaitedOrigins = knowledge.storeClock.origins.of(routes)
    const knownOrigins = awaitedOrigins ?? (awaitsStoreClock ? undefined : knowledge.origins.of(routes))
    this.executor = new SuiteExecutor({
      ...options,
      hub,
      process,
      databases,
      requests,
      spec: this.spec,
      startMs: this.clock === 'original' ? Math.max(...requestTimesMs) : undefined,
      mustSkip: ({ kind }) => control.isStopping() || (kind === 'lose' && control.elapsedMs() > faultsUntilMs),
      awaitsStoreClock,
      skipsRaces: knowledge.rules.trials === 'faults',
      hasEarlyOrigins: knownOrigins !== awaitedOrigins,
      knownOrigins,
      keepOrigins: (origins) => (this.learnedOrigins = origins),
    })
  }

  private async runOnCopies(depth: Depth): Promise<Attempt> {
    const { watcher } = this.options
    const { process } = watcher
    await watcher.untilAtRest()
    const { obstacle } = await process.call('beginCheck')
    try {
      if (obstacle !== undefined) return { status: 'obstructed', obstacle }
      await watcher.untilAtRest()
      const [searched] = await Promise.allSettled([depth === 'search' ? this.search() : this.repeatOnce()])
      // The intervals flush what trials have buffered, so they run even after a failure.
      await this.executor.runIntervals()
      if (searched.status === 'rejected') throw this.explainFailure(searched.reason)
      return searched.value === undefined ? NOT_APPLICABLE : await this.conclude(searched.value)
    } finally {
      // A relay may end a connection that a trial has set up. Within the check, the pool's error cannot fail a test.
      const idleLinks = [...process.links.values()].filter(({ current }) => current === undefined)
      await Promise.allSettled(idleLinks.map(({ relay }) => relay?.leaveCopy()))
      await process.call('endCheck')
      await Promise.all(Array.from(process.links.values(), ({ relay }) => relay?.leaveCopy()))
      await this.databases.release()
    }
  }

  private explainFailure(error: unknown): unknown {
    const isAfterFault = obstacleOf(error).kind === 'hang' && this.executor.hasInjectedFaults
    return isAfterFault ? new Obstructed('hang after fault') : error
  }

  private async repeatOnce(): Promise<undefined> {
    await this.repeatOriginal(Object.keys(this.spec.operations)[0]!)
    return undefined
  }

  /**
   * Runs the search. Returns undefined if the goal's requests do not work in this state, or if the search must be
   * repeated.
   */
  private async search(): Promise<OperationsResult | undefined> {
    const { goal, spec, executor } = this
    const labels = Object.keys(spec.operations)
    if (goal.buildRival !== undefined && !(await executor.rebuild(labels[1]!, goal.buildRival))) return undefined
    const singles: TrialResult[] = []
    // The later request is the one that may not work in this state.
    for (const label of labels.reverse()) {
      const result = goal.isGuess ? await executor.tryAlone(label) : await this.repeatOriginal(label)
      const hasEffect = isAccepted(result) && Object.keys(result.changes.tables).length > 0
      if (!hasEffect && isAccepted(result)) await this.confirmWrites()
      if (!hasEffect && goal.isGuess) return undefined
      if (!hasEffect) throw new Obstructed('memory')
      singles.push(result)
    }
    this.hasRepeated = true
    if (singles.length === 1) await this.refuseCounterInMemory(labels[0]!, singles[0]!)
    else if (spec.prune && !mayConflict(spec, singles)) return undefined
    try {
      const result = await executor.complete(searchOperations(spec, executor, this.options.control))
      if (result !== undefined && !isSteady(result)) await executor.learnStoreClock()
      if (result?.unknown.some(({ kind }) => kind === 'needs restart')) throw explainVariation(singles)
      // A write that is not awaited may have come in another order in the test.
      const hasUsualValues = !goal.isGuess && !dependsOnSchedule(result)
      if (hasUsualValues && this.obstacles.length === 0) await this.noteBlindSpots(labels[0]!, singles[0]!)
      await this.gradeFindings()
      await this.confirmWrites()
      this.shareOrigins()
      return result
    } catch (error) {
      if (!(error instanceof NeedsStoreClock)) throw error
      this.needsStoreClock = true
      return undefined
    }
  }

  /** Notes an obstacle if the values of a repetition show that trials cannot see all of the request's effect. */
  private async noteBlindSpots(label: string, repetition: TrialResult): Promise<void> {
    const path = await findOtherValue({
      original: this.goal.requests[0].original,
      repetition,
      origins: this.learnedOrigins ?? [],
      ignore: this.spec.ignore,
      probe: (circumstances) => this.executor.probe(label, circumstances),
    })
    if (path !== undefined) this.obstacles.push({ kind: 'other values', subject: path })
    const list = findUnsettledReordering(repetition.changes.tables, this.spec)
    if (list !== undefined) this.obstacles.push({ kind: 'list order', subject: list })
  }

  private async gradeFindings(): Promise<void> {
    const { spec, executor, goal, options } = this
    const setting = { spec, executor, original: goal.requests[0].original, recentRequests: options.recentRequests }
    for (const confirmed of executor.findings) this.graded.set(confirmed, await gradeByAftermath(confirmed, setting))
  }

  private shareOrigins(): void {
    const { learnedOrigins } = this
    if (learnedOrigins === undefined || this.hasMissedWrites) return
    const { origins, storeClock } = this.options.knowledge
    const routes = listRoutes(this.goal)
    origins.add(routes, learnedOrigins)
    if (this.executor.knowsStoreClock) storeClock.origins.add(routes, learnedOrigins)
  }

  private async confirmWrites(): Promise<void> {
    this.hasMissedWrites = !(await this.databases.confirmWrites())
  }

  /** Throws unless the request succeeds again, and notes an obstacle if it takes another path. */
  private async repeatOriginal(label: string): Promise<TrialResult> {
    const { executor } = this
    let result = await executor.tryAlone(label)
    if (!isAccepted(result)) {
      executor.variesAddress = false
      result = await executor.tryAlone(label)
    }
    if (!isAccepted(result)) throw new Obstructed('not repeatable', result.calls[0]!.text)
    const { taken } = this.goal.requests[0].original
    const accesses = taken.map((step) => step.access())
    const table = cachedTable(accesses, result.steps)
    const omitted = findOmittedStep(taken, result.sent)
    this.skippedStep = omitted?.sent?.name ?? omitted?.key
    if (table !== undefined) this.obstacles.push({ kind: 'memory', subject: table, skippedStep: this.skippedStep })
    else if (omitted !== undefined && this.options.isPostponed)
      this.obstacles.push({ kind: 'other steps', subject: omitted.key })
    return result
  }

  private async refuseCounterInMemory(label: string, first: TrialResult): Promise<void> {
    const counter = await counterInMemory(first, () => this.executor.tryAlone(label))
    if (counter !== undefined) throw new Obstructed('memory', counter)
  }

  private async conclude(result: OperationsResult): Promise<CheckedAttempt> {
    const { spec, executor, obstacles } = this
    const { rules } = this.options.knowledge
    const mayNeedJobs = executor.findings.some((confirmed) => isRepairable(confirmed, rules))
    const jobs = mayNeedJobs ? await executor.observeJobs() : []
    const dropped = await listDroppedIndexes(this.goal)
    for (const index of dropped) this.options.knowledge.droppedIndexes.set(JSON.stringify(index), index)
    const findings = executor.findings.map((confirmed): AttemptFinding => ({
      finding: addDroppedIndexes(this.graded.get(confirmed) ?? confirmed.finding, dropped),
      routes: confirmed.routes,
      callers: confirmed.callers,
      obstacle: findDoubt(confirmed, jobs, rules),
    }))
    const omissions = [...result.omissions]
    if (executor.laterTimerMs !== undefined)
      omissions.push({ kind: 'timer', service: listRoutes(this.goal)[0]!, dueMs: executor.laterTimerMs })
    return {
      status: 'checked',
      spec: { operations: spec.operations },
      result: { ...result, omissions },
      findings,
      obstacles,
    }
  }
}

export async function learnSecrets({ requests }: Goal, { knowledge, watcher }: AttemptOptions): Promise<void> {
  const { secrets } = knowledge
  secrets.addVariables(await watcher.process.call('secrets'))
  for (const { captured, calls } of requests.map(({ original }) => original)) {
    for (const message of [captured.request, captured.response]) secrets.learn(message.headers, bodyOf(message))
    for (const { request } of calls) secrets.learn(request.headers)
  }
}

function dependsOnSchedule(result: OperationsResult | undefined): boolean {
  const delays = result?.trials.filter(({ kind }) => kind === 'delay') ?? []
  return delays.some(({ findings, hasKnownFinding }) => findings.length > 0 || hasKnownFinding)
}

function isAccepted({ calls }: TrialResult): boolean {
  return calls[0]!.outcome === 'ok'
}

/**
 * Whether two requests may use the same rows. Asking first spares a search that would learn about both, and then plan
 * no race.
 */
function mayConflict(spec: Spec, singles: readonly TrialResult[]): boolean {
  const first = singles[0]!
  const idle = { ...first, calls: [], steps: [], changes: { ...first.changes, tables: {} } }
  const profile = new Profile(spec, { idle, singles, hasPendingWork: false })
  // Both requests have run from the same id counters, so their new rows would seem to be the same.
  const ids = singles.flatMap(findNewIds)
  return rowConflicts(profile, ids).between(profile.labels[0]!, profile.labels[1]!)
}

function findNewIds({ changes }: TrialResult): Origin[] {
  const { firstId, spacing, count } = ID_RANGES
  const ids: Origin[] = []
  for (const [table, { added }] of Object.entries(changes.tables))
    forEachLeaf(added, table, (leaf, path) => {
      const isInRange = typeof leaf === 'number' && leaf >= firstId && leaf < firstId + spacing * count
      if (isInRange && !changes.oldValues.includes(String(leaf))) ids.push({ kind: 'id', path, first: firstId })
    })
  return ids
}
