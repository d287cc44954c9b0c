import type { SpawnOptions, SpawnSyncOptions } from 'node:child_process'
import { addAbortListener, EventEmitter } from 'node:events'
import type fs from 'node:fs'
import type { Readable, Writable } from 'node:stream'
import { promiseHooks } from 'node:v8'
import { abortError, errnoOf, notSimulated, refusal } from '../../host/errors.ts'
import type { Ending } from '../../host/family.ts'
import type { Member, Program } from '../../host/program.ts'
import { SimulatedPort } from '../message-channel.ts'
import { receiveSignal, signalOf } from '../process/signals.ts'
import { Handle } from '../sockets/handle.ts'
import type { Network } from '../sockets/network.ts'
import { launchOf } from './commands.ts'
import { connectIpc } from './ipc.ts'
import { createChild, inputOf, outputOf, startChild, stdinOf, tellParent } from './launch.ts'

export type Invocation<Options> = readonly [file: string, items: readonly string[], options: Options]

export class ChildProcess extends EventEmitter {
  readonly pid: number | undefined
  readonly spawnfile: string
  readonly spawnargs: readonly string[]
  readonly stdin: Writable | null
  readonly stdout: Readable | null
  readonly stderr: Readable | null
  readonly stdio: readonly unknown[]
  exitCode: number | null = null
  signalCode: string | null = null
  killed = false
  connected = false
  readonly #child: Member | undefined
  readonly #handle: Handle

  /** `prepare` runs in the child before its main module. */
  constructor(network: Network, [file, items, options]: Invocation<SpawnOptions>, prepare?: (child: Member) => void) {
    super()
    const { program, timers } = network
    const launch = launchOf(program, file, items, options)
    const ended = (ending: Ending): void =>
      tellParent(child!, 'the exit of a process', () => this.#handle.callBack(() => this.#exited(ending)))
    const child = (this.#child = launch && createChild(program, launch, ended))
    const modes = modesOf(options)
    if (child && modes.slice(3).includes('pipe')) throw refusal('a pipe on a descriptor above 2', "Use 'ipc'.")
    this.pid = child?.program.process.pid
    this.spawnfile = file
    this.spawnargs = [file, ...items]
    this.#handle = new Handle(network, 'ProcessWrap')
    this.#handle.setActive(true)
    this.stdin = modes[0] === 'pipe' ? inputOf(child) : null
    this.stdout = modes[1] === 'pipe' ? outputOf(child, 1) : null
    this.stderr = modes[2] === 'pipe' ? outputOf(child, 2) : null
    this.stdio = [this.stdin, this.stdout, this.stderr]
    if (child === undefined) {
      process.nextTick(() => this.#exited({ code: errnoOf('ENOENT') }, absent('spawn', file, items)))
      return
    }
    if (typeof modes[0] === 'object') (modes[0] as Readable).pipe(inputOf(child))
    redirect(child, modes, (write) => tellParent(child, 'output of a child', write))
    if (modes.includes('ipc'))
      for (const [index, port] of SimulatedPort.pair(program, child.program).entries())
        connectIpc(index === 0 ? this : child.program.process, port, options.serialization === 'advanced')
    startChild(child, () => {
      if (modes[0] === 'ignore') stdinOf(child).push(null)
      prepare?.(child)
    })
    process.nextTick(() => this.emit('spawn'))
    const { timeout, killSignal, signal } = options
    const timer = timeout ? timers.setTimeout(() => this.kill(killSignal), timeout) : undefined
    this.once('exit', () => timers.clear(timer))
    if (signal) addAbortListener(signal, () => this.kill(killSignal) && this.emit('error', abortError(signal)))
  }

  kill(signal?: unknown): boolean {
    const name = signalOf(signal)
    if (this.#child === undefined || this.#handle.isClosed) return false
    const { program } = this.#child
    if (name !== undefined) program.family.post(program.parent!, program, name, () => receiveSignal(program, name))
    return (this.killed = true)
  }

  [Symbol.dispose](): void {
    this.kill()
  }

  ref(): void {
    this.#handle.ref()
  }

  unref(): void {
    this.#handle.unref()
  }

  #exited(ending: Ending, error?: Error): void {
    ;[this.exitCode, this.signalCode] = statusOf(ending)
    const outputs = [this.stdout, this.stderr].filter((stream) => stream?.destroyed === false) as Readable[]
    let open = outputs.length + 1
    const closed = (): unknown => --open === 0 && this.emit('close', this.exitCode, this.signalCode)
    this.#handle.close(closed)
    this.stdin?.destroy()
    for (const stream of outputs) stream.once('close', closed).resume().push(null)
    if (error === undefined) this.emit('exit', this.exitCode, this.signalCode)
    else this.emit('error', error)
  }
}

export interface SyncResult {
  readonly error?: Error
  readonly status: number | null
  readonly signal: string | null
  readonly output: readonly unknown[] | null
  readonly pid: number
  readonly stdout: Buffer | string | null
  readonly stderr: Buffer | string | null
}

export function spawnSync(program: Program, [file, items, options]: Invocation<SpawnSyncOptions>): SyncResult {
  const launch = launchOf(program, file, items, options)
  if (launch === undefined)
    return {
      error: absent('spawnSync', file, items),
      status: null,
      signal: null,
      output: null,
      pid: 0,
      stdout: null,
      stderr: null,
    }
  let ending: Ending = { code: 1 }
  const child = createChild(program, launch, (given) => (ending = given))
  const modes = modesOf(options)
  const parts: Buffer[][] = [[], [], []]
  for (const at of [1, 2]) if (modes[at] === 'pipe') child.program.pipes[at] = (bytes) => parts[at]!.push(bytes)
  const writes: (() => void)[] = []
  redirect(child, modes, (write) => writes.push(write))
  child.program.input.push(Buffer.from((options.input ?? '') as string))
  child.program.enterNested(() => runWithoutWaiting(child, file))
  for (const write of writes) write()
  const { encoding } = options
  const [stdout = null, stderr = null] = [1, 2].map((at) => {
    const bytes = modes[at] === 'pipe' ? Buffer.concat(parts[at]!) : null
    return encoding && encoding !== 'buffer' ? bytes?.toString(encoding) : bytes
  })
  const [status, signal] = statusOf(ending)
  return { status, signal, output: [null, stdout, stderr], pid: child.program.process.pid, stdout, stderr }
}

/** Runs a child synchronously. The parent blocks the event loop, so the child must finish while its modules load. */
function runWithoutWaiting(child: Member, name: string): void {
  const { program, loader } = child
  let waits = program.spec.preload.length > 0
  const ownPromise = program.prototypeOf!('Promise')
  const stopWatching = promiseHooks.onInit((promise) => (waits ||= Object.getPrototypeOf(promise) === ownPromise))
  Object.assign(program.process, { nextTick: () => (waits = true) })
  try {
    loader.runMainSync(program.spec.file)
  } finally {
    stopWatching()
  }
  if (!waits && program.references === 0 && stdinOf(child).readableFlowing === null) program.exit()
  const advice = 'Use only synchronous calls in its script, such as readFileSync(0) for input.'
  program.fail(notSimulated(`asynchronous work in ${JSON.stringify(name)}, which was started synchronously,`, advice))
}

function modesOf({ stdio = 'pipe' }: SpawnOptions): readonly unknown[] {
  const given = typeof stdio === 'string' ? [stdio, stdio, stdio] : stdio
  return [...[0, 1, 2].map((at) => given[at] ?? 'pipe'), ...given.slice(3)]
}

/** Discards output, or sends it to one of the parent's streams or open files. */
function redirect({ program }: Member, modes: readonly unknown[], inParent: (write: () => void) => void): void {
  const { builtin } = program.family.members.find((member) => member.program === program.parent)!
  for (const at of [1, 2]) {
    const mode = modes[at]
    const write = (bytes: Buffer): unknown =>
      typeof mode === 'number' ? (builtin('fs') as typeof fs).writeSync(mode, bytes) : (mode as Writable).write(bytes)
    if (mode === 'ignore') program.pipes[at] = () => {}
    else if (typeof mode !== 'string') program.pipes[at] = (bytes) => inParent(() => write(bytes))
  }
}

function statusOf(ending: Ending): readonly [code: number | null, signal: string | null] {
  if ('error' in ending) return [1, null]
  return ending.signal === undefined ? [ending.code, null] : [null, ending.signal]
}

function absent(call: string, path: string, spawnargs: readonly string[]): Error {
  const syscall = `${call} ${path}`
  return Object.assign(new Error(`${syscall} ENOENT`), {
    errno: errnoOf('ENOENT'),
    code: 'ENOENT',
    syscall,
    path,
    spawnargs,
  })
}
