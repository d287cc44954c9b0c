import { execFileSync, spawn } from 'node:child_process'
import fs from 'node:fs'
import { join } from 'node:path'
import { createDirectory, giveToServer, REQUEST_BYTES, REQUESTS, serverUid } from './directories.ts'
import { compiled, unavailable } from './installation.ts'

// Both lists are in the order of the enums in native/shared.h.
const REQUEST_KINDS = [
  'quit',
  'run',
  'start',
  'kill',
  'freeze',
  'restore',
  'open',
  'write',
  'close',
  'stall',
  'end-sessions',
  'tick',
  'start-threaded',
] as const
const REPLY_KINDS = [
  'done',
  'data',
  'closed',
  'blocked',
  'exited',
  'endless',
  'failed',
  'keep-alive',
  'connect',
  'accessed',
] as const
const REPLY_BYTES = 32
const MAX_SETUP_CPU_MS = 120_000
const NO_BYTES = Buffer.alloc(0)
const LOG_LINES = 8

/** The path of {@link Supervisor.directory} inside the server. */
export const SERVER_DIRECTORY = '/proc/self/fd/3'

export interface Time {
  readonly wallUs: number
  readonly monotonicUs: number
}

export interface Request {
  readonly kind: (typeof REQUEST_KINDS)[number]
  readonly connection?: number
  /** The seed of `start` and `restore`, the two hosts of `open`, or the microseconds of `stall` or that a `tick` skips. */
  readonly value?: number | undefined
  readonly bytes?: Uint8Array | undefined
  readonly time?: Time
  readonly maxCpuMs?: number
  readonly isObserving?: boolean
}

export interface ServerEvent {
  readonly kind: (typeof REPLY_KINDS)[number]
  readonly connection: number
  /** The lock type of `blocked`, the port of `connect`, or the signal of `exited`. */
  readonly value: number
  /** For `blocked`, the blocking connections, and for `keep-alive` its four settings, as 32-bit integers. For `accessed`, see native/shared.h. */
  readonly bytes: Buffer
}

export interface Response {
  readonly events: readonly ServerEvent[]
  /** How many bytes of a `write` the server took. */
  readonly written: number
  /** The server's next deadline on its monotonic clock, or -1. */
  readonly wakeUs: number
}

/** A synchronous client of native/supervisor.c. Named pipes are the only blocking channel that Node.js offers. */
export class Supervisor {
  readonly directory: string
  private readonly requests: number
  private readonly replies: number
  private readonly buffer = new Uint8Array(65_536)
  /** The unread part of the buffer. */
  private start = 0
  private end = 0
  private readonly headBytes = new Uint8Array(REQUEST_BYTES)
  private readonly head = new Float64Array(this.headBytes.buffer)

  constructor(isThreaded = false) {
    const [supervisor, library] = [compiled('supervisor'), compiled(isThreaded ? 'threaded' : 'preload')]
    const root = createDirectory()
    this.directory = join(root, 'server')
    fs.mkdirSync(this.directory, 0o700)
    giveToServer(this.directory)
    execFileSync(supervisor, ['--pipes', join(root, 'new'), join(root, 'replies')])
    const [input, requests] = openPipe(join(root, 'new'))
    const [replies, output] = openPipe(join(root, 'replies'))
    // Under its final name the pipe must have a reader, or another process would remove the directory.
    fs.renameSync(join(root, 'new'), join(root, REQUESTS))
    const inherited = [this.directory, library].map((path) => fs.openSync(path, 'r'))
    // Detached, because a sweep still needs its server for a moment after Ctrl-C.
    spawn(supervisor, [root, String(serverUid())], {
      stdio: [input, output, 2, ...inherited],
      cwd: '/',
      detached: true,
    })
      // The first request reports the failure.
      .on('error', () => {})
      .unref()
    for (const fd of [input, output, ...inherited]) fs.closeSync(fd)
    this.requests = requests
    this.replies = replies
  }

  /** Sends a request, and blocks until every process of the server is idle. */
  send({
    kind,
    connection = 0,
    value = 0,
    bytes,
    time,
    maxCpuMs = MAX_SETUP_CPU_MS,
    isObserving = false,
  }: Request): Response {
    const { wallUs = 0, monotonicUs = 0 } = time ?? {}
    const fields = [
      REQUEST_KINDS.indexOf(kind),
      connection,
      value,
      wallUs,
      monotonicUs,
      maxCpuMs,
      Number(isObserving),
      bytes?.length ?? 0,
    ]
    this.head.set(fields)
    const message = bytes === undefined ? this.headBytes : Buffer.concat([this.headBytes, bytes])
    for (let at = 0; at < message.length;) at += transfer(() => fs.writeSync(this.requests, message, at))
    const events: ServerEvent[] = []
    for (;;) {
      const event = this.readEvent()
      if (event.kind === 'done') return { events, written: event.connection, wakeUs: event.value }
      if (event.kind === 'failed') throw unavailable(`Cannot run the database server: ${event.bytes.toString()}.`)
      events.push(event)
    }
  }

  /** Runs a program to its end, or starts the server in place of the previous one. */
  launch(command: readonly string[], request: Request): void {
    const { events } = this.send({ ...request, bytes: Buffer.from(`${command.join('\0')}\0`) })
    if (events.length > 0) throw this.startFailure(command[0]!)
  }

  startFailure(program: string): Error {
    const log = this.log()
    const advice =
      process.geteuid!() === 0 && log.includes('Permission denied')
        ? 'Under root it runs as the user nobody, so install it where every user can read it.'
        : 'Check its settings, and that it is dynamically linked with glibc.'
    return unavailable(`${program} failed to start. ${advice}\n${log}`)
  }

  /** The last lines that the server printed. */
  log(): string {
    return fs.readFileSync(join(this.directory, '../log'), 'utf8').trim().split('\n').slice(-LOG_LINES).join('\n')
  }

  clearLog(): void {
    fs.truncateSync(join(this.directory, '../log'))
  }

  /** Disconnects from the supervisor, which then kills the server and removes its files. */
  close(): void {
    fs.closeSync(this.requests)
    fs.closeSync(this.replies)
  }

  private readEvent(): ServerEvent {
    const { head, headBytes } = this
    this.read(headBytes, REPLY_BYTES)
    const bytes = head[3] === 0 ? NO_BYTES : Buffer.allocUnsafe(head[3]!)
    this.read(bytes, bytes.length)
    return { kind: REPLY_KINDS[head[0]!]!, connection: head[1]!, value: head[2]!, bytes }
  }

  private read(target: Uint8Array, length: number): void {
    for (let at = 0; at < length;) {
      if (this.start === this.end) {
        this.end = transfer(() => fs.readSync(this.replies, this.buffer, 0, this.buffer.length, null))
        this.start = 0
      }
      const count = Math.min(length - at, this.end - this.start)
      target.set(this.buffer.subarray(this.start, this.start + count), at)
      this.start += count
      at += count
    }
  }
}

function openPipe(path: string): readonly [read: number, write: number] {
  // Opening one end of a named pipe blocks unless the other is open, so open both first.
  const both = fs.openSync(path, 'r+')
  const ends = [fs.openSync(path, 'r'), fs.openSync(path, 'w')] as const
  fs.closeSync(both)
  return ends
}

function transfer(call: () => number): number {
  try {
    const count = call()
    if (count > 0) return count
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException
    if (code === 'EINTR') return transfer(call)
    if (code !== 'EPIPE') throw error
  }
  throw unavailable(
    'The process that supervises the database server has ended. Check whether the host ran out of memory.',
  )
}
