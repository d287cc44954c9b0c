import { ADDRCONFIG } from 'node:dns'
import type { EventEmitter } from 'node:events'
import { type BlockList, isIP } from 'node:net'
import { checkType, outOfRange } from '../../host/arguments.ts'
import { codedError, socketError } from '../../host/errors.ts'
import { adopt } from '../../host/realm/adopt.ts'
import { type Lookup, type Network, type Resolved, socketAddress } from './network.ts'
import { checkedPort } from './ports.ts'
import type { TcpHandle } from './tcp-handle.ts'
import { reportAbsence } from '../absence.ts'

export interface ConnectOptions {
  readonly port?: number | string
  readonly host?: string
  readonly path?: string
  readonly localAddress?: string
  readonly localPort?: number
  readonly family?: number | string
  readonly hints?: number
  readonly lookup?: Lookup
  readonly blockList?: BlockList
  readonly autoSelectFamily?: boolean
  readonly autoSelectFamilyAttemptTimeout?: number
}

interface Connecting {
  readonly network: Network
  readonly socket: EventEmitter & { autoSelectFamilyAttemptedAddresses?: string[] }
  readonly handle: TcpHandle
  readonly options: ConnectOptions
  readonly done: (error?: Error) => void
}

export function checkConnectOptions(options: ConnectOptions): void {
  const { path, port, localAddress } = options
  if (path) {
    checkType(path, 'options.path', 'string')
    return
  }
  if (port === undefined)
    throw codedError('ERR_MISSING_ARGS', 'The "options" or "port" or "path" argument must be specified', TypeError)
  if (localAddress && isIP(localAddress) === 0) throw invalidAddress(localAddress)
  checkType(options.localPort || 0, 'options.localPort', 'number')
  checkType(port, 'options.port', 'number', 'string')
  checkedPort(port)
  checkType(options.autoSelectFamily ?? true, 'options.autoSelectFamily', 'boolean')
  checkedAttemptTimeoutMs(options.autoSelectFamilyAttemptTimeout ?? 1, 'options.autoSelectFamilyAttemptTimeout')
  checkType(options.lookup ?? isIP, 'options.lookup', 'function')
}

export function checkedAttemptTimeoutMs(ms: number, name: string): number {
  checkType(ms, name, 'number')
  if (!Number.isInteger(ms) || ms < 1) throw outOfRange(name, '>= 1 && <= 2147483647', ms)
  return Math.max(10, ms)
}

/** Resolves the host, and tries its addresses in turn. */
export function resolveAndConnect(connecting: Connecting): void {
  const { network, socket, handle, options, done } = connecting
  if (options.path) {
    const problem = `found no Unix socket ${JSON.stringify(options.path)} (ENOENT).`
    reportAbsence(network.program, { problem, remedy: 'Services are reached by host and port.' })
    network.timers.after(0.01, done, [socketError('ENOENT', 'connect', { address: options.path })])
    return
  }
  const host = options.host || 'localhost'
  if (isIP(host) !== 0) {
    process.nextTick(() => attempt(connecting, [{ address: host, family: isIP(host) }], []))
    return
  }
  const family = typeof options.family === 'string' ? Number(options.family.at(-1)) : options.family
  const all = !family && !options.localAddress && (options.autoSelectFamily ?? network.defaults.autoSelectFamily)
  const query = { family, hints: options.hints || (family ? 0 : ADDRCONFIG), ...(all ? { all } : {}) }
  ;(options.lookup ?? network.lookup)(host, options.lookup ? adopt(query) : query, (error, answer, answeredFamily) => {
    if (handle.isClosed) return
    if ((error as NodeJS.ErrnoException | null)?.code === 'ENOTFOUND')
      network.program.ctx.kernel.unanswered?.({ host, port: Number(options.port) })
    const found = Array.isArray(answer)
      ? (answer as Resolved[])
      : [{ address: answer as string, family: answeredFamily! }]
    for (const one of found) if (!handle.isClosed) socket.emit('lookup', error, one.address, one.family, host)
    const valid = found.filter((one) => isIP(one.address) !== 0 && (one.family === 4 || one.family === 6))
    if (error || valid.length === 0) process.nextTick(done, error || invalidAnswer(found[0], options))
    else attempt(connecting, alternating(valid), [])
  })
}

/** Without duplicates, and alternating between the families (RFC 8305). */
function alternating(found: readonly Resolved[]): readonly Resolved[] {
  if (found.length === 1) return found
  const unique = [...new Map(found.map((one) => [one.address, one])).values()]
  const first = unique.filter(({ family }) => family === unique[0]!.family)
  const second = unique.filter((one) => !first.includes(one))
  return unique.flatMap((_one, index) => [first[index] ?? [], second[index] ?? []].flat())
}

function attempt(connecting: Connecting, targets: readonly Resolved[], errors: Error[]): void {
  const { network, socket, handle, options, done } = connecting
  if (handle.isClosed) return
  const { address, family } = targets[errors.length]!
  const { localAddress, localPort } = options
  const port = Number(options.port)
  const isLast = errors.length === targets.length - 1
  const next = (error: Error): void => {
    errors.push(error)
    if (!isLast) attempt(connecting, targets, errors)
    else if (errors.length === 1) done(error)
    else done(adopt(Object.assign(new AggregateError(errors), { code: (errors[0] as NodeJS.ErrnoException).code })))
  }
  const obstacle = options.blockList?.check(address, family === 6 ? 'ipv6' : 'ipv4')
    ? codedError('ERR_IP_BLOCKED', `IP(${address}) is blocked by net.BlockList`)
    : bindError(network, options)
  if (obstacle !== undefined) return next(obstacle)
  if (targets.length > 1) (socket.autoSelectFamilyAttemptedAddresses ??= adopt<string[]>([])).push(`${address}:${port}`)
  socket.emit('connectionAttempt', address, port, family)
  if (handle.isClosed) return
  const fail = (event: string, code: string): void => {
    if (handle.isClosed) return
    const error = socketError(code, 'connect', { address, port })
    if (code === 'ECONNREFUSED') explainRefusal(network, address, port)
    if (code === 'EHOSTUNREACH') network.program.ctx.kernel.unanswered?.({ host: address, port })
    if (code === 'ECONNREFUSED' && network.addresses.interfaceOf(address) === 'loopback')
      network.program.ctx.kernel.unanswered?.({ host: 'localhost', port })
    if (localAddress && localPort)
      Object.assign(error, {
        localAddress,
        localPort,
        message: `${error.message} - Local (${localAddress}:${localPort})`,
      })
    socket.emit(event, address, port, family, error)
    next(error)
  }
  const limitMs = Math.max(10, options.autoSelectFamilyAttemptTimeout ?? network.defaults.attemptTimeoutMs)
  const limit = isLast
    ? undefined
    : network.timers.setTimeout(() => fail('connectionAttemptTimeout', 'ETIMEDOUT'), limitMs).unref()
  handle.connect(socketAddress(address, port), localAddress, localPort, (code) => {
    network.timers.clear(limit)
    if (code === undefined) done()
    else fail('connectionAttemptFailed', code)
  })
}

/** Records a hint if a connection to localhost was refused while another simulated host listens on that port. */
function explainRefusal({ program, addresses }: Network, address: string, port: number): void {
  program.connectionHint = undefined
  if (addresses.interfaceOf(address) !== 'loopback') return
  const { kernel, self } = program.ctx
  const host = kernel.hosts().find((other) => other !== self && kernel.isListening(other, port))
  if (host === undefined) return
  const local = Object.entries(program.process.env).filter(([, value]) => /localhost|127\.0\.0\.1|\[::1\]/.test(value))
  const exact = local.filter(([, value]) => value.includes(`:${port}`))
  const names = (exact.length > 0 ? exact : local.filter(([, value]) => !/:\d+(?:\/|$)/.test(value))).map(
    ([name]) => name,
  )
  const where = names.length > 0 ? `${names.join(' or ')}, with the "env" option` : 'its connection settings'
  const problem = `connected to localhost:${port}, but it is ${host} that listens on that port.`
  const change = `Change the host to ${host} in ${where}`
  program.doubt({ problem, remedy: `${change}.` })
  program.connectionHint = `. It ${problem} ${change}`
}

function bindError({ addresses, ports }: Network, { localAddress, localPort }: ConnectOptions): Error | undefined {
  const details = { address: localAddress || '0.0.0.0', ...(localPort ? { port: localPort } : {}) }
  if (localAddress && !addresses.isLocal(localAddress)) return socketError('EADDRNOTAVAIL', 'bind', details)
  return localPort && ports.has(localPort) ? socketError('EADDRINUSE', 'bind', details) : undefined
}

function invalidAddress(address: string | undefined): Error {
  return codedError('ERR_INVALID_IP_ADDRESS', `Invalid IP address: ${address}`, TypeError)
}

function invalidAnswer(answer: Resolved | undefined, { host, port }: ConnectOptions): Error {
  if (answer === undefined || isIP(answer.address) === 0) return invalidAddress(answer?.address)
  const message = `Invalid address family: ${answer.family} ${host}:${port}`
  return Object.assign(codedError('ERR_INVALID_ADDRESS_FAMILY', message, RangeError), { host, port })
}
