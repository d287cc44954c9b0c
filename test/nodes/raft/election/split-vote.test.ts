import { describe, expect, test } from 'vitest'
import { dictionary } from '../../../../nodes/dictionary/dictionary.ts'
import { raftProtocol } from '../../../../nodes/raft/messages/protocol.ts'
import { raftSchemas } from '../../../../nodes/raft/messages/schemas.ts'
import { dictionaryAnswerSchema, dictionaryCommandSchema } from '../../../../nodes/dictionary/schemas.ts'
import { raftServer } from '../../../../nodes/raft/server.ts'
import type { RaftState } from '../../../../nodes/raft/state/state.ts'
import { formatServer } from '../../../../nodes/raft/storage/persistence.ts'
import { World } from '../../../../sim/world.ts'
import { appendEntries, entry, newServer, requestVote, type Server, SERVERS } from '../../support/raft.ts'

const USUAL = [150, 300]
const BEHIND_THE_FIRST = [300, 450]

/** n1, with one entry of term 1, in term 2. */
function candidate(): Server {
  const server = newServer()
  server.receive('n5', appendEntries(1, 0, 0, [entry(1, 1)]))
  server.fire('election')
  return server
}

describe('after a split vote (RK-4)', () => {
  test.each([
    ['a longer log', 'n2', requestVote(2, 2, 1), BEHIND_THE_FIRST],
    ['a shorter log', 'n0', requestVote(2, 0, 0), USUAL],
    ['the same log and an earlier name', 'n0', requestVote(2, 1, 1), BEHIND_THE_FIRST],
    ['the same log and a later name', 'n2', requestVote(2, 1, 1), USUAL],
  ])('a candidate whose rival has %s goes first only where it is ahead', (_rival, from, request, waitsMs) => {
    const server = candidate()
    server.receive(from, request)
    expect(server.ctx.timers.get('election')).toEqual(waitsMs)
  })

  test('a voter that is asked by a second candidate waits for the first of them', () => {
    const server = newServer()
    server.receive('n2', requestVote(1))
    server.receive('n3', requestVote(1))
    expect(server.ctx.timers.get('election')).toEqual(BEHIND_THE_FIRST)
  })

  test('a request of an earlier term, or of one that has a leader, makes nobody wait', () => {
    const server = newServer()
    server.receive('n2', requestVote(2))
    server.receive('n3', requestVote(1))
    expect(server.ctx.timers.get('election')).toEqual(USUAL)
    server.receive('n2', appendEntries(2, 0, 0, []))
    server.receive('n3', requestVote(2))
    expect(server.ctx.timers.get('election')).toEqual(USUAL)
  })

  test('a fixed timeout stays as it was set, so that a lesson can show votes that split for ever', () => {
    const server = newServer({ electionTimeoutMs: [150, 150] })
    server.fire('election')
    server.ctx.timers.clear()
    server.receive('n0', requestVote(1))
    expect(server.ctx.timers.has('election')).toBe(false)
  })

  test('three servers of five with slow disks have a leader within a second and a half, in each of 500 runs', () => {
    const timesMs = Array.from({ length: 500 }, (_, seed) => timeToLeaderMs(seed))
    expect(Math.max(...timesMs)).toBeLessThan(1_500)
  })
})

function timeToLeaderMs(seed: number): number {
  const world = new World({
    seed,
    protocol: raftProtocol('datagram', raftSchemas(dictionaryCommandSchema, dictionaryAnswerSchema), dictionary),
    network: { latencyMs: [1, 10], loss: 0.01, duplication: 0.01 },
    syncMs: [20, 80],
    nodes: SERVERS.slice(0, 3).map((id) => ({
      id,
      role: 'server',
      machine: () => raftServer({ servers: SERVERS, stateMachine: dictionary, preVote: false, checkQuorum: false }),
      disk: formatServer(id),
    })),
  })
  world.run(10_000, () => world.nodes.some(({ id }) => (world.state<RaftState>(id)?.commitIndex ?? 0) > 0))
  return world.nowMs
}
