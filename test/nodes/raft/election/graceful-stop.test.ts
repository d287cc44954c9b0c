import { describe, expect, test } from 'vitest'
import { dictionary } from '../../../../nodes/dictionary/dictionary.ts'
import { dictionaryAnswerSchema, dictionaryCommandSchema } from '../../../../nodes/dictionary/schemas.ts'
import { raftClient } from '../../../../nodes/raft/clients/client.ts'
import { raftProtocol } from '../../../../nodes/raft/messages/protocol.ts'
import { raftSchemas } from '../../../../nodes/raft/messages/schemas.ts'
import { raftServer } from '../../../../nodes/raft/server.ts'
import type { RaftState } from '../../../../nodes/raft/state/state.ts'
import { formatServer } from '../../../../nodes/raft/storage/persistence.ts'
import { World } from '../../../../sim/world.ts'

const MIN_TIMEOUT_MS = 1_000
const WRITES_FROM_MS = 4_900
const STOP_AT_MS = 5_000
const SEEDS = [1, 2, 3, 4, 5]

/** Servers that have a leader, at the moment of the stop. The client writes without a pause. */
function cluster(seed: number, size = 3, writes = 100) {
  const servers = Array.from({ length: size }, (_, place) => `n${place + 1}`)
  const operations = Array.from({ length: writes }, (_, id) => ({
    id,
    atMs: WRITES_FROM_MS,
    input: { action: 'set', key: 'k', value: `v${id}` },
  }))
  const server = () => raftServer({ servers, stateMachine: dictionary, electionTimeoutMs: [MIN_TIMEOUT_MS, 2_000] })
  const client = () => raftClient({ servers, operations, stateMachine: dictionary, pauseMs: 200 })
  const world = new World({
    seed,
    protocol: raftProtocol('stream', raftSchemas(dictionaryCommandSchema, dictionaryAnswerSchema), dictionary),
    nodes: [
      ...servers.map((id) => ({ id, role: 'server', machine: server, disk: formatServer(id) })),
      { id: 'c1', role: 'client', machine: client },
    ],
    network: { latencyMs: [1, 2], loss: 0, duplication: 0 },
    syncMs: [1, 3],
    trace: true,
  })
  world.run(STOP_AT_MS)
  const leader = servers.find((id) => world.state<RaftState>(id)!.role === 'leader')!
  return { world, leader, followers: servers.filter((id) => id !== leader) }
}

/** Stops a server, and returns how long that took and why it ended. */
function stop(world: World, node: string): { readonly tookMs: number; readonly reason: string } {
  world.inject({ kind: 'deploy', node, graceMs: 5_000, restartAfterMs: 60_000 })
  world.run(STOP_AT_MS + 5_000)
  const { atUs, label } = world.trace!.events.find((event) => event.kind === 'crash' && event.node === node)!
  return { tookMs: atUs / 1000 - STOP_AT_MS, reason: label }
}

describe('a leader that is told to stop', () => {
  test.each(SEEDS)('hands over, and no write takes a tenth of an election timeout (seed %i)', (seed) => {
    const { world, leader } = cluster(seed)
    expect(stop(world, leader).reason).toMatch(/^handed over to n\d after SIGTERM$/)
    const history = world.history.operations
    expect(history.filter(({ outcome }) => outcome === 'ok')).toHaveLength(100)
    expect(history.at(-1)!.invokedAtMs).toBeGreaterThan(STOP_AT_MS + 100)
    const slowestMs = Math.max(...history.map(({ invokedAtMs, returnedAtMs }) => returnedAtMs - invokedAtMs))
    expect(slowestMs).toBeLessThan(MIN_TIMEOUT_MS / 10)
  })

  test.each([0, 1, 2, 3])('passes over follower %i, which has the whole log but has just died', (place) => {
    const { world, leader, followers } = cluster(1, 5, 0)
    world.inject({ kind: 'kill', node: followers[place]! })
    const { tookMs, reason } = stop(world, leader)
    expect(reason).toMatch(/^handed over to/)
    expect(tookMs).toBeLessThan(MIN_TIMEOUT_MS / 10)
  })

  test('exits after one election timeout if nobody can take over', () => {
    const { world, leader, followers } = cluster(1)
    for (const node of followers) world.inject({ kind: 'kill', node })
    expect(stop(world, leader)).toEqual({ tookMs: MIN_TIMEOUT_MS, reason: 'no server took over in time after SIGTERM' })
  })

  test('exits at once if it is the only server', () => {
    const { world, leader } = cluster(1, 1, 0)
    expect(stop(world, leader).tookMs).toBe(0)
  })
})

test('a follower that is told to stop exits at once, and the leader stays', () => {
  const { world, leader, followers } = cluster(1, 3, 0)
  const { term } = world.state<RaftState>(leader)!
  expect(stop(world, followers[0]!).tookMs).toBe(0)
  expect(world.state<RaftState>(leader)).toMatchObject({ role: 'leader', term })
})
