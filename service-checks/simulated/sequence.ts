import type { ResetCost } from '../results/operation-results.ts'
import {
  type CallResult,
  type Experiment,
  type ExperimentResult,
  serialTrial,
  type Trial,
  type TrialResult,
} from '../search/data/trial.ts'
import { isOutOfTime } from './deadline.ts'
import type { PreparedWorld } from './prepared-world.ts'
import { CoveredHolds } from '../search/run/covered-holds.ts'
import { restartPrograms, runTrial } from './run-trial.ts'

type Remedy = Extract<ResetCost, { kind: 'rate limit' }>['remedy']

/** Lets the connections that a reset has disturbed recover. */
const AFTER_RESET_MS = 2000
/** Outlasts a rate limit per minute. */
const RATE_LIMIT_WAIT_MS = 61_000
/** Clocks start 106 minutes before midnight, after which data that is kept by the day would differ. */
const LAST_TRIAL_MS = 90 * 60_000
const TOO_MANY_REQUESTS = 429
/** The statuses with which services reject an expired login. */
const UNAUTHORIZED = new Set<number | undefined>([401, 403])

/** Runs the trials of one world, with a reset between them. It ends early if the world is no longer usable. */
export class TrialSequence {
  private readonly prepared: PreparedWorld
  private readonly experiment: Experiment
  private readonly costs: ResetCost[] = []
  private isPristine = true
  private isOver = false
  /** The remedies for a rate limit that may still work, the cheapest first. */
  private remedies: readonly Remedy[] = ['wait', 'restart']
  /** The kinds of trial that get 429 even after a restart, because they exceed a limit by themselves. */
  private readonly limitedAnyway = new Set<string>()

  constructor(prepared: PreparedWorld, experiment: Experiment) {
    this.prepared = prepared
    this.experiment = experiment
  }

  async execute(): Promise<Pick<ExperimentResult, 'results' | 'checks' | 'costs'>> {
    const { trials, checks = [], restartsBefore = [] } = this.experiment
    const [results, checked]: [TrialResult[], TrialResult[]] = [[], []]
    const covered = new CoveredHolds()
    // Operations that need more than a reset of the data share memory, so that any step of theirs can matter.
    const mayCover = this.prepared.spec.prune && checks.length > 0 && restartsBefore !== 'all'
    for (const [index, trial] of trials.entries()) {
      const { run } = this.prepared
      if (index > 0 && checks.length > 0 && (run.world.nowMs > LAST_TRIAL_MS || isOutOfTime(run))) break
      const covering = this.isOver ? undefined : covered.resultFor(trial)
      const result = covering
        ? { ...covering, trial, covers: [] }
        : await this.next(trial, restartsBefore === 'all' || restartsBefore.includes(index))
      if (result === undefined) continue
      results.push(mayCover ? result : { ...result, covers: [] })
      covered.add(results.at(-1)!)
    }
    for (const trial of checks) {
      const result = await this.next(trial, restartsBefore === 'all')
      if (result !== undefined) checked.push(result)
    }
    return { results, checks: checked, costs: this.costs }
  }

  /** Returns undefined if the trial needs another world. */
  private async next(trial: Trial, restarts: boolean): Promise<TrialResult | undefined> {
    const recovers = this.experiment.recovers === true && !this.isPristine
    let result = await this.afterReset(trial, restarts)
    if (recovers && result !== undefined) result = await this.withoutRateLimit(result)
    if (recovers && result !== undefined && (await this.hasLoginExpired(result))) return undefined
    return result
  }

  private async afterReset(trial: Trial, restarts: boolean): Promise<TrialResult | undefined> {
    if (!this.isPristine && !this.isOver) await this.reset(restarts)
    if (this.isOver) return undefined
    this.isPristine = false
    const result = await runTrial(this.prepared, trial)
    this.isOver = result.holdsLock || result.outage !== undefined || callsOf(result).some(({ hangs }) => hangs)
    return result
  }

  private async reset(restarts: boolean): Promise<void> {
    const { run, sim, stores } = this.prepared
    const resetData = async (): Promise<void> => {
      // A reset can deadlock with a background job. The remaining trials then get another world.
      const [reset] = await Promise.allSettled([stores.reset()])
      this.isOver ||= reset.status === 'rejected'
    }
    await resetData()
    if (restarts && !this.isOver) {
      await run.act(() => restartPrograms(run, []))
      const late = await run.untilReady(() => run.services.replicas.filter(({ node }) => !node.lost))
      this.isOver ||= late.length > 0
      // The first reset gave the programs the right data to load, and this one removes what they wrote on starting.
      await resetData()
    }
    await sim.sleep(this.experiment.resetIdleMs ?? AFTER_RESET_MS)
  }

  /** A rate limiter in memory has counted the calls of earlier trials, so a trial that it has refused is repeated. */
  private async withoutRateLimit(first: TrialResult): Promise<TrialResult | undefined> {
    const { trial } = first
    const limited = callsOf(first).find(({ status }) => status === TOO_MANY_REQUESTS)
    const sort = JSON.stringify([trial.kind, trial.operations])
    const isExpected = this.limitedAnyway.has(sort) && first.calls.some(({ status }) => status !== TOO_MANY_REQUESTS)
    const isPassedOn =
      trial.status === TOO_MANY_REQUESTS && first.hit !== undefined && first.later?.call?.status !== TOO_MANY_REQUESTS
    if (limited === undefined || isExpected || isPassedOn) return first
    let result: TrialResult | undefined
    for (const [index, remedy] of this.remedies.entries()) {
      if (remedy === 'wait') await this.prepared.sim.sleep(RATE_LIMIT_WAIT_MS)
      result = await this.afterReset(trial, remedy === 'restart')
      if (result === undefined) return undefined
      if (callsOf(result).some(({ status }) => status === TOO_MANY_REQUESTS)) continue
      this.remedies = this.remedies.slice(index)
      this.costs.push({ kind: 'rate limit', operation: limited.operation, remedy })
      return result
    }
    this.limitedAnyway.add(sort)
    return result
  }

  /** A fault or a race can cause a 401 too. It is an expired login only if the operation now gets it on its own. */
  private async hasLoginExpired(result: TrialResult): Promise<boolean> {
    const rejected = callsOf(result).find(isUnauthorized)
    if (rejected === undefined) return false
    // A derived request is always refused if the argument that it changes is a credential.
    const operation = this.experiment.derivations?.[rejected.operation]?.from ?? rejected.operation
    const alone = await this.afterReset(
      { ...serialTrial(operation), waitMs: 0 },
      this.experiment.restartsBefore === 'all',
    )
    const call = alone?.calls[0]
    if (call === undefined || !isUnauthorized(call)) return false
    const afterMs = result.changes.period[0] - this.prepared.setupPeriods[0]![1]
    this.costs.push({ kind: 'expiry', operation, status: call.status!, afterMs })
    this.isOver = true
    return true
  }
}

/** For a wrong password, 401 is the expected status. */
function isUnauthorized({ status, outcome }: CallResult): boolean {
  return UNAUTHORIZED.has(status) && outcome !== 'ok'
}

function callsOf({ calls, later }: TrialResult): readonly CallResult[] {
  return later?.call === undefined ? calls : [...calls, later.call]
}
