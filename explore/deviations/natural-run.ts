import type { Property } from '../../checks/property.ts'
import type { World } from '../../sim/world.ts'
import { DeviationFinder, type ObservedRun } from './deviations.ts'
import type { Model } from './model.ts'
import { naturalSchedule, type Schedule, withEnd, withStart } from './schedule.ts'
import { SteeredWorld } from './steered-world.ts'

/** An operation gets this many rounds of timers, enough for a timeout and the retry, before the run goes on without it. */
const MAX_WAITED_ROUNDS = 2
/** What building the world of a run costs, in events. */
export const EVENTS_PER_WORLD = 40

/**
 * How the fault phase of a run has ended. A run is `replaced` if it cannot go on as it is, and its `alternatives` cover
 * all that it could have become.
 */
export type PhaseEnding = 'complete' | 'failed' | 'replaced'

/** The schedule without any decision. Operations meet nodes that have settled. */
export function firstSchedule({ operations, settledUs }: Model): Schedule {
  return naturalSchedule(operations.length > 0 ? settledUs : 0)
}

/**
 * Runs the fault phase of a schedule. After its last decision, each operation begins when the previous one has ended and
 * the system is at rest, and open faults last until the recovery phase.
 */
export class NaturalRun implements ObservedRun {
  readonly steered: SteeredWorld
  /** The schedules that choose differently at a rest. Nothing is interrupted there, so that is no deviation. */
  readonly alternatives: Schedule[] = []
  /** The number of events that an earlier run has had too. */
  repeatedEvents = 0
  private readonly model: Model
  private readonly latestUs: number
  private finder: DeviationFinder | undefined

  constructor(model: Model, schedule: Schedule, isWatched: (property: Property) => boolean) {
    this.model = model
    this.steered = new SteeredWorld(model, schedule, isWatched)
    this.latestUs = 1000 * model.plan.calmAtMs - model.stepUs
  }

  get world(): World {
    return this.steered.world
  }

  get schedule(): Schedule {
    return this.steered.schedule
  }

  /** Runs the phase, and returns the schedules with one more deviation. */
  listDeviations(): readonly Schedule[] {
    this.finder = new DeviationFinder(this, this.model)
    const { found } = this.finder
    this.runFaultPhase()
    return found
  }

  runFaultPhase(): PhaseEnding {
    const { steered } = this
    steered.runUntil(this.schedule.decidedUntilUs)
    if (this.schedule.deviations > 0) this.repeatedEvents = this.world.hash.events
    for (let hasWaited = false; ;) {
      steered.runToRest(this.latestUs)
      if (steered.hasFailed) return 'failed'
      this.offerChoices()
      if (this.world.nowUs >= this.latestUs) return this.endPhase()
      if (this.world.nowUs < this.model.settledUs) {
        steered.runUntil(Math.min(this.model.settledUs, this.latestUs))
      } else if (steered.countPending() > 0 && !hasWaited && steered.endOfRoundUs > this.world.nowUs) {
        if (this.canStartOperation()) this.alternatives.push(withStart(this.schedule, steered.decisionUs))
        hasWaited = !this.waitForResponse()
      } else if (this.canStartOperation()) {
        hasWaited = false
        if (!steered.startOperation()) return this.replaceWith(this.schedule)
      } else return this.endPhase()
    }
  }

  canStartOperation(): boolean {
    const { operations, finalOperations } = this.model
    return this.schedule.startsUs.length < operations.length - finalOperations && this.steered.isClientFree()
  }

  private offerChoices(): void {
    const { schedule } = this
    const atUs = this.steered.decisionUs
    for (const open of schedule.open) if (atUs < open.latestEndUs) this.alternatives.push(withEnd(schedule, open, atUs))
    this.finder?.addDeviationsAtRest(atUs)
  }

  /** Returns whether an operation has ended. */
  private waitForResponse(): boolean {
    const { steered } = this
    const pending = steered.countPending()
    const hasResponse = (): boolean => steered.countPending() < pending
    for (let round = 0; round < MAX_WAITED_ROUNDS && !hasResponse(); round++)
      steered.runUntil(Math.min(steered.endOfRoundUs, this.latestUs), hasResponse)
    return hasResponse()
  }

  private endPhase(): PhaseEnding {
    const { steered, schedule } = this
    const active = schedule.open.filter(({ latestEndUs }) => latestEndUs > steered.decisionUs)
    if (active.some(({ mustEnd }) => mustEnd)) return 'replaced'
    this.world.eventObserver = undefined
    // A partition or a pause needs a round of timers to be noticed.
    if (active.some(({ index }) => !('message' in schedule.faults[index]!))) {
      steered.runUntil(Math.min(steered.endOfRoundUs, this.latestUs))
      steered.runToRest(this.latestUs)
    }
    return steered.hasFailed ? 'failed' : 'complete'
  }

  private replaceWith(schedule: Schedule): PhaseEnding {
    this.alternatives.push(schedule)
    return 'replaced'
  }
}
