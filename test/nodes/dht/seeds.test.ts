import { describe, expect, test } from 'vitest'
import { Table } from '../support/table.ts'

function membersAt(table: Table, id: string): readonly string[] {
  return [...table.state(id).history.members.values()].map(({ uri }) => uri).sort()
}

describe('gossip to seeds that are not known members', () => {
  test('merges rings that formed on different sides of a partition', () => {
    let isApart = true
    const table = new Table({ nodes: ['n1'] })
    table.world.rule(({ from, to }) => (isApart && isBetween(from, to) ? 'drop' : 'pass'))
    table.join('m1', { seeds: [] })
    table.runFor(300)
    table.join('m2', { seeds: ['m1', 'n1'] })
    table.runFor(1_500)
    expect([membersAt(table, 'n1'), membersAt(table, 'm2')]).toEqual([['n1'], ['m1', 'm2']])
    isApart = false
    table.runFor(4_000)
    for (const id of ['n1', 'm1', 'm2']) expect(membersAt(table, id)).toEqual(['m1', 'm2', 'n1'])
  })
})

/** Whether the nodes belong to different rings, judging by the first letter of their names. */
function isBetween(from: string, to: string): boolean {
  return /^[abmn]\d/.test(from) && /^[abmn]\d/.test(to) && from[0] !== to[0]
}
