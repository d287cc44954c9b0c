import { setTimeout } from 'node:timers/promises'
import { expect, test } from 'vitest'
import { dhtKvSystem } from '../../../systems/dht-kv/system.ts'
import { running } from '../cluster/support/running.ts'
import { site } from '../cluster/support/site.ts'

const VALUE = 'v'.repeat(2 * 1024 * 1024)
const PERIOD_MS = 6_000

async function startRing(heapMib: number) {
  const { directory, ports } = await site(dhtKvSystem, 3)
  const environment = { NODE_OPTIONS: `--max-old-space-size=${heapMib}` }
  const start = (id: string) => running(['node', 'dht-kv', id, '--directory', '.'], directory, environment)
  const nodes = ['n1', 'n2', 'n3'].map(start)
  const deaths: unknown[] = []
  for (const node of nodes) void node.closed.then((code) => deaths.push(code))
  const send = async (node: number, body: string | Buffer<ArrayBuffer>): Promise<number> => {
    const response = await fetch(`http://127.0.0.1:${ports[node]}`, { method: 'POST', body }).catch(() => undefined)
    await response?.arrayBuffer()
    return response?.status ?? 0
  }
  const ask = (node: number, request: object) => send(node, JSON.stringify(request))
  for (const node of [0, 1, 2]) await expect.poll(() => ask(node, { type: 'GET', key: 'none' })).toBe(404)
  return { nodes, deaths, send, ask, start }
}

test('small writes continue and no node dies while 48 clients write 2 MiB, also with a paused node', async () => {
  const { nodes, deaths, send, ask } = await startRing(512)
  const bodies = Array.from({ length: 24 }, (_, key) =>
    Buffer.from(JSON.stringify({ type: 'PUT', key: `large${key}`, value: VALUE })),
  )
  const statuses = { large: [] as number[], small: [] as number[] }
  const over = new AbortController()
  const keepSending = async (log: number[], write: (round: number) => Promise<number>) => {
    for (let round = 0; !over.signal.aborted; round++) {
      log.push(await write(round))
      await setTimeout(50)
    }
  }
  const clients = [
    ...Array.from({ length: 48 }, (_, id) => keepSending(statuses.large, () => send(id % 2, bodies[id % 24]!))),
    keepSending(statuses.small, (round) => ask(round % 2, { type: 'PUT', key: `small${round}`, value: 'x' })),
  ]
  for (const signal of ['SIGCONT', 'SIGSTOP', 'SIGSTOP', 'SIGCONT'] as const) {
    nodes[2]!.signal(signal)
    await setTimeout(PERIOD_MS)
    expect(new Set(statuses.small.splice(0))).toEqual(new Set([200]))
  }
  over.abort()
  await Promise.all(clients)
  expect(statuses.large).toContain(200)
  expect(statuses.large).toContain(503)
  expect(deaths).toEqual([])
})

test('a ring with a small heap refuses growth, starts again when it is full, and takes writes after deletions', async () => {
  const { nodes, deaths, ask, start } = await startRing(96)
  const put = (key: number) => ask(key % 3, { type: 'PUT', key: `key${key}`, value: VALUE.slice(0, 200_000) })
  let count = 0
  while (count < 1_000 && (await put(count)) === 200) count++
  expect([await put(count), deaths]).toEqual([507, []])
  nodes[0]!.signal('SIGKILL')
  await nodes[0]!.closed
  start('n1')
  await expect.poll(() => ask(0, { type: 'GET', key: `key${count - 1}` })).toBe(200)
  for (const key of [0, 1, 2]) expect(await ask(0, { type: 'DELETE', key: `key${key}` })).toBe(200)
  await expect.poll(() => put(count)).toBe(200)
})
