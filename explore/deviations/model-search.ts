import type { Property } from '../../checks/property.ts'
import type { RunPlan, RunResult } from '../result.ts'
import { executeRun } from '../run/run.ts'
import { listBreakable } from './breakable.ts'
import { type Model, planOfSchedule } from './model.ts'
import { EVENTS_PER_WORLD, firstSchedule, NaturalRun } from './natural-run.ts'
import { recovers } from './recovery.ts'
import type { Schedule } from './schedule.ts'

/** A level is explored in this many sweeps over the runs before it, so that a part of the level is a fair sample. */
const STRIPES = 16
/** A prime, by which the runs of a level are visited out of order. */
const STRIDE = 1_000_003

/** A run that the simulator has judged in full, and that violates a property. */
export interface Counterexample {
  readonly plan: RunPlan
  readonly result: RunResult
  readonly deviations: number
}

/** Explores the runs of one model, those with the fewest deviations first. */
export class ModelSearch {
  readonly model: Model
  /** Every run with up to this many deviations has been checked. */
  completeDeviations = -1
  runs = 0
  /** The events that no earlier run has had in the same place, and all that were simulated. */
  states = 0
  events = 0
  longestRunEvents = 0
  counterexample: Counterexample | undefined
  /** Why a run has no verdict. */
  undecided: string | undefined
  /** The names of the properties that a run of this model could violate. */
  readonly breakable = new Set<string>()
  /** The number of runs that each entry of `known` has matched. */
  readonly known: Record<string, number> = {}
  private readonly maxDeviations: number
  /** The names of the `sometimes` properties that have held. All searches of a check share it. */
  private readonly seen: Set<string>
  private readonly levels = this.exploreLevels()

  constructor(model: Model, maxDeviations: number, seen: Set<string>) {
    this.model = model
    this.maxDeviations = maxDeviations
    this.seen = seen
  }

  get isDone(): boolean {
    return this.completeDeviations >= this.maxDeviations
  }

  /** A measure of the time spent that is the same on every host. */
  get work(): number {
    return this.events + EVENTS_PER_WORLD * this.runs
  }

  /** Checks one more run. */
  proceed(): void {
    this.levels.next()
  }

  private *exploreLevels(): Generator<void, void> {
    let level: Schedule[] = []
    yield* this.explore(firstSchedule(this.model), level)
    while (++this.completeDeviations < this.maxDeviations) {
      const parents = level
      level = []
      // A stride visits every parent only if it does not divide their number.
      const stride = parents.length % STRIDE === 0 ? 1 : STRIDE
      for (let stripe = 0; stripe < STRIPES; stripe++) {
        for (let place = 0; place < parents.length; place++) {
          const children = this.listDeviations(parents[(place * stride) % parents.length]!)
          const first = (stripe + place) % STRIPES
          for (let index = first; index < children.length; index += STRIPES)
            yield* this.explore(children[index]!, level)
        }
      }
    }
  }

  /** Checks a schedule, and all that differ from it only in later choices at rest. */
  private *explore(first: Schedule, level: Schedule[]): Generator<void, void> {
    const stack = [first]
    for (let schedule = stack.pop(); schedule !== undefined; schedule = stack.pop()) {
      stack.push(...this.check(schedule))
      if (schedule.deviations < this.maxDeviations) level.push(schedule)
      yield
    }
  }

  /** Repeats a run that has been checked, which takes less memory than keeping its deviations. */
  private listDeviations(schedule: Schedule): readonly Schedule[] {
    const run = new NaturalRun(this.model, schedule, () => false)
    const deviations = run.listDeviations()
    this.events += run.world.hash.events + EVENTS_PER_WORLD
    return deviations
  }

  /** Returns the run's alternatives. */
  private check(schedule: Schedule): readonly Schedule[] {
    const { model } = this
    const run = new NaturalRun(model, schedule, (property) => this.isWatched(property))
    const { steered, world } = run
    const ending = run.runFaultPhase()
    const calmAtMs = ending === 'complete' ? steered.beginRecovery() / 1000 : model.plan.calmAtMs
    const isDoubtful = ending === 'failed' || (ending === 'complete' && !recovers(model, steered))
    if (isDoubtful) this.judgeInFull(run, calmAtMs)
    if (schedule.deviations === 0)
      for (const name of listBreakable(steered.properties, steered.history, steered.view)) this.breakable.add(name)
    for (const name of Object.keys(steered.watch.seen)) this.seen.add(name)
    this.runs++
    this.events += world.hash.events
    this.states += world.hash.events - run.repeatedEvents
    this.longestRunEvents = Math.max(this.longestRunEvents, world.hash.events)
    return run.alternatives
  }

  private isWatched({ kind, name }: Property): boolean {
    return kind === 'always' || (kind === 'sometimes' && !this.seen.has(name))
  }

  /** Only the simulator gives verdicts, on the ordinary plan of the run. So each counterexample replays. */
  private judgeInFull({ steered, schedule }: NaturalRun, calmAtMs: number): void {
    const { model } = this
    const whole = planOfSchedule(model, schedule, calmAtMs)
    const plan = { ...whole, operations: whole.operations.slice(0, schedule.startsUs.length) }
    const result = executeRun(model.scenario, plan)
    this.events += result.events
    for (const entry of new Set(result.passed?.flatMap(({ entries }) => entries)))
      this.known[entry] = (this.known[entry] ?? 0) + 1
    if (result.verdict === 'violated') this.counterexample = { plan, result, deviations: schedule.deviations }
    else if (result.verdict === 'unknown') this.undecided ??= result.reason
    else if (steered.hasFailed && result.passed === undefined)
      this.undecided ??=
        'a run failed, but passed when it was repeated; keep all mutable data of a machine in its state'
  }
}
