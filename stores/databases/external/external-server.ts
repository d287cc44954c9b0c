/** The simulation's side of a server that is already running. Each call blocks until the helper thread has answered. */
import { type ChildProcess, spawn } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { createRequire } from 'node:module'
import type { Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import process from 'node:process'
import { pathToFileURL } from 'node:url'
import { remark } from '../../../checks/remarks.ts'
import { HelperThread } from '../../../nodejs/builtins/helper-thread.ts'
import { asPetrel } from '../../../nodejs/host/inline-client.ts'
import { aFlag, aText, type Fields } from '../../../sim/validation/checked.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { addressOf, isLoopback } from '../addresses.ts'
import type { DatabaseAddress, StoreDefinition } from '../definition.ts'
import type { Server } from '../engine/driver.ts'
import { digestOf, unavailable, warnOnce } from '../engine/installation.ts'
import type { ExternalServerOptions } from '../types.ts'
import { type Calls, CLEAN_UP_VARIABLE, type EngineResponse, type HostRequest } from './host.ts'

export const EXTERNAL_OPTIONS: Fields = { server: aText, allowRemoteServer: aFlag }
const CONSENT_VARIABLE = 'PETREL_ALLOW_REMOTE_SERVER'

const servers = new Map<string, ExternalServer>()
let thread: HelperThread | undefined

/** Other threads and processes cannot use a test runner's loader, so they need the compiled files. */
function builtFile(path: string): string {
  return join(createRequire(import.meta.url).resolve('petrel/package.json'), '../dist/stores/databases', path)
}

function call<Name extends keyof Calls>(
  name: Name,
  ...items: Parameters<Calls[Name]>
): Awaited<ReturnType<Calls[Name]>> {
  thread ??= new HelperThread(`async ([name, items]) =>
    (globalThis.loaded ??= await import(${JSON.stringify(pathToFileURL(builtFile('helpers/worker.js')))})).calls[name](...items)`)
  return asPetrel(() => thread!.call('the database server', [name, items]))
}

function received({ warnings = [], events, ...rest }: EngineResponse): EngineResponse {
  warnings.forEach(warnOnce)
  return { ...rest, events: events.map((event) => ({ ...event, bytes: Buffer.from(event.bytes) })) }
}

function startCleanUp(request: HostRequest): ChildProcess {
  const child = spawn(process.execPath, [builtFile('helpers/clean-up.js')], {
    env: { ...process.env, NODE_OPTIONS: '', [CLEAN_UP_VARIABLE]: JSON.stringify(request) },
    stdio: ['pipe', 'ignore', 'ignore'],
    cwd: tmpdir(),
    // Ctrl+C must not reach it.
    detached: true,
    windowsHide: true,
  })
  // Without it, the next start cleans up.
  child.on('error', () => {}).unref()
  const input = child.stdin as Socket | null
  input?.on('error', () => {}).unref()
  return child
}

/** The server that the options or the environment name. Nothing connects to it yet. */
export function externalServerOf(store: StoreDefinition, options: ExternalServerOptions): ExternalServer | undefined {
  const url = options.server || process.env[store.serverVariable!]
  if (!url) return undefined
  const source = options.server ? `${store.kind}(): server` : store.serverVariable!
  const address = addressOf(store, url)
  if (address === undefined)
    throw new UsageError(
      'bad-option',
      `${source} must be a ${store.schemes[0]}:// URL with one host. Percent-encode special characters in its password.`,
    )
  const allowsRemote = options.allowRemoteServer ?? /^(?:1|true)$/i.test(process.env[CONSENT_VARIABLE]?.trim() ?? '')
  if (!isLoopback(address.host) && !allowsRemote)
    throw new UsageError(
      'bad-option',
      `${source} names ${address.host}, which is not a loopback address. If that server is only for tests, set allowRemoteServer: true or ${CONSENT_VARIABLE}=1.`,
    )
  const key = digestOf(address)
  if (!servers.has(key)) servers.set(key, new ExternalServer(store, address))
  return servers.get(key)
}

export class ExternalServer {
  readonly address: DatabaseAddress
  private readonly store: StoreDefinition
  private readonly owner = `petrel_${randomBytes(6).toString('hex')}`
  private knownVersion: string | undefined

  constructor(store: StoreDefinition, address: DatabaseAddress) {
    this.store = store
    this.address = address
  }

  /** The first call connects. */
  version(): string {
    return (this.knownVersion ??= this.connect())
  }

  /** `options` are those of the store's `Host`. */
  createServer(options: unknown): Server {
    this.version()
    const id = call('createEngine', this.owner, options)
    return {
      // A view would be sent with all of its buffer.
      send: (request) =>
        received(call('send', id, { ...request, bytes: request.bytes && new Uint8Array(request.bytes) })),
      reset: (seed, time) => call('reset', id, seed, time),
      restart: (how, time) => received(call('restart', id, how, time)),
      close: () => this.cleanUp(() => call('closeEngine', id)),
    }
  }

  private connect(): string {
    const { store, address, owner } = this
    const request = { address, owner }
    try {
      const version = call('openHost', request)
      const child = startCleanUp(request)
      process.once('exit', () =>
        this.cleanUp(() => {
          call('closeHost', owner)
          child.kill()
        }),
      )
      return version
    } catch (error) {
      const { message, code } = error as NodeJS.ErrnoException
      throw unavailable(`Cannot use the ${store.name} server at ${address.host}:${address.port}: ${message || code}`)
    }
  }

  /** A failure must not hide the error that has ended the run. */
  private cleanUp(remove: () => void): void {
    try {
      remove()
    } catch (error) {
      warnOnce(
        remark(
          'advice',
          `Scratch data may remain in ${this.store.name} until the next start: ${(error as Error).message}`,
        ),
      )
    }
  }
}
