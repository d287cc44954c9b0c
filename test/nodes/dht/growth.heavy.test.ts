import { describe, expect, test } from 'vitest'
import type { DhtState } from '../../../nodes/dht/state/state.ts'
import type { AnyMachine } from '../../../sim/machine/machine.ts'
import { sized } from '../../support/extended.ts'
import { Table } from '../support/table.ts'

const NODES = ['n1', 'n2', 'n3', 'n4']
const THREE = NODES.slice(0, 3)
const keysUpTo = (count: number) => Array.from({ length: count }, (_, key) => `key${key}`)

const quorumsFor = (replicas: number) => ({ replicas, writeQuorum: (replicas + 1) / 2, readQuorum: (replicas + 1) / 2 })

function runUntil(table: Table, isDone: () => boolean, withinMs = 60_000): number {
  const beganMs = table.world.nowMs
  while (!isDone() && table.world.nowMs < beganMs + withinMs) table.runFor(100)
  expect(isDone()).toBe(true)
  return table.world.nowMs - beganMs
}

/** Counts the items that each handler looks at, and keeps the highest count. */
function itemMeter() {
  let visited = 0
  const meter = {
    most: 0,
    wrap: (machine: AnyMachine): AnyMachine => ({
      ...machine,
      start: start(machine),
      onMessage: metered(machine.onMessage),
      onTimer: metered(machine.onTimer!),
    }),
  }
  const start = (machine: AnyMachine) => (ctx: unknown) => {
    const state = machine.start(ctx) as DhtState
    const counting = (name: 'get' | 'keys' | 'values' | 'entries' | typeof Symbol.iterator) => {
      const value = (position: string) => {
        visited += name === 'get' ? 1 : state.items.size
        return Map.prototype[name].call(state.items, position)
      }
      Object.defineProperty(state.items, name, { value })
    }
    for (const name of ['get', 'keys', 'values', 'entries', Symbol.iterator] as const) counting(name)
    return state
  }
  const metered =
    <Rest extends unknown[]>(handler: (...rest: Rest) => void) =>
    (...rest: Rest) => {
      visited = 0
      handler(...rest)
      meter.most = Math.max(meter.most, visited)
    }
  return meter
}

describe('a ring with many keys', () => {
  test('looks at a limited number of items in each event, while it repairs, lists, compacts, grows and shrinks', () => {
    const keys = keysUpTo(sized(6_000, 60_000))
    const meter = itemMeter()
    const options = { compactAfterBytes: 10_000, collectAfterMs: 500 }
    const table = new Table({ nodes: NODES, founders: THREE, keys, options, wrap: meter.wrap })
    const copies = () => NODES.reduce((sum, id) => sum + table.state(id).items.size, 0)
    table.ask('n1', { type: 'DELETE', key: 'key0' })
    expect(table.ask('n1', { type: 'ITEMS' }).items).toHaveLength(1_000)
    expect(table.ask('n1', { type: 'RING' }).held!.reduce((sum, count) => sum + count)).toBe(keys.length - 1)
    runUntil(table, () => copies() === 3 * (keys.length - 1))

    table.ask('n4', { type: 'JOIN' })
    runUntil(table, () => table.state('n4').items.size > 0 && table.state('n4').sync === null)
    runUntil(table, () => copies() === 3 * (keys.length - 1))
    const journalBytes = table.state('n1').journal.length
    table.ask('n1', { type: 'SHUTDOWN' })
    const leaveMs = runUntil(table, () => table.state('n1').items.size === 0)

    expect(copies()).toBe(3 * (keys.length - 1))
    runUntil(table, () => table.state('n1').journal.length < journalBytes / 10)
    expect(meter.most).toBeLessThan(3_500)
    // A batch of 100 takes a round trip of 11 ms in each of the two steps, and the ring a few rounds of gossip.
    expect(leaveMs).toBeLessThan(1_500 + (keys.length / 100) * 25)
  })

  test.each([1, 3])('with %d replicas, serves every key through the older members while a node joins', (replicas) => {
    const keys = keysUpTo(600)
    const options = { ...quorumsFor(replicas), maxItemsPerMessage: 1 }
    const table = new Table({ nodes: NODES, founders: THREE, keys, options })
    table.ask('n4', { type: 'JOIN' })
    table.runFor(150)
    const ofNewMember = keys.filter((key) => table.owners('n1', key)[0] === 'n4').slice(0, 3)
    const answers = ofNewMember.flatMap((key) =>
      THREE.flatMap((node) => [
        table.begin(node, { type: 'GET', key }),
        table.begin(node, { type: 'PUT', key, value: 'x' }),
      ]),
    )
    table.runFor(100)
    expect(answers.map((answer) => answer()?.status)).toEqual(Array.from({ length: 18 }, () => 200))
    expect(table.state('n4').inForce).toEqual([])
  })

  test('repairs a replica that lacks many of them in a few exchanges each second', () => {
    const keys = keysUpTo(3_000)
    const table = new Table({ nodes: THREE, founders: THREE, keys, options: { repairEveryMs: 5_000, retryMs: 20 } })
    const { identity, history } = table.state('n1')
    const siblings = {
      clock: new Map([['writer', 1]]),
      versions: [{ dot: { actor: 'writer', count: 1 }, value: 'new' }],
    }
    const items = keys.map((key) => ({ key, siblings }))
    const handover = { type: 'Handover', id: 1, view: history.view, to: identity.id, items }
    const start = (ctx: { send: (to: string, message: object) => void }) => (ctx.send('n1', handover), {})
    table.world.spawn({ id: 'fallback', role: 'outside', machine: () => ({ start, onMessage: () => {} }) })
    const repaired = () => [...table.state('n2').items.values()].filter((item) => item.siblings.versions.length === 2)
    // One batch for each usual round would take more than a minute.
    expect(runUntil(table, () => repaired().length > 2_000)).toBeLessThan(15_000)
  })

  test('keeps the writes that arrive during a compaction, whenever the power fails', () => {
    for (const failsAfterMs of [0, 20, 60, 600]) {
      const options = { compactAfterBytes: 1, compactSliceBytes: 300, ...quorumsFor(1) }
      const table = new Table({ nodes: ['n1'], founders: ['n1'], keys: keysUpTo(400), options })
      const expected = new Map(keysUpTo(400).map((key) => [key, 'any']))
      const write = (key: string, value: string) => {
        expect(table.put('n1', key, value).status).toBe(200)
        expected.set(key, value)
      }
      for (let round = 0; table.state('n1').compaction === null; round++) write('key1', `${round}`.padEnd(500))
      write('key2', 'during')
      write('new', 'during')
      table.ask('n1', { type: 'DELETE', key: 'key3' })
      expected.delete('key3')
      expect(table.state('n1').compaction).not.toBe(null)
      table.runFor(failsAfterMs)
      table.world.inject({ kind: 'power-loss', node: 'n1', restartAfterMs: 10 })
      table.runFor(100)
      const { items } = table.ask('n1', { type: 'ITEMS' })
      expect(new Map(items!.map(({ key, values }) => [key, values[0]]))).toEqual(expected)
    }
  })
})
