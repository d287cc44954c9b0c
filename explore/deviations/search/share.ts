/** The unit of work of a search by deviations. Its result depends only on the share and its model. */
import type { Property } from '../../../checks/property.ts'
import type { RunPlan } from '../../result.ts'
import { executeRun } from '../../run/run.ts'
import { addCounts } from '../../sweep/known.ts'
import { listBreakable } from '../breakable.ts'
import { type Model, planOfSchedule } from '../model.ts'
import { EVENTS_PER_WORLD, NaturalRun } from '../natural-run.ts'
import { recovers } from '../recovery.ts'
import type { Schedule } from '../schedule.ts'
import { type Counterexample, emptyTally, type Tally, unite } from './tally.ts'

/** The deviations of a run are dealt into this many shares, so that a part of a level is a fair sample. */
export const STRIPES = 16
/** Alternatives can multiply without end, and the limits of a search apply only between shares. */
const MAX_RUNS_PER_SHARE = 256

export const NOT_REPEATED =
  'a run failed, but passed when it was repeated; keep all mutable data of a machine in its state'

/** One stripe of the deviations of a run that has been checked. */
interface Stripe {
  readonly parent: Schedule
  readonly stripe: number
}

export interface Share {
  /** The index of the model in its search. */
  readonly model: number
  /** What to check, each with all its alternatives. */
  readonly runs: Stripe | readonly Schedule[]
  /** Whether the model has a further level, which deviates from these runs. */
  readonly hasNextLevel: boolean
  /** The `sometimes` properties that have held in an earlier level, and need no more watching. */
  readonly seen: readonly string[]
}

export interface ShareResult {
  readonly tally: Tally
  /** The schedules that were checked, if there is a next level. */
  readonly checked: readonly Schedule[]
  /** The schedules that are left over. They come before any other share. */
  readonly rest: readonly Schedule[]
}

/** Checks the runs of a share, up to the first violation. */
export function exploreShare(model: Model, { runs, hasNextLevel, seen }: Share): ShareResult {
  const tally = emptyTally()
  const isWatched = ({ kind, name }: Property): boolean =>
    kind === 'always' || (kind === 'sometimes' && !seen.includes(name) && !tally.seen.includes(name))
  const stack = ('parent' in runs ? listStripe(model, runs, tally) : runs).toReversed()
  const checked: Schedule[] = []
  while (stack.length > 0 && tally.runs < MAX_RUNS_PER_SHARE && tally.counterexample === undefined) {
    const schedule = stack.pop()!
    const run = new NaturalRun(model, schedule, isWatched)
    check(model, run, tally)
    stack.push(...run.alternatives)
    if (hasNextLevel) checked.push(schedule)
  }
  return { tally, checked, rest: stack.toReversed() }
}

/** The ordinary plan of a run, without the operations that have not begun. */
export function planOfRun(model: Model, { schedule, calmAtMs }: Counterexample): RunPlan {
  const whole = planOfSchedule(model, schedule, calmAtMs)
  return { ...whole, operations: whole.operations.slice(0, schedule.startsUs.length) }
}

/** Repeats the parent, which takes less memory than keeping its deviations. */
function listStripe(model: Model, { parent, stripe }: Stripe, tally: Tally): readonly Schedule[] {
  const run = new NaturalRun(model, parent, () => false)
  const deviations = run.listDeviations()
  tally.events += run.world.hash.events + EVENTS_PER_WORLD
  return deviations.filter((_, index) => index % STRIPES === stripe)
}

function check(model: Model, run: NaturalRun, tally: Tally): void {
  const { steered, world } = run
  const ending = run.runFaultPhase()
  const calmAtMs = ending === 'complete' ? steered.beginRecovery() / 1000 : model.plan.calmAtMs
  const isDoubtful = ending === 'failed' || (ending === 'complete' && !recovers(model, steered))
  if (isDoubtful) judgeInFull(model, run, calmAtMs, tally)
  if (run.schedule.deviations === 0)
    tally.breakable = unite(tally.breakable, listBreakable(steered.properties, steered.history, steered.view))
  tally.seen = unite(tally.seen, Object.keys(steered.watch.seen))
  tally.runs++
  tally.events += world.hash.events
  tally.states += world.hash.events - run.repeatedEvents
  tally.longestRunEvents = Math.max(tally.longestRunEvents, world.hash.events)
}

/** Only the simulator gives verdicts, on the ordinary plan of the run. So each counterexample replays. */
function judgeInFull(model: Model, { steered, schedule }: NaturalRun, calmAtMs: number, tally: Tally): void {
  const result = executeRun(model.scenario, planOfRun(model, { schedule, calmAtMs }))
  const matched = result.passed?.flatMap(({ entries }) => entries) ?? []
  tally.events += result.events
  tally.known = addCounts(tally.known, Object.fromEntries(matched.map((entry) => [entry, 1])))
  if (result.verdict === 'violated') tally.counterexample = { schedule, calmAtMs }
  else if (result.verdict === 'unknown') tally.undecided ??= result.reason
  else if (steered.hasFailed && result.passed === undefined) tally.undecided ??= NOT_REPEATED
}
