/** Keeps a trial from doing what cannot be undone, apart from using TCP sockets. */
import childProcess from 'node:child_process'
import dgram from 'node:dgram'
import fs from 'node:fs'
import http2 from 'node:http2'
import { Socket } from 'node:net'
import { basename } from 'node:path'
import { inspect } from 'node:util'
import workerThreads from 'node:worker_threads'
import type { Obstacle } from '../../stores/contract/obstacle.ts'
import { send } from './channel.ts'
import { isOwnFile, nearFrames, ownFramesOf } from './frames.ts'
import { type Arguments, intercept, nextTick } from './native.ts'
import { idOf, isInTrial, origins, state } from './state.ts'

const FILE_WRITERS =
  'appendFile chmod chown copyFile cp link mkdir mkdtemp open rename rm rmdir symlink truncate unlink utimes writeFile fchmod fchown ftruncate futimes'
/** These fill their caches when a request is the first to load a module. */
const LOADER =
  /[\\/]node_modules[\\/](?:@jest[\\/]transform|ts-jest|tsx|jiti|vitest|vite-node|@babel[\\/]register|caching-transform)[\\/]/
/**
 * Matches the modules of Node that send messages between threads. Node asks the thread of module hooks for each import,
 * and passes a worker's output to its parent.
 */
const NODE_MESSENGER = /^node:internal\/(?:modules\/|worker\/io)/
/**
 * The package behind pino's transports. Petrel edits it to drop the lines of trials before they reach shared memory.
 */
const LOG_THREAD = /[\\/]node_modules[\\/]thread-stream[\\/]/
const LAST_STANDARD_STREAM = 2

export function raiseFences(): void {
  fenceFiles()
  fenceOpenFiles()
  fenceAcceptedSockets()
  fenceProcesses()
  fenceThreads()
  // Datagrams carry metrics and logs, and may be lost.
  intercept(dgram.Socket.prototype, 'send', (proceed, parameters) =>
    isInTrial() ? callBack(parameters, null) : proceed(),
  )
  intercept(http2, 'connect', (proceed, [authority]) => {
    const obstacle = { kind: 'unknown protocol', subject: `${new URL(authority).host} (HTTP/2)` } as const
    guard(obstacle)
    const session = proceed() as object
    guardMethod(session, 'request', () => obstacle)
    return session
  })
  containCrashes()
}

/** Tells the hub what a request does. Throws in a trial. */
export function guard(obstacle: Obstacle): void {
  const origin = origins.getStore()
  if (origin === undefined) return
  // The files and threads of an embedded database are only its symptoms.
  send({ type: 'obstacle', obstacle: state.obstacle ?? obstacle, origin: idOf(origin) })
  if (origin.isTrial) throw Object.assign(new Error('A trial of petrel test may not do this.'), { code: 'EPERM' })
}

function guardMethod(
  object: object,
  name: string,
  obstacleOf: (parameters: Arguments, self: object) => Obstacle | undefined,
): () => void {
  return intercept(object, name, (proceed, parameters, self) => {
    const obstacle = origins.getStore() && obstacleOf(parameters, self)
    if (obstacle !== undefined) guard(obstacle)
    return proceed()
  })
}

function callBack(parameters: Arguments, ...results: unknown[]): void {
  const callback: unknown = parameters.at(-1)
  if (typeof callback === 'function') nextTick(callback, ...results)
}

function isForWriting(flags: unknown): boolean {
  const { O_WRONLY, O_RDWR } = fs.constants
  return typeof flags === 'number'
    ? (flags & (O_WRONLY | O_RDWR)) !== 0
    : typeof flags === 'string' && /[wa+]/.test(flags)
}

function fenceFiles(): void {
  for (const name of FILE_WRITERS.split(' ')) {
    const obstacleOf = ([path, flags]: Arguments): Obstacle | undefined => {
      const changesNothing = name === 'open' ? !isForWriting(flags) : name === 'mkdir' && fs.existsSync(path)
      if (changesNothing || path <= LAST_STANDARD_STREAM || isLoading()) return undefined
      return { kind: 'file', subject: basename(String(path)) }
    }
    guardMethod(fs, name, obstacleOf)
    guardMethod(fs, `${name}Sync`, obstacleOf)
    guardMethod(fs.promises, name, obstacleOf)
  }
}

function countBytes(data: unknown): number {
  const parts = [data].flat() as (string | Uint8Array)[]
  return parts.reduce((sum, part) => sum + Buffer.byteLength(part), 0)
}

/** Drops what trials write to files that are already open. Such a file is taken to be a log. */
function fenceOpenFiles(): void {
  intercept(fs.promises, 'open', (proceed, [path, flags]) => {
    const opening = proceed() as Promise<object>
    return isForWriting(flags) ? opening.then((handle) => fenceFileHandle(handle, basename(String(path)))) : opening
  })
  for (const name of ['write', 'writev', 'writeSync', 'writevSync'])
    intercept(fs, name, (proceed, parameters) => {
      const [descriptor, data] = parameters
      if (!isInTrial() || descriptor <= LAST_STANDARD_STREAM || isLoading()) return proceed()
      const sizeBytes = countBytes(data)
      callBack(parameters, null, sizeBytes, data)
      return sizeBytes
    })
}

function fenceFileHandle(handle: object, fileName: string): object {
  for (const name of ['write', 'writev', 'appendFile', 'writeFile'])
    intercept(handle, name, (proceed, [data]) => {
      if (!isInTrial() || isLoading()) return proceed()
      const hasResult = name === 'write' || name === 'writev'
      return Promise.resolve(hasResult ? { bytesWritten: countBytes(data), buffer: data, buffers: data } : undefined)
    })
  for (const name of ['truncate', 'chmod', 'chown', 'utimes'])
    guardMethod(handle, name, () => ({ kind: 'file', subject: fileName }))
  return handle
}

/**
 * Drops what trials write to accepted sockets, so that the client of a WebSocket or an event stream gets none of their
 * events.
 */
function fenceAcceptedSockets(): void {
  for (const name of ['_write', '_writev'])
    intercept(Socket.prototype, name, (proceed, parameters, socket) =>
      isInTrial() && Reflect.get(socket, 'server') ? callBack(parameters) : proceed(),
    )
}

function isLoading(): boolean {
  return nearFrames().some(({ file }) => LOADER.test(file))
}

function fenceProcesses(): void {
  const programOf = (command: unknown): Obstacle => ({
    kind: 'process',
    subject: basename(String(command).split(' ')[0]!),
  })
  for (const name of ['spawnSync', 'execSync', 'execFileSync'])
    guardMethod(childProcess, name, ([command]) => programOf(command))
  intercept(childProcess.ChildProcess.prototype, 'spawn', (proceed, [{ file }], child) => {
    guard(programOf(file))
    const result = proceed()
    guardMethod(child, 'send', () => programOf(file))
    for (const pipe of child.stdio ?? []) if (pipe) guardMethod(pipe, 'write', () => programOf(file))
    return result
  })
  // Test runners also use process.send, so only calls from the project's own files are fenced.
  guardMethod(process, 'send', () => (isOwnFile(nearFrames()[0]?.file ?? '') ? programOf('parent') : undefined))
}

function findThreadObstacle(): Obstacle | undefined {
  const callers = nearFrames().map(({ file }) => file)
  const nearest = callers.find((file) => file !== 'node:internal/worker') ?? ''
  const isHarmless =
    NODE_MESSENGER.test(nearest) || LOG_THREAD.test(nearest) || callers.some((file) => LOADER.test(file))
  return isHarmless ? undefined : { kind: 'process', subject: 'a worker thread' }
}

/**
 * Keeps trials from posting to a port in another thread. A channel within one thread stays usable, because libraries
 * use one to schedule work or to clone a value.
 */
function fenceMessagePorts(): void {
  const otherEnds = new WeakMap<object, object>()
  const MessageChannel = new Proxy(workerThreads.MessageChannel, {
    construct: (target, parameters, newTarget) => {
      const channel = Reflect.construct(target, parameters, newTarget) as workerThreads.MessageChannel
      otherEnds.set(channel.port1, channel.port2).set(channel.port2, channel.port1)
      return channel
    },
  })
  for (const owner of [workerThreads, globalThis]) Object.assign(owner, { MessageChannel })
  guardMethod(workerThreads.MessagePort.prototype, 'postMessage', (_parameters, port) => {
    // Only its inspection tells whether a port has been transferred.
    const staysInThread = inspect(otherEnds.get(port), { depth: 0, colors: false }).includes('active: true')
    return staysInThread ? undefined : findThreadObstacle()
  })
}

/**
 * Keeps trials from handing work to other threads. Another thread has an agent of its own, which would take the work of
 * a trial for that of the tests.
 */
function fenceThreads(): void {
  fenceMessagePorts()
  guardMethod(workerThreads.BroadcastChannel.prototype, 'postMessage', findThreadObstacle)
  guardMethod(workerThreads, 'postMessageToThread', findThreadObstacle)
  for (const name of ['notify', 'store']) guardMethod(Atomics, name, findThreadObstacle)
  workerThreads.Worker = new Proxy(workerThreads.Worker, {
    construct: (target, parameters, newTarget) => {
      const obstacle = origins.getStore() && findThreadObstacle()
      if (obstacle !== undefined) guard(obstacle)
      const worker = Reflect.construct(target, parameters, newTarget) as workerThreads.Worker
      if (worker.stdin) guardMethod(worker.stdin, 'write', findThreadObstacle)
      return worker
    },
  })
}

/** An uncaught error of a trial goes to the judge, and not to the test runner. */
function containCrashes(): void {
  intercept(process, 'emit', (proceed, [event, error]) => {
    const isCrash = event === 'uncaughtException' || event === 'unhandledRejection'
    if (!isCrash || !(state.isChecking || isInTrial())) return proceed()
    send({ type: 'crash', message: String(error?.message ?? error), frame: ownFramesOf(error)[0] })
    return true
  })
}

/** Fences what the runner or the application has loaded since the start. Returns a function that undoes this. */
export function fenceForCheck(): () => void {
  return intercept(state.realm.process, 'exit', (proceed, [code = 0]) => {
    if (!isInTrial()) return proceed()
    return send({ type: 'crash', message: `process.exit(${code})`, frame: ownFramesOf(new state.realm.Error())[0] })
  })
}
