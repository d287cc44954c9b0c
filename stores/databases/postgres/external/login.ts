/** Answers a client's first messages, and finds a backend for it. */
import { unsupported } from '../../external/host.ts'
import { int32, message } from '../codec.ts'
import { startupParameters } from '../startup.ts'
import type { Backend, Settings } from './backend.ts'
import { type ClientSocket, Disconnected, type Steps } from './client-socket.ts'
import { bodyOf, errorMessage } from './messages.ts'
import type { ScratchDatabase } from './scratch-database.ts'
import type { ScratchServer } from './scratch-server.ts'
import { DEFAULT_TIMEOUTS, isTimeout, TIMEOUT_NAMES, type Timeouts } from './timeouts.ts'

export interface Login {
  readonly database: ScratchDatabase
  readonly backend: Backend
  /** What the backend was opened with. */
  readonly settings: Settings
  readonly timeouts: Timeouts
  /** The process id that the client knows. */
  readonly pid: number
}

const CANCEL_REQUEST = 80_877_102
const ENCRYPTION_REQUESTS = new Set([80_877_103, 80_877_104])
const AUTHENTICATION = { ok: 0, password: 3 }
/** An unknown setting, or an invalid value. */
const INVALID_SETTING = new Set(['42704', '22023'])
/** A setting that needs a superuser, or a restart of the server. */
const SERVER_SETTING = new Set(['42501', '55P02'])

function reject(socket: ClientSocket, code: string, text: string): never {
  socket.output.push(errorMessage('FATAL', code, text))
  throw new Disconnected()
}

/** Reads `-c name=value` and `--name=value`. */
function settingsIn(options: string): Settings {
  const found = options.matchAll(/(?:-c\s*|--)([\w.-]+)=((?:\\.|\S)*)/g)
  return Object.fromEntries(
    Array.from(found, ([, name, value]) => [
      name!.toLowerCase().replaceAll('-', '_'),
      value!.replaceAll(/\\(.)/g, '$1'),
    ]),
  )
}

async function* readStartup(
  socket: ClientSocket,
  cancel: (pid: number) => Promise<void>,
): Steps<Record<string, string>> {
  for (;;) {
    const request = yield* socket.read(0)
    const code = request.length < 8 ? 0 : request.readUInt32BE(4)
    if (code >>> 16 === 3) return Object.fromEntries(startupParameters(request.subarray(4)))
    if (code === CANCEL_REQUEST && request.length >= 12) await cancel(request.readUInt32BE(8))
    if (!ENCRYPTION_REQUESTS.has(code)) throw new Disconnected()
    socket.emit('data', Buffer.from('N'))
  }
}

async function acquire(socket: ClientSocket, database: ScratchDatabase, settings: Settings): Promise<Backend> {
  try {
    return await database.acquire(settings)
  } catch (error) {
    const { code = '', message: text } = error as NodeJS.ErrnoException
    // Any other error is a problem of the real server, and must not look like one of the service.
    if (INVALID_SETTING.has(code) && !socket.isObserver) reject(socket, code, text)
    throw SERVER_SETTING.has(code) ? unsupported(`A setting for the whole server (${text})`) : error
  }
}

export async function* logIn(
  socket: ClientSocket,
  server: ScratchServer,
  pid: number,
  cancel: (pid: number) => Promise<void>,
): Steps<Login> {
  const { names } = server
  const { account } = server.options
  const {
    user = '',
    database: name = user,
    options = '',
    replication = 'false',
    client_encoding: encoding = 'UTF8',
    ...given
  } = yield* readStartup(socket, cancel)
  if (!/^(?:false|off|no|0)$/i.test(replication)) throw unsupported('A replication connection')
  if (!/utf-?8|unicode/i.test(encoding)) throw unsupported(`The client encoding ${encoding}`)
  if (user === account.user && account.password && !socket.isObserver) {
    socket.emit('data', message('R', int32(AUTHENTICATION.password)))
    if (bodyOf(yield* socket.read()).string() !== account.password)
      reject(socket, '28P01', `password authentication failed for user "${user}"`)
  }
  if (!(await server.hasRole(user))) reject(socket, '28000', `role "${user}" does not exist`)
  // Every server has this database, but few tests use it beside their own.
  if (name === 'postgres' && !server.databases.has(name)) await server.createDatabase(name)
  const database = server.databases.get(name) ?? reject(socket, '3D000', `database "${name}" does not exist`)
  const { role = user, ...wanted }: Settings = {
    ...DEFAULT_TIMEOUTS,
    ...server.options.settings,
    ...database.settings,
    ...settingsIn(options),
    ...given,
  }
  const settings = Object.fromEntries(
    Object.entries(wanted).map(([key, value]) => [isTimeout(key) ? `_petrel.${key}` : key, value]),
  )
  if (names.role(String(role)) !== names.owner) settings['role'] = names.role(String(role))
  // A policy that hides rows then causes an error instead of an incomplete comparison.
  if (socket.isObserver && !server.bypassesRowSecurity) settings['row_security'] = 'off'
  const backend = await acquire(socket, database, settings)
  socket.output.push(
    message('R', int32(AUTHENTICATION.ok)),
    ...[...backend.reported.keys()]
      .sort()
      .map((key) => message('S', `${key}\0${names.original(backend.reported.get(key)!)}\0`)),
    message('K', int32(pid), int32(0)),
    message('Z', 'I'),
  )
  const timeouts = Object.fromEntries(TIMEOUT_NAMES.map((key) => [key, String(wanted[key])])) as Timeouts
  return { database, backend, settings, timeouts, pid }
}
