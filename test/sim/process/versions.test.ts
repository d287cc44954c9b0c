import { expect, test } from 'vitest'
import type { World } from '../../../sim/world.ts'
import { logOf, node, worldOf } from '../support/world.ts'

const upgradable = (id: string) => ({
  ...node(id),
  upgraded: node(id, { start: (_ctx, log) => log.push('new code') }).machine,
})

function started(...ids: readonly string[]): World {
  const world = worldOf([...ids.map(upgradable), node('plain')])
  world.run(1)
  return world
}

function restart(world: World, id: string, change: { upgrade?: true; rollback?: true } = {}): void {
  world.inject({ kind: 'kill', node: id, restartAfterMs: 1, ...change })
  world.run(world.nowMs + 5)
}

const runsNewCode = (world: World, id: string): boolean => logOf(world, id).includes('new code')

test('a node keeps its upgraded code until a rollback', () => {
  const world = started('n1')
  for (const change of [{ upgrade: true }, { upgrade: true }, {}] as const) {
    restart(world, 'n1', change)
    expect(runsNewCode(world, 'n1')).toBe(true)
  }
  restart(world, 'n1', { rollback: true })
  expect(runsNewCode(world, 'n1')).toBe(false)
  expect([world.effects.get('upgrade'), world.effects.get('rollback')]).toEqual([1, 1])
})

test('a node without a new version is only restarted', () => {
  const world = started('n1')
  restart(world, 'plain', { upgrade: true })
  expect([world.node('plain').incarnation, world.effects.get('upgrade')]).toEqual([2, undefined])
})

test('a node that is down gets its upgrade at the next start', () => {
  const world = started('n1')
  world.inject({ kind: 'kill', node: 'n1', restartAfterMs: 3 })
  world.inject({ kind: 'deploy', node: 'n1', graceMs: 1, upgrade: true })
  world.run(10)
  expect(runsNewCode(world, 'n1')).toBe(true)
})

test('an upgrade is complete once all servers that are left run the new code, as do those that join later', () => {
  const world = started('n1', 'n2', 'n3')
  world.inject({ kind: 'kill', node: 'n3', forGood: true })
  restart(world, 'n1', { upgrade: true })
  world.spawn(upgradable('early'))
  restart(world, 'n2', { upgrade: true })
  expect([runsNewCode(world, 'early'), world.effects.get('completed-upgrade')]).toEqual([false, undefined])
  restart(world, 'early', { upgrade: true })
  world.spawn(upgradable('late'))
  world.run(world.nowMs + 1)
  expect([runsNewCode(world, 'late'), world.effects.get('completed-upgrade')]).toEqual([true, 1])
})
