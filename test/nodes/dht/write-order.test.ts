import { describe, expect, test } from 'vitest'
import { keyResponse } from '../../../nodes/dht/messages/key-response.ts'
import { Table } from '../support/table.ts'

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5']
const KEYS = Array.from({ length: 8 }, (_, place) => `key_${place + 1}`)

function ring(nodes = FIVE, bug?: string): Table {
  const options = { tokens: 4, requestTimeoutMs: 1_500, suspectAfterMs: 5_000 }
  const table = new Table({ nodes, founders: nodes, options, bug })
  table.runFor(500)
  return table
}

describe('a value that was deleted while its first replica was paused', () => {
  function valuesAfterResume(nodes: string[], receiverOf: (owners: readonly string[]) => string, bug?: string) {
    const table = ring(nodes, bug)
    const owners = table.owners('n1', 'k')
    const via = receiverOf(owners)
    table.world.inject({ kind: 'pause', node: owners[0]!, forMs: 3_000 })
    expect(table.put(via, 'k', 'two', []).status).toBe(200)
    const { context } = table.get(via, 'k')
    expect(table.ask(via, { type: 'DELETE', key: 'k', context: context! }).status).toBe(200)
    table.runFor(5_000)
    return table.get(via, 'k').values ?? []
  }

  test('stays deleted if another replica received the write', () => {
    expect(valuesAfterResume(FIVE.slice(0, 3), (owners) => owners[1]!)).toEqual([])
    expect(valuesAfterResume(FIVE.slice(0, 3), (owners) => owners[1]!, 'repeats-writes')).toEqual(['two'])
  })

  test('stays deleted if a node without the key received the write', () => {
    const outsider = (owners: readonly string[]): string => FIVE.find((id) => !owners.includes(id))!
    expect(valuesAfterResume(FIVE, outsider)).toEqual([])
    expect(valuesAfterResume(FIVE, outsider, 'repeats-writes')).toEqual(['two'])
  })
})

describe('a write without a context', () => {
  function valuesAfterMissedWrite(bug?: string) {
    const table = ring(FIVE, bug)
    const [first, second] = table.owners('n1', 'k')
    const carriesData = new Set(['Store', 'Handover', 'Compare'])
    let isCutOff = true
    table.world.rule(({ to, message }) => (isCutOff && to === first && carriesData.has(message.type) ? 'drop' : 'pass'))
    expect(table.put(second!, 'k', 'first').status).toBe(200)
    expect(table.put(first!, 'k', 'second').status).toBe(200)
    isCutOff = false
    table.runFor(2_000)
    return table.get(first!, 'k').values?.slice().sort()
  }

  test('replaces an acknowledged write that its coordinator has missed', () => {
    expect(valuesAfterMissedWrite()).toEqual(['second'])
    expect(valuesAfterMissedWrite('one-replica-context')).toEqual(['first', 'second'])
  })

  test('is refused without effect if the replicas that are down may hold a write', () => {
    for (const key of KEYS) {
      const table = ring()
      const [first, second, third] = table.owners('n1', key)
      for (const node of [first!, second!]) table.world.inject({ kind: 'kill', node })
      expect(keyResponse(table.put(third!, key, 'v')).status).toBe(503)
      table.world.heal()
      table.runFor(3_000)
      expect(table.get(third!, key).status).toBe(404)
    }
  })
})

test('a write whose coordinator falls silent is answered with 504, and does not replace a later write', () => {
  const table = ring()
  const owners = table.owners('n1', 'k')
  const via = FIVE.find((id) => !owners.includes(id))!
  let delayMs = 1_900
  table.world.rule(({ message }) => (message.type === 'Forward' ? { delayMs } : 'pass'))
  expect(keyResponse(table.put(via, 'k', 'late')).status).toBe(504)
  delayMs = 0
  expect(table.put(owners[1]!, 'k', 'later').status).toBe(200)
  table.runFor(3_000)
  expect(table.get(via, 'k').values?.slice().sort()).toEqual(['late', 'later'])
})

test('a read that may miss a write fails, unless it accepts stale data', () => {
  const table = ring()
  const [first, second, third] = table.owners('n1', 'k')
  table.put(first!, 'k', 'old')
  table.runFor(200)
  table.world.rule(({ message }) => (message.type === 'Handover' || message.type === 'Compare' ? 'drop' : 'pass'))
  table.world.rule(({ from, to, message }) =>
    from === first && to !== second && message.type === 'Store' ? 'drop' : 'pass',
  )
  expect(table.put(first!, 'k', 'new').status).toBe(200)
  for (const node of [first!, second!]) table.world.inject({ kind: 'kill', node })
  expect(table.get(third!, 'k').status).toBe(503)
  expect(table.ask(third!, { type: 'GET LIVE', key: 'k' })).toMatchObject({ values: ['old'], isComplete: false })
})

test("collected tombstones of other keys do not lengthen a key's context", () => {
  const nodes = FIVE.slice(0, 3)
  const table = new Table({ nodes, founders: nodes, options: { collectAfterMs: 300 } })
  for (const key of KEYS) {
    table.put('n1', 'kept', key)
    table.put('n1', key, 'v')
    table.ask('n1', { type: 'DELETE', key })
    table.runFor(1_000)
    expect(table.keysAt('n1')).toEqual(['kept'])
  }
  expect(table.get('n1', 'kept').context).toHaveLength(1)
  table.put('n1', KEYS[0]!, 'again')
  table.runFor(1_000)
  expect(table.get('n2', KEYS[0]!).values).toEqual(['again'])
})
