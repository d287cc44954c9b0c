import type { DatabaseFault, DatabaseFaultKind } from './faults/database-faults.ts'
import type { Fault } from './faults/faults.ts'
import type { Millis, NodeId } from './machine/machine.ts'
import { cameAbout, Moments, sendOf } from './faults/moments.ts'
import type { SimulatedNode } from './node/node.ts'
import { rejectUnknownNodes } from './faults/unknown-nodes.ts'
import { Kind } from './events/trace.ts'
import { DownLimiter, type ProcessStatus } from './faults/down-limit.ts'
import { isTabFault } from './faults/tab-faults.ts'
import { Tabs } from './process/tabs.ts'
import { FaultApplier } from './fault-applier.ts'
import type { FaultHost } from './fault-host.ts'
import { AimedFaults } from './traffic/aimed-faults.ts'
import { HeldRequests } from './traffic/held-requests.ts'
import type { Step } from './traffic/step.ts'

/** The delay before a node that is down restarts in the recovery phase. */
const RECOVERY_RESTART_MS = 20

/** Executes the fault plan: starts and ends each fault on schedule, and begins the recovery phase. */
export class FaultDriver {
  readonly tabs: Tabs
  private readonly host: FaultHost
  readonly plan: readonly Fault[]
  readonly calmAtMs: Millis
  private readonly active = new Set<Fault>()
  private readonly applier: FaultApplier
  private readonly moments: Moments
  private readonly aimed: AimedFaults
  private readonly heldRequests = new HeldRequests()
  /** The step of each aimed fault that is about to begin. */
  private readonly struckSteps = new Map<Fault, Step>()
  private readonly limiter: DownLimiter | undefined
  /** The triggered faults that have fired, with their actual times and nodes. */
  readonly cameAbout: Fault[] = []
  private nextInjected = 1_000_000
  /** Whether other runs can have this node. A fault that names such a node is skipped rather than rejected. */
  private isElsewhere: (id: NodeId) => boolean = (id) => this.isSpawned(id)

  constructor(host: FaultHost, plan: readonly Fault[], calmAtMs: Millis | undefined) {
    this.host = host
    this.tabs = new Tabs(host)
    this.plan = plan
    this.calmAtMs = calmAtMs ?? Infinity
    this.applier = new FaultApplier(host, this.tabs, this.active, this.calmAtMs)
    this.moments = new Moments(plan)
    this.aimed = new AimedFaults(plan)
    for (const fault of plan) if ('message' in fault) host.network.target(fault)
    const { protocol, downLimit } = host.options
    this.limiter = downLimit && new DownLimiter(downLimit, this.statusOf.bind(this))
    // Sends are far more frequent than notes, so they are followed only if the plan waits for one.
    const awaitsSends = Object.keys(protocol).some((type) => this.moments.awaits(sendOf(type)))
    if (awaitsSends) host.delivery.onSend = this.sent.bind(this)
  }

  get hasActiveFault(): boolean {
    return this.active.size > 0
  }

  private sent(node: SimulatedNode, type: string): void {
    this.noted(node, sendOf(type))
  }

  private statusOf(id: NodeId): ProcessStatus {
    const { up, incarnation, armedCrash, deploy, diskErrorRate, diskFull } = this.host.find(id)!
    const mayStop = armedCrash !== undefined || deploy !== undefined || diskErrorRate > 0 || diskFull
    return { staysUp: up && !mayStop, starts: incarnation }
  }

  /** Throws if the plan names a node that exists neither in this run nor in other runs of the scenario. */
  rejectUnknownNodes(isElsewhere: (id: NodeId) => boolean): void {
    this.isElsewhere = isElsewhere
    for (const fault of this.plan) this.validateNodes(fault)
  }

  private validateNodes(fault: Fault): void {
    rejectUnknownNodes(fault, this.host.nodes, (id) => this.host.find(id) !== undefined || this.isElsewhere(id))
  }

  /** Whether a `spawn` fault in the plan creates this node. */
  private isSpawned(id: NodeId): boolean {
    const { spawn } = this.host.options
    return this.plan.some((fault) => fault.kind === 'spawn' && spawn?.(fault.index)?.id === id)
  }

  /** Call before the nodes are created, so that their first handlers already see a small disk. */
  scheduleCapacities(): void {
    this.scheduleEach(this.plan.filter(({ kind }) => kind === 'small-disk'))
  }

  schedule(): void {
    this.scheduleEach(this.plan.filter(({ kind }) => kind !== 'small-disk'))
    this.host.queue.reserveForLateFaults()
    if (this.calmAtMs < Infinity) this.host.queue.pushCalm(Math.round(this.calmAtMs * 1000))
  }

  /** Schedules a future fault that has no trigger. The run is the same as if the plan had listed it last. */
  extendPlan(fault: Fault): void {
    this.host.queue.pushLateFault(Math.round(fault.atMs * 1000), fault)
  }

  private scheduleEach(faults: readonly Fault[]): void {
    const { queue } = this.host
    for (const fault of faults) {
      if ('message' in fault || fault.kind === 'choice' || (fault.when?.occurrence ?? fault.aim) !== undefined) continue
      queue.pushFault(Math.round(fault.atMs * 1000), fault)
    }
  }

  /**
   * Schedules the faults that a trace note triggers. They start at least a microsecond later, after the handler has
   * finished, so that replacing the trigger with that fixed time reproduces the run.
   */
  noted(node: SimulatedNode, note: string): void {
    this.limiter?.noted(node.id, note)
    for (const fault of this.moments.noted(node.id, note)) {
      const atUs = this.host.nowUs + Math.max(1, Math.round(fault.atMs * 1000))
      if (atUs >= this.calmAtMs * 1000) continue
      const plain = cameAbout(fault, node.id, atUs / 1000)
      this.cameAbout.push(plain)
      this.host.queue.pushFault(atUs, plain)
    }
  }

  /** Starts the faults that are aimed at this step, and ends the delays that have waited for it. */
  reached(step: Step): void {
    for (const { held, behind } of this.heldRequests.reached(step)) this.host.kernels.connections.release(held, behind)
    for (const { fault, pinned, isImmediate } of this.aimed.reached(step, this.host.nowUs)) {
      if (fault.atMs >= this.calmAtMs) continue
      this.cameAbout.push(pinned)
      this.struckSteps.set(fault, step)
      if (isImmediate) this.begin(fault)
      else this.host.queue.pushFault(Math.round(fault.atMs * 1000), fault)
    }
  }

  /** The faults that have begun and not ended. */
  listActive(): Iterable<Fault> {
    return this.active
  }

  inject(fault: Omit<Fault, 'id' | 'atMs'>): void {
    this.begin({ ...fault, id: this.nextInjected++, atMs: this.host.nowUs / 1000 } as Fault)
  }

  /** Handles a `fault` event. */
  begin(planned: Fault): void {
    const fault = planned.when === undefined ? planned : this.resolveTarget(planned)
    if (fault === undefined) return
    this.validateNodes(fault)
    const node = 'node' in fault ? this.host.find(fault.node) : undefined
    if ('node' in fault && node === undefined) return
    if (this.limiter?.admits(fault) === false) return
    if (isTabFault(fault) && !this.tabs.admits(fault, node!)) return
    this.host.record(Kind.fault, node, undefined, fault.kind, 0, fault.id, 0, fault, { fault: fault.id })
    if ('forMs' in fault) {
      this.active.add(fault)
      this.scheduleEnd(fault)
    }
    const step = this.struckSteps.get(fault)
    for (const observer of this.host.traffic?.observers ?? []) observer.faultBegan?.(fault, step)
    if (step !== undefined) this.heldRequests.hold(fault, step)
    this.applier.apply(fault, node!, true, step)
  }

  private resolveTarget(fault: Fault): Fault | undefined {
    const target = this.moments.target(fault)
    if (target === undefined) return undefined
    const plain = cameAbout(fault, target, this.host.nowUs / 1000)
    this.cameAbout.push(plain)
    return plain
  }

  /** Handles a `heal` event. */
  end(fault: Fault): void {
    if (!this.active.delete(fault)) return
    const node = 'node' in fault ? this.host.find(fault.node) : undefined
    this.host.record(Kind.heal, node, undefined, fault.kind, 0, fault.id, 0, fault, { fault: fault.id })
    this.applier.apply(fault, node!, false)
  }

  cameUp(node: SimulatedNode): void {
    this.applier.cameUp(node)
  }

  take(kind: DatabaseFaultKind, database: NodeId, client: NodeId): DatabaseFault | undefined {
    return this.applier.take(kind, database, client)
  }

  /** Ends all partitions. */
  mendLinks(): void {
    for (const fault of this.applier.cuts.keys()) this.end(fault)
  }

  /** Begins the recovery phase: ends temporary faults and restarts the nodes that are not permanently lost. */
  calmDown(): void {
    this.host.calm = true
    this.host.network.stopOrdering()
    this.host.record(Kind.calm, undefined, undefined, 'calm', 0, 0, 0)
    for (const fault of this.active) if (fault.forGood !== true) this.end(fault)
    for (const node of this.host.nodes) {
      node.armedCrash = undefined
      node.recoveryCrashes = 0
      if (node.up || node.ended || node.lost) continue
      this.host.processes.startIn(node, RECOVERY_RESTART_MS, { cause: -1 - node.index, disk: 'kept' })
    }
  }

  private scheduleEnd(fault: Fault & { readonly forMs: Millis }): void {
    if (fault.forGood === true || fault.forMs === Infinity) return
    this.host.queue.pushHeal(this.host.nowUs + Math.round(fault.forMs * 1000), fault)
  }
}
