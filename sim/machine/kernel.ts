import type { Choices } from './choices.ts'
import type { NodeId } from './machine.ts'

/** A sentence that leaves a PASS as certain as it was. It has the shape of `Remark`, which the simulator cannot import. */
export type Notice = string & { readonly castsNoDoubt: true }

/**
 * Operating system services for simulated Node.js programs: TCP sockets and per-file syncs. They exist only in
 * simulation. Like all handler output, calls take effect in program order. Results arrive as a {@link KernelEvent}.
 */
export interface Kernel {
  readonly choices: Choices
  /** How often the node has started. */
  readonly incarnation: number
  /** The time since the run began, whatever the node's clock says. */
  readonly elapsedMs: number
  /** All host names, in order of creation. */
  hosts(): readonly NodeId[]
  /** The nodes on which a Node.js program has started. Broadcasts reach only these. */
  programs(): readonly NodeId[]
  /**
   * Makes a file and the directory entries durable, or only the entries if no path is given. It does not block: the
   * program later receives a `synced` event with this request number.
   */
  syncFile(request: number, path?: string, openFile?: object): void
  /**
   * The blocking form of `syncFile`: the caller's clock advances, and it handles no events meanwhile. Returns false on
   * failure.
   */
  syncFileBlocking(path: string, openFile?: object): boolean
  /** Marks the end of a transaction in an embedded database, as a place where a test can crash the process. */
  committed?(path: string): void
  /** The bits that this run flips in random numbers, to find out which values depend on them. Usually 0. */
  randomMask?(): number
  /** Whether a DNS query would be answered now, answered with a failure, or get no answer. */
  nameServer(): 'up' | 'failing' | 'unreachable'
  /** Accepts connections on a port, on all interfaces unless `only` is given. */
  listen(port: number, only?: Interface): void
  stopListening(port: number): void
  isListening(host: NodeId, port: number): boolean
  /** `socket` is a positive id that the program has not used. `ownPort` is the source port that the peer sees. */
  connect(socket: number, to: NodeId, port: number, ownPort: number, by?: Interface): void
  /**
   * Takes ownership of the bytes. Returns false if the buffer is full, in which case a `drained` event follows when
   * there is room again.
   */
  write(socket: number, bytes: Uint8Array): boolean
  /**
   * Sends a record of a TLS handshake, in order with the writes. It arrives whole, as a `handshake` event, so whatever
   * decodes the protocol of the connection does not see it.
   */
  writeHandshake(socket: number, bytes: Uint8Array): void
  /** Declares that this node serves TLS with a certificate. From then on, TLS clients shake hands with it. */
  offerCertificate(): void
  /** Whether a process of this node has called `offerCertificate`. */
  hasCertificate(): boolean
  /** The same for the node at the other end of a connection. */
  peerHasCertificate(socket: number): boolean
  /** Makes the trace hash depend on bytes that the program sends, except in a script test. */
  addToTraceHash(bytes: Uint8Array): void
  /** How many written bytes the other end has not read yet. */
  unreadBytes(socket: number): number
  /** Probes the other end whenever the connection has been idle for this long; 0 turns that off. */
  keepAlive(socket: number, idleMs: number, probes?: KeepAliveProbes): void
  /** Half-closes the connection. The other direction stays open. */
  endWriting(socket: number): void
  /** Stops reading. Incoming data is buffered, and eventually the writer has to wait. */
  pauseReading(socket: number): void
  resumeReading(socket: number): void
  /** Closes a connection gracefully, or with a reset if data is unread or `abruptly` is set. */
  close(socket: number, abruptly?: boolean): void
  /** Ends the process with a reason, or with an uncaught error, which is reported as a violation. */
  fail(failure: ProcessFailure): void
  /** Adds a sentence to the summary of the test. It does not affect the run. */
  notice(sentence: Notice): void
  /** Gives a reason why a PASS could be wrong, which makes the verdict of the test UNKNOWN. It does not affect the run. */
  doubt(doubt: { readonly problem: string; readonly remedy: string }): void
  /** Tells the test of a call that nothing in the simulation answers. Returns whether the test judges such calls itself. */
  unanswered?(call: Unanswered): boolean
  /** Tells reports of a variable that the program has set itself, as dotenv does, in case it is a secret. */
  describeVariable(name: string, value: string): void
  /** Registers what reports need to know about this process. In a traced run, returns the clock of the trace. */
  describe(environment: Readonly<Record<string, string>>, probe: ProcessProbe): { readonly nowUs: number } | undefined
}

/** A call to a host that the simulation does not have, or a `request` for which a fake has no response. */
export interface Unanswered {
  readonly host: string
  /** Undefined if the program only looked up the name. */
  readonly port?: number
  readonly request?: string
}

/** Lets reports inspect a running program. Used only in traced runs. */
export interface ProcessProbe {
  /** The line that is executing. */
  locate(): SourceLine | undefined
  pendingAwaits(): readonly PendingAwait[]
  /** The current environment variables, including those that the program has set itself. */
  environment(): Readonly<Record<string, string | undefined>>
}

/** An `await` that has not resumed. */
export interface PendingAwait {
  /** The location of the `await` and its callers, innermost first. Empty if there were too many awaits to track. */
  readonly stack: readonly CodeSite[]
  /** How many calls are waiting at this location. `sinceUs` is when the first of them began to wait. */
  readonly count: number
  readonly sinceUs: number
}

/** A line of the user's code or of a package. */
export interface CodeSite {
  /** The function, or ''. */
  readonly name: string
  /** Relative to the project. */
  readonly file: string
  readonly line: number
}

/** The details of a program's uncaught error that are added to the violation. */
export interface Crash {
  readonly place: string | undefined
  readonly kind?: string
  /** Replaces the one that is derived from the summary. */
  readonly shape?: string
  readonly because: readonly string[]
  /** True if the failure is not worth shrinking. */
  readonly wholeRun?: boolean
  /** True if the run has used up its budget of work. */
  readonly isEndless?: boolean
}

/** When a connection with keep-alive gives up. Default: Node's settings, 10 probes at intervals of a second. */
export interface KeepAliveProbes {
  readonly intervalMs: number
  readonly count: number
  /** TCP_USER_TIMEOUT. Unless it is 0, it replaces `count`, and also limits retransmission. */
  readonly userTimeoutMs?: number
}

/** A line of the user's code. */
export interface SourceLine {
  /** Relative to the project. */
  readonly file: string
  readonly line: number
  /** The surrounding lines, starting at `firstLine`. */
  readonly code: readonly string[]
  readonly firstLine: number
  /** True if this line only opened the socket whose event led to the call. */
  readonly isIndirect?: boolean
  /** For an indirect line: the calls that opened the socket. */
  readonly socketStack?: readonly CodeSite[] | undefined
  /** The calls that led here, innermost first, including those in packages. */
  readonly stack?: readonly CodeSite[]
}

/** A process that listens on this port accepts connections on every port that has no listener of its own. */
export const ANY_PORT = 0
/** The port of `node.mesh`. It is reserved and `fetch` refuses it, so a node can have both a mesh and a server. */
export const MESH_PORT = 1

/** A network interface. Only the host itself can reach `loopback`. */
export type Interface = 'loopback' | 'network'

/** What a program's disk guarantees in a power loss. */
export interface DiskProfile {
  /** A new, renamed or removed name is durable only after a sync of its own directory. Default: after any sync. */
  readonly strictDirectorySync?: boolean
  /** A write is torn only between sectors of 512 bytes. Default: at any byte. */
  readonly atomicSectors?: boolean
}

/** File metadata that the program sets. It is lost only with the file. Times are milliseconds since the epoch. */
export interface FileAttributes {
  /** No other file of the disk has this number. */
  readonly inode: number
  madeMs: number
  mode?: number
  uid?: number
  gid?: number
  accessedMs?: number
  modifiedMs?: number
  /** The last change of the bytes or of these attributes. */
  changedMs?: number
  /** Where a symbolic link points. */
  target?: string
}

/** A signal from outside the process. */
export interface SignalEvent {
  readonly kind: 'signal'
  readonly signal: 'SIGTERM'
}

/** With `ending`, a tab ends its page in order to load the next, which is no failure. */
export type ProcessFailure =
  | { readonly error: unknown; readonly crash?: Crash }
  | { readonly reason: string; readonly ending?: 'reloaded' | 'navigated'; readonly exitCode?: number }

/** The Node.js error code for a connection that failed. */
export type ConnectionError = 'ECONNREFUSED' | 'ECONNRESET' | 'ETIMEDOUT'

/** An event that the kernel delivers to a program. */
export type KernelEvent =
  | { readonly kind: 'synced'; readonly request: number; readonly failed: boolean }
  | { readonly kind: 'connected'; readonly socket: number }
  /** An incoming connection. Its socket id is negative. */
  | {
      readonly kind: 'accepted'
      readonly socket: number
      readonly port: number
      readonly from: NodeId
      readonly fromPort: number
      readonly by: Interface
    }
  | { readonly kind: 'data'; readonly socket: number; readonly bytes: Uint8Array }
  | { readonly kind: 'handshake'; readonly socket: number; readonly bytes: Uint8Array }
  /** The peer has finished writing. */
  | { readonly kind: 'ended'; readonly socket: number }
  /** The buffer has room again after a write filled it. */
  | { readonly kind: 'drained'; readonly socket: number }
  | { readonly kind: 'failed'; readonly socket: number; readonly error: ConnectionError }
