/**
 * The state machine interface. This file imports nothing, so that a machine written against it runs both in the
 * simulator and on real sockets.
 */

/** A node's name, unique in its system: `n1`, `c2`. */
export type NodeId = string

/** A duration or a time in milliseconds. The resolution is one microsecond (0.001). */
export type Millis = number

/** The network address of a node. */
export interface Address {
  readonly host: string
  readonly port: number
}

type Primitive = string | number | boolean | bigint | null | undefined
type TypedArray =
  | Uint8Array
  | Uint16Array
  | Uint32Array
  | Int8Array
  | Int16Array
  | Int32Array
  | Float32Array
  | Float64Array

/**
 * `T` if it is plain data (objects, arrays, Map, Set, typed arrays), or `never` if it contains a function or method.
 * `State & Plain<State>` rejects such states at compile time. The first test keeps the compiler from expanding a recursive
 * type, such as that of JSON, without end.
 */
export type Plain<T> = T extends PlainData
  ? T
  : T extends (...args: never[]) => unknown
    ? never
    : T extends ReadonlyMap<infer Key, infer Value>
      ? [Key, Value] extends [Plain<Key>, Plain<Value>]
        ? T
        : never
      : T extends ReadonlySet<infer Item>
        ? Item extends Plain<Item>
          ? T
          : never
        : T extends object
          ? { [Field in keyof T]: Plain<T[Field]> }
          : never

/** Plain data of any shape, such as the detail of a note or a journal record. */
export type PlainData =
  | Primitive
  | TypedArray
  | readonly PlainData[]
  | { readonly [field: string]: PlainData }
  | ReadonlyMap<PlainData, PlainData>
  | ReadonlySet<PlainData>

/** Plain data as a parameter. It also accepts interface types, which have no index signature. */
export type AnyPlainData =
  | PlainData
  | { readonly [field: string]: AnyPlainData }
  | (object & { readonly call?: never; readonly apply?: never })

/** An object with a `type` field, as every message has. */
export interface Tagged {
  readonly type: string
}

/** A timer's name. Use a tagged object to run several timers of one kind at the same time. */
export type TimerName = string | Tagged

/** A stream of random numbers that belongs to one node, seeded by the run. */
export interface Random {
  /** A float in [0, 1), of 32 random bits. */
  float(): number
  /** An integer from `min` to `max`, both included. */
  integer(min: number, max: number): number
  /** True with the given probability. */
  chance(probability: number): boolean
  /** One item of a list that is not empty. */
  pick<T>(items: readonly T[]): T
  /** Returns the independent stream with this name. Drawing from it does not affect other streams. */
  named(name: string): Random
}

/**
 * A node's disk: a flat set of files named by paths. Writes land in a page cache and reads see them at once; they
 * survive a killed process, but only what a completed `sync` covers survives a power loss.
 *
 * Every method may throw a {@link DiskError}. A machine may catch it (a full disk); one that escapes stops the node.
 */
export interface Disk {
  /** Returns the whole file, or undefined if it does not exist. You may keep the bytes but must not modify them. */
  read(path: string): Uint8Array | undefined
  /** The bytes are copied: the caller may use the buffer again at once. */
  append(path: string, bytes: Uint8Array): void
  /** Writes at a byte offset, extending the file if necessary. */
  write(path: string, offset: number, bytes: Uint8Array): void
  /** Cuts the file to a length in bytes. */
  truncate(path: string, length: number): void
  /** Renames a file atomically, replacing `to` if it exists. */
  rename(from: string, to: string): void
  remove(path: string): void
  /** Paths that begin with the prefix, sorted. */
  list(prefix?: string): readonly string[]
  /**
   * A barrier: later messages and disk operations wait until all earlier writes are durable. Timers and notes do not
   * wait. A failed sync stops the node. As on Linux, the data that it covered can still be read after the restart, but
   * it becomes durable only if it is written again.
   */
  sync(): void
  /**
   * The most bytes of a file that are certain to be durable before a write that is made now. It is `Infinity` on a disk
   * that begins no write before the earlier syncs have completed, as in simulation.
   */
  durableLength(path: string): number
  /**
   * How many more bytes the node can write, after all its earlier writes. It is cheap and never throws. In simulation
   * it is `Infinity` unless the disk has a capacity. A write can still fail, because others may take the space first.
   */
  freeBytes(): number
}

export type DiskErrorCode = 'ENOSPC' | 'EIO' | 'ENOENT'

/**
 * Thrown by disk operations: `ENOSPC` for a full disk, `EIO` for an I/O error, and `ENOENT` for renaming, truncating or
 * removing a missing file.
 */
export class DiskError extends Error {
  override readonly name = 'DiskError'
  readonly code: DiskErrorCode
  readonly path: string

  /** `why` is appended to the path in the error message. */
  constructor(code: DiskErrorCode, path: string, why = '') {
    super(`${code}: ${path}${why && ` ${why}`}`)
    this.code = code
    this.path = path
  }
}

/**
 * A machine's access to time, randomness, the network and the disk. A handler's outputs take effect in order after it
 * returns, and a crash can keep any prefix of them. An uncaught error keeps the writes before the first sync, sends
 * nothing and stops the node. Do not store the context in the state.
 */
export interface Context<Message, Timer = never> {
  readonly self: NodeId
  /**
   * The node's monotonic clock, sampled once per event. It restarts at 0 with the process and drifts under clock
   * faults.
   */
  readonly now: Millis
  /** The wall clock in milliseconds since the epoch. It can be skewed and can jump backwards. */
  readonly wallClock: Millis
  readonly random: Random
  readonly disk: Disk
  send(to: NodeId, message: Message): void
  /** Starts or restarts a timer. A range gives a random delay in whole microseconds, including both ends. */
  setTimer(timer: Timer, after: Millis | readonly [min: Millis, max: Millis]): void
  cancelTimer(timer: Timer): void
  /**
   * Registers a peer until this process ends. Without an address it has no effect, unless the host derives addresses
   * from names.
   */
  introduce(peer: NodeId, address?: Address): void
  /** Adds an annotation to the trace. */
  note(event: string, detail?: AnyPlainData): void
  /** Occasionally returns true in simulation, and never in production. Use it to exercise a rare code path. */
  buggify(label: string): boolean
  /** The number of stream messages that the peer has not received yet. 0 if no stream is open. */
  outboxLength(peer: NodeId): number
  /** Stops the node gracefully after its earlier outputs have taken effect. */
  exit(reason: string): void
}

interface Handlers<State, Message extends Tagged, MachineContext> {
  /** First start and every restart. Recover from `ctx.disk`. */
  readonly start: (ctx: MachineContext) => State
  readonly onMessage: (state: State, ctx: MachineContext, from: NodeId, message: Message) => void
  /** A stream connection to a peer opened or broke. */
  readonly onPeer?: (state: State, ctx: MachineContext, peer: NodeId, status: 'up' | 'down') => void
  /**
   * The process was asked to stop (SIGTERM). The machine goes on handling events, and calls `ctx.exit` when it is
   * ready. It is killed if that takes too long. A machine without this handler stops at once.
   */
  readonly onStop?: (state: State, ctx: MachineContext) => void
}

type MachineOver<State, Message extends Tagged, Timer, MachineContext> = Handlers<
  State & Plain<State>,
  Message,
  MachineContext
> &
  ([Timer] extends [never]
    ? { readonly onTimer?: never }
    : { readonly onTimer: (state: State, ctx: MachineContext, timer: Timer) => void })

/**
 * A node as plain state and event handlers. A factory creates a new machine at each start. Handlers must not mutate
 * anything outside the state.
 */
export type Machine<State, Message extends Tagged, Timer extends TimerName = never> = MachineOver<
  State,
  Message,
  Timer,
  Context<Message, Timer>
>

/** A client machine, which also records its operations and their results. */
export type ClientMachine<State, Message extends Tagged, Timer extends TimerName = never> = MachineOver<
  State,
  Message,
  Timer,
  ClientContext<Message, Timer>
>

/** A machine with its state, message and timer types erased. */
export interface AnyMachine {
  readonly start: (ctx: any) => any
  readonly onMessage: (state: any, ctx: any, from: NodeId, message: any) => void
  readonly onTimer?: ((state: any, ctx: any, timer: any) => void) | undefined
  readonly onPeer?: ((state: any, ctx: any, peer: NodeId, status: 'up' | 'down') => void) | undefined
  readonly onStop?: ((state: any, ctx: any) => void) | undefined
  /** Receives kernel events for a Node.js program. Called only in simulation. */
  readonly onKernel?: ((state: any, ctx: any, event: any) => void) | undefined
  /** Releases a Node.js program's resources when its process or the run ends. It must not produce output. */
  readonly dispose?: ((ending?: 'killed' | 'without power' | 'in good order') => void) | undefined
  /** Present on a real database server. `describe` gives its version and a hash of its schema, for tokens. `limits` says what a pass leaves out. */
  readonly database?:
    | { readonly isSpared: boolean; readonly describe: () => string; readonly limits?: string | undefined }
    | undefined
  /** @internal For a Node.js program: the exit codes after which it is not restarted. */
  readonly supervision?: { readonly finalExitCodes: readonly number[] } | undefined
  /** For a Node.js program: the host whose disk it shares with other programs, and the profile of that disk. */
  readonly mount?:
    | {
        readonly host?: string | undefined
        readonly profile: object
        /** The program's initial files, which apply until it changes them. */
        readonly initial?: { readonly paths: readonly string[]; read(path: string): Uint8Array | undefined }
      }
    | undefined
}

/** Records a client's operations and their results for the checkers. */
export interface HistoryRecorder {
  /**
   * Whether the operation was already invoked, even before a crash or disk loss. Use it to avoid repeating an
   * operation.
   */
  begun(operation: number): boolean
  /** The time since the run started, including the client's downtime. Available only in simulation. */
  elapsedMs?(): Millis
  /** True under `petrel client --timeout`, which ends the operation itself. The client need not give up earlier. */
  readonly hasDeadline?: boolean
  /** The client begins an operation; `operation` is its number in the workload. */
  invoke(operation: number, input: AnyPlainData): void
  /** Records that the operation succeeded with this result. */
  ok(operation: number, output: AnyPlainData): void
  /**
   * Records that the operation definitely had no effect. Pass `observed` if its result should be checked, as for a
   * compare-and-set mismatch.
   */
  fail(operation: number, reason?: string, result?: { readonly observed: AnyPlainData }): void
  /** Records an unknown outcome: the operation may take effect at any later time, or never. */
  info(operation: number, reason?: string): void
}

/** The context of a client machine. */
export interface ClientContext<Message, Timer = never> extends Context<Message, Timer> {
  readonly history: HistoryRecorder
}

/** A failed assertion in a machine. It fails a simulated run. In production it stops the node and keeps its disk. */
export class InvariantError extends Error {
  override readonly name = 'InvariantError'
}

/** Throws an {@link InvariantError} if the condition is false. */
export function invariant(condition: boolean, sentence: string): asserts condition {
  if (!condition) throw new InvariantError(sentence)
}
