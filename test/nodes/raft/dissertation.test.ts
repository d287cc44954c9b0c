import { describe, expect, test } from 'vitest'
import type { RaftMessage } from '../../../nodes/raft/messages/messages.ts'
import {
  appendEntries,
  durable,
  elected,
  entry,
  leader,
  newServer,
  requestVote,
  type Server,
  success,
  to,
} from '../support/raft.ts'

/**
 * The rules that Ongaro's dissertation, "Consensus: Bridging Theory and Practice" (2014), adds to the paper, tested on
 * a single server. The files in `transcripts/` test them on whole clusters.
 */

const MIN_TIMEOUT_MS = 150
const TIMES = { electionTimeoutMs: [MIN_TIMEOUT_MS, 300] as const }
const preVote = (term: number, lastLogIndex = 0, lastLogTerm = 0): RaftMessage => ({
  type: 'PreVote',
  term,
  lastLogIndex,
  lastLogTerm,
})
const agreed = (term: number): RaftMessage => ({ type: 'PreVoteReply', term, granted: true })
const preVoteServer = (): Server => newServer({ ...TIMES, preVote: true })

/** A follower whose last message from its leader (n2, term 3) arrived `silentMs` ago. */
function follower(silentMs: number, options: object = {}): Server {
  const server = newServer({ ...TIMES, preVote: true, checkQuorum: true, ...options })
  server.receive('n2', appendEntries(3, 0, 0, [entry(2, 1), entry(3, 2)]))
  server.ctx.now += silentMs
  return server
}

describe('PreVote (section 9.6)', () => {
  test('a server that times out requests pre-votes for the next term without entering it', () => {
    const server = preVoteServer()
    expect(server.fire('election').map(({ to: id, message }) => [id, message.type, message.term])).toEqual(
      ['n2', 'n3', 'n4', 'n5'].map((id) => [id, 'PreVote', 1]),
    )
    expect(server.state).toMatchObject({ term: 0, votedFor: null })
  })

  test('neither the pre-candidate nor the voter writes to disk', () => {
    const server = preVoteServer()
    server.fire('election')
    expect(server.ctx.said.filter((one) => !one.startsWith('send'))).toEqual([])
    const voter = preVoteServer()
    expect(voter.receive('n2', preVote(1))).toMatchObject([{ message: { type: 'PreVoteReply', granted: true } }])
    expect(voter.ctx.said).toEqual(['send PreVoteReply n2'])
    expect(voter.state).toMatchObject({ term: 0, votedFor: null })
  })

  test('the election starts only after a majority of pre-votes', () => {
    const server = preVoteServer()
    server.fire('election')
    server.receive('n2', agreed(1))
    server.receive('n2', agreed(1))
    expect(server.state).toMatchObject({ role: 'pre-candidate', term: 0 })
    expect(to(server.receive('n3', agreed(1)), 'n4')).toMatchObject([{ type: 'RequestVote', term: 1 }])
    expect(server.state).toMatchObject({ role: 'candidate', term: 1, votedFor: 'n1' })
  })

  test('a pre-vote does not count as a vote and can be granted to several servers', () => {
    const server = preVoteServer()
    server.fire('election')
    for (const id of ['n2', 'n3', 'n4', 'n5']) server.receive(id, agreed(1))
    durable(server)
    expect(server.state.role).toBe('candidate')
    const voter = preVoteServer()
    for (const id of ['n2', 'n3']) expect(voter.receive(id, preVote(1))).toMatchObject([{ message: { granted: true } }])
  })

  test('a pre-vote requires an up-to-date log and a higher term', () => {
    const server = follower(MIN_TIMEOUT_MS)
    expect(server.receive('n3', preVote(4, 9, 2))).toMatchObject([{ message: { granted: false } }])
    expect(server.receive('n3', preVote(3, 9, 3))).toMatchObject([{ message: { granted: false, term: 3 } }])
    expect(server.receive('n3', preVote(4, 2, 3))).toMatchObject([{ message: { granted: true, term: 4 } }])
  })

  test('a follower refuses within the minimum election timeout of hearing from a leader', () => {
    const server = follower(MIN_TIMEOUT_MS - 1)
    expect(server.receive('n3', preVote(9, 9, 9))).toMatchObject([{ message: { granted: false, term: 3 } }])
    expect(server.state).toMatchObject({ term: 3, leaderId: 'n2' })
  })

  test('a leader refuses pre-votes', () => {
    const server = leader({ ...TIMES, preVote: true })
    server.ctx.now += 10 * MIN_TIMEOUT_MS
    expect(server.receive('n3', preVote(9, 9, 9))).toMatchObject([{ message: { granted: false, term: 1 } }])
    expect(server.state.role).toBe('leader')
  })

  test('a higher term in a refusal is adopted, and pre-votes from earlier attempts are ignored', () => {
    const server = preVoteServer()
    server.fire('election')
    server.receive('n2', { type: 'PreVoteReply', term: 6, granted: false })
    expect(server.state).toMatchObject({ role: 'follower', term: 6 })
    server.fire('election')
    for (const id of ['n2', 'n3', 'n4']) server.receive(id, agreed(1))
    expect(server.state).toMatchObject({ role: 'pre-candidate', term: 6 })
  })

  test('a pre-candidate becomes a follower when it hears from the leader', () => {
    const server = follower(MIN_TIMEOUT_MS)
    server.fire('election')
    server.receive('n2', appendEntries(3, 2, 3, []))
    expect(server.state).toMatchObject({ role: 'follower', term: 3, leaderId: 'n2' })
    expect(server.ctx.timers.has('heartbeat')).toBe(false)
  })
})

describe('protection from disruptive candidates (sections 4.2.3 and 6.2)', () => {
  test('a follower ignores RequestVote and its term within the minimum election timeout', () => {
    const server = follower(MIN_TIMEOUT_MS - 1)
    expect(server.receive('n3', requestVote(9, 9, 9))).toEqual([])
    expect(server.state).toMatchObject({ term: 3, leaderId: 'n2' })
  })

  test('a follower grants the vote after that timeout', () => {
    expect(follower(MIN_TIMEOUT_MS).receive('n3', requestVote(9, 9, 9))).toMatchObject([
      { message: { term: 9, granted: true } },
    ])
  })

  test('a leader ignores RequestVote', () => {
    const server = leader({ ...TIMES, checkQuorum: true })
    expect(server.receive('n3', requestVote(9, 9, 9))).toEqual([])
    expect(server.state).toMatchObject({ role: 'leader', term: 1 })
  })

  test('a server that has just started grants the vote', () => {
    const server = newServer({ ...TIMES, checkQuorum: true })
    expect(server.receive('n3', requestVote(1))).toMatchObject([{ message: { granted: true } }])
  })
})

describe('a leader with checkQuorum (section 6.2)', () => {
  const ack = (server: Server, ids: readonly string[]): void => {
    const { round } = server.state.leadership!
    for (const id of ids) server.receive(id, success(1, 1, round))
  }

  test('steps down after an election timeout without replies from a majority', () => {
    const server = leader({ ...TIMES, checkQuorum: true })
    server.fire('election')
    server.fire('heartbeat')
    ack(server, ['n2'])
    server.fire('election')
    expect(server.state).toMatchObject({ role: 'follower', term: 1, leaderId: null, leadership: null })
    expect(server.ctx.timers.has('election')).toBe(true)
  })

  test('stays leader while a majority replies in every timeout period', () => {
    const server = leader({ ...TIMES, checkQuorum: true })
    for (let check = 0; check < 5; check++) {
      server.fire('heartbeat')
      ack(server, check % 2 === 0 ? ['n2', 'n3'] : ['n4', 'n5'])
      server.fire('election')
      expect(server.state.role).toBe('leader')
    }
  })

  test('stays leader if a majority acknowledged any heartbeat round since the last check', () => {
    const server = leader({ ...TIMES, checkQuorum: true })
    server.fire('election')
    server.fire('heartbeat')
    ack(server, ['n2', 'n3'])
    server.fire('heartbeat')
    server.fire('election')
    expect(server.state.role).toBe('leader')
  })

  test('rejects clients without a leader hint after stepping down', () => {
    const server = leader({ ...TIMES, checkQuorum: true })
    server.fire('election')
    server.fire('heartbeat')
    server.fire('election')
    const sent = server.receive('c1', {
      type: 'ClientRequest',
      session: 's',
      serial: 1,
      command: { action: 'delete', key: 'x' },
    })
    expect(to(sent, 'c1')).toMatchObject([{ status: 'not leader', leader: null }])
  })

  test('stays leader in a single-server cluster', () => {
    const server = newServer({ ...TIMES, servers: ['n1'], checkQuorum: true })
    elected(server)
    durable(server)
    for (let check = 0; check < 3; check++) server.fire('election')
    expect(server.state.role).toBe('leader')
  })
})
