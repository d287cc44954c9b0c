import { describe, expect, test } from 'vitest'
import { journalImage } from '../../../nodes/storage/journal.ts'
import { recordsAt } from '../../../nodes/dht/state/persistence.ts'
import { Table } from '../support/table.ts'

const NODES = ['n1', 'n2', 'n3']
const KIB = 1024
const VALUE = 'v'.repeat(4 * KIB)

function withDisks(table: Table, capacityBytes: number): Table {
  for (const node of NODES) table.world.inject({ kind: 'small-disk', node, capacityBytes, forMs: 1e9 })
  return table
}

/** Returns how many keys the ring has taken before it refused one. */
function fill(table: Table): number {
  for (let count = 0; count < 200; count++) {
    const { status } = table.put('n1', `key${count}`, VALUE)
    if (status === 507) return count
    expect(status).toBe(200)
    table.runFor(100)
  }
  throw new Error('the ring has no quota')
}

describe.each([
  ['memory', () => new Table({ nodes: NODES, founders: NODES, options: { heapBytes: 400 * KIB } })],
  ['disk', () => withDisks(new Table({ nodes: NODES, founders: NODES }), 200 * KIB)],
])('a ring whose %s is full', (resource, newTable) => {
  test('refuses growth without effect, and serves reads and writes that replace a value', () => {
    const table = newTable()
    const count = fill(table)
    expect(count).toBeGreaterThan(8)
    expect(table.put('n2', 'more', VALUE)).toMatchObject({ status: 507, message: expect.stringContaining(resource) })
    expect(table.get('n3', 'more').status).toBe(404)
    // These add up to twice the disk.
    for (let round = 0; round < 100; round++) expect(table.put('n2', 'key0', VALUE).status).toBe(200)
    for (const node of NODES) table.world.inject({ kind: 'kill', node, restartAfterMs: 10 })
    table.runFor(500)
    expect(table.get('n3', `key${count - 1}`).values).toEqual([VALUE])
  })

  test('takes writes again after deletions', () => {
    const table = newTable()
    fill(table)
    for (const key of ['key0', 'key1']) expect(table.ask('n2', { type: 'DELETE', key }).status).toBe(200)
    table.runFor(500)
    expect(table.put('n3', 'more', VALUE).status).toBe(200)
  })
})

test('a replica with less memory makes the others refuse writes, unless it is down, and catches up once it has room', () => {
  const optionsOf = (id: string) => ({ heapBytes: id === 'n3' ? 400 * KIB : Infinity })
  const table = new Table({ nodes: NODES, founders: NODES, optionsOf })
  const count = fill(table)
  expect(table.put('n1', 'more', VALUE).message).toContain('the node at n3')
  table.world.inject({ kind: 'kill', node: 'n3', restartAfterMs: 2_000 })
  table.runFor(1_000)
  for (let key = 0; key < 10; key++) expect(table.put('n1', `more${key}`, VALUE).status).toBe(200)
  table.runFor(3_000)
  expect(table.state('n3').index.usage.heapBytes).toBeLessThan(0.4 * 400 * KIB)

  for (let key = 0; key < count; key++) table.ask('n1', { type: 'DELETE', key: `key${key}` })
  table.runFor(3_000)
  expect(table.state('n3').index.all).toEqual(table.state('n1').index.all)
})

test('a node does not underestimate its journal', () => {
  const table = new Table({ nodes: ['n1'], options: { replicas: 1, writeQuorum: 1, readQuorum: 1 } })
  for (const value of ['', 'ü'.repeat(300), '鳥'.repeat(70_000)]) table.put('n1', `key ${value.slice(0, 9)}`, value, [])
  const state = table.state('n1')
  const image = journalImage([...state.items.keys()].flatMap((position) => recordsAt(state, position)))
  expect(state.items.size).toBe(3)
  expect(state.index.usage.journalBytes).toBeGreaterThanOrEqual(image.length)
})

describe('a node with many large requests', () => {
  const LARGE = 'v'.repeat(512 * KIB)

  test('refuses those beyond its limit at once, and still admits small ones', () => {
    const table = new Table({ nodes: NODES, founders: NODES, options: { maxPendingBytes: 1_100 * KIB } })
    const put = (key: string, value: string) => table.begin('n1', { type: 'PUT', key, value })
    const answers = [...[0, 1, 2, 3].map((key) => put(`large${key}`, LARGE)), put('small', 'x')]
    table.runFor(400)
    expect(answers.map((answer) => answer()?.status)).toEqual([200, 200, 503, 503, 200])
    expect(answers[2]!()!.mayTakeEffect).toBe(undefined)
    expect(table.put('n1', 'large2', LARGE).status).toBe(200)
  })

  test('goes on at full speed once a paused replica is suspected', () => {
    const table = new Table({ nodes: NODES, founders: NODES, options: { maxPendingBytes: 1_100 * KIB } })
    table.runFor(200)
    table.world.inject({ kind: 'pause', node: 'n3', forMs: 3_000 })
    table.runFor(1_000)
    for (let key = 0; key < 6; key++) expect(table.put('n1', `large${key}`, LARGE).status).toBe(200)
  })
})
