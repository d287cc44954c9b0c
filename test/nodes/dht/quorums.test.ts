import { describe, expect, test } from 'vitest'
import type { DhtOptions } from '../../../nodes/dht/state/dht.ts'
import { Table } from '../support/table.ts'

const FOUNDERS = ['n1', 'n2', 'n3']
const KEYS = Array.from({ length: 40 }, (_, place) => `key_${place + 1}`)
const ONE_COPY = { replicas: 1, writeQuorum: 1, readQuorum: 1, ownWrites: 1 }
const TWO_COPIES = { replicas: 2, writeQuorum: 2, readQuorum: 2, ownWrites: 1 }

function membersAt(table: Table, id: string): readonly string[] {
  return [...table.state(id).history.members.values()].map(({ uri }) => uri).sort()
}

/** Writes every key once, rotating through the given nodes. */
function fill(table: Table, ids: readonly string[]): void {
  for (const [place, key] of KEYS.entries()) {
    expect(table.put(ids[place % ids.length]!, key, `value of ${key}`).status).toBe(200)
  }
}

describe('the replication settings of a ring', () => {
  test('make a joining node with different settings exit with an explanation', () => {
    const table = new Table({ nodes: FOUNDERS, founders: FOUNDERS })
    table.join('n4', ONE_COPY)
    table.runFor(2_000)
    expect(table.world.node('n4').exitReason).toMatch(
      /^the ring of n1 keeps 3 copies of each key .* this node is configured for one copy of each key/,
    )
    for (const id of FOUNDERS) expect(membersAt(table, id)).toEqual(FOUNDERS)
  })

  for (const insistsOn of ['nothing', 'replicas'] as const) {
    test(`are adopted and persisted by a joining node (insistsOn: ${insistsOn})`, () => {
      const table = new Table({ nodes: ['n1'], options: { ...TWO_COPIES, ownWrites: 2 } })
      table.runFor(200)
      for (const id of ['n2', 'n3', 'n4'])
        table.join(id, insistsOn === 'nothing' ? { insistsOn } : { replicas: 2, insistsOn })
      table.runFor(3_000)
      fill(table, ['n4', 'n1'])
      const kept = (): number => ['n1', 'n2', 'n3', 'n4'].reduce((sum, id) => sum + table.keysAt(id).length, 0)
      expect(kept()).toBe(2 * KEYS.length)
      table.world.inject({ kind: 'power-loss', node: 'n4', restartAfterMs: 50 })
      table.runFor(500)
      expect(table.state('n4')).toMatchObject({ hasAgreed: true, quorums: { replicas: 2, ownWrites: 2 } })
      table.world.inject({ kind: 'kill', node: 'n2' })
      for (const key of KEYS) expect(table.get('n4', key).status).not.toBe(404)
    })
  }

  test('are adopted by a node that learned the membership and restarted before it joined', () => {
    const optionsOf = (id: string): Partial<DhtOptions> => (id === 'n4' ? { insistsOn: 'nothing' } : TWO_COPIES)
    const table = new Table({ nodes: [...FOUNDERS, 'n4'], founders: [...FOUNDERS, 'n4'], optionsOf })
    table.world.inject({ kind: 'kill', node: 'n4', restartAfterMs: 10, disk: 'empty' })
    table.runFor(2_000)
    expect([table.state('n4').standing, membersAt(table, 'n4').length]).toEqual(['idle', FOUNDERS.length])
    table.world.inject({ kind: 'kill', node: 'n4', restartAfterMs: 10 })
    table.runFor(20)
    table.begin('n4', { type: 'JOIN' })
    table.world.run(table.world.nowMs + 2_000, () => table.state('n4').standing === 'member')
    expect(table.state('n4')).toMatchObject({ standing: 'member', quorums: TWO_COPIES })
  })

  test('prevent two rings with different settings from merging', () => {
    const table = new Table({ nodes: ['n1'] })
    table.join('m1', { seeds: [], ...ONE_COPY })
    table.runFor(200)
    table.join('n2')
    table.join('m2', { seeds: ['m1', 'n1'], ...ONE_COPY })
    table.runFor(3_000)
    // m2 has seeds in both rings, so it either exits or joins the matching one.
    expect(table.world.node('m2').exitReason ?? membersAt(table, 'm2').join(' ')).toMatch(/ring of n1|m1 m2/)
    expect(membersAt(table, 'n1')).toEqual(['n1', 'n2'])
    expect(membersAt(table, 'm1')).not.toContain('n1')
  })

  test('make a member exit when it restarts with different settings', () => {
    let options: Partial<DhtOptions> = {}
    const table = new Table({ nodes: FOUNDERS, founders: FOUNDERS, optionsOf: (id) => (id === 'n3' ? options : {}) })
    fill(table, FOUNDERS)
    table.runFor(500)
    options = TWO_COPIES
    table.world.inject({ kind: 'kill', node: 'n3', restartAfterMs: 50 })
    table.runFor(500)
    expect(table.world.node('n3').exitReason).toMatch(/^its ring keeps 3 copies .* is configured for 2 copies/)
    for (const key of KEYS) expect(table.get('n1', key).values).toEqual([`value of ${key}`])
  })
})

describe('a ring whose journals have no quorums', () => {
  test('agrees on its replication settings once the nodes have gossiped', () => {
    const table = new Table({ nodes: FOUNDERS, founders: FOUNDERS })
    expect(table.state('n1').hasAgreed).toBe(false)
    table.runFor(1_000)
    for (const id of FOUNDERS) expect(table.state(id).hasAgreed).toBe(true)
  })

  test('continues without a member that has different settings', () => {
    const table = new Table({
      nodes: [...FOUNDERS, 'n4'],
      founders: [...FOUNDERS, 'n4'],
      optionsOf: (id) => (id === 'n4' ? ONE_COPY : {}),
    })
    table.runFor(2_000)
    expect(table.world.node('n4').exitReason).toMatch(/keeps 3 copies of each key/)
    fill(table, FOUNDERS)
  })
})
