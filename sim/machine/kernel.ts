import type { Choices } from './choices.ts'
import type { NodeId } from './machine.ts'

/**
 * What an operating system does for an ordinary program, beside what a machine may say: connections of their own, and
 * files that are made durable one by one. Only the simulated world has it. What is asked here is carried out in the
 * order of the program, as all that a handler says, and answered by a {@link KernelEvent}.
 */
export interface Kernel {
  readonly choices: Choices
  /** How often the node has started. */
  readonly incarnation: number
  /** All nodes there are, in the order in which they came. */
  hosts(): readonly NodeId[]
  /** Those of them on which an ordinary program has begun: a broadcast reaches no others. */
  programs(): readonly NodeId[]
  /**
   * Makes a file durable, and what all names lead to; without a path only these. It holds back nothing: the program
   * goes on, and hears `synced` with this number.
   */
  syncFile(request: number, path?: string, openFile?: object): void
  /** The same for a caller that blocks: its clock advances, and it handles no event meanwhile. False if the sync fails. */
  syncFileBlocking(path: string, openFile?: object): boolean
  /** Whether a DNS query would be answered now, answered with a failure, or get no answer. */
  nameServer(): 'up' | 'failing' | 'unreachable'
  /** Connections to this port are taken from now on: from everywhere, or only those that come by one interface. */
  listen(port: number, only?: Interface): void
  stopListening(port: number): void
  isListening(host: NodeId, port: number): boolean
  /** `socket`: a number that the program has not used, above 0; `ownPort`: what the other end sees of it. */
  connect(socket: number, to: NodeId, port: number, ownPort: number, by?: Interface): void
  /**
   * The bytes are the kernel's from now on. False where the other end has too much to read: the program hears `drained`
   * once there is room again.
   */
  write(socket: number, bytes: Uint8Array): boolean
  /** How many written bytes the other end has not read yet. */
  unreadBytes(socket: number): number
  /** Probes the other end whenever the connection has been idle for this long; 0 turns that off. */
  keepAlive(socket: number, idleMs: number): void
  /** Says that nothing more will be written; the other direction stays open. */
  endWriting(socket: number): void
  /** The program does not read for now: what arrives waits, and in the end so does who writes it. */
  pauseReading(socket: number): void
  resumeReading(socket: number): void
  /** Lets go of a connection: in good order, or, where something is unread or `abruptly`, by a reset. */
  close(socket: number, abruptly?: boolean): void
  /** The process ends by itself: with an error that nobody caught, which is a finding, or with a reason. */
  fail(failure: ProcessFailure): void
  /** Adds a sentence to the summary of the test. It does not affect the run. */
  notice(sentence: string): void
  /** Registers a function that returns the line being executed. Returns false, and ignores it, if the run is not traced. */
  traceSources(locate: () => SourceLine | undefined): boolean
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
}

/** How a host is reached: by itself alone, or by all. */
export type Interface = 'loopback' | 'network'

/** What a program's disk guarantees in a power loss. */
export interface DiskProfile {
  /** A new, renamed or removed name is durable only after a sync of its own directory. Default: after any sync. */
  readonly strictDirectorySync?: boolean
  /** A write is torn only between sectors of 512 bytes. Default: at any byte. */
  readonly atomicSectors?: boolean
}

/** The program sets them, and they are lost only with their file. Times are milliseconds since the epoch. */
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

export type ProcessFailure = { readonly error: unknown } | { readonly reason: string }

/** Why a connection has ended, or never began, as Node's errors call it. */
export type ConnectionError = 'ECONNREFUSED' | 'ECONNRESET' | 'ETIMEDOUT'

/** What a program hears from its kernel. */
export type KernelEvent =
  | { readonly kind: 'synced'; readonly request: number; readonly failed: boolean }
  | { readonly kind: 'connected'; readonly socket: number }
  /** Someone has connected to a port; the kernel gives the socket a number below 0. */
  | {
      readonly kind: 'accepted'
      readonly socket: number
      readonly port: number
      readonly from: NodeId
      readonly fromPort: number
    }
  | { readonly kind: 'data'; readonly socket: number; readonly bytes: Uint8Array }
  /** The other end writes no more. */
  | { readonly kind: 'ended'; readonly socket: number }
  /** There is room again, after a write that left none. */
  | { readonly kind: 'drained'; readonly socket: number }
  | { readonly kind: 'failed'; readonly socket: number; readonly error: ConnectionError }
