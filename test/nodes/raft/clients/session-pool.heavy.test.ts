import { expect, test } from 'vitest'
import { executeRun, planRun } from '../../../../index.ts'
import { dictionary } from '../../../../nodes/dictionary/dictionary.ts'
import { raftSessionPool, type SessionPoolState } from '../../../../nodes/raft/clients/session-pool.ts'
import type { AnyMachine } from '../../../../sim/machine/machine.ts'
import { sized } from '../../../support/extended.ts'
import { HandDriven } from '../../support/hand-driven.ts'
import { pooledRaft } from '../../support/session-pool.config.ts'

test('commands run in sessions of their own, then wait, and then are refused', () => {
  const machine = raftSessionPool({ servers: ['n1'], stateMachine: dictionary, maxSessions: 2, maxWaiting: 1 })
  const pool = new HandDriven<SessionPoolState>(machine as AnyMachine, 'c1')
  const ask = (id: number) => pool.receive('page', { type: 'Ask', id, command: { action: 'delete', key: `k${id}` } })
  expect([1, 2, 3, 4].map(ask)).toMatchObject([
    [{ to: 'n1' }],
    [{ to: 'n1' }],
    [],
    [{ message: { id: 4, result: { outcome: 'failed', reason: expect.stringContaining('too many requests') } } }],
  ])
  const { session } = pool.state.agents[1]!.client
  expect(pool.receive('n1', { type: 'ClientReply', session, serial: 1, status: 'ok', answer: null })).toMatchObject([
    { message: { id: 2, result: { outcome: 'ok' } } },
    { message: { session, serial: 2, command: { key: 'k3' } } },
  ])
})

/** A pool whose only session is busy with request 1, while requests 2 and 3 wait. All were asked at time 0. */
function busyPool() {
  const machine = raftSessionPool({ servers: ['n1'], stateMachine: dictionary, maxSessions: 1, timeToRetryMs: 10_000 })
  const pool = new HandDriven<SessionPoolState>(machine as AnyMachine, 'c1')
  for (const id of [1, 2, 3]) pool.receive('page', { type: 'Ask', id, command: { action: 'delete', key: `k${id}` } })
  const { session } = pool.state.agents[0]!.client
  const finishFirst = () => pool.receive('n1', { type: 'ClientReply', session, serial: 1, status: 'ok', answer: null })
  return { pool, finishFirst }
}

const failed = (id: number) => ({ to: 'page', message: { id, result: { outcome: 'failed' } } })

test('a withdrawn request never starts, and only its own asker can withdraw it', () => {
  const { pool, finishFirst } = busyPool()
  expect(pool.receive('page', { type: 'Withdraw', id: 1 })).toEqual([])
  expect(pool.receive('person', { type: 'Withdraw', id: 3 })).toEqual([])
  expect(pool.receive('page', { type: 'Withdraw', id: 2 })).toMatchObject([failed(2)])
  expect(finishFirst()).toMatchObject([{ message: { id: 1 } }, { message: { command: { key: 'k3' } } }])
})

test('requests that have waited for most of their time fail, and never start', () => {
  const { pool, finishFirst } = busyPool()
  expect(pool.ctx.timers.get('expire')).toBe(9_000)
  pool.ctx.now = 9_000
  expect(pool.fire('expire')).toMatchObject([failed(2), failed(3)])
  expect(finishFirst()).toMatchObject([{ message: { id: 1 } }])
})

test('a request that starts late gets only the rest of its time', () => {
  const { pool, finishFirst } = busyPool()
  pool.ctx.now = 4_000
  finishFirst()
  const timers = [...pool.ctx.timers].filter(([timer]) => JSON.stringify(timer).includes('give up'))
  expect(timers.at(-1)![1]).toBe(6_000)
})

const SEEDS = Array.from({ length: sized(20, 500) }, (_, index) => index + 1)

test('clients that share a pool see a linearizable store under faults', () => {
  for (const seed of SEEDS)
    expect(executeRun(pooledRaft, planRun(pooledRaft, seed, pooledRaft.defaults)).violations, `seed ${seed}`).toEqual(
      [],
    )
})

test('those runs notice servers that apply a repeated command again', () => {
  const settings = { ...pooledRaft.defaults, bug: 'R19' }
  const isNoticed = (seed: number): boolean =>
    executeRun(pooledRaft, planRun(pooledRaft, seed, settings)).violations.some(({ property }) =>
      property.startsWith('linearizable'),
    )
  expect(SEEDS.some(isNoticed)).toBe(true)
})
