import { readFileSync, rmSync } from 'node:fs'
import type { Socket } from 'node:net'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import type { ShownEvent } from '../../nodes/dht/messages/requests.ts'
import { replaceDurably } from '../../runtime/disk/durable.ts'
import { protectDataDirectory } from '../../runtime/host/data/disk-image.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import type { Log } from '../../runtime/log/log.ts'
import { addressOfUrl } from '../../runtime/net/addresses/node-url.ts'
import { FrameReader } from '../../runtime/net/frames.ts'
import { unseal } from '../../runtime/net/header.ts'
import { type StreamListener, tcp } from '../../runtime/net/streams/stream-transport.ts'
import { nodeTransport } from '../../runtime/tls/node-transport.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { OpenSystem } from './system.ts'
import { ask } from '../cluster/http-request.ts'
import { operatorFetch } from './ring-nodes.ts'
import { MEMBER } from '../../runtime/tls/node-certificates.ts'
import { FOUNDER_FILE, hasRun } from './first-start.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

const SEEDS_FILE = 'seeds'
/** How long to listen for connections from ring members, which redial a lost peer at least once a second. */
const LISTEN_MS = 2_500
const POLL_MS = 250
const MAX_CALLERS = 16
/** Stands for a node that dialled with TLS while this node has no key, which is lost with a standalone node's disk. */
const KEY_HOLDER = 'a holder of a cluster key'
const MAX_GREETING_BYTES = 256
const NOT_READY =
  'HTTP/1.1 503 Service Unavailable\r\nretry-after: 1\r\nconnection: close\r\ncontent-type: application/json\r\n\r\n' +
  '{"error":"this node is not part of a ring yet"}'

export interface RingSearch {
  readonly system: OpenSystem
  readonly server: Pick<HostOptions, 'self' | 'listen' | 'dataDirectory'>
  readonly keyFile: string
  /** The URLs of the other configured nodes. Undefined for a standalone node. */
  readonly configured: readonly string[] | undefined
  /** Whether the node may create a ring if it finds none. A standalone node needs `--new-cluster` for that. */
  readonly mayCreate: boolean
  readonly log: Log
}

/** The members that `findRing` found. They are stored so that an interrupted rejoin cannot create a ring either. */
export function rememberedSeeds(dataDirectory: string): readonly string[] {
  const file = join(dataDirectory, SEEDS_FILE)
  return pathExists(file)
    ? readFileSync(file, 'utf8')
        .split(/\s+/)
        .filter((url) => addressOfUrl(url) !== undefined)
    : []
}

/**
 * A node without data or seeds is either the first of a new ring, or has lost its disk. Before it starts, this asks the
 * other configured nodes, and any node that dials its address, whether they are in a ring. Returns true if the node
 * now has seeds, and false if it may start as it is.
 */
export async function findRing(search: RingSearch): Promise<boolean> {
  const { system, server, configured = [], log } = search
  const { dataDirectory } = server
  if (hasRun(system, dataDirectory) || rememberedSeeds(dataDirectory).length > 0) return false
  const isFounder = pathExists(join(dataDirectory, FOUNDER_FILE))
  const candidates = new Set(configured)
  const stopListening = await listenForCallers(search, candidates)
  try {
    const fetchFrom = operatorFetch(system, search.keyFile)
    const untilMs = performance.now() + LISTEN_MS
    for (let hasWarned = false; ; await setTimeout(POLL_MS)) {
      const isLate = performance.now() > untilMs
      if (candidates.has(KEY_HOLDER))
        throw new UsageError(
          'no-key',
          `An existing cluster expects a member at ${server.self}, but this node has no data and no key. Pass --seeds and --key to rejoin it, or create the new cluster at another address.`,
        )
      const urls = [...candidates]
      const replies = await Promise.all(urls.map((url) => ask(fetchFrom, url, '/events')))
      const histories = replies.map((reply) => (Array.isArray(reply?.body) ? (reply.body as ShownEvent[]) : []))
      const seeds = urls.filter((_, index) => histories[index]!.length > 0)
      if (seeds.length > 0) {
        rejoin(search, seeds, histories.flat()[0]!)
        return true
      }
      // A 404 counts as a response: it comes from a gateway, which is not part of the ring.
      const silent = urls.filter((_, index) => replies[index]?.status !== 200 && replies[index]?.status !== 404)
      const isAlone = isLate && silent.length === 0 && urls.length === candidates.size
      if (isAlone && !search.mayCreate) throw noRingError(dataDirectory)
      if (isFounder || isAlone) return false
      if (isLate && !hasWarned)
        log.warn(
          { warning: 'no-data' },
          `has no data, and cannot tell whether its ring exists until these nodes respond: ${silent.join(', ')}`,
        )
      hasWarned = isLate
    }
  } finally {
    await stopListening()
    rmSync(join(dataDirectory, FOUNDER_FILE), { force: true })
  }
}

function noRingError(dataDirectory: string): UsageError {
  return new UsageError(
    'no-ring',
    `${dataDirectory} has no data, and no member of a cluster has called. To create a cluster, pass --new-cluster for this one start. To join one, or to return after losing a disk, pass --seeds.`,
  )
}

function rejoin(
  { server: { self, dataDirectory }, configured, log }: RingSearch,
  seeds: readonly string[],
  first: ShownEvent,
): void {
  if (configured === undefined && first.uri !== self)
    throw new UsageError(
      'other-cluster',
      `The ring of ${seeds[0]} expects a member at ${self}. Pass --seeds ${seeds[0]} to join it, or create the new ring at another address.`,
    )
  protectDataDirectory(dataDirectory)
  replaceDurably(join(dataDirectory, SEEDS_FILE), `${seeds.join('\n')}\n`)
  log.warn(
    { warning: 'no-data' },
    `has no data, but its ring exists. Rejoining as a new member through ${seeds.join(', ')}`,
  )
}

/** Adds the nodes that dial this address to `callers`, and answers HTTP with 503. Returns a function that stops it. */
async function listenForCallers(
  { system, server, keyFile, log }: RingSearch,
  callers: Set<string>,
): Promise<() => Promise<void>> {
  const lacksKey = system.scheme === 'https' && !pathExists(keyFile)
  const transport = system.scheme === 'https' && !lacksKey ? nodeTransport({ url: server.self, keyFile, log }) : tcp
  const maxCallers = callers.size + MAX_CALLERS
  const sockets = new Set<Socket>()
  const accept = (socket: Socket): void => {
    const reader = new FrameReader({ bytes: 0, most: Infinity })
    const onGreeting = (_kind: number, content: Uint8Array): boolean => {
      const header = unseal(content)
      const from = typeof header === 'string' ? '' : header.from
      const isProved = transport.peerAt === undefined || transport.peerAt(socket) === from
      if (isProved && from !== server.self && addressOfUrl(from) !== undefined && callers.size < maxCallers)
        callers.add(from)
      socket.destroy()
      return false
    }
    sockets.add(socket)
    socket.on('close', () => sockets.delete(socket)).on('error', () => socket.destroy())
    socket.on('data', (bytes: Buffer) => {
      // The server name in a TLS handshake is not encrypted.
      if (lacksKey && bytes.includes(MEMBER)) callers.add(KEY_HOLDER)
      if (lacksKey) socket.destroy()
      else if (!socket.writableEnded && reader.take(bytes, () => MAX_GREETING_BYTES, onGreeting) !== undefined)
        socket.end(NOT_READY)
    })
    socket.setTimeout(LISTEN_MS, () => socket.destroy()).resume()
  }
  const listeners: StreamListener[] = []
  const stop = async (): Promise<void> => {
    const closing = listeners.map((listener) => listener.close())
    for (const socket of sockets) socket.destroy()
    await Promise.all(closing)
  }
  try {
    for (const address of server.listen!) listeners.push(await transport.listen(address, accept))
  } catch (error) {
    await stop()
    throw error
  }
  return stop
}
