import type { Address, AnyMachine, Millis, NodeId, TimerName } from '../machine/machine.ts'
import type { FileSync } from './write.ts'
import { Clock } from './clock.ts'
import type { SimulatedDisk } from './disk.ts'
import type { DiskOnRestart } from '../faults/faults.ts'
import { mixText } from '../random/mix.ts'
import type { Endpoint } from '../network/network.ts'
import type { NodePast, PastMessage } from '../events/past.ts'
import type { QueuedEvent } from '../events/queued-event.ts'
import type { Protocol } from '../machine/protocol.ts'
import type { NodeRecorder } from '../events/run-record.ts'
import type { Notice } from '../machine/kernel.ts'

/** The definition of a node in a world or topology. */
export interface NodeSpec {
  /** The name of the browser profile, if the node is a tab. */
  readonly browser?: string | undefined
  readonly id: NodeId
  /** A label such as `server` or `client`, by which fault models and properties select nodes. */
  readonly role: string
  /** Creates the machine at each start. */
  readonly machine: () => AnyMachine
  /** Creates the new version of the machine in a rolling upgrade. */
  readonly upgraded?: () => AnyMachine
  /** The messages that this node understands, if not all. Others are dropped on arrival. */
  readonly protocol?: Protocol
  readonly upgradedProtocol?: Protocol
  /** The nodes in its `peers` option. It must introduce others after each start. Default: all but the clients. */
  readonly peers?: readonly NodeId[] | undefined
  /** Where it listens. An introduction with another address then fails, as it does on sockets. */
  readonly address?: Address | undefined
  /** The node's initial files. */
  readonly disk?: ReadonlyMap<string, Uint8Array>
  /** Creates the saved state from which the node resumes instead of starting. Called once per world. */
  readonly past?: () => NodePast
  /** @internal Creates the messages that the node handles at its first start, without replying. Called once per world. */
  readonly pastMessages?: () => readonly PastMessage[]
  /**
   * @internal For a recorded node: the names that it may still send to although they are not nodes, such as its former
   * clients. A message to any other such name rules out a PASS.
   */
  readonly absentPeers?: ReadonlySet<NodeId>
}

/** A timer of a running process. At most one queued event refers to it, and checks its deadline when it fires. */
export interface ArmedTimer {
  readonly key: string
  /** A hash of the key, for the trace hash. */
  readonly label: number
  timer: TimerName
  /** The deadline in virtual microseconds, or −1 if the timer is inactive. */
  deadlineUs: number
  /** The time of its queued event, or Infinity if there is none. */
  eventAtUs: number
  /** Whether it was set with a delay of zero under the socket rules. */
  isZero?: boolean
  generation: number
  draws: number
  /** The key for its random delays, which is derived from the node's key. */
  luck: number
  nodeLuck: number | undefined
  cause: number
}

/** An output that waits for a sync. */
export interface Output {
  /** See `OutputKind`. */
  kind: number
  readonly to: number
  readonly body: unknown
  readonly cause: number
}

/** The kinds of handler output, which all take effect in program order. */
export const OutputKind = { send: 0, write: 1, sync: 2, exit: 3, done: 4, kernel: 5, crash: 6 } as const

/** When a crashed node restarts: after a delay, in the recovery phase (the default), or never. */
export interface RestartPolicy {
  readonly restartAfterMs?: Millis
  readonly disk?: DiskOnRestart
  readonly upgrade?: boolean
  readonly rollback?: boolean
  readonly forGood?: boolean
}

/** A pending crash that will interrupt a handler's output. */
export interface ArmedCrash {
  readonly power: boolean
  readonly fault: number
  readonly restartPolicy: RestartPolicy
  /** Whether it waits for a handler that writes to the disk. */
  readonly writing: boolean
  /** Whether it targets the recovery from an earlier crash. */
  readonly recovering: boolean
}

/** A synchronous `fsync`. Its outcome is decided when it is called, because the call must return or throw. */
export interface BlockingSync {
  readonly sync: FileSync
  readonly latencyUs: number
  readonly failed: boolean
}

/** One node of the simulated world: its process, clocks and disk. */
export class SimulatedNode implements Endpoint {
  readonly index: number
  readonly id: NodeId
  readonly key: number
  readonly role: string
  readonly spec: NodeSpec
  readonly clock = new Clock()
  disk!: SimulatedDisk
  recorder!: NodeRecorder

  up = false
  /** The number of times that the node has started. */
  incarnation = 0
  /** The random key of this process, derived from the run, the node and the cause of the start. */
  luck = 0
  /** Whether the node exited gracefully or violated an invariant. It is then not restarted. */
  ended = false
  /** Whether the node crashed permanently. */
  lost = false
  /** Whether its latest process runs the upgraded code, and whether the next one will. */
  upgraded = false
  hasUpgradeInstalled = false
  /** The messages that the running code understands. Undefined means all. */
  protocol: Protocol | undefined
  machine: AnyMachine | undefined
  state: unknown
  context: unknown
  timers = new Map<string, ArmedTimer>()
  /** A cache of the last named timer, because most nodes set the same one repeatedly. */
  lastArmed: ArmedTimer | undefined
  /** Outputs that wait for the sync in progress. */
  backlog: Output[] = []
  syncing = false
  /** When the process started, until it has made its first sync. */
  unsyncedSinceUs?: number | undefined
  /** This and the following counters key the randomness of syncs, disk operations and `buggify`. */
  syncCount = 0
  diskCount = 0
  lookupCount = 0
  buggifyCount = 0

  /** Syncs that its program has requested and that have not begun, by request. */
  fileSyncs: Map<number, FileSync> | undefined
  /** Its blocking syncs that have not completed, in order, and when the last of them will. */
  blockingSyncs: BlockingSync[] | undefined
  busyUntilUs = 0
  /** The process on its host, possibly itself, that is in a blocking sync. */
  blockedBy: SimulatedNode | undefined
  /** The `deploy` fault that has sent this process a SIGTERM, if any. */
  deploy: (RestartPolicy & { readonly id: number }) | undefined
  /** True after a power loss on the host. The node then restarts with the next process there. */
  awaitsPower = false
  dnsFails = false
  /** The lines that its program has printed, across restarts. */
  readonly output: string[] = []
  /** Sentences for the summary of a test, about how the simulation differed from production. */
  readonly notices = new Set<Notice>()
  /** Reasons why a PASS could be wrong: the remedy for each problem. */
  readonly doubts = new Map<string, string>()

  paused: boolean
  /** Whether it is a tab that is paused only by a `freeze`, and so still gets some events. */
  isOnlyFrozen = false
  /** Events that came while it was paused. */
  held: QueuedEvent[] = []
  slowByUs: number
  slowSyncByUs: number
  diskErrorRate: number
  /** For a `disk-error` fault with `onlyCall`: its id, and how many calls come before that one. */
  diskErrorAim: { readonly fault: number; earlierCalls: number } | undefined
  diskFull = false
  /** Whether a fault lost, corrupted or rolled back synced data. */
  diskHarmed = false
  /** The reason that the node gave, if it exited gracefully. */
  exitReason: string | undefined
  /** While its program is down after an exit of its own: the exit code. */
  exitCode: number | undefined
  /** Whether that code tells the supervisor not to restart it. A power loss still does. */
  hasFinalExit = false
  /** Whether one of its processes has served TLS with a certificate. */
  hasCertificate = false
  losesSyncs = false
  armedCrash: ArmedCrash | undefined
  /** Crashes still to come while it recovers. */
  recoveryCrashes = 0
  /** The restart delay after a disk fault stops the node. Default: the supervisor's. */
  restartAfterMs: Millis | undefined
  supervised = 0

  constructor(index: number, spec: NodeSpec) {
    this.index = index
    this.spec = spec
    this.id = spec.id
    this.role = spec.role
    this.key = mixText(0, spec.id)
    // Assigned here rather than at their declarations, where V8 would deoptimize when a fault first changes one.
    this.paused = false
    this.slowByUs = 0
    this.slowSyncByUs = 0
    this.diskErrorRate = 0
  }

  /** For tests and properties: disk faults do not affect this read. A program's relative paths start at `/app`. */
  readBytes(path: string): Uint8Array | undefined {
    const file = this.disk.fileAt(path) ?? this.disk.fileAt(`/app/${path}`)
    if (file !== undefined) return file.bytes.slice(0, file.length)
    const absolute = path.startsWith('/') ? path : `/app/${path}`
    const initial = this.disk.seeded?.has(absolute) ? undefined : this.machine?.mount?.initial?.read(absolute)
    return initial && new Uint8Array(initial)
  }

  /** The node's notices and doubts as sentences, for a report that explains a failure. */
  listCaveats(): readonly string[] {
    return [...this.notices, ...Array.from(this.doubts, (sentences) => sentences.join(' '))]
  }
}

/** The nodes that share a disk, power supply and clock with this one, including itself. */
export function onHostOf(node: SimulatedNode, nodes: readonly SimulatedNode[]): readonly SimulatedNode[] {
  return nodes.filter(({ disk }) => disk === node.disk)
}
