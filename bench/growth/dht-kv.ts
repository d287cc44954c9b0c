import { setTimeout as sleep } from 'node:timers/promises'
import type { Figure } from '../../reports/documents/json.ts'
import type { MeasuredProcess } from './measured-process.ts'
import { Site } from './site.ts'
import { DIRECTORY, pickKey, restoreKeys, rewrite, sendJson, SERVERS, SMALL_VALUE } from './stores.ts'
import { atTwoSizes, type Measured } from './two-sizes.ts'

const CLIENTS = 4
/** With this pause, the clients make up to 200 requests a second, which leaves the cores to the nodes. */
const PAUSE_MS = 20

/**
 * Three nodes start on their keys and take writes. A fourth then joins and leaves, under a light load.
 *
 * @param quietMs how long the ring is measured without a load, and then without a change
 */
export function dhtKvGrowth(keys = 100_000, quietMs = 10_000): Promise<readonly Figure[]> {
  return atTwoSizes('growth-dht-kv', 'key', keys, (size) => measure(size, quietMs))
}

async function measure(keys: number, quietMs: number): Promise<Measured> {
  await using site = await Site.open()
  await restoreKeys(site, 'dht-kv', keys)
  for (const id of SERVERS) site.startNode('dht-kv', id, ...DIRECTORY)
  await site.untilReady()
  const portOf = (client: number): number => site.basePort + (client % SERVERS.length)
  const send = (client: number, body: object): Promise<number> => sendJson(portOf(client), 'POST', '/', body)
  await rewrite(keys, (key, value, writer) => send(writer, { type: 'PUT', key, value }))
  // Repairs and compactions that the writes have caused are not the cost of an idle node.
  await sleep(quietMs)
  const idleCores = await measureIdleCores(site, quietMs)
  const request = (client: number, step: number): Promise<number> => {
    const key = pickKey(CLIENTS * step + client, keys)
    return send(client, step % 2 === 0 ? { type: 'GET', key } : { type: 'PUT', key, value: SMALL_VALUE })
  }
  const figures = [
    { name: 'idle', value: idleCores, unit: 'cores of the busiest idle node' },
    ...(await underLoad('usual', request, () => sleep(quietMs))),
    ...(await underLoad('join', request, () => join(site))),
    ...(await underLoad('leave', request, () => leave(site))),
  ]
  return { usages: await site.readUsages(), figures }
}

async function measureIdleCores(site: Site, forMs: number): Promise<number> {
  const before = await site.ask('pause')
  const startedMs = performance.now()
  await sleep(forMs)
  const after = await site.ask('watch')
  const tookMs = performance.now() - startedMs
  return Math.max(...after.map(({ cpuMs }, node) => cpuMs - before[node]!.cpuMs)) / tookMs
}

async function join(site: Site): Promise<void> {
  const seed = `http://127.0.0.1:${site.basePort}`
  const joiner = site.startNode('dht-kv', '--port', site.basePort + SERVERS.length, '--seeds', seed, '--data', 'joiner')
  const hasSettled = watchRing(site.nodes)
  // Its first stalls are those of loading its code.
  await site.until('the new node runs', async () => (await site.read(SERVERS.length, '/healthz')) !== undefined)
  await joiner.ask('watch')
  await site.until('the ring has settled after the join', hasSettled)
}

async function leave(site: Site): Promise<void> {
  const leaver = site.nodes.at(-1)!
  const hasSettled = watchRing(site.nodes.slice(0, -1))
  site.release(leaver)
  await site.noteLongestHandler(SERVERS.length)
  const status = await sendJson(site.basePort + SERVERS.length, 'POST', '/shutdown')
  if (status !== 200) throw new Error(`the request to leave was answered with ${status}`)
  await site.until('the node has left', async () => {
    await site.noteLongestHandler(SERVERS.length)
    return leaver.hasExited
  })
  if ((await leaver.exited) !== 0) throw leaver.describeFailure('failed to leave')
  await site.until('the ring has settled after the leave', hasSettled)
}

/** Returns a function that says whether each node has logged, since now, that its latest ring is settled. */
function watchRing(nodes: readonly MeasuredProcess[]): () => boolean {
  const unsettled = new Set(nodes)
  for (const node of nodes) {
    node.onLine = (line) => {
      if (line.includes('"msg":"ring changed"')) unsettled.add(node)
      if (line.includes('"msg":"ring settled"')) unsettled.delete(node)
    }
  }
  return () => unsettled.size === 0
}

/** Measures the clients' requests for as long as `change` takes. A request that fails counts with its time too. */
async function underLoad(
  name: string,
  request: (client: number, step: number) => Promise<number>,
  change: () => Promise<void>,
): Promise<readonly Figure[]> {
  const latenciesMs: number[] = []
  const done = new AbortController()
  const failedStatuses: number[] = []
  const converse = async (client: number): Promise<void> => {
    for (let step = 0; !done.signal.aborted; step++) {
      const askedMs = performance.now()
      const status = await request(client, step)
      if (status !== 200) failedStatuses.push(status)
      latenciesMs.push(performance.now() - askedMs)
      await sleep(PAUSE_MS)
    }
  }
  const startedMs = performance.now()
  const clients = Array.from({ length: CLIENTS }, (_, client) => converse(client))
  await change().finally(() => done.abort())
  const seconds = (performance.now() - startedMs) / 1000
  await Promise.all(clients)
  latenciesMs.sort((one, other) => one - other)
  const requests = latenciesMs.length
  return [
    { name: `${name}-p99`, value: latenciesMs[Math.floor(0.99 * requests)]!, unit: `ms, of ${requests} requests` },
    { name: `${name}-failed`, value: failedStatuses.length, unit: `requests${describeStatuses(failedStatuses)}` },
    { name: `${name}-duration`, value: seconds, unit: 's' },
  ]
}

function describeStatuses(statuses: readonly number[]): string {
  const groups = Map.groupBy(statuses, (status) => status)
  return Array.from(groups, ([status, { length }]) => `, ${length} with status ${status}`).join('')
}
