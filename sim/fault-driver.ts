import type { DatabaseFault, DatabaseFaultKind } from './faults/database-faults.ts'
import type { Fault, FaultNow } from './faults/faults.ts'
import type { Connections } from './delivery/connections.ts'
import type { Millis, NodeId } from './machine/machine.ts'
import type { EventQueue } from './events/event-queue.ts'
import { draw, mix } from './random/mix.ts'
import { type Cut, type Link, linksCutBy, linksOf, partitionName } from './node/links.ts'
import { cameAbout, Moments, sendOf } from './faults/moments.ts'
import type { Network } from './network/network.ts'
import { onHostOf, type RestartPolicy, type SimulatedNode, type NodeSpec } from './node/node.ts'
import type { StartRequest } from './process/processes.ts'
import { rejectUnknownNodes } from './faults/unknown-nodes.ts'
import { Kind } from './events/trace.ts'
import { type DownLimit, DownLimiter, type ProcessStatus } from './faults/down-limit.ts'
import { isTabFault, type TabFault } from './faults/tab-faults.ts'
import { type TabHost, Tabs } from './process/tabs.ts'

/** The parts of the world that the fault driver uses. */
export interface FaultHost extends TabHost {
  readonly nowUs: number
  readonly seed: number
  calm: boolean
  readonly queue: EventQueue
  readonly nodes: readonly SimulatedNode[]
  readonly network: Network
  readonly streams: { reset(from: SimulatedNode, to: SimulatedNode): boolean; linksChanged(): void }
  readonly kernels: { readonly connections: Pick<Connections, 'reset' | 'dropIdle'> }
  readonly delivery: { unclogged(): void; onSend: ((from: SimulatedNode, type: string) => void) | undefined }
  readonly options: {
    readonly protocol: object
    readonly downLimit?: DownLimit | undefined
    readonly spawn?: (index: number) => NodeSpec
    readonly changeMembers?: (fault: Of<'members'>) => readonly NodeSpec[]
  }
  readonly scheduler: { list(choice: Of<'choice'>): void }
  readonly processes: {
    deploy(node: SimulatedNode, fault: Of<'deploy'>): void
    crash(node: SimulatedNode, power: boolean, reason: string, fault: number | undefined): boolean
    startIn(node: SimulatedNode, afterMs: Millis, request: StartRequest): void
    restartLater(node: SimulatedNode, cause: number, how: RestartPolicy): void
  }
  find(id: NodeId): SimulatedNode | undefined
  spawn(spec: NodeSpec): SimulatedNode
  count(effect: string): void
  record(
    kind: number,
    node: SimulatedNode | undefined,
    peer: undefined,
    label: string,
    labelNumber: number,
    number: number,
    cause: number,
    body?: unknown,
    more?: { fault?: number | undefined },
  ): number
}

type Of<Kind extends Fault['kind']> = Extract<Fault, { readonly kind: Kind }>
type Crash = Of<'kill' | 'power-loss' | 'crash-in-output' | 'crash-in-recovery'>

/** The delay before a node that is down restarts in the recovery phase. */
const RECOVERY_RESTART_MS = 20

/** Executes the fault plan: starts and ends each fault on schedule, and begins the recovery phase. */
export class FaultDriver {
  readonly tabs: Tabs
  private readonly host: FaultHost
  private readonly plan: readonly Fault[]
  private readonly calmAtMs: Millis
  private readonly active = new Set<Fault>()
  /** The links that each active partition has closed, so that healing it reopens exactly those. */
  private readonly cuts = new Map<Cut, readonly Link[]>()
  /** The database faults that have yet to strike, and how many statements each still lets pass. */
  private readonly waiting = new Map<Of<DatabaseFaultKind>, number>()
  private readonly moments: Moments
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
    this.moments = new Moments(plan)
    for (const fault of plan) if ('message' in fault) host.network.target(fault)
    const { protocol, downLimit } = host.options
    this.limiter = downLimit && new DownLimiter(downLimit, this.statusOf.bind(this))
    // Sends are far more frequent than notes, so they are followed only if the plan waits for one.
    const awaitsSends = Object.keys(protocol).some((type) => this.moments.awaits(sendOf(type)))
    if (awaitsSends) host.delivery.onSend = this.sent.bind(this)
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

  schedule(): void {
    const { queue } = this.host
    for (const fault of this.plan) {
      if ('message' in fault || fault.kind === 'choice' || fault.when?.occurrence !== undefined) continue
      queue.pushFault(Math.round(fault.atMs * 1000), fault)
    }
    if (this.calmAtMs < Infinity) queue.pushCalm(Math.round(this.calmAtMs * 1000))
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
    this.apply(fault, node!, true)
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
    this.apply(fault, node!, false)
  }

  /** Applies the active partitions to a node that was added after they began. */
  cameUp(node: SimulatedNode): void {
    for (const [fault, closed] of this.cuts) {
      const own = linksCutBy(fault, this.host.nodes).filter(({ from, to }) => from === node || to === node)
      for (const { from, to } of own) this.host.network.close(from.index, to.index, 1)
      this.cuts.set(fault, [...closed, ...own])
    }
  }

  /** Ends all partitions. */
  mendLinks(): void {
    for (const fault of this.cuts.keys()) this.end(fault)
  }

  /** Begins the recovery phase: ends temporary faults and restarts the nodes that are not permanently lost. */
  calmDown(): void {
    this.host.calm = true
    this.host.record(Kind.calm, undefined, undefined, 'calm', 0, 0, 0)
    for (const fault of this.active) if (fault.forGood !== true) this.end(fault)
    for (const node of this.host.nodes) {
      node.armedCrash = undefined
      node.recoveryCrashes = 0
      if (node.up || node.ended || node.lost) continue
      this.host.processes.startIn(node, RECOVERY_RESTART_MS, { cause: -1 - node.index, disk: 'kept', upgrade: false })
    }
  }

  private scheduleEnd(fault: Fault & { readonly forMs: Millis }): void {
    if (fault.forGood === true || fault.forMs === Infinity) return
    this.host.queue.pushHeal(this.host.nowUs + Math.round(fault.forMs * 1000), fault)
  }

  /** Begins (`on`) or ends a fault. */
  private apply(fault: Fault, node: SimulatedNode, on: boolean): void {
    const { network } = this.host
    const sign = on ? 1 : -1
    switch (fault.kind) {
      case 'loss':
      case 'duplication':
      case 'delay':
      case 'reordering':
      case 'clog':
      case 'slow-link':
      case 'bandwidth':
      case 'corruption':
        if (on) network.begin(fault)
        else {
          network.end(fault)
          if (fault.kind === 'clog') this.host.delivery.unclogged()
        }
        if (fault.kind === 'clog' || fault.kind === 'bandwidth') this.host.streams.linksChanged()
        break
      case 'partition':
      case 'one-way-partition':
        if (on) this.cut(fault)
        else this.healPartition(fault)
        if (fault.kind === 'partition' && fault.rejects === true) this.rejectConnections(fault, on)
        this.host.streams.linksChanged()
        break
      case 'stream-reset':
        this.reset(fault)
        break
      case 'kill':
      case 'power-loss':
        this.crashNow(fault, node)
        break
      case 'crash-in-output':
        node.armedCrash = {
          power: fault.power,
          fault: fault.id,
          restartPolicy: fault,
          writing: fault.writing ?? false,
          recovering: false,
        }
        break
      case 'crash-in-recovery':
        this.crashInRecovery(fault, node)
        break
      case 'pause':
        this.pause(fault, node, on)
        break
      case 'slow-process':
        node.slowByUs = Math.max(0, node.slowByUs + sign * Math.round(fault.byMs * 1000))
        this.countOnce(on, fault)
        break
      case 'spawn':
        this.spawnNode(fault)
        break
      case 'members':
        for (const spec of this.host.options.changeMembers?.(fault) ?? []) this.host.spawn(spec)
        this.host.count('members')
        break
      case 'slow-sync':
        node.slowSyncByUs = Math.max(0, node.slowSyncByUs + sign * Math.round(fault.byMs * 1000))
        break
      case 'disk-error':
      case 'disk-full':
        this.breakDisk(node)
        break
      case 'bit-rot':
        if (node.disk.rot(this.chooser(fault.id))) {
          node.diskHarmed = true
          this.host.count('bit-rot')
        }
        break
      case 'lost-sync':
        node.losesSyncs = this.latestActive('lost-sync', node) !== undefined
        break
      case 'misdirected-write':
        node.disk.misdirectNextWrite()
        break
      case 'clock-skew':
      case 'clock-drift':
      case 'clock-jump':
        this.setClocks(fault, node, on)
        break
      case 'lost-message':
      case 'doubled-message':
      case 'slow-message':
      case 'corrupted-message':
        network.target(fault)
        break
      default:
        if (isTabFault(fault)) this.applyToTab(fault, node, on)
        else this.applyToProgram(fault, node, on)
    }
  }

  private applyToTab(fault: Of<TabFault['kind']>, node: SimulatedNode, on: boolean): void {
    if (fault.kind === 'freeze') {
      if (on) this.tabs.freeze(node)
      return this.pause(fault, node, on)
    }
    this.countOnce(on, fault)
    if (fault.kind !== 'offline') return this.tabs.unload(node, fault, fault.id)
    const cut = { ...fault, kind: 'partition', groups: this.tabs.setOffline(node, on) } as const
    for (const { from, to } of linksCutBy(cut, this.host.nodes))
      this.host.network.close(from.index, to.index, on ? 1 : -1)
    this.rejectConnections(cut, on)
    this.host.streams.linksChanged()
  }

  private applyToProgram(
    fault: Of<'deploy' | 'dns-failure' | 'idle-drop' | 'choice' | DatabaseFaultKind>,
    node: SimulatedNode,
    on: boolean,
  ): void {
    if (fault.kind === 'deploy') this.host.processes.deploy(node, fault)
    else if (fault.kind === 'dns-failure') node.dnsFails = this.latestActive('dns-failure', node) !== undefined
    else if (fault.kind === 'choice') this.host.scheduler.list(fault)
    else if (fault.kind === 'idle-drop') {
      if (on) this.dropIdle(fault)
    } else if (on) this.waiting.set(fault, fault.skip ?? 0)
    else this.waiting.delete(fault)
  }

  /**
   * Called when a database receives a statement that this kind of fault can hit. Returns the fault to inject, if any.
   */
  take(kind: DatabaseFaultKind, database: NodeId, client: NodeId): DatabaseFault | undefined {
    const { host } = this
    const atUs = host.nowUs + 1
    // The effect would start after the fault phase, too late to be healed when the recovery phase begins.
    if (!host.calm && atUs >= this.calmAtMs * 1000) return undefined
    for (const [fault, skip] of this.waiting) {
      if (fault.kind !== kind || fault.node !== database) continue
      if (fault.clientRoles?.includes(host.find(client)!.role) === false) continue
      this.waiting.set(fault, skip - 1)
      if (skip > 0) continue
      this.waiting.delete(fault)
      this.active.delete(fault)
      host.count(kind)
      const effect = processFaultOf(fault, client)
      if (effect !== undefined) host.queue.pushFault(atUs, { ...effect, id: fault.id, atMs: atUs / 1000 } as Fault)
      return fault
    }
    return undefined
  }

  private rejectConnections(fault: Of<'partition'>, on: boolean): void {
    const { nodes, network, kernels } = this.host
    for (const { from, to } of linksCutBy(fault, nodes)) {
      network.rejecting.close(from.index, to.index, on ? 1 : -1)
      if (on) kernels.connections.reset(from, to)
    }
  }

  private dropIdle(fault: Of<'idle-drop'>): void {
    const { nowUs, nodes, kernels, calm } = this.host
    const endUs = Math.min(nowUs + fault.forMs * 1000, calm ? Infinity : this.calmAtMs * 1000)
    for (const { from, to } of linksOf(nodes, fault))
      if (
        kernels.connections.dropIdle(
          from,
          to,
          fault.idleMs * 1000,
          fault.forGood === true ? Infinity : Math.round(endUs),
        )
      )
        this.host.count(fault.kind)
  }

  private setClocks(fault: Of<'clock-skew' | 'clock-drift' | 'clock-jump'>, node: SimulatedNode, on: boolean): void {
    for (const { clock, busyUntilUs } of onHostOf(node, this.host.nodes)) {
      if (fault.kind !== 'clock-drift') clock.shiftWall((on ? 1 : -1) * Math.round(fault.byMs * 1000))
      else clock.setRate(this.latestActive('clock-drift', node)?.rate ?? 1, Math.max(this.host.nowUs, busyUntilUs))
    }
    this.countOnce(on, fault)
  }

  /** The active fault of this kind on the node. If several overlap, the most recently started one applies. */
  private latestActive<Kind extends Fault['kind']>(kind: Kind, node: SimulatedNode): Of<Kind> | undefined {
    let latest: Of<Kind> | undefined
    for (const fault of this.active) {
      if (fault.kind === kind && 'node' in fault && fault.node === node.id) latest = fault as Of<Kind>
    }
    return latest
  }

  private breakDisk(node: SimulatedNode): void {
    const [error, full] = [this.latestActive('disk-error', node), this.latestActive('disk-full', node)]
    node.diskErrorRate = error?.probability ?? 0
    node.diskFull = full !== undefined
    node.restartAfterMs = error?.restartAfterMs ?? full?.restartAfterMs
  }

  private countOnce(on: boolean, fault: Fault): void {
    if (on) this.host.count(fault.kind)
  }

  private crashNow(fault: Crash, node: SimulatedNode): void {
    const power = fault.kind === 'power-loss'
    this.host.processes.restartLater(node, fault.id, fault)
    if (this.host.processes.crash(node, power, power ? 'power loss' : 'killed', fault.id)) this.host.count(fault.kind)
  }

  private crashInRecovery(fault: Of<'crash-in-recovery'>, node: SimulatedNode): void {
    this.host.processes.restartLater(node, fault.id, fault)
    node.recoveryCrashes = fault.times
    this.host.processes.crash(node, fault.power, fault.power ? 'power loss' : 'killed', fault.id)
  }

  private pause(fault: Of<'pause' | 'freeze'>, node: SimulatedNode, on: boolean): void {
    const isBusy = this.latestActive('pause', node) !== undefined
    node.isOnlyFrozen = !isBusy && this.latestActive('freeze', node) !== undefined
    node.paused = isBusy || node.isOnlyFrozen
    this.host.streams.linksChanged()
    if (on) this.host.count(fault.kind)
    else this.host.queue.pushResume(this.host.nowUs, node, fault.kind === 'pause' && fault.timersLast === true)
  }

  private cut(fault: Cut): void {
    const { nodes } = this.host
    const cuts = linksCutBy(fault, nodes)
    for (const { from, to } of cuts) this.host.network.close(from.index, to.index, 1)
    this.cuts.set(fault, cuts)
    if (cuts.length > 0) this.host.count(fault.kind === 'partition' ? partitionName(nodes, fault.groups) : fault.kind)
  }

  private healPartition(fault: Cut): void {
    for (const { from, to } of this.cuts.get(fault) ?? []) this.host.network.close(from.index, to.index, -1)
    this.cuts.delete(fault)
  }

  private reset(fault: Of<'stream-reset'>): void {
    const { streams, kernels } = this.host
    for (const { from, to } of linksOf(this.host.nodes, fault)) {
      if (streams.reset(from, to)) this.host.count(fault.kind)
      if (kernels.connections.reset(from, to)) this.host.count(fault.kind)
    }
  }

  private spawnNode(fault: Of<'spawn'>): void {
    const spec = this.host.options.spawn?.(fault.index)
    if (spec === undefined || this.host.find(spec.id) !== undefined) return
    this.host.spawn(spec)
    this.host.count('spawn')
  }

  private chooser(fault: number): (count: number) => number {
    let drawn = 0
    return (count) => draw(mix(this.host.seed, fault), drawn++) % count
  }
}

/** What a database fault does to a process. The database's node implements the other kinds itself. */
function processFaultOf(fault: DatabaseFault, client: NodeId): FaultNow | undefined {
  if (fault.kind === 'holder-kill') return { kind: 'kill', node: client, restartAfterMs: fault.restartAfterMs }
  if (fault.kind === 'holder-pause') return { kind: 'pause', node: client, forMs: fault.byMs }
  if (fault.kind !== 'database-restart') return undefined
  return { kind: fault.power === true ? 'power-loss' : 'kill', node: fault.node, restartAfterMs: fault.restartAfterMs }
}
