import { describe, expect, test } from 'vitest'
import { Table } from '../support/table.ts'

const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5']
const KEYS = Array.from({ length: 12 }, (_, place) => `key_${place + 1}`)
const PAIRS = FIVE.flatMap((one, place) => FIVE.slice(place + 1).map((other) => [one, other] as const))

/** A five-node DHT in which the `dead` nodes have just been killed. */
function without(dead: readonly string[]): { readonly table: Table; readonly live: readonly string[] } {
  const table = new Table({ nodes: FIVE, founders: FIVE, options: { tokens: 4, requestTimeoutMs: 5_000 } })
  table.runFor(500)
  for (const node of dead) table.world.inject({ kind: 'kill', node })
  return { table, live: FIVE.filter((id) => !dead.includes(id)) }
}

describe('two of five nodes are killed', () => {
  test('every write with a context succeeds at once, and a read that accepts stale data finds it, whichever two they are', () => {
    for (const dead of PAIRS) {
      const { table, live } = without(dead)
      for (const [place, key] of KEYS.entries()) {
        const beganMs = table.world.nowMs
        expect(table.put(live[place % 3]!, key, 'v', []).status).toBe(200)
        expect(table.ask(live[(place + 1) % 3]!, { type: 'GET LIVE', key })).toMatchObject({
          status: 200,
          values: ['v'],
        })
        expect(table.world.nowMs - beganMs).toBeLessThan(1_500)
      }
    }
  })

  test('a missing key gives 404 only if enough of its replicas are up, and 503 otherwise', () => {
    for (const dead of PAIRS) {
      const { table, live } = without(dead)
      for (const [place, key] of KEYS.entries()) {
        const missing = table.owners(live[0]!, key).filter((id) => dead.includes(id)).length
        const { status } = table.get(live[place % 3]!, key, 4_000)
        expect([missing, status]).toEqual([missing, missing === 2 ? 503 : 404])
      }
    }
  })

  test('writes held by fallback replicas are not reported missing when the two return and two others die', () => {
    for (const dead of PAIRS) {
      const { table, live } = without(dead)
      for (const key of KEYS) expect(table.put(live[0]!, key, 'v', []).status).toBe(200)
      // Keep the returning nodes from receiving the writes before the reads.
      table.world.rule(({ message }) => (message.type === 'Handover' || message.type === 'Compare' ? 'drop' : 'pass'))
      for (const node of live.slice(0, 2)) table.world.inject({ kind: 'kill', node })
      table.world.heal()
      for (const node of live.slice(0, 2)) table.world.inject({ kind: 'kill', node })
      const [still] = live.slice(2)
      for (const key of KEYS) for (const id of [still!, ...dead]) expect(table.get(id, key, 6_000).status).not.toBe(404)
    }
  })
})

describe('when the coordinator of a key is unavailable', () => {
  test('a request fails over as soon as the connection breaks', () => {
    for (const dead of ['n1', 'n2', 'n3']) {
      const nodes = ['n1', 'n2', 'n3']
      const table = new Table({ nodes, founders: nodes, options: { requestTimeoutMs: 5_000 } })
      for (const key of KEYS) table.put('n1', key, 'v')
      table.runFor(500)
      const asked = nodes.find((id) => id !== dead)!
      table.world.inject({ kind: 'kill', node: dead })
      for (const key of KEYS) {
        const beganMs = table.world.nowMs
        expect(table.get(asked, key).values).toEqual(['v'])
        expect(table.put(asked, key, 'v').status).toBe(200)
        expect(table.world.nowMs - beganMs).toBeLessThan(200)
      }
    }
  })

  test('a request fails over after a short wait if the connection stays open', () => {
    const nodes = ['n1', 'n2', 'n3']
    const table = new Table({ nodes, founders: nodes, options: { requestTimeoutMs: 5_000 } })
    table.put('n1', 'k', 'v')
    table.runFor(500)
    const [owner] = table.owners('n1', 'k')
    const asked = nodes.find((id) => id !== owner)!
    table.world.rule(({ from, message }) => (from === owner && message.type === 'Forwarded' ? 'drop' : 'pass'))
    const beganMs = table.world.nowMs
    expect(table.get(asked, 'k', 6_000).values).toEqual(['v'])
    expect(table.world.nowMs - beganMs).toBeLessThan(1_200)
  })

  test('every request is answered within the request timeout', () => {
    const nodes = ['n1', 'n2', 'n3']
    const table = new Table({ nodes, founders: nodes, options: { requestTimeoutMs: 2_000 } })
    table.runFor(500)
    for (const node of ['n2', 'n3']) table.world.inject({ kind: 'pause', node, forMs: 60_000 })
    for (const key of KEYS) {
      const answers = [table.begin('n1', { type: 'GET', key }), table.begin('n1', { type: 'PUT', key, value: 'v' })]
      table.runFor(2_020)
      expect(answers.map((answer) => answer()?.status)).toEqual([503, 503])
    }
  })
})
