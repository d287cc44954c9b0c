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
