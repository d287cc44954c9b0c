import type fs from 'node:fs'
import { posix } from 'node:path'
import { StringDecoder } from 'node:string_decoder'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { Program } from '../host/program.ts'
import type { GoBuild, GoGlobals, GoInstance, GoRuntime } from './go-build.ts'

type Callback = (...results: unknown[]) => void
type Transfer = [fd: number, buffer: Uint8Array, offset: number, length: number, position: unknown, done: Callback]

/** The limit on jumps per event, to stop endless loops. It allows seconds of work, far more than Go's GC needs. */
const FUEL = 1_000_000_000
/** The limit on clock offsets. It is below the latency of a message, so timestamps still agree with causality. */
const MAX_CLOCK_OFFSET_NS = 40_000
const MAX_PANIC_LINES = 100

/** Runs a Go program on the simulated clock, random numbers, standard streams and disk. */
export class GoProcess {
  private readonly program: Program
  private readonly process: NodeJS.Process
  private readonly runtime: GoRuntime
  private readonly instance: GoInstance
  /** Queued calls into Go. They must not nest, because wasm_exec.js would catch the trap that stops an endless loop. */
  private readonly queue: (() => void)[] = []
  private readonly stdout = new StringDecoder()
  private readonly stderr = new StringDecoder()
  private isRunning = false
  private input: Buffer = Buffer.alloc(0)
  private pendingRead: Transfer | undefined
  private partialLogLine = ''
  private lastLogLine = ''
  private panicLines: string[] | undefined

  constructor(program: Program, build: GoBuild) {
    this.program = program
    this.process = program.process as unknown as NodeJS.Process
    this.runtime = Object.assign(build.createRuntime(this.globals()), {
      argv: this.process.argv.slice(1),
      env: { ...this.process.env },
      exit: (code: number) => this.exited(code),
    })
    this.replaceClocks()
    this.instance = build.instantiate(this.runtime)
  }

  run(): void {
    this.process.stdin.on('data', (chunk: Buffer) => {
      this.input = this.input.length === 0 ? chunk : Buffer.concat([this.input, chunk])
      this.completeRead()
    })
    this.enter(() => void this.runtime.run(this.instance).catch((error: Error) => this.trapped(error)))
  }

  private enter(call: () => void): void {
    this.queue.push(call)
    if (this.isRunning) return
    const { fuel } = this.instance.exports
    this.isRunning = true
    fuel.value = FUEL
    try {
      while (this.queue.length > 0 && !this.program.hasEnded && fuel.value > 0) this.queue.shift()!()
    } catch (error) {
      this.trapped(error as Error)
    }
    // A trap during the start is reported by a promise. Go must not resume before that.
    this.isRunning = fuel.value === 0
  }

  private globals(): GoGlobals {
    const { program, process } = this
    const random = program.ctx.random.named('go')
    return {
      process,
      fs: this.fileSystem(),
      path: { resolve: (...paths: string[]) => posix.resolve(program.cwd, ...paths) },
      console: process.getBuiltinModule('node:console'),
      crypto: { getRandomValues: (bytes: Uint8Array) => bytes.set(bytes.map(() => random.integer(0, 255))) },
      performance: { now: () => program.ctx.now },
      Date: class {
        static now = (): number => program.ctx.wallClock
        getTimezoneOffset = (): number => 0
      },
      setTimeout: (callback: () => void, delayMs: number) => program.wake(() => this.enter(callback), delayMs),
      clearTimeout: (cancel?: () => void) => cancel?.(),
    }
  }

  /**
   * The support file rounds the time to milliseconds. Native programs rely on `time.Now().UnixNano()` to differ between
   * calls and between nodes, for ids and random seeds.
   */
  private replaceClocks(): void {
    const { program, runtime } = this
    const offsetNs = BigInt(program.ctx.random.named('go clock').integer(0, MAX_CLOCK_OFFSET_NS))
    const toNs = (ms: number): bigint => BigInt(Math.round(ms * 1000)) * 1000n
    const originNs = toNs(program.ctx.wallClock)
    let lastMs = 0
    let nowNs = 0n
    runtime.importObject.gojs['runtime.nanotime1'] = (stack) =>
      runtime.mem.setBigInt64((stack >>> 0) + 8, originNs + toNs(program.ctx.now), true)
    runtime.importObject.gojs['runtime.walltime'] = (stack) => {
      const { wallClock } = program.ctx
      nowNs = wallClock === lastMs ? nowNs + 1n : toNs(wallClock) + offsetNs
      lastMs = wallClock
      runtime.mem.setBigInt64((stack >>> 0) + 8, nowNs / 1_000_000_000n, true)
      runtime.mem.setInt32((stack >>> 0) + 16, Number(nowNs % 1_000_000_000n), true)
    }
  }

  /** Go reads and writes its standard streams through `fs`. All other calls go to the simulated disk. */
  private fileSystem(): object {
    const files = this.process.getBuiltinModule('fs') as typeof fs
    const onDisk = (name: string | symbol, items: readonly unknown[]): void => {
      const done: Callback = (error = null, result) => this.enter(() => (items.at(-1) as Callback)(error, result))
      Reflect.apply(Reflect.get(files, name) as Callback, files, [...items.slice(0, -1), done])
    }
    const streams = {
      constants: files.constants,
      writeSync: (fd: number, bytes: Uint8Array) => this.print(fd, bytes),
      write: (...items: Transfer) => {
        const [fd, buffer, offset, length, , done] = items
        if (fd > 2) return onDisk('write', items)
        this.print(fd, buffer.subarray(offset, offset + length))
        this.enter(() => done(null, length))
      },
      read: (...items: Transfer) => {
        if (items[0] !== 0) return onDisk('read', items)
        this.pendingRead = items
        this.completeRead()
      },
    }
    return new Proxy(streams, {
      get: (target, name) => Reflect.get(target, name) ?? ((...items: unknown[]) => onDisk(name, items)),
    })
  }

  private completeRead(): void {
    if (this.pendingRead === undefined || this.input.length === 0) return
    const [, buffer, offset, length, , done] = this.pendingRead
    const count = this.input.copy(buffer, offset, 0, length)
    this.input = this.input.subarray(count)
    this.pendingRead = undefined
    this.enter(() => done(null, count))
  }

  private print(fd: number, bytes: Uint8Array): void {
    if (fd === 1) return this.program.onOutput!(this.stdout.write(bytes))
    // Go prints a panic in fragments.
    const lines = (this.partialLogLine + this.stderr.write(bytes)).split('\n')
    this.partialLogLine = lines.pop()!
    for (const line of lines) {
      if (/^(?:panic|fatal error): /.test(line)) this.panicLines = []
      if (this.panicLines !== undefined && this.panicLines.length < MAX_PANIC_LINES) this.panicLines.push(line)
      this.lastLogLine = line
      this.process.stderr.write(`${line}\n`)
    }
  }

  private exited(code: number): void {
    const output = this.partialLogLine || this.lastLogLine
    const message =
      code === 2 && this.panicLines !== undefined
        ? panicMessage(this.panicLines)
        : `the program ended with exit code ${code}${output && `. Its last output was: ${output}`}`
    // The JavaScript stack would point into the support file.
    this.program.fail(Object.assign(new Error(message), { stack: '' }))
  }

  private trapped(error: Error): void {
    if (this.instance.exports.fuel.value > 0) return this.program.fail(error)
    this.program.fail(
      new UsageError(
        'bad-program',
        `A goroutine in ${this.program.spec.file} never blocks. Go cannot preempt it in WebAssembly, so virtual time cannot advance. ` +
          'Look for an endless loop, or a select with a default case in a loop, and wait on a channel or call time.Sleep there.',
      ),
    )
  }
}

/** The first line of a panic, with the innermost frame outside Go's runtime. */
function panicMessage(lines: readonly string[]): string {
  const frame = lines.find(
    (line, index) => /^\t.*\.go:\d+/.test(line) && !/^(?:panic\(|runtime\.|sync\.|internal\/)/.test(lines[index - 1]!),
  )
  return frame === undefined ? lines[0]! : `${lines[0]}, at ${frame.trim().replace(/ \+0x.*/, '')}`
}
