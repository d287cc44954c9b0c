/** Ends a run whose nodes never rest. It counts events and bytes, so the verdict is the same on every machine. */
import { Kind } from '../../sim/events/trace.ts'
import { stepWords } from '../../sim/faults/step-aims.ts'
import { BROWSER_ROLE } from '../../sim/faults/tab-faults.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import type { CallSite } from '../../sim/process/call-site.ts'
import type { Step } from '../../sim/traffic/step.ts'
import type { TrafficObserver } from '../../sim/traffic/traffic.ts'
import type { World } from '../../sim/world.ts'
import type { CascadeEvent, Cascades } from './cascades.ts'
import { BusyLines } from './busy-lines.ts'

export const WORK_ENDS = 'work ends'

/** The measures of a run's work. */
export interface Work {
  /** The work of long cascades in a row, beyond what is free in each. */
  readonly surplus: number
  readonly timersPerSecond: number
  readonly bytesPerSecond: number
}

/** What the run without faults has needed, unless it has exceeded its own limits. */
export type UsualWork = Work | 'too much'

/** What the meter needs of a run's state. */
interface MeteredRun {
  readonly definition: { readonly workLimit?: number | undefined }
  readonly cascades: Cascades
  readonly processes: ReadonlyMap<string, { readonly hasStarted: boolean; readonly runningAction: object | undefined }>
}

const MIB = 2 ** 20
/** The run without faults has nothing to be compared with. Reaching one of these takes a few CPU seconds. */
const FIRST_LIMITS: Work = { surplus: 10_000, timersPerSecond: 10_000, bytesPerSecond: 64 * MIB }
/** In that run, a start or an action that is still running may be a long job, which will end. */
const TIMES_FOR_A_JOB = 5
/** Any other run may need this, and a multiple of what that run has needed. */
const MARGINS: Work = { surplus: 2000, timersPerSecond: 1000, bytesPerSecond: 16 * MIB }
const TIMES_THE_USUAL = 4
/** A retry without a wait ends with the fault, so an active fault raises the limits. Memory has no such room. */
const TIMES_DURING_A_FAULT: Work = { surplus: 10, timersPerSecond: 5, bytesPerSecond: 2 }
const SYMPTOMS: Readonly<Record<keyof Work, string>> = {
  surplus: 'the work goes on without waiting for a timer or an action',
  timersPerSecond: 'timers multiply',
  bytesPerSecond: 'messages grow or multiply',
}
/** A backlog is worked off in one cascade, so each earlier timer raises the limit by this, and by one for each node. */
const WORK_PER_EARLIER_TIMER = 12
/** What is free in each cascade. A flood crosses every link, and may be answered. */
const FREE_WORK = { always: 200, perLink: 8 }
/** A state that grows needs few events. So once a cascade's largest write has grown this often, further growth is dear. */
const FREE_GROWTHS = 8
/** The bytes that count as much as an event. */
const BYTES_PER_EVENT = { steady: 32_768, growing: 256 }
/** A cursor takes two cheap tasks for each row. A tab's posts, writes and locks count in full. */
const WEIGHT_OF_BROWSER_TASK = 1 / 16
const SECOND_MS = 1000
/** Stacks are too slow to capture all the time, so lines are counted only in this much work after the limit. */
const SAMPLED_WORK = 300

/** Fails a run that exceeds its budget of work, with the lines that are busiest. */
export class WorkMeter implements TrafficObserver {
  /** The most that the run has needed. */
  readonly most = { surplus: 0, timersPerSecond: 0, bytesPerSecond: 0 }
  private readonly world: World
  private readonly state: MeteredRun
  private readonly usual: UsualWork | undefined
  private readonly scale: number
  private readonly freeWork: number
  private timers = 0
  private streak: { surplus: number; readonly earlierTimers: number; lastMs: Millis } | undefined
  private second = { timers: 0, bytes: 0, fromMs: 0 }
  private excess: { readonly measure: keyof Work; readonly lines: BusyLines; workLeft: number } | undefined

  /** `usual` is undefined for the run without faults. */
  constructor(world: World, state: MeteredRun, usual: UsualWork | undefined) {
    this.world = world
    this.state = state
    this.usual = usual
    this.scale = state.definition.workLimit ?? 1
    this.freeWork = FREE_WORK.always + FREE_WORK.perLink * world.nodes.length ** 2
    state.cascades.onEvent = (event) => this.count(event)
    world.traffic!.observers.push(this)
  }

  /** Whether the run is about to fail, so that the site of every step and timer is needed. */
  get isSampling(): boolean {
    return this.excess !== undefined
  }

  /** Writes count as well, because those that arrive together are one event. */
  sentBytes(bytes: number): void {
    const { current } = this.state.cascades
    const isGrowing = bytes > current.largestBytes && ++current.growths > FREE_GROWTHS
    const work = 1 + bytes / BYTES_PER_EVENT[isGrowing ? 'growing' : 'steady']
    current.largestBytes = Math.max(current.largestBytes, bytes)
    this.charge(work)
    this.judge('bytesPerSecond', (this.currentSecond().bytes += bytes))
    // Even the largest write leaves room for another, whose line is then known.
    if (this.excess !== undefined) this.excess.workLeft -= Math.min(work, SAMPLED_WORK / 2)
  }

  stepped(step: Step): void {
    if (step.type === 'browser') this.charge(1)
    // A response has the site of its request.
    if (step.type !== 'response') this.excess?.lines.add(step.node, stepWords(step), step.site)
  }

  sampleTimer(node: SimulatedNode, site: CallSite | undefined): void {
    this.excess?.lines.add(node, 'a timer', site)
  }

  private count({ kind, node, hasWaited, isBrowserTask }: CascadeEvent): void {
    // What a fault has caused while it lasted does not count against the time after it.
    if (kind === Kind.heal || kind === Kind.start) {
      this.streak = undefined
      this.second.fromMs = -Infinity
    }
    if (hasWaited) {
      this.timers++
      this.judge('timersPerSecond', ++this.currentSecond().timers)
    }
    this.charge(isBrowserTask ? WEIGHT_OF_BROWSER_TASK : 1)
    if (this.excess === undefined || node === undefined || node.role === BROWSER_ROLE) return
    if (--this.excess.workLeft <= 0) this.report(node)
  }

  private currentSecond(): WorkMeter['second'] {
    const { nowMs } = this.world
    if (nowMs - this.second.fromMs >= SECOND_MS) this.second = { timers: 0, bytes: 0, fromMs: nowMs }
    return this.second
  }

  private charge(work: number): void {
    const { current } = this.state.cascades
    current.work += work
    if (current.work > this.freeWork) this.addSurplus(work)
  }

  private addSurplus(work: number): void {
    const { nowMs, nodes } = this.world
    if (this.streak === undefined || nowMs - this.streak.lastMs > SECOND_MS)
      this.streak = { surplus: 0, earlierTimers: this.timers, lastMs: nowMs }
    this.streak.lastMs = nowMs
    this.streak.surplus += work
    this.judge('surplus', this.streak.surplus, (WORK_PER_EARLIER_TIMER + nodes.length) * this.streak.earlierTimers)
  }

  private limitOf(measure: keyof Work): number {
    const { usual } = this
    if (usual === undefined) return FIRST_LIMITS[measure]
    // The scenario fails anyway, so its other runs need not be as long.
    if (usual === 'too much') return MARGINS[measure]
    return MARGINS[measure] + TIMES_THE_USUAL * usual[measure]
  }

  private judge(measure: keyof Work, amount: number, backlog = 0): void {
    this.most[measure] = Math.max(this.most[measure], amount)
    const limit = this.scale * this.limitOf(measure) + backlog
    if (amount <= limit || this.excess !== undefined) return
    if (amount > this.chooseAllowance(measure) * limit)
      this.excess = { measure, lines: new BusyLines(), workLeft: SAMPLED_WORK }
  }

  /** The factor by which the present circumstances raise a limit. */
  private chooseAllowance(measure: keyof Work): number {
    if (this.usual === 'too much') return 1
    if (this.usual === undefined) {
      const hasJob = [...this.state.processes.values()].some(
        (one) => !one.hasStarted || one.runningAction !== undefined,
      )
      return hasJob && measure === 'surplus' ? TIMES_FOR_A_JOB : 1
    }
    const { faultDriver, nodes } = this.world
    const hasFault = [...faultDriver.listActive()].length > 0 || nodes.some(({ up }) => !up)
    return hasFault ? TIMES_DURING_A_FAULT[measure] : 1
  }

  private report(node: SimulatedNode): void {
    const { measure, lines } = this.excess!
    const because = [...lines.describe(), 'If the nodes are meant to do this much work, raise workLimit.']
    const summary = `livelock in ${lines.listRoles().join(' and ') || node.role}: ${SYMPTOMS[measure]}`
    this.excess!.workLeft = Infinity
    // Each replay would cost the whole budget, and the lines say what there is to know.
    const kind = [summary, ...lines.listSteps()].join(', ')
    const details = { place: undefined, kind, because, wholeRun: true, isEndless: true }
    this.world.finding(WORK_ENDS, summary, lines.busiest?.node ?? node, lines.busiest?.site.label, details)
  }
}
