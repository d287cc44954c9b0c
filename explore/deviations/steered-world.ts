import type { History } from '../../checks/history.ts'
import type { ClusterView, Property } from '../../checks/property.ts'
import { EventKind } from '../../sim/events/event-queue.ts'
import type { QueuedEvent } from '../../sim/events/queued-event.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import { World, type WorldOptions } from '../../sim/world.ts'
import { createWorldOptions, decodesMessages } from '../plan/world-options.ts'
import { absentNode } from '../run/node-names.ts'
import { Watch } from '../run/watch.ts'
import { WorldView } from '../run/world-view.ts'
import type { Topology } from '../scenario/scenario.ts'
import { topologyOf } from '../scenario/topology.ts'
import { type Model, parkedAtMs, planOfSchedule } from './model.ts'
import { type Schedule, withStart } from './schedule.ts'
import { findEndOfRoundUs } from './settling.ts'

/** A decision takes effect this long after the latest event. That is before the next message, and after a fault. */
const DECISION_DELAY_US = 2
/** A timer that is due this soon continues the current work, as one with a delay of zero does. */
const PROMPT_TIMER_US = 1_000
/** A system whose messages never stop counts as at rest after this many events. */
const MAX_BUSY_EVENTS = 300

/**
 * The simulator's world for a schedule. It can begin operations and the recovery phase while it runs, and then does what
 * the ordinary plan with those times would do.
 */
export class SteeredWorld {
  readonly world: World
  readonly view: ClusterView
  readonly watch: Watch
  readonly properties: readonly Property[]
  /** The decisions so far. */
  schedule: Schedule
  private readonly model: Model
  private readonly options: { -readonly [Option in keyof WorldOptions]: WorldOptions[Option] }
  private readonly limitExceeded: Topology['limitExceeded']
  private hasBrokenInvariant = false

  constructor(model: Model, schedule: Schedule, isWatched: (property: Property) => boolean) {
    const { scenario } = model
    const plan = planOfSchedule(model, schedule, parkedAtMs(model, model.operations.length))
    const topology = topologyOf(scenario, plan.seed, plan.settings, plan.operations)
    this.model = model
    this.schedule = schedule
    this.options = createWorldOptions(scenario, plan, topology)
    // Decoding makes a run several times as slow.
    this.options.wire = schedule.deviations === 0 && decodesMessages(scenario, plan, topology)
    this.options.observe = this.observe.bind(this)
    this.world = new World(this.options)
    this.limitExceeded = topology.limitExceeded
    this.properties = scenario.properties(plan.settings)
    this.view = new WorldView(this.world, absentNode(scenario, plan, this.world.nodes))
    this.watch = new Watch(this.properties.filter(isWatched), this.view)
  }

  get history(): History {
    return this.world.history.operations
  }

  /** Whether an invariant has failed, a machine has thrown, or the run has exceeded its limit. */
  get hasFailed(): boolean {
    const { world } = this
    return this.hasBrokenInvariant || world.findings.length > 0 || this.limitExceeded?.(world.nowMs) !== undefined
  }

  get decisionUs(): number {
    return this.world.nowUs + DECISION_DELAY_US
  }

  get endOfRoundUs(): number {
    return findEndOfRoundUs(this.world, this.model.plan)
  }

  /** The number of operations that have begun and not ended. */
  countPending(): number {
    let pending = 0
    for (const { returnedAtEvent, reason } of this.history) if (returnedAtEvent === undefined && !reason) pending++
    return pending
  }

  runUntil(untilUs: number, isOver: () => boolean = () => false): void {
    if (!this.hasFailed) this.world.run(untilUs / 1000, () => this.hasFailed || isOver())
  }

  /** Runs until no message, sync or restart is about to happen, and a decision fits before the next event. */
  runToRest(latestUs: number): void {
    const { world } = this
    for (let events = 0; !this.hasFailed && world.queue.nextAtUs <= latestUs; events++) {
      const hasRoom = world.queue.nextAtUs > this.decisionUs
      if (hasRoom && (events >= MAX_BUSY_EVENTS || !world.queue.some((event) => this.continuesWork(event)))) return
      world.step()
    }
  }

  /** Whether the next operation's client is free to begin it. */
  isClientFree(): boolean {
    const { operations } = this.model
    const next = this.schedule.startsUs.length
    const client = operations[next]!.client
    const hasEnded = (id: number): boolean =>
      this.history.some((one) => one.id === id && (one.returnedAtEvent !== undefined || one.reason !== undefined))
    return operations.slice(0, next).every((earlier) => earlier.client !== client || hasEnded(earlier.id))
  }

  /** Begins the next operation. Returns false if no client has a timer for it, so that only a new run can begin it. */
  startOperation(): boolean {
    const { world, model, schedule, decisionUs } = this
    const index = schedule.startsUs.length
    const parkedAtUs = 1000 * parkedAtMs(model, index)
    this.schedule = withStart(schedule, decisionUs)
    for (const node of world.nodes) {
      const armed = node.up ? [...node.timers.values()].find(({ deadlineUs }) => deadlineUs === parkedAtUs) : undefined
      if (armed === undefined) continue
      world.timers.set(node, armed.timer, DECISION_DELAY_US / 1000)
      return true
    }
    return this.history.some(({ id }) => id === model.operations[index]!.id)
  }

  /** Ends all faults, and returns when that happens. */
  beginRecovery(): number {
    const { decisionUs } = this
    this.options.calmAtMs = decisionUs / 1000
    this.world.queue.pushCalm(decisionUs)
    this.runUntil(decisionUs)
    return decisionUs
  }

  private continuesWork({ kind, atUs }: QueuedEvent): boolean {
    if (kind === EventKind.heal || kind === EventKind.silence) return false
    return atUs - this.world.nowUs <= (kind === EventKind.timer ? PROMPT_TIMER_US : this.model.stepUs)
  }

  private observe(node: SimulatedNode): void {
    this.hasBrokenInvariant ||= this.watch.look(node) !== undefined
  }
}
