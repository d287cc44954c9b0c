import { expect, test } from 'vitest'
import type { PipelineMessage } from '../../../nodes/pipeline/gateway/messages.ts'
import type { PlainData } from '../../../sim/machine/machine.ts'
import { answers, sales, shops } from './support/shop-sums.ts'
import { resultOf, upload, worldOf } from './support/world.ts'

/** With this seed, a batch is in flight when the faults below are injected. */
const SEED = 3

test('an interrupted upload gives correct results, except with bug as-published-ends', () => {
  const cutShort = (bug?: string): PlainData => {
    const world = worldOf([[upload(1, { shops, sales }, { rowsPerBatch: 1 })]], { seed: SEED, options: { bug } })
    let isCut = false
    world.rule<PipelineMessage>(({ message }) => {
      if (!isCut && message.type === 'session.taken' && message.source === 'sales') {
        isCut = true
        world.inject({ kind: 'partition', groups: [['c1'], ['gateway']], forMs: 4_000 })
      }
      return 'pass'
    })
    world.run(12_000)
    return resultOf(world, 'c1')
  }
  expect(cutShort()).toEqual(answers)
  expect(cutShort('as-published-ends')).toHaveProperty('best', [['Old Town', '40']])
})

test('a join waits for a table that comes last, unless it has the bug P12', () => {
  const closed = Array.from({ length: 50 }, (_, place) => [`closed ${place}`, 'Closed'])
  const tableLast = (bug?: string): PlainData => {
    const tables = { sales, shops: [...closed, ...shops] }
    const world = worldOf([[upload(1, tables, { rowsPerBatch: 1 })]], { options: { bug } })
    world.run(8_000)
    return resultOf(world, 'c1')
  }
  expect(tableLast()).toEqual(answers)
  expect(tableLast('P12')).toHaveProperty('best', [
    ['a', '40'],
    ['c', '21'],
  ])
})

/** The result of an upload during which a worker crashes. */
function interrupted(kind: 'kill' | 'power-loss', node: string, bug?: string): PlainData {
  const world = worldOf([[upload(1, { shops, sales }, { rowsPerBatch: 1 })]], { seed: SEED, options: { bug } })
  world.run(100)
  world.inject({ kind, node, restartAfterMs: 100 })
  world.run(8_000)
  return resultOf(world, 'c1')
}

test('a restarted worker resumes its batches, except with bug as-published-sibling', () => {
  expect(interrupted('kill', 'w2')).toEqual(answers)
  expect(interrupted('kill', 'w2', 'as-published-sibling')).toBeUndefined()
})

test('acknowledged batches survive a power loss, except with bug as-published-sync', () => {
  expect(interrupted('power-loss', 'w1')).toEqual(answers)
  expect(interrupted('power-loss', 'w1', 'as-published-sync')).toBeUndefined()
})

test('a departed client frees its slot, except with bug as-published-unbegun', () => {
  const secondAfterFirstLeft = (bug?: string): PlainData => {
    const uploads = [[upload(1, { shops, sales }, { rowsPerBatch: 1 })], [upload(1, { shops, sales }, { atMs: 500 })]]
    const world = worldOf(uploads, { options: { bug, mostSessions: 1 } })
    let isLost = false
    world.rule<PipelineMessage>(({ message }) => {
      if (!isLost && message.type === 'session.taken') {
        isLost = true
        world.inject({ kind: 'partition', groups: [['c1'], ['gateway']], forMs: Infinity })
      }
      return 'pass'
    })
    world.run(12_000)
    return resultOf(world, 'c2')
  }
  expect(secondAfterFirstLeft()).toEqual(answers)
  expect(secondAfterFirstLeft('as-published-unbegun')).toBeUndefined()
})
