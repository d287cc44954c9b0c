import http from 'node:http'
import { syncBuiltinESMExports } from 'node:module'
import net from 'node:net'
import { Duplex } from 'node:stream'
import tls from 'node:tls'
import { running } from '../../nodejs/host/current.ts'
import { refusal } from '../../nodejs/host/errors.ts'
import { SIMULATED } from '../../nodejs/host/guards.ts'
import { inlineBuiltin } from '../../nodejs/host/inline-client.ts'
import { intercept } from '../../nodejs/host/intercept.ts'
import type { Program } from '../../nodejs/host/program.ts'

type Done = (error?: Error | null) => void

const FORWARDED_METHODS = ['setKeepAlive', 'setNoDelay', 'ref', 'unref', 'resetAndDestroy'] as const
const FORWARDED_FIELDS = [
  'pending',
  'remoteAddress',
  'remotePort',
  'remoteFamily',
  'localAddress',
  'localPort',
  'bytesRead',
  'bytesWritten',
] as const

/** The processes of script tests, each with the HTTP agents that it has used. */
const scripts = new WeakMap<object, Set<object>>()
let isInstalled = false

/**
 * Connects the clients that a test file has imported, such as axios or pg, to the simulated network. They were loaded with
 * Node's real modules, so each real socket gets a simulated one that does its work.
 */
export function bridgeSockets(program: Program): void {
  scripts.set(program, new Set())
  if (isInstalled) return
  isInstalled = true
  for (const name of ['connect', 'setTimeout'] as const)
    intercept(net.Socket.prototype, name, (real, self, items) => {
      const socket = self as net.Socket
      if (running === undefined || !scripts.has(running) || SIMULATED in socket) return Reflect.apply(real, self, items)
      if (Reflect.get(socket, '_handle')) throw staleConnection()
      bridge(socket, running as Program)
      return Reflect.apply(socket[name], socket, items)
    })
  intercept(tls, 'connect', (real, self, items) =>
    Reflect.apply(running && scripts.has(running) ? (inlineBuiltin('tls') as typeof tls).connect : real, self, items),
  )
  syncBuiltinESMExports()
  intercept(http.Agent.prototype, 'addRequest', (real, self, items) => {
    const agents = running && scripts.get(running)
    if (agents?.has(self as object) === false) {
      agents.add(self as object)
      emptyPool(self as object, running as Program)
    }
    return Reflect.apply(real, self, items)
  })
}

/** An agent outlives the run, and must neither bring connections into it nor keep any from it. */
function emptyPool(agent: object, program: Program): void {
  const empty = { sockets: {}, freeSockets: {}, requests: {}, totalSocketCount: 0 }
  const before = Object.fromEntries(Object.keys(empty).map((key) => [key, Reflect.get(agent, key)]))
  Object.assign(agent, empty)
  program.cleanups.push(() => Object.assign(agent, before))
}

function staleConnection(): Error {
  return refusal('a connection from outside this run', 'Create the client or pool inside the body of simulation().')
}

function bridge(outer: net.Socket, program: Program): void {
  const inner = new (inlineBuiltin('net') as typeof net).Socket({ allowHalfOpen: true })
  /** Undefined in a hook such as `afterAll`, where there is nothing left to close. */
  const live = (): net.Socket | undefined => {
    if (running !== undefined && running !== program) throw staleConnection()
    return running && inner
  }
  inner.on('connect', () => Object.assign(outer, { connecting: false }))
  for (const event of ['lookup', 'connect', 'ready', 'timeout'])
    inner.on(event, (...items) => outer.emit(event, ...items))
  inner.on('data', (chunk) => outer.push(chunk) || inner.pause())
  inner.on('end', () => {
    outer.push(null)
    outer.read(0)
  })
  inner.on('error', (error) => outer.destroy(error))
  inner.on('close', () => inner.readableEnded || outer.destroy())
  for (const name of FORWARDED_FIELDS)
    Object.defineProperty(outer, name, { configurable: true, get: () => inner[name] })
  for (const name of FORWARDED_METHODS)
    outer[name] = (...items: unknown[]) => {
      if (live()) Reflect.apply(inner[name], inner, items)
      return outer
    }
  Object.assign(outer, {
    connect(...items: unknown[]) {
      // `net.connect` passes its arguments as one array.
      const given = items.flat().filter((item) => item !== null)
      if (typeof given.at(-1) === 'function') outer.once('connect', given.pop() as () => void)
      if (outer.destroyed) Reflect.apply(Reflect.get(Duplex.prototype, '_undestroy'), outer, [])
      Reflect.apply(inner.connect, live(), given)
      return Object.assign(outer, { connecting: true })
    },
    setTimeout(timeout: number, listener?: () => void) {
      live()?.setTimeout(timeout)
      if (listener !== undefined) outer[timeout === 0 ? 'off' : 'once']('timeout', listener)
      return Object.assign(outer, { timeout })
    },
    address: () => inner.address(),
    _read: () => live()?.resume(),
    _write: (chunk: Buffer, encoding: BufferEncoding, done: Done) => live()?.write(chunk, encoding, done) ?? done(),
    _writev: null,
    _final: (done: Done) => live()?.end(done) ?? outer.destroy(),
    _destroy(error: Error | null, done: Done) {
      Object.assign(outer, { connecting: false })
      if (running === program) inner.destroy()
      done(error)
      process.nextTick(() => outer.emit('close', Boolean(error)))
    },
  })
}
