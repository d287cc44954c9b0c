/** Keeps a trial from doing what cannot be undone, apart from using TCP sockets. */
import childProcess from 'node:child_process'
import dgram from 'node:dgram'
import fs from 'node:fs'
import http2 from 'node:http2'
import { basename } from 'node:path'
import workerThreads from 'node:worker_threads'
import type { Obstacle } from '../../checks/suite-results.ts'
import { send } from './channel.ts'
import { nearFrames, ownFramesOf } from './frames.ts'
import { type Arguments, intercept, nextTick } from './native.ts'
import { idOf, isInTrial, origins, state } from './state.ts'

const FILE_WRITERS =
  'appendFile chmod chown copyFile cp link mkdir mkdtemp open rename rm rmdir symlink truncate unlink utimes writeFile'
/** These fill their caches when a request is the first to load a module. */
const LOADER =
  /[\\/]node_modules[\\/](?:@jest[\\/]transform|ts-jest|tsx|jiti|vitest|vite-node|@babel[\\/]register|caching-transform)[\\/]/
const LAST_STANDARD_STREAM = 2

export function raiseFences(): void {
  fenceFiles()
  fenceProcesses()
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
  obstacleOf: (parameters: Arguments) => Obstacle | undefined,
): () => void {
  return intercept(object, name, (proceed, parameters) => {
    const obstacle = origins.getStore() && obstacleOf(parameters)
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
  // A file that was open before the request is a log. It does not get the lines of trials.
  for (const name of ['write', 'writev', 'writeSync', 'writevSync'])
    intercept(fs, name, (proceed, parameters) => {
      const [descriptor, data] = parameters
      if (!isInTrial() || descriptor <= LAST_STANDARD_STREAM || isLoading()) return proceed()
      const sizeBytes = [data].flat().reduce((sum: number, part) => sum + Buffer.byteLength(part), 0)
      callBack(parameters, null, sizeBytes, data)
      return sizeBytes
    })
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
    if (child.stdin) guardMethod(child.stdin, 'write', () => programOf(file))
    return result
  })
  // Another thread has an agent of its own, which would take the work for that of the tests.
  const thread = (): Obstacle | undefined => (isLoading() ? undefined : { kind: 'process', subject: 'a worker thread' })
  guardMethod(workerThreads.Worker.prototype, 'postMessage', thread)
  workerThreads.Worker = new Proxy(workerThreads.Worker, {
    construct: (target, parameters, newTarget) => {
      const obstacle = origins.getStore() && thread()
      if (obstacle !== undefined) guard(obstacle)
      return Reflect.construct(target, parameters, newTarget) as object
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
