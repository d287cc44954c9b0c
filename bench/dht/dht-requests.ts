import { fork } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { ownersAt } from '../../nodes/ring/ring.ts'
import { sha1OfText } from '../../nodes/ring/sha1.ts'
import type { Figure } from '../../reports/documents/json.ts'
import { httpLoad, type HttpClient, type HttpMeasured } from './http-load.ts'
import { median } from '../measure.ts'
import { startDht, type DhtNodes } from './dht-nodes.ts'

const NODES = 5
const TOKENS = 8
/** The default of dht-kv. */
const REPLICAS = 3
const CLIENTS_PER_NODE = 6
const CLIENTS = NODES * CLIENTS_PER_NODE
const KEYS = 1_000
const VALUE = 'v'.repeat(100)
const ROUNDS = 5
const WARM_MS = 500
const MEASURED_MS = 1_500

type Way = 'owner' | 'forwarded'
type Action = 'get' | 'put'

/**
 * Measures HTTP requests to real nodes, both directly to the key's owner and through a node that must forward them. The
 * baseline is a plain `node:http` echo server, measured in alternation with the same clients.
 */
export async function dhtRequests(): Promise<readonly Figure[]> {
  const folder = mkdtempSync(join(tmpdir(), 'petrel-bench-'))
  const echo = await startEcho()
  try {
    const dht = await startDht(NODES, TOKENS, folder)
    try {
      return await measure(dht, echo)
    } finally {
      await dht.stop()
    }
  } finally {
    echo.stop()
    rmSync(folder, { recursive: true, force: true })
  }
}

interface Measured extends HttpMeasured {
  /** The CPU time of all servers per request. */
  readonly cpuUs: number
}

/** One kind of request, and its measurement. */
interface Kind {
  readonly name: string
  readonly unit: string
  readonly measure: () => Promise<Measured>
}

async function measure(dht: DhtNodes, echo: Echo): Promise<readonly Figure[]> {
  // Write every key first, or reads would return 404.
  await Promise.all(clientsOf(dht, 'put', 'owner').map(askOnce))
  const kinds = (['put', 'get'] as const).flatMap((action) =>
    (['owner', 'forwarded'] as const).map((way): Kind => {
      const clients = clientsOf(dht, action, way)
      const words = way === 'owner' ? 'through the owner' : 'forwarded to the owner'
      return {
        name: `dht-kv-${action}-${way}`,
        unit: `${action}s/s ${words}`,
        measure: () => underLoad(clients, dht),
      }
    }),
  )
  const echoed = Array.from({ length: CLIENTS }, () => ({ port: echo.port, bodies: [bodyOf('put', keyOf(0))] }))
  kinds.push({
    name: 'dht-kv-echo',
    unit: `bare node:http echoes/s, ${CLIENTS} clients`,
    measure: () => underLoad(echoed, echo),
  })
  const rounds: (readonly Measured[])[] = []
  for (let round = 0; round <= ROUNDS; round++) {
    const measured: Measured[] = []
    for (const kind of kinds) measured.push(await kind.measure())
    rounds.push(measured)
  }
  // The first round warms up.
  return kinds.flatMap(({ name, unit }, place) => figuresOf(name, unit, rounds.slice(1), place))
}

async function underLoad(
  clients: readonly HttpClient[],
  { cpuUs }: { readonly cpuUs: () => Promise<number> },
): Promise<Measured> {
  let before = 0
  const measured = await httpLoad(clients, WARM_MS, MEASURED_MS, async () => {
    before = await cpuUs()
  })
  return { ...measured, cpuUs: ((await cpuUs()) - before) / measured.answers }
}

/** Medians over the rounds, compared with the echo server, which is the last measurement of each round. */
function figuresOf(
  name: string,
  unit: string,
  rounds: readonly (readonly Measured[])[],
  place: number,
): readonly Figure[] {
  const middle = (of: (own: Measured, echo: Measured) => number): number =>
    median(rounds.map((round) => of(round[place]!, round.at(-1)!)))
  const isEcho = place === rounds[0]!.length - 1
  return [
    { name, value: middle(({ perSecond }) => perSecond), unit },
    { name: `${name}-p50`, value: middle(({ p50Ms }) => p50Ms), unit: 'ms' },
    { name: `${name}-p99`, value: middle(({ p99Ms }) => p99Ms), unit: 'ms' },
    { name: `${name}-cpu`, value: middle(({ cpuUs }) => cpuUs), unit: 'µs of server CPU time per request' },
    ...(isEcho
      ? []
      : [{ name: `${name}/echo`, value: middle((own, echo) => own.perSecond / echo.perSecond), unit: 'ratio' }]),
  ]
}

function clientsOf(dht: DhtNodes, action: Action, way: Way): readonly HttpClient[] {
  return dht.ports.flatMap((port) => {
    const keys = keysAt(dht, port, way)
    return shares(keys, CLIENTS_PER_NODE).map((own) => ({ port, bodies: own.map((key) => bodyOf(action, key)) }))
  })
}

async function askOnce({ port, bodies }: HttpClient): Promise<void> {
  for (const body of bodies) {
    const { status } = await fetch(`http://127.0.0.1:${port}/`, { method: 'POST', body })
    if (status !== 200) throw new Error(`a node answered ${status}`)
  }
}

/** The keys whose primary owner is this node or, for `forwarded`, those that it does not store. */
function keysAt({ ring }: DhtNodes, port: number, way: Way): readonly string[] {
  return Array.from({ length: KEYS }, (_, place) => keyOf(place)).filter((key) => {
    const owners = ownersAt(ring, sha1OfText(key), REPLICAS)
    return way === 'owner' ? owners[0] === String(port) : !owners.includes(String(port))
  })
}

const keyOf = (place: number): string => `key ${place}`

function bodyOf(action: Action, key: string): string {
  return JSON.stringify(action === 'get' ? { type: 'GET', key } : { type: 'PUT', key, value: VALUE })
}

/** Splits the keys among `count` clients. */
function shares(keys: readonly string[], count: number): readonly (readonly string[])[] {
  return Array.from({ length: count }, (_, place) => keys.filter((_key, at) => at % count === place))
}

interface Echo {
  readonly port: number
  readonly cpuUs: () => Promise<number>
  readonly stop: () => void
}

async function startEcho(): Promise<Echo> {
  const child = fork(fileURLToPath(new URL('./http-echo.js', import.meta.url)), {
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  })
  const nextNumber = (): Promise<number> =>
    new Promise((resolve, reject) => {
      const ended = (): void => reject(new Error('the echo server exited'))
      child.once('exit', ended)
      child.once('message', (word) => {
        child.off('exit', ended)
        resolve(word as number)
      })
    })
  const cpuUs = (): Promise<number> => {
    child.send('figures')
    return nextNumber()
  }
  return { port: await nextNumber(), cpuUs, stop: () => void child.kill('SIGKILL') }
}
