import type { Millis } from '../../sim/machine/machine.ts'
import type { World } from '../../sim/world.ts'
import { hasActions } from '../definition.ts'
import type { NodeProcess, RunState } from '../run/process.ts'
import type { ActingAgain } from './acting-again.ts'
import type { ConnectionLog } from '../run/connection-log.ts'
import type { UsageByRole } from './quiet-run.ts'
import {
  countPatientPolls,
  describeSymptom,
  findLastingSymptom,
  findSymptom,
  hasFallenBack,
  mayBeLooping,
  PERIOD_MS,
  type Symptom,
} from './connections.ts'
import type { Finding } from './finding.ts'

/** Attempts within this time keep the run going. */
const RECENT_MS = 1000
/** A client gets this long to reconnect by itself before it is given further actions. */
const PROBE_AFTER_MS = 30_000

/** Checks that clients neither loop, leak connections nor stay away after the faults. */
export class ConnectionRecovery {
  private readonly actingAgain: ActingAgain
  private readonly state: RunState
  private readonly world: World
  private readonly idleUsage: UsageByRole
  private readonly log: ConnectionLog
  private probedAtMs = Infinity

  constructor(state: RunState, world: World, idleUsage: UsageByRole, actingAgain: ActingAgain) {
    this.actingAgain = actingAgain
    this.state = state
    this.world = world
    this.idleUsage = idleUsage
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
  judge(withoutFaults: UsageByRole): Finding | undefined {
    const { periodMs } = this
    for (const process of this.state.processes.values()) {
      const usage = this.log.measure(process.id, periodMs)
      const usual = withoutFaults.get(process.role.name) ?? []
      const symptom = this.unlessOnDemand(process, findSymptom(usage, usual, periodMs))
      if (symptom !== undefined) return describeSymptom(symptom, process.id, usage, usual, periodMs)
    }
    return undefined
  }

  /** Sentences about the nodes that are offline, which explain other violations. */
  describeDisconnected(): readonly string[] {
    const offline = [...this.state.processes.values()].filter((process) => this.suspect(process) === 'disconnected')
    return offline.map(({ id }) => `${id} has no connection at the end, although it has one without faults.`)
  }

  private get recoveryMs(): Millis {
    return this.world.nowMs - this.world.options.calmAtMs!
  }

  private suspect(process: NodeProcess): Symptom | undefined {
    const usual = this.idleUsage.get(process.role.name) ?? []
    const usage = this.log.measure(process.id, this.periodMs)
    const recent = this.log.measure(process.id, RECENT_MS)
    const polls = hasFallenBack(usage, usual) ? countPatientPolls(recent, RECENT_MS) : 0
    if (mayBeLooping(recent.attempts - polls, RECENT_MS, usual)) return 'loops'
    return this.unlessOnDemand(process, findLastingSymptom(usage, usual))
  }

  private unlessOnDemand({ id }: NodeProcess, symptom: Symptom | undefined): Symptom | undefined {
    const connectsOnDemand = this.log.lastConnectedMs(id) >= this.probedAtMs
    return symptom === 'disconnected' && connectsOnDemand ? undefined : symptom
  }

  /** Has each node perform each of its actions once, to find out whether it connects on demand. */
  private probe(processes: readonly NodeProcess[]): void {
    this.probedAtMs = this.world.nowMs
    for (const process of processes) this.actingAgain.begin(process, Object.keys(process.role.actions ?? {}))
  }
}
