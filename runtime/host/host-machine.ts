import { randomInt } from 'node:crypto'
import type { Address, AnyMachine, HistoryRecorder, NodeId, PlainData, Tagged } from '../../sim/machine/machine.ts'
import type { Protocol } from '../../sim/machine/protocol.ts'
import { AddressBook } from '../net/addresses/address-book.ts'
import { Links, type Listening } from '../net/links.ts'
import { MessageTypes } from '../net/message-types.ts'
import type { StreamTransport } from '../net/streams/stream-transport.ts'
import { type DataLock, lockDataDirectory } from './data/data-lock.ts'
import type { DiskFaults } from '../disk/disk-faults.ts'
import { diskFolderOf, protectDataDirectory, settleFileNames, writeDisk } from './data/disk-image.ts'
import { Drops } from '../log/drops.ts'
import { Host, type HostEnd } from './incarnation/host.ts'
import type { InputTap } from './incarnation/input-tap.ts'
import { defaultLimits, type HostLimits } from '../net/limits.ts'
import type { LinkFaults } from '../net/link-faults.ts'
import { silentLog, type Log } from '../log/log.ts'
import type { PeerServices } from './services.ts'
import { type MutualTlsOptions, mutualTls } from '../tls/node-transport.ts'
import { formatAddress } from '../net/addresses/address-text.ts'
import { isLoopback } from '../net/addresses/loopback.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { makePrivateFolder } from '../disk/make-folder.ts'
import { ClusterIdentity, type ClusterOptions, labelAtStart } from './cluster-identity.ts'
import { labelFileOf, readLabel, writeLabel } from './data/cluster-files.ts'
import type { ClusterGate, ClusterLabel } from '../net/cluster-label.ts'
import { Outgoing } from '../net/outgoing.ts'

export interface HostOptions {
  readonly self: NodeId
  /** Called once, for this incarnation. */
  readonly machine: () => AnyMachine
  readonly protocol: Protocol
  /** The addresses of the cluster's nodes. This node may be included. */
  readonly peers?: Readonly<Record<NodeId, Address>>
  /**
   * Derives an address from a node's id, such as a URL. Called when the machine introduces a peer without an address.
   */
  readonly placeOf?: (peer: NodeId) => Address | undefined
  /** The addresses to listen on. Default: this node's entry in `peers`, or a free loopback port. */
  readonly listen?: readonly Address[]
  /** The node's own directory, which holds its files and a lock. */
  readonly dataDirectory: string
  /** The initial files, used only if the node has no disk yet. */
  readonly firstDisk?: ReadonlyMap<string, Uint8Array>
  /** The seed for this process's random numbers. Default: a new one at each start. */
  readonly seed?: number
  readonly limits?: Partial<HostLimits>
  /** Records the operations of a client machine. */
  readonly history?: HistoryRecorder
  /** Peers that live in this process, by name. */
  readonly services?: PeerServices
  /** Without a log, refused messages and failures are process warnings, which Node prints on standard error. */
  readonly log?: Log
  /** Called whenever the machine calls `ctx.note`. */
  readonly onNote?: (event: string, detail: PlainData) => void
  readonly linkFaults?: LinkFaults
  readonly diskFaults?: DiskFaults
  readonly tap?: InputTap
  /** The transport for streams. Default: plain TCP. */
  readonly streams?: StreamTransport
  /** Encrypts all traffic between nodes and rejects peers that do not have the cluster key. */
  readonly tls?: MutualTlsOptions
  /** Allows listening beyond loopback without TLS. Anyone who reaches the node can then read and change its data. */
  readonly insecure?: boolean | undefined
  /** Answers the UDP datagram `PING` with `OK`, for outside health checks. With `tls` a node has no UDP socket. */
  readonly answersPing?: boolean
  /** Gives the cluster an id, and refuses data and peers of other clusters. */
  readonly cluster?: ClusterOptions
  /** For a client: decides which cluster's nodes it connects to. Default: any. */
  readonly clientOf?: ClusterGate | undefined
}

/** A machine that runs in this process. */
export interface HostedMachine {
  readonly self: NodeId
  readonly seed: number
  /** The bound addresses. */
  readonly listening: Listening
  /** Resolves when the node has stopped for any reason and released its resources. Never rejects. */
  readonly ended: Promise<HostEnd>
  /**
   * Stops gracefully: lets requests finish, waits for the `ctx.exit` of a machine that has `onStop`, flushes output,
   * syncs the disk, closes connections and releases the lock. After `limits.stopMs`, the node is killed.
   */
  stop(): Promise<HostEnd>
  /** Stops as if killed. Output that waits for a sync is lost. */
  kill(): Promise<HostEnd>
  /** Returns the machine's state. Do not modify it. */
  state(): unknown
  /** Adds a peer, like `ctx.introduce`. Without an address, `placeOf` derives one. */
  introduce(peer: NodeId, address?: Address): void
  /**
   * Delivers a message from an in-process peer. One that the protocol refuses is dropped, as a peer's is. Returns false
   * if the node has stopped.
   */
  deliver(from: NodeId, message: Tagged): boolean
  /** Breaks the stream to a peer, if it is up. */
  resetStream(peer: NodeId): boolean
  /** True while the node accepts events. */
  readonly isRunning: boolean
  /** Counters since the node started. */
  readonly figures: HostFigures
  /** Called with the duration of each sync, in milliseconds. */
  onSynced: ((milliseconds: number) => void) | undefined
}

export interface HostFigures {
  readonly events: number
  readonly syncs: number
  readonly syncMs: number
  readonly handlerMs: number
  /** The longest handler so far, except for `start`, which reads the node's data. */
  readonly longestHandlerMs: number
  readonly waiting: number
  readonly connections: number
  readonly drops: ReadonlyMap<string, number>
  /** How often the machine noted each event. */
  readonly notes: ReadonlyMap<string, number>
  readonly datagrams: { readonly sent: TrafficFigures; readonly received: TrafficFigures }
  readonly streams: { readonly sent: TrafficFigures; readonly received: TrafficFigures }
}

export interface TrafficFigures {
  readonly messages: number
  readonly bytes: number
  readonly datagrams?: number
}

/** The maximum number of distinct notes counted. Further ones count as `other`. */
const MAX_NOTES = 256
/** The share of `stopMs` for finishing requests. The rest is for the machine's `onStop`, its output and its last sync. */
const DRAINING_SHARE = 0.4
const AGREE_EVERY_MS = 250
const LOOPBACK: Address = { host: '127.0.0.1', port: 0 }

/**
 * Runs a machine with real sockets, timers and files. Rejects, leaving nothing open, if the data directory is in use, an
 * address cannot be bound, or the node would listen beyond loopback without TLS.
 */
export async function hostMachine(options: HostOptions): Promise<HostedMachine> {
  refuseExposure(options)
  const node = await newNode(await withTls(options))
  try {
    await node.open()
    return node
  } catch (error) {
    await node.kill()
    throw error
  }
}

function listenAddressesOf({ listen, peers = {}, self }: HostOptions): readonly Address[] {
  return listen ?? [peers[self] ?? LOOPBACK]
}

/** Throws if other hosts could reach the node without proving who they are. */
export function refuseExposure(options: HostOptions): void {
  const { self, tls, streams, insecure } = options
  const exposed = listenAddressesOf(options).filter((address) => !isLoopback(address))
  if (exposed.length === 0 || tls !== undefined || streams?.peerAt !== undefined || insecure === true) return
  throw new UsageError(
    'no-tls',
    `${self} would listen at ${exposed.map(formatAddress).join(', ')} without TLS, where anyone could read and change its data. ` +
      'Set the cluster up with --tls, or give a standalone node --key. On a network that you trust, pass --insecure. ' +
      'The options of hostMachine are tls and insecure.',
  )
}

async function withTls(options: HostOptions): Promise<HostOptions> {
  const { self, tls, streams, log } = options
  if (tls === undefined) return options
  if (streams !== undefined) {
    throw new TypeError('hostMachine accepts either tls or streams. To combine them, build streams on mutualTls().')
  }

  return { ...options, streams: await mutualTls(self, tls, log) }
}

async function newNode(options: HostOptions): Promise<HostedNode> {
  protectDataDirectory(options.dataDirectory)
  let node: HostedNode | undefined
  const lock = await lockDataDirectory(options.dataDirectory, {
    onWait: (sentence) => options.log?.info({ node: options.self }, sentence),
    onLost: (error) => node?.lose(error),
  })
  try {
    const label = labelData(options)
    makePrivateFolder(diskFolderOf(options.dataDirectory))
    if (options.firstDisk !== undefined) writeDisk(options.dataDirectory, options.firstDisk)
    node = new HostedNode(options, lock, label)
    return node
  } catch (error) {
    lock.unlock()
    throw error
  }
}

function labelData({ dataDirectory, cluster }: HostOptions): ClusterLabel | undefined {
  if (cluster === undefined) return undefined
  const label = labelAtStart(dataDirectory, cluster)
  const file = labelFileOf(dataDirectory)
  if (readLabel(file)?.status !== label.status) writeLabel(file, label)
  return label
}

class HostedNode implements HostedMachine {
  readonly self: NodeId
  readonly seed: number
  readonly ended: Promise<HostEnd>
  listening: Listening = { datagrams: [], streams: [] }
  private readonly options: HostOptions
  private readonly limits: HostLimits
  private readonly log: Log
  private readonly drops: Drops
  private readonly book: AddressBook
  private readonly host: Host
  private readonly links: Links
  private readonly lock: DataLock
  private readonly identity: ClusterIdentity | undefined
  private agreeing: NodeJS.Timeout | undefined
  private readonly notes = new Map<string, number>()
  private resolveEnded!: (end: HostEnd) => void
  private isOpen = false
  private isStopping = false

  constructor(options: HostOptions, lock: DataLock, label: ClusterLabel | undefined) {
    this.options = options
    this.lock = lock
    this.self = options.self
    this.seed = options.seed ?? randomInt(2 ** 47)
    this.limits = { ...defaultLimits, ...options.limits }
    this.log = options.log ?? silentLog
    this.drops = new Drops(this.self, options.log)
    this.book = new AddressBook(options.peers ?? {}, this.limits.outsiders, options.placeOf)
    this.ended = new Promise((resolve) => {
      this.resolveEnded = resolve
    })
    const ofServices: Protocol = Object.assign({}, ...this.services.map(([, { protocol }]) => protocol))
    const types = new MessageTypes(options.protocol, ofServices)
    this.host = this.makeHost(types)
    this.identity = label && this.makeIdentity(label)
    this.links = this.makeLinks(types, ofServices)
    for (const [, service] of this.services)
      service.attach?.({
        state: () => this.state(),
        clusterId: () => (this.identity?.label.status === 'new' ? undefined : this.identity?.label.id),
        send: (to, message) =>
          this.links.send(
            to,
            types.find(message.type)?.transport === 'datagram' ? 'datagram' : 'stream',
            new Outgoing(message),
          ),
        exit: (reason) => this.host.end({ how: 'exit', reason }),
      })
  }

  async open(): Promise<void> {
    const { self } = this.options
    this.listening = await this.links.open(listenAddressesOf(this.options))
    this.isOpen = true
    for (const [id, service] of this.services) await service.start((message) => this.deliver(id, message))
    this.log.info(
      { node: self, seed: this.seed, cluster: this.identity?.label, listening: this.listening.streams },
      'started',
    )
    this.host.start()
    const { identity } = this
    if (identity === undefined || identity.label.status === 'final' || !this.isRunning) return
    this.agreeing = setInterval(() => identity.agree(), AGREE_EVERY_MS)
    identity.agree()
  }

  async stop(): Promise<HostEnd> {
    if (this.isStopping) return this.ended
    this.isStopping = true
    const deadline = setTimeout(
      () => this.host.end({ how: 'killed', reason: 'it did not stop in time' }),
      this.limits.stopMs,
    )
    await Promise.race([this.windDown(), this.ended])
    clearTimeout(deadline)
    this.host.end({ how: 'stopped', reason: 'it was asked to stop' })
    return this.ended
  }

  private async windDown(): Promise<void> {
    await this.drain()
    await this.host.askToStop()
    await this.host.finish()
  }

  /** Gives the services part of the time for stopping, to finish the requests that the machine already has. */
  private async drain(): Promise<void> {
    const timeoutMs = this.limits.stopMs * DRAINING_SHARE
    await Promise.all(this.services.map(([, service]) => service.drain?.(timeoutMs)))
  }

  async kill(): Promise<HostEnd> {
    this.host.end({ how: 'killed', reason: 'it was killed' })
    return this.ended
  }

  /** Fails the node because another process has taken over its data directory. */
  lose(error: Error): void {
    this.host.end({ how: 'failed', reason: error.message, error })
  }

  state(): unknown {
    return this.host.look.state()
  }

  introduce(peer: NodeId, address?: Address): void {
    this.book.introduce(peer, address)
  }

  deliver(from: NodeId, message: Tagged): boolean {
    return this.host.deliver(from, message)
  }

  resetStream(peer: NodeId): boolean {
    return this.links.streams.reset(peer)
  }

  get isRunning(): boolean {
    return this.host.isRunning
  }

  get onSynced(): HostedMachine['onSynced'] {
    return this.host.onSynced
  }

  set onSynced(listener: HostedMachine['onSynced']) {
    this.host.onSynced = listener
  }

  get figures(): HostFigures {
    const { datagrams, streams } = this.links
    return {
      ...this.host.counts,
      waiting: this.host.look.waiting(),
      connections: streams.connectionCount,
      drops: this.drops.byReason,
      notes: this.notes,
      datagrams: { sent: { ...datagrams.sent }, received: { ...datagrams.received } },
      streams: { sent: { ...streams.sent }, received: { ...streams.received } },
    }
  }

  private get services(): readonly (readonly [NodeId, PeerServices[string]])[] {
    return Object.entries(this.options.services ?? {})
  }

  private makeHost(types: MessageTypes): Host {
    const { diskFaults, history, machine, onNote, services = {}, tap } = this.options
    return new Host(
      {
        self: this.self,
        types,
        send: (to, transport, outgoing) => {
          if (Object.hasOwn(services, to)) {
            tap?.keep()
            services[to]!.receive(outgoing.message)
          } else this.links.send(to, transport, outgoing)
        },
        flush: () => this.links.datagrams.flush(),
        introduce: (peer, address) => this.introduce(peer, address),
        outboxLength: (peer) => this.links.streams.outboxLength(peer),
        refused: (from, reason) => {
          this.drops.count('not a valid message', from, reason)
          if (Object.hasOwn(services, from)) services[from]!.onRefused?.(reason)
        },
        noted: (event, detail) => {
          this.countNote(event)
          onNote?.(event, detail)
          for (const service of Object.values(services)) service.onNote?.(event, detail)
        },
        ended: (end) => void this.tidy(end),
      },
      {
        machine: machine(),
        diskFolder: diskFolderOf(this.options.dataDirectory),
        fileNames: settleFileNames(this.options.dataDirectory),
        mustHoldDisk: this.lock.mustHold,
        seed: this.seed,
        waitingLimit: this.limits.waiting,
        history,
        diskFaults,
        tap,
      },
    )
  }

  private countNote(event: string): void {
    const counted = this.notes.has(event) || this.notes.size < MAX_NOTES ? event : 'other'
    this.notes.set(counted, (this.notes.get(counted) ?? 0) + 1)
  }

  private makeIdentity(label: ClusterLabel): ClusterIdentity {
    const { self, dataDirectory, cluster, placeOf } = this.options
    return new ClusterIdentity(dataDirectory, label, cluster!, {
      self,
      log: this.log,
      state: () => this.state(),
      isPeer: (id) => this.book.isPeer(id),
      canJoin: (id) => placeOf?.(id) !== undefined,
      onChange: () => {
        this.links.datagrams.updateLabel()
        this.links.streams.updateLabel()
      },
      onFailure: (error) => this.lose(error),
    })
  }

  private makeLinks(types: MessageTypes, ofServices: Protocol): Links {
    const interceptors = this.services.flatMap(([, service]) => (service.intercept === undefined ? [] : [service]))
    const { linkFaults, services = {}, streams, tap } = this.options
    const { host } = this
    return new Links(
      {
        self: this.self,
        incarnation: host.incarnation.startedAt,
        reserved: new Set([this.self, ...Object.keys(services)]),
        book: this.book,
        cluster: this.identity ?? this.options.clientOf,
        types,
        limits: this.limits,
        drops: this.drops,
        faults: linkFaults,
        answersPing: this.options.answersPing,
        beforeLeaving: tap?.keep,
        listener: {
          isBusy: () => host.isBusy(),
          received: (from, message, bytes) => {
            for (const service of interceptors) if (service.intercept!(from, message)) return
            if (!Object.hasOwn(ofServices, message.type)) host.received(from, message, bytes)
          },
          refused: (from, reason) => host.refused(from, reason),
          peerChanged: (peer, status) => host.peerChanged(peer, status),
        },
      },
      streams,
    )
  }

  /** Releases the sockets, services and lock. */
  private async tidy(end: HostEnd): Promise<void> {
    clearInterval(this.agreeing)
    const fields = { node: this.self, reason: end.reason, stack: end.error?.stack }
    if (end.how === 'failed') this.log.error(fields, 'failed')
    else this.log.info(fields, end.how)
    if (end.how === 'failed' && this.options.log === undefined)
      process.emitWarning(`${this.self} failed: ${end.reason}`, { code: 'PETREL_NODE_FAILED' })
    try {
      await Promise.all([
        this.links.close(end.how === 'exit' || end.how === 'stopped'),
        ...this.services.map(([, service]) => (this.isOpen ? service.stop() : undefined)),
      ])
    } catch (error) {
      this.log.error({ node: this.self, error: String(error) }, 'did not end cleanly')
    }
    this.lock.unlock()
    this.resolveEnded(end)
  }
}
