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

/** n1 as a candidate in term 2, with one entry from term 1. */
function candidate(): Server {
  const server = newServer()
  server.receive('n5', appendEntries(1, 0, 0, [entry(1, 1)]))
  server.fire('election')
  return server
}

describe('after a split vote', () => {
  test.each([
    ['a longer log', 'n2', requestVote(2, 2, 1), BEHIND_THE_FIRST],
    ['a shorter log', 'n0', requestVote(2, 0, 0), USUAL],
    ['the same log and an earlier name', 'n0', requestVote(2, 1, 1), BEHIND_THE_FIRST],
    ['the same log and a later name', 'n2', requestVote(2, 1, 1), USUAL],
  ])('a candidate whose rival has %s backs off only if the rival ranks higher', (_rival, from, request, waitsMs) => {
    const server = candidate()
    server.receive(from, request)
    expect(server.ctx.timers.get('election')).toEqual(waitsMs)
  })

  test('a voter extends its timeout when a second candidate requests its vote', () => {
    const server = newServer()
    server.receive('n2', requestVote(1))
    server.receive('n3', requestVote(1))
    expect(server.ctx.timers.get('election')).toEqual(BEHIND_THE_FIRST)
  })

  test('a request from a stale term, or a term with a leader, does not extend the timeout', () => {
    const server = newServer()
    server.receive('n2', requestVote(2))
    server.receive('n3', requestVote(1))
    expect(server.ctx.timers.get('election')).toEqual(USUAL)
    server.receive('n2', appendEntries(2, 0, 0, []))
    server.receive('n3', requestVote(2))
    expect(server.ctx.timers.get('election')).toEqual(USUAL)
  })

  test('a fixed timeout is never extended, so that a lesson can show endless split votes', () => {
    const server = newServer({ electionTimeoutMs: [150, 150] })
    server.fire('election')
    server.ctx.timers.clear()
    server.receive('n0', requestVote(1))
    expect(server.ctx.timers.has('election')).toBe(false)
  })

  test('three of five servers with slow disks elect a leader within 1.5 s in all 500 runs', () => {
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
