import { describe, expect, test } from 'vitest'
import type { Context } from '../../../nodes/dht/messages/requests.ts'
import { Table } from '../support/table.ts'

const NODES = ['n1', 'n2', 'n3']
const COLLECT_AFTER_MS = 1_000
const newTable = (bug?: string) =>
  new Table({ bug, nodes: NODES, founders: NODES, options: { collectAfterMs: COLLECT_AFTER_MS } })
/** As a key of release 0.9 has after a week. */
const LONG_CONTEXT: Context = Array.from({ length: 1_100 }, (_, writer) => [`writer ${writer}`, 1])

function update(table: Table, node: string, value: string): number {
  const { context } = table.get(node, 'counter')
  expect(table.put(node, 'counter', value, context).status).toBe(200)
  return context!.length
}

describe('the context of a key', () => {
  test('does not grow while other keys are deleted', () => {
    const lengthAfterDeletions = (table: Table) => {
      for (let round = 0; round < 8; round++) {
        update(table, 'n1', `${round}`)
        table.ask('n1', { type: 'DELETE', key: `session ${round}` })
        table.runFor(COLLECT_AFTER_MS + 200)
      }
      return update(table, 'n1', 'last')
    }
    expect(lengthAfterDeletions(newTable())).toBe(1)
    expect(lengthAfterDeletions(newTable('growing-context'))).toBe(8)
  })

  test('stays short although its writers restart again and again', () => {
    const table = newTable()
    const lengths = Array.from({ length: 40 }, (_, round) => {
      table.world.inject({ kind: 'kill', node: 'n1', restartAfterMs: 10 })
      table.runFor(500)
      return update(table, 'n1', `${round}`)
    })
    expect(Math.max(...lengths)).toBeLessThan(20)
    expect(table.get('n2', 'counter').values).toEqual(['39'])
  })

  test('shrinks if it is long already, while clients keep writing with it, and stays short after a restart', () => {
    const table = newTable()
    table.put('n1', 'counter', 'old', LONG_CONTEXT)
    const lengths = Array.from({ length: 40 }, (_, round) => update(table, NODES[round % 3]!, `${round}`))
    expect([lengths[0], lengths.at(-1)! <= 3]).toEqual([1_101, true])
    for (const node of NODES) table.world.inject({ kind: 'kill', node, restartAfterMs: 10 })
    table.runFor(500)
    table.put('n2', 'counter', 'slow client', LONG_CONTEXT)
    const { context, values } = table.get('n3', 'counter')
    expect(context!.length).toBeLessThan(5)
    expect([...values!].sort()).toEqual(['39', 'slow client'])
  })

  test('keeps its writers while a member that is down has a value that they replaced', () => {
    const table = newTable()
    table.put('n1', 'counter', 'replaced')
    table.runFor(100)
    table.world.inject({ kind: 'kill', node: 'n3', restartAfterMs: 5 * COLLECT_AFTER_MS })
    table.put('n2', 'counter', 'current', [...table.get('n2', 'counter').context!, ...LONG_CONTEXT.slice(0, 20)])
    table.runFor(4 * COLLECT_AFTER_MS)
    expect(table.get('n1', 'counter').context).toHaveLength(22)
    table.runFor(4 * COLLECT_AFTER_MS)
    expect(table.get('n3', 'counter')).toMatchObject({ values: ['current'], context: [expect.anything()] })
  })

  test('that a client read before it shrank does not cover a later write of a forgotten writer', () => {
    const table = newTable()
    table.put('n1', 'counter', 'first')
    const early = table.get('n1', 'counter').context!
    table.put('n2', 'counter', 'second', [...early, ...LONG_CONTEXT.slice(0, 20)])
    table.runFor(2 * COLLECT_AFTER_MS)
    expect(update(table, 'n1', 'third')).toBe(1)
    table.put('n3', 'counter', 'concurrent', early)
    expect([...table.get('n2', 'counter').values!].sort()).toEqual(['concurrent', 'third'])
  })
})
