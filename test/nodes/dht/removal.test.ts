import { expect, test } from 'vitest'
import { Table } from '../support/table.ts'

const FOUR = ['n1', 'n2', 'n3', 'n4']

function removeFirstOf(dead: readonly string[], force?: boolean): number {
  const table = new Table({ nodes: FOUR, founders: FOUR })
  table.runFor(500)
  const nodeId = table.state(dead[0]!).identity.id
  for (const node of dead) table.world.inject({ kind: 'kill', node })
  table.runFor(1_500)
  return table.ask('n1', { type: 'REMOVE', nodeId, force }).status
}

test('a dead member is removed only by force if the dead members may hold the only copies of a write', () => {
  expect(removeFirstOf(['n2'])).toBe(200)
  expect(removeFirstOf(['n2', 'n3'])).toBe(409)
  expect(removeFirstOf(['n2', 'n3'], true)).toBe(200)
})
