import type { ChoiceType } from '../machine/choices.ts'
import type { Millis, NodeId } from '../machine/machine.ts'
import { CONNECTION_FAULT_KINDS, type ConnectionFault } from './connection-faults.ts'
import { DATABASE_FAULT_KINDS, type DatabaseFault } from './database-faults.ts'
import type { LaterStep, StepAim } from './step-aims.ts'
import { TAB_FAULT_KINDS, type TabFault } from './tab-faults.ts'

/**
 * Faults as plain data. A plan is a list of them, generated from the seed or written by hand. Plans appear in reports,
 * can be shrunk, and run in simulation or on real processes. Times are milliseconds since the start of the run.
 */

/** The links that a fault affects: from each of `from` to each of `to`. An omitted side means all nodes. */
export interface Links {
  readonly from?: readonly NodeId[]
  readonly to?: readonly NodeId[]
}

/** Restricts a link fault to some of the messages of state machines. */
export interface MessageSelector {
  readonly types: readonly string[]
  /** Affects only a random minority of the fault's `to`, so that a broadcast still reaches a bare majority. */
  readonly minority?: {
    /** How long each sender keeps its minority. By default, each broadcast has a new one. */
    readonly everyMs?: Millis
    /** Keeps the sender in the majority. */
    readonly sparesSender?: boolean
  }
}

interface Selective {
  readonly select?: MessageSelector
}

/** The selector of a fault that has one. */
export function selectorOf(fault: FaultNow): MessageSelector | undefined {
  return fault.kind === 'loss' || fault.kind === 'duplication' || fault.kind === 'delay' ? fault.select : undefined
}

interface Lasting {
  readonly atMs: Millis
  readonly forMs: Millis
}

/** How extra delay is drawn. Long-tailed is a Pareto distribution of shape 2 with the given minimum. */
export type Delay =
  | { readonly shape: 'constant'; readonly ms: Millis }
  | { readonly shape: 'uniform'; readonly minMs: Millis; readonly maxMs: Millis }
  | { readonly shape: 'exponential'; readonly meanMs: Millis }
  | { readonly shape: 'long-tailed'; readonly minMs: Millis; readonly maxMs: Millis }

export type LinkFault =
  | ({ readonly kind: 'loss'; readonly probability: number } & Selective & Links & Lasting)
  | ({ readonly kind: 'duplication'; readonly probability: number } & Selective & Links & Lasting)
  | ({
      readonly kind: 'delay'
      readonly probability: number
      readonly delay: Delay
      /** Ends the delay of the request at which the fault is aimed, just after this step. */
      readonly until?: LaterStep
    } & Selective &
      Links &
      Lasting)
  /** Delays each message by a random time, so that later ones can overtake it. */
  | ({ readonly kind: 'reordering'; readonly probability: number; readonly withinMs: Millis } & Links & Lasting)
  /** Blocks traffic between groups. A node in no group reaches all nodes, and a node in two groups is a bridge. */
  | ({
      readonly kind: 'partition'
      readonly groups: readonly (readonly NodeId[])[]
      /** TCP connections between the groups are reset, and new ones are refused. By default they hang. */
      readonly rejects?: boolean
    } & Lasting)
  /** Nothing passes from `from` to `to`; the other way is open. */
  | ({ readonly kind: 'one-way-partition'; readonly from: readonly NodeId[]; readonly to: readonly NodeId[] } & Lasting)
  /** Holds messages and releases them in order when the fault ends. */
  | ({ readonly kind: 'clog' } & Links & Lasting)
  /** Latency is multiplied. */
  | ({ readonly kind: 'slow-link'; readonly factor: number } & Links & Lasting)
  | ({ readonly kind: 'bandwidth'; readonly bytesPerSecond: number } & Links & Lasting)
  /** Breaks the streams between the two sides once. */
  | {
      readonly kind: 'stream-reset'
      readonly atMs: Millis
      readonly from?: readonly NodeId[]
      readonly to?: readonly NodeId[]
      /** The share of the TCP data in flight from `from` that still arrives, which cuts a write. Default: none. */
      readonly delivers?: number
    }
  /** Drops every datagram of more than `aboveBytes`, as a firewall or a NAT does that drops IP fragments. */
  | ({ readonly kind: 'fragment-loss'; readonly aboveBytes: number } & Links & Lasting)
  /** Flips a bit in the encoded message before it is decoded. */
  | ({ readonly kind: 'corruption'; readonly probability: number } & Links & Lasting)

/** The state of a node's disk after a restart. `old` rolls it back to the previous start. */
export type DiskOnRestart = 'kept' | 'old' | 'empty'

interface Restart {
  /** By default, the node stays down until the recovery phase. With `forGood` it never restarts. */
  readonly restartAfterMs?: Millis
  readonly disk?: DiskOnRestart
  /** Installs the node's `upgraded` code, which it runs from its next start on. */
  readonly upgrade?: boolean
  /** Installs the node's original code again. */
  readonly rollback?: boolean
}

export type ProcessFault =
  /** Kills the process. The page cache survives. */
  | ({ readonly kind: 'kill'; readonly node: NodeId; readonly atMs: Millis } & Restart)
  /** Unsynced writes may be lost, reordered or torn. */
  | ({
      readonly kind: 'power-loss'
      readonly node: NodeId
      readonly atMs: Millis
      /** The first so many unsynced writes survive, and the others are lost. By default, the seed decides. */
      readonly keptWrites?: number
    } & Restart)
  /**
   * Crashes during the next handler that has output (with `writing`, that writes to disk). A random prefix of the
   * output takes effect.
   */
  | ({
      readonly kind: 'crash-in-output'
      readonly node: NodeId
      readonly atMs: Millis
      readonly power: boolean
      readonly writing?: boolean
    } & Restart)
  /** Crashes, and while it recovers crashes again, `times` times. */
  | ({
      readonly kind: 'crash-in-recovery'
      readonly node: NodeId
      readonly atMs: Millis
      readonly power: boolean
      readonly times: number
    } & Restart)
  | ({
      readonly kind: 'pause'
      readonly node: NodeId
      /**
       * On resuming, handles pending messages before overdue timers, like an event loop paused before its poll phase.
       */
      readonly timersLast?: boolean
    } & Lasting)
  /** Each event takes this much longer to be handled. */
  | ({ readonly kind: 'slow-process'; readonly node: NodeId; readonly byMs: Millis } & Lasting)
  /** Adds a node, which the topology's `spawn` creates. */
  | { readonly kind: 'spawn'; readonly atMs: Millis; readonly index: number }
  /** Requests that a server be added, removed, replaced or made leader, through the topology's `changeMembers`. */
  | {
      readonly kind: 'members'
      readonly atMs: Millis
      readonly index: number
      readonly change: MembersChange
      readonly node: NodeId
    }

export type MembersChange = 'add' | 'remove' | 'replace' | 'transfer'

export type DiskFault =
  | ({ readonly kind: 'slow-sync'; readonly node: NodeId; readonly byMs: Millis } & Lasting)
  /** Operations on the disk fail with EIO, each with the probability; a failed sync stops the node. */
  | ({
      readonly kind: 'disk-error'
      readonly node: NodeId
      readonly probability: number
      /** Only the operation with this number can fail. They count from 1 when the fault begins, across restarts. */
      readonly onlyCall?: number
      readonly restartAfterMs?: Millis
    } & Lasting)
  | ({ readonly kind: 'disk-full'; readonly node: NodeId; readonly restartAfterMs?: Millis } & Lasting)
  /** The node's files can hold `capacityBytes` in all. A write beyond that fails with ENOSPC until space is freed. */
  | ({ readonly kind: 'small-disk'; readonly node: NodeId; readonly capacityBytes: number } & Lasting)
  /** Flips one bit of durable data. */
  | { readonly kind: 'bit-rot'; readonly node: NodeId; readonly atMs: Millis }
  /** One durable file loses its end, or all its contents. */
  | {
      readonly kind: 'truncated-file'
      readonly node: NodeId
      readonly atMs: Millis
      /** Hits only a file that is replaced as a whole, by a rename. */
      readonly sparesLogs?: boolean
    }
  /** One durable file disappears. */
  | { readonly kind: 'lost-file'; readonly node: NodeId; readonly atMs: Millis }
  /** Syncs report success without making data durable. */
  | ({ readonly kind: 'lost-sync'; readonly node: NodeId } & Lasting)
  /** The next write reaches the wrong place on disk, while the page cache stays correct. */
  | { readonly kind: 'misdirected-write'; readonly node: NodeId; readonly atMs: Millis }

export type ClockFault =
  /** The wall clock is off by this much while it lasts. */
  | ({ readonly kind: 'clock-skew'; readonly node: NodeId; readonly byMs: Millis } & Lasting)
  /** Both clocks run at this rate: 1.05 is five percent fast. */
  | ({ readonly kind: 'clock-drift'; readonly node: NodeId; readonly rate: number } & Lasting)
  /** Shifts the wall clock permanently, backwards for a negative value. */
  | { readonly kind: 'clock-jump'; readonly node: NodeId; readonly byMs: Millis; readonly atMs: Millis }

export type ProgramFault =
  /** Graceful shutdown: SIGTERM, a kill if the process outlasts the grace period, and a restart (default: at once). */
  | ({ readonly kind: 'deploy'; readonly node: NodeId; readonly atMs: Millis; readonly graceMs: Millis } & Restart)
  /** The node's DNS lookups fail with EAI_AGAIN. */
  | ({ readonly kind: 'dns-failure'; readonly node: NodeId } & Lasting)
  /**
   * A firewall forgets the TCP connections that have been idle for `idleMs`, and tells neither end. It discards their
   * packets while the fault lasts, and answers them with a reset afterwards.
   */
  | ({
      readonly kind: 'idle-drop'
      readonly idleMs: Millis
      /** Also forgets the connections that have data in flight, as a change of network does. */
      readonly evenBusy?: boolean
    } & Links &
      Lasting)

/** A scheduling choice that a failure needs, listed among the faults. Only reports use `atMs` and `racesWith`. */
export interface ChoiceFault {
  readonly kind: 'choice'
  readonly atMs: Millis
  readonly node: NodeId
  readonly type: ChoiceType
  readonly operation: string
  /** Which of the node's operations with this name, counted from 0. */
  readonly occurrence: number
  readonly value: number
  readonly racesWith?: string
  /** In a script test: the ids of the fault and its step. `operation` and `node` then only describe it. */
  readonly step?: string
}

/** Identifies one message. Shrinking uses this to replace a probabilistic fault with its specific effects. */
export interface MessageName {
  readonly from: NodeId
  readonly to: NodeId
  readonly type: string
  /** The identity its type declares, or the hash of its content, as 32 bits. */
  readonly identity: number
  /** Which of several with the same identity on this link, counted from 0. */
  readonly occurrence: number
}

export type MessageFault =
  | { readonly kind: 'lost-message'; readonly atMs: Millis; readonly message: MessageName }
  /** The duplicate arrives this long after the original's undelayed arrival time. */
  | { readonly kind: 'doubled-message'; readonly atMs: Millis; readonly message: MessageName; readonly afterMs: Millis }
  | { readonly kind: 'slow-message'; readonly atMs: Millis; readonly message: MessageName; readonly byMs: Millis }
  | { readonly kind: 'corrupted-message'; readonly atMs: Millis; readonly message: MessageName }

/**
 * Ties a fault to a trace note. With `occurrence`, the fault waits for that occurrence on any node. Without it, the
 * fault targets the node that last wrote the note.
 */
export interface Moment {
  readonly note: string
  /** Counted from 1. */
  readonly occurrence?: number
  /** The fault is skipped if one of these nodes wrote the note. */
  readonly spares?: readonly NodeId[]
}

/** A placeholder for the node that wrote the note of a fault's `when`, or that took the step of its `aim`. */
export const NOTED: NodeId = '@noted'

/** A trigger that the simulator emits when a file is renamed. The file's contents may not be durable yet. */
export const FILE_RENAMED = 'a file was renamed'

export type Fault = (
  | LinkFault
  | ProcessFault
  | DiskFault
  | ClockFault
  | MessageFault
  | ProgramFault
  | DatabaseFault
  | TabFault
  | ConnectionFault
  | ChoiceFault
) & {
  /** The fault's number in the original plan, which shrinking preserves. */
  readonly id: number
  /** Makes the fault permanent, even in the recovery phase. */
  readonly forGood?: boolean
  /**
   * With an occurrence, `atMs` is relative to that note in the fault phase. Without one, the fault starts at `atMs` on
   * the node that last wrote the note. If there is no such note, the fault is skipped.
   */
  readonly when?: Moment
  /** For async nodes: the step for which the fault waits. If none comes in the fault phase, the fault is skipped. */
  readonly aim?: StepAim
}

export type FaultKind = Fault['kind']

/** Whether a fault does lasting harm. A small disk lasts too, but it only limits its node. */
export function harmsForGood(fault: Fault): boolean {
  return fault.forGood === true && fault.kind !== 'small-disk'
}

/** A fault to inject immediately. Its id and time are assigned automatically. */
export type FaultNow = Fault extends infer Each ? (Each extends Fault ? Omit<Each, 'id' | 'atMs'> : never) : never

/** Fault kinds that are generated only for Node.js programs or on request. */
export const PROGRAM_FAULT_KINDS = ['deploy', 'dns-failure', 'idle-drop'] as const satisfies readonly FaultKind[]

/** The kinds that damage one durable file. */
export const FILE_DAMAGE_KINDS = ['bit-rot', 'truncated-file', 'lost-file'] as const satisfies readonly FaultKind[]

export function isFileDamage(kind: FaultKind): boolean {
  return (FILE_DAMAGE_KINDS as readonly FaultKind[]).includes(kind)
}

/** All kinds that users can request. Faults on single messages come only from shrinking. */
export const FAULT_KINDS = [
  'loss',
  'duplication',
  'delay',
  'reordering',
  'partition',
  'one-way-partition',
  'clog',
  'slow-link',
  'bandwidth',
  'stream-reset',
  'corruption',
  'kill',
  'power-loss',
  'crash-in-output',
  'crash-in-recovery',
  'pause',
  'slow-process',
  'spawn',
  'slow-sync',
  'disk-error',
  'disk-full',
  'bit-rot',
  'lost-sync',
  'misdirected-write',
  'clock-skew',
  'clock-drift',
  'clock-jump',
  ...PROGRAM_FAULT_KINDS,
  ...DATABASE_FAULT_KINDS,
  ...TAB_FAULT_KINDS,
  ...CONNECTION_FAULT_KINDS,
  'fragment-loss',
  'members',
  'small-disk',
  'truncated-file',
  'lost-file',
] as const satisfies readonly FaultKind[]

/** The fault effects that a sweep counts, by category. Variants of a kind are counted separately. */
export const FAULT_EFFECTS = {
  link: [
    'loss',
    'duplication',
    'delay-constant',
    'delay-uniform',
    'delay-exponential',
    'delay-long-tailed',
    'reordering',
    'partition',
    'partial-partition',
    'bridge',
    'one-way-partition',
    'clog',
    'slow-link',
    'bandwidth',
    'stream-reset',
    'corruption',
  ],
  process: [
    'kill',
    'power-loss',
    'torn-write',
    'crash-in-output',
    'crash-in-recovery',
    'pause',
    'slow-process',
    'restart-old-disk',
    'restart-empty-disk',
    'upgrade',
    'rollback',
    'spawn',
    'buggify',
  ],
  disk: [
    'slow-sync',
    'disk-error',
    'disk-full',
    'bit-rot',
    'truncated-file',
    'lost-file',
    'lost-sync',
    'misdirected-write',
  ],
  clock: ['clock-skew', 'clock-drift', 'clock-jump'],
} as const
