import { rmSync } from 'node:fs'
import { join } from 'node:path'
import type { ClusterView, NodeView } from '../../checks/property.ts'
import type { Address, Millis, NodeId } from '../../sim/machine/machine.ts'
import type { NodeSpec } from '../../explore/scenario/scenario.ts'
import { UnavailableError } from '../terminal/unavailable-error.ts'
import { diskFolderOf, writeDisk } from '../../runtime/host/data/disk-image.ts'
import { freePorts } from '../../runtime/net/addresses/free-ports.ts'
import { Client } from './client.ts'
import type { BorrowedBroker } from './rabbitmq/borrowed-broker.ts'
import type { Crash } from './real.ts'
import type { ActiveFault } from './servers/injected-link-faults.ts'
import type { ServerRequest } from './servers/server-messages.ts'
import type { ChaosRecorder } from './recorder.ts'
import { inWords, Server, type ServerEnd } from './servers/server.ts'
import type { SpareProcesses } from './servers/spare-processes.ts'
import type { After, FaultTarget, Storm } from './storm.ts'
import { specsOf, type SystemUnderTest, TIMEOUT_FACTOR } from './system-under-test.ts'
import type { ProcessStatus } from '../../sim/faults/down-limit.ts'

export interface ClusterSetup {
  readonly system: SystemUnderTest
  readonly directory: string
  readonly recorder: ChaosRecorder
  readonly request: Pick<ServerRequest, 'nemesis' | 'strategy' | 'record'>
  readonly processes: SpareProcesses
  /** An external RabbitMQ that replaces the scenario's broker node. */
  readonly broker?: BorrowedBroker | undefined
  readonly after: After
  /** The trace note that a node emits on becoming leader, if the system has one. */
  readonly leads: string | undefined
  /** All notes that the fault model names, whether or not this plan waits for them. */
  readonly awaitedNotes?: readonly string[]
  /** Called when a machine throws, which counts as a violation. */
  readonly onBroken: (id: NodeId, reason: string) => void
  /** Called with how long the host has stalled a server or delayed its start. */
  readonly onLate: (id: NodeId, lateMs: Millis) => void
  /** Called when a problem on the host, not an injected fault, stops a server. */
  readonly onTrouble: (clause: string) => void
  /** Called with an error message when a server's recording stops. */
  readonly onUnrecorded: (sentence: string) => void
}

interface RestartPolicy {
  readonly restartAfterMs: Millis | undefined
  readonly isEmpty: boolean
  readonly again: number
  readonly isLost: boolean
}

/** A server's state across restarts. */
interface Member {
  readonly spec: NodeSpec
  server: Server | undefined
  starts: number
  pastEvents: number
  upgraded: boolean
  /** Whether the server has exited gracefully or is permanently down. */
  isOver: boolean
  /** The reason that the node gave, if it exited gracefully. */
  exitReason: string | undefined
  restartPolicy: RestartPolicy | undefined
}

const RESTART_MS = [30, 150] as const
const READY_WITHIN_MS = 120_000
/** The limit on preloaded spare processes, which bounds their memory use. */
const MAX_SPARES = 10
/** Startup time beyond this counts as a host stall. */
const START_MS = 1_000
const SETTLE_WITHIN_MS = 3_000
const SETTLE_POLL_MS = 50

/** The nodes of one run. Each server has its own process, and clients run in this one. `close` stops them all. */
export class Cluster implements FaultTarget {
  storm: Storm | undefined
  /** Trace notes emitted before fault injection began. */
  private readonly early: { readonly id: NodeId; readonly event: string }[] = []
  private readonly setup: ClusterSetup
  private readonly members = new Map<NodeId, Member>()
  private readonly clients = new Map<NodeId, Client>()
  private peers: Readonly<Record<NodeId, Address>> = {}
  private isClosing = false
  private refusal: ((error: Error) => void) | undefined
  private late: NodeJS.Timeout | undefined

  constructor(setup: ClusterSetup) {
    this.setup = setup
    for (const spec of setup.system.nodes) if (spec.role !== 'client' && spec.id !== this.service) this.admit(spec)
  }

  get ids(): readonly NodeId[] {
    return [...(this.service === undefined ? [] : [this.service]), ...this.members.keys(), ...this.clients.keys()]
  }

  get service(): NodeId | undefined {
    return this.setup.broker?.node.node
  }

  get events(): number {
    const ofServers = [...this.members.values()].map(({ pastEvents, server }) => pastEvents + (server?.events ?? 0))
    return [...ofServers, ...[...this.clients.values()].map(({ events }) => events)].reduce((sum, one) => sum + one, 0)
  }

  /** Whether every server is up, except those that are permanently down. */
  get isWhole(): boolean {
    return [...this.members.values()].every(({ isOver, server }) => isOver || server?.isUp === true)
  }

  /** An external service counts as up. A crash leaves a restart policy until the process has started again. */
  statusOf(id: NodeId): ProcessStatus {
    const member = this.members.get(id)
    if (member === undefined) return { staysUp: true, starts: 1 }
    return { staysUp: member.server?.isUp === true && member.restartPolicy === undefined, starts: member.starts }
  }

  /** Starts the servers. Rejects if any of them fails to start. */
  async open(): Promise<void> {
    const all = specsOf(this.setup.system).filter(({ id }) => id !== this.service)
    const ports = await freePorts(all.length)
    this.peers = Object.fromEntries(all.map(({ id }, place) => [id, { host: '127.0.0.1', port: ports[place]! }]))
    await new Promise<void>((resolve, reject) => {
      this.late = setTimeout(
        () => reject(new UnavailableError('The servers took longer than 2 min to start.')),
        READY_WITHIN_MS,
      )
      this.refusal = (error) => {
        clearTimeout(this.late)
        reject(error)
      }
      for (const member of this.members.values()) {
        this.start(member, () => {
          if (![...this.members.values()].every(({ server }) => server?.isUp === true)) return
          clearTimeout(this.late)
          resolve()
        })
      }
    })
    this.refusal = undefined
    this.setup.processes.keep(Math.min(MAX_SPARES, 2 * this.members.size))
  }

  /** Waits briefly for a leader, if the system has one, so that faults hit a working cluster. */
  async settle(signal: AbortSignal): Promise<void> {
    const { leads } = this.setup
    if (leads === undefined) return
    for (let waited = 0; waited < SETTLE_WITHIN_MS && !signal.aborted; waited += SETTLE_POLL_MS) {
      if (this.early.some(({ event }) => event === leads)) return
      await new Promise((resolve) => setTimeout(resolve, SETTLE_POLL_MS))
    }
  }

  /** Forwards all past and future trace notes to the fault injector. */
  expose(storm: Storm): void {
    this.storm = storm
    for (const { id, event } of this.early) storm.noted(id, event)
  }

  async startClients(): Promise<void> {
    const { nodes } = this.setup.system
    await Promise.all(nodes.filter(({ role }) => role === 'client').map((spec) => this.startClient(spec)))
  }

  /** Stops the clients so that the servers can settle. */
  async stopClients(): Promise<void> {
    await Promise.all([...this.clients.values()].map((client) => client.kill()))
  }

  /** Returns a snapshot of all nodes and their states. */
  async look(nowMs: Millis): Promise<ClusterView> {
    const servers = [...this.members.values()].map(async ({ spec, server, starts, exitReason }) => {
      const { id, role } = spec
      return { id, role, up: server?.isUp === true, incarnation: starts, state: await server?.state(), exitReason }
    })
    const clients = [...this.clients.values()].map(({ spec: { id, role }, isUp, state }) => {
      return { id, role, up: isUp, incarnation: 1, state }
    })
    const nodes: readonly NodeView[] = [...(await Promise.all(servers)), ...clients]
    return { nowMs, nodes, node: (id) => nodes.find((one) => one.id === id) }
  }

  async close(): Promise<void> {
    this.isClosing = true
    clearTimeout(this.late)
    await this.stopClients()
    await Promise.all([...this.members.values()].map(({ server }) => server?.stop()))
  }

  // ── Fault injection ──────────────────────────────────────────────────────────────────────────────────────────

  readonly isServer = (id: NodeId): boolean => this.members.has(id)

  readonly setActiveFaults = (active: readonly ActiveFault[]): void => {
    const halted = this.haltedPids()
    for (const { server } of this.members.values()) server?.setActiveFaults(active, halted)
    for (const client of this.clients.values()) client.setActiveFaults(active)
  }

  readonly crash = (fault: Crash): boolean => {
    const client = this.clients.get(fault.node)
    if (client !== undefined) return this.crashClient(client, fault)
    const member = this.members.get(fault.node)
    if (member === undefined) return false
    const { restartAfterMs, disk } = fault
    install(member, fault)
    member.restartPolicy = {
      restartAfterMs,
      isEmpty: disk === 'empty',
      again: fault.kind === 'crash-in-recovery' ? fault.times : 0,
      isLost: fault.forGood === true,
    }
    member.isOver ||= fault.forGood === true
    if (member.server === undefined) return false
    member.server.kill()
    return true
  }

  readonly deploy: FaultTarget['deploy'] = (fault) => {
    const { node, graceMs, restartAfterMs = 0, disk, forGood = false } = fault
    const member = this.members.get(node)
    if (member !== undefined) install(member, fault)
    if (member?.server === undefined || !this.statusOf(node).staysUp) return false
    member.restartPolicy = { restartAfterMs, isEmpty: disk === 'empty', again: 0, isLost: forGood }
    member.isOver ||= forGood
    // The machines' own timeouts are longer by the same factor.
    void member.server.terminate(graceMs * TIMEOUT_FACTOR)
    return true
  }

  readonly halt = (id: NodeId, isHalted: boolean): void => {
    this.members.get(id)?.server?.halt(isHalted)
  }

  readonly reset = (from: NodeId, to: readonly NodeId[]): void => {
    this.clients.get(from)?.reset(to)
    this.members.get(from)?.server?.tell({ kind: 'reset', peers: to })
  }

  readonly restartService = (): boolean => this.setup.broker?.restart() === true

  readonly spawn = (index: number): void => {
    const spec = this.setup.system.late.get(index)
    if (spec === undefined || this.clients.has(spec.id) || this.members.has(spec.id)) return
    if (spec.role === 'client') void this.startClient(spec)
    else this.start(this.admit(spec))
  }

  readonly changeMembers = ({ index }: { readonly index: number }): void => {
    for (const spec of this.setup.system.changing.get(index) ?? []) {
      if (!this.members.has(spec.id)) this.start(this.admit(spec))
    }
  }

  readonly calm = (): void => {
    for (const member of this.members.values()) {
      member.restartPolicy = undefined
      if (!member.isOver && member.server === undefined) this.start(member)
    }
    for (const client of this.clients.values()) if (!client.isUp) void client.start()
  }

  // ── Servers and clients ──────────────────────────────────────────────────────────────────────────────────────

  private admit(spec: NodeSpec): Member {
    const member = {
      server: undefined,
      starts: 0,
      pastEvents: 0,
      upgraded: false,
      isOver: false,
      exitReason: undefined,
    }
    this.members.set(spec.id, { spec, ...member, restartPolicy: undefined })
    return this.members.get(spec.id)!
  }

  private start(member: Member, onUp?: () => void): void {
    const {
      request,
      system: { plan },
    } = this.setup
    const { id, disk = new Map() } = member.spec
    if (member.starts === 0) writeDisk(this.folderOf(id), disk)
    const startedMs = performance.now()
    const server = new Server(
      this.setup.processes.take(),
      {
        ...request,
        seed: plan.seed,
        settings: plan.settings,
        self: id,
        peers: this.peers,
        dataDirectory: this.folderOf(id),
        incarnation: ++member.starts,
        upgraded: member.upgraded,
        notes: this.notes,
        broker: this.setup.broker?.node,
      },
      {
        declared: (declared) => this.setup.broker?.declared(declared),
        up: () => {
          this.setup.onLate(id, performance.now() - startedMs - START_MS)
          if ((member.restartPolicy?.again ?? 0) > 0) server.kill()
          onUp?.()
        },
        noted: (event) => this.noted(id, event),
        late: (lateMs) => {
          if (this.storm?.isHalted(id) !== true) this.setup.onLate(id, lateMs)
        },
        unrecorded: this.setup.onUnrecorded,
        ended: (end) => this.ended(member, server, end),
      },
    )
    member.server = server
    server.setActiveFaults(this.storm?.activeFaults() ?? [], this.haltedPids())
    if (this.storm?.isHalted(id) === true) server.halt(true)
  }

  private noted(id: NodeId, event: string): void {
    if (this.storm === undefined) this.early.push({ id, event })
    else this.storm.noted(id, event)
  }

  private get notes(): readonly string[] {
    const { system, leads, awaitedNotes = [] } = this.setup
    const awaited = system.plan.faults.flatMap(({ when }) => (when === undefined ? [] : [when.note]))
    return [...new Set([...awaited, ...awaitedNotes, ...(leads === undefined ? [] : [leads])])]
  }

  private ended(member: Member, server: Server, end: ServerEnd): void {
    member.server = undefined
    member.pastEvents += server.events
    if (this.isClosing) return
    const { id } = member.spec
    if (this.refusal !== undefined) {
      this.refusal(new UnavailableError(`${inWords(id, end)}.`))
      return
    }
    if (end.kind === 'ended' && end.how === 'exit') {
      member.isOver = true
      member.exitReason = end.reason
    }
    if (end.kind === 'ended' && end.diskFailed)
      this.setup.onTrouble(`${id} hit a disk error that was not injected: ${end.reason}`)
    if (end.kind === 'ended' && end.how === 'failed' && end.error !== 'DiskError') this.setup.onBroken(id, end.reason)
    this.restart(member)
  }

  private restart(member: Member): void {
    if (member.isOver) return
    const { restartPolicy } = member
    const [minMs, maxMs] = RESTART_MS
    let waitMs: Millis | undefined = (minMs + maxMs) / 2
    if (restartPolicy !== undefined) {
      waitMs = restartPolicy.restartAfterMs
      if (restartPolicy.isEmpty) rmSync(diskFolderOf(this.folderOf(member.spec.id)), { recursive: true, force: true })
      member.restartPolicy =
        restartPolicy.again > 0 ? { ...restartPolicy, again: restartPolicy.again - 1, isEmpty: false } : undefined
    }
    if (waitMs === undefined) return
    this.setup.after(waitMs, () => {
      if (member.server === undefined && !member.isOver && !this.isClosing) this.start(member)
    })
  }

  private async startClient(spec: NodeSpec): Promise<void> {
    const { system, recorder } = this.setup
    const { plan, protocol } = system
    const dataDirectory = this.folderOf(spec.id)
    const client = new Client(spec, { plan, protocol, peers: this.peers, dataDirectory, recorder })
    this.clients.set(spec.id, client)
    client.setActiveFaults(this.storm?.activeFaults() ?? [])
    await client.start()
  }

  private crashClient(client: Client, { restartAfterMs, forGood }: Crash): boolean {
    if (!client.isUp) return false
    void client.kill()
    if (forGood !== true && restartAfterMs !== undefined) {
      this.setup.after(restartAfterMs, () => {
        if (!client.isUp && !this.isClosing) void client.start()
      })
    }
    return true
  }

  private haltedPids(): readonly number[] {
    return [...this.members.values()].flatMap(({ spec, server }) =>
      server?.pid !== undefined && this.storm?.isHalted(spec.id) === true ? [server.pid] : [],
    )
  }

  private folderOf(id: NodeId): string {
    return join(this.setup.directory, id)
  }
}

/** Decides which code the member's next process runs. */
function install(member: Member, { upgrade, rollback }: Pick<Crash, 'upgrade' | 'rollback'>): void {
  if (upgrade === true) member.upgraded = true
  else if (rollback === true) member.upgraded = false
}
