import type { Millis } from '../../sim/machine/machine.ts'
import type { World } from '../../sim/world.ts'
import { hasActions } from '../definition.ts'
import type { NodeProcess, RunState } from '../run/process.ts'
import type { ActingAgain } from './acting-again.ts'
import { countAfter } from '../run/address-log.ts'
import { AFTER_ACTION_MS, type ConnectionLog } from '../run/connection-log.ts'
import {
  AddressComparison,
  describeLostConnection,
  describeStoppedPoll,
  type LostConnection,
  type UsualPoll,
} from './addresses.ts'
import type { Baseline } from './baseline.ts'
import type { QuietResult } from './quiet-run.ts'
import {
  countPatientPolls,
  describeSymptom,
  findLastingSymptom,
  findSymptom,
  hasFallenBack,
  JITTER_FACTOR,
  mayBeLooping,
  MIN_POLLS,
  PERIOD_MS,
  type Symptom,
} from './connections.ts'
import type { Finding } from './finding.ts'

/** Attempts within this time keep the run going. */
const RECENT_MS = 1000
/** A client gets this long to reconnect by itself before it is given further actions. */
const PROBE_AFTER_MS = 30_000
/** A run waits for the next request of a poll that has met no fault only if the events until then are this few. */
const MAX_CONFIRMING_EVENTS = 300

/** Checks that clients neither loop, leak connections, stop polling nor stay away after the faults. */
export class ConnectionRecovery {
  private readonly actingAgain: ActingAgain
  private readonly state: RunState
  private readonly world: World
  private readonly baseline: Baseline
  private readonly log: ConnectionLog
  /** The longest period of a poll whose silence would show before the limit for recovery. */
  private readonly maxPollMs: Millis
  private probedAtMs = Infinity
  private probes: readonly number[] = []

  constructor(state: RunState, world: World, baseline: Baseline, actingAgain: ActingAgain, limitMs: Millis) {
    this.maxPollMs = limitMs / 2
    this.actingAgain = actingAgain
    this.state = state
    this.world = world
    this.baseline = baseline
    this.log = state.log
  }

  /** The latest period, over which attempts are counted. The reconnects just after the faults are no loop. */
  get periodMs(): Millis {
    return Math.min(PERIOD_MS, this.recoveryMs / 2)
  }

  /** Call this only while the replicas agree, because the actions that it may add could repair a divergence. */
  looksUsual(): boolean {
    const processes = [...this.state.processes.values()]
    const symptoms = processes.map((process) => this.suspect(process))
    const disconnected = processes.filter((_, index) => symptoms[index] === 'disconnected')
    const waitMs = Math.min(PROBE_AFTER_MS, (this.state.definition.maxRecoveryMs ?? Infinity) / 2)
    const isDue = this.probedAtMs === Infinity && this.recoveryMs >= waitMs
    if (isDue && disconnected.length > 0)
      this.probe(disconnected.every(({ role }) => hasActions(role)) ? disconnected : processes)
    return symptoms.every((symptom) => symptom === undefined)
  }

  /** Compares with the same actions without faults, since actions may open and close connections themselves. */
  judge(withoutFaults: QuietResult): Finding | undefined {
    const { periodMs } = this
    for (const process of this.state.processes.values()) {
      const usage = this.log.measure(process.id, periodMs)
      const usual = withoutFaults.usage.get(process.role.name) ?? []
      const symptom = this.unlessExcused(process, findSymptom(usage, usual, periodMs), withoutFaults)
      if (symptom !== undefined) return withKind(describeSymptom(symptom, process.id, usage, usual, periodMs), process)
    }
    for (const process of this.state.processes.values()) {
      const finding = this.judgeAddresses(process, this.compare(process, withoutFaults))
      if (finding !== undefined) return withKind(finding, process)
    }
    return undefined
  }

  /** Sentences about the nodes that are offline, which explain other violations. */
  describeDisconnected(): readonly string[] {
    const offline = [...this.state.processes.values()].filter((process) => this.suspectNode(process) === 'disconnected')
    return offline.map(({ id }) => `${id} has no connection at the end, although it has one without faults.`)
  }

  private get recoveryMs(): Millis {
    return this.world.nowMs - this.calmAtMs
  }

  private get calmAtMs(): Millis {
    return this.world.options.calmAtMs!
  }

  private suspect(process: NodeProcess): Symptom | undefined {
    const ofNode = this.suspectNode(process)
    if (ofNode !== undefined) return ofNode
    const comparison = this.compare(process, this.baseline)
    if (this.findLostConnection(process, comparison) !== undefined) return 'disconnected'
    const mayHaveStopped = (poll: UsualPoll): boolean => this.mayHaveStopped(poll, comparison)
    if (this.findPoll(process, comparison, 1, mayHaveStopped) !== undefined) return 'silent'
    return comparison.findLoop(process.id) && 'loops'
  }

  private suspectNode(process: NodeProcess): Symptom | undefined {
    const usual = this.baseline.usage.get(process.role.name) ?? []
    const usage = this.log.measure(process.id, this.periodMs)
    const recent = this.log.measure(process.id, RECENT_MS)
    const polls = hasFallenBack(usage, usual) ? countPatientPolls(recent, RECENT_MS) : 0
    if (mayBeLooping(recent.attempts - polls, RECENT_MS, usual)) return 'loops'
    return this.unlessExcused(process, findLastingSymptom(usage, usual), this.baseline)
  }

  /** A client without a connection may open one on demand, or poll instead. */
  private unlessExcused(process: NodeProcess, symptom: Symptom | undefined, quiet: QuietResult): Symptom | undefined {
    if (symptom !== 'disconnected') return symptom
    const connectsOnDemand = this.log.lastConnectedMs(process.id) >= this.probedAtMs
    return connectsOnDemand || this.hasFallback(process, this.compare(process, quiet)) ? undefined : symptom
  }

  private compare({ id, role, isReady }: NodeProcess, quiet: QuietResult): AddressComparison {
    const usual = isReady ? (quiet.habits.get(role.name) ?? []) : []
    return new AddressComparison(this.log.describeHabits(id), usual, this.periodMs)
  }

  private judgeAddresses(process: NodeProcess, comparison: AddressComparison): Finding | undefined {
    const lost = this.findLostConnection(process, comparison)
    if (lost !== undefined) return describeLostConnection(process.id, lost)
    const stopped = this.findPoll(process, comparison, MIN_POLLS, (poll) => comparison.hasStopped(poll, this.calmAtMs))
    return stopped === undefined ? comparison.findLoop(process.id) : describeStoppedPoll(process.id, stopped)
  }

  /** A connection that an action has opened may be opened again only by the same choice, which no probe can make. */
  private findLostConnection(process: NodeProcess, comparison: AddressComparison): LostConnection | undefined {
    const lost = comparison.listLostConnections().find(({ own }) => {
      if (own === undefined) return !this.hasActedSince(-Infinity)
      if (own.isOpenedByAction || own.attemptsMs.at(-1)! >= this.probedAtMs) return false
      const { atMs = -Infinity, isByClient = false } = own.ended ?? {}
      return !this.hasActedSince(isByClient ? atMs - AFTER_ACTION_MS : atMs)
    })
    return lost === undefined || this.hasFallback(process, comparison) ? undefined : lost
  }

  /** Finds a silent poll that no action can have stopped, and that nothing has replaced. */
  private findPoll(
    process: NodeProcess,
    comparison: AddressComparison,
    minPolls: number,
    isSilent: (poll: UsualPoll) => boolean,
  ): UsualPoll | undefined {
    const silent = comparison.listUsualPolls(minPolls).find((poll) => {
      if (!isSilent(poll) || this.hasActedSince(poll.own?.pollsMs.at(-1) ?? -Infinity)) return false
      return !comparison.hasMoved(poll, comparison.measureSilenceMs(poll, this.calmAtMs))
    })
    if (silent === undefined) return undefined
    return comparison.countNewConnections() > 0 || this.hasFallback(process, comparison) ? undefined : silent
  }

  /** Whether the run must continue until the poll's next request. */
  private mayHaveStopped(poll: UsualPoll, comparison: AddressComparison): boolean {
    const { own, periodMs } = poll
    if (periodMs > this.maxPollMs) return false
    if (comparison.measureSilenceMs(poll, this.calmAtMs) > JITTER_FACTOR * periodMs) return true
    const pollsSinceFaults = countAfter(own?.pollsMs ?? [], this.calmAtMs)
    if (own?.hasFailed === true) return pollsSinceFaults < MIN_POLLS
    return pollsSinceFaults === 0 && (this.baseline.idleEventsPerSecond * periodMs) / 1000 <= MAX_CONFIRMING_EVENTS
  }

  private hasFallback(process: NodeProcess, comparison: AddressComparison): boolean {
    const unusual = process.listTimers().filter((timer) => this.baseline.timers.isUnusual(process.role.name, timer))
    const slowMs = unusual.map(({ lengthMs }) => lengthMs).filter((lengthMs) => lengthMs >= PERIOD_MS / MIN_POLLS)
    return comparison.hasFallback(this.calmAtMs, Math.max(0, ...slowMs))
  }

  /** An action may end a poll or a connection, and a fault may have changed what it did. */
  private hasActedSince(sinceMs: Millis): boolean {
    return [...this.state.actions.values()].some(({ id, startMs }) => startMs > sinceMs && !this.probes.includes(id))
  }

  /** Has each node perform each of its actions once, to find out whether it connects on demand. */
  private probe(processes: readonly NodeProcess[]): void {
    this.probedAtMs = this.world.nowMs
    this.probes = processes.flatMap((process) =>
      this.actingAgain.begin(process, Object.keys(process.role.actions ?? {})),
    )
  }
}

/** Adds the role to a finding's fingerprint, because the same symptom in another role has another cause. */
function withKind(finding: Finding, { role }: NodeProcess): Finding {
  return { ...finding, kind: `${role.name}, ${finding.kind ?? finding.shape}` }
}
