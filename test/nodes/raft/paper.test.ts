import { describe, expect, test } from 'vitest'
import type { RaftMessage } from '../../../nodes/raft/messages/messages.ts'
import { defaultRaftOptions } from '../../../nodes/raft/state/raft.ts'
import {
  appendEntries,
  durable,
  elected,
  entry,
  leader,
  newServer,
  refusal,
  requestVote,
  type Server,
  set,
  success,
  terms,
  to,
} from '../support/raft.ts'

/**
 * The rules of the Raft paper that the topic-specific tests do not already cover. Section and figure numbers refer to
 * Ongaro and Ousterhout (2014).
 */

const follower = (): Server => newServer()

function candidate(): Server {
  const server = newServer()
  server.fire('election')
  durable(server)
  return server
}

const roles = { follower, candidate, leader: () => leader() }

/** Each request and reply of the basic protocol, with a higher term. */
const later: readonly RaftMessage[] = [
  requestVote(9),
  { type: 'RequestVoteReply', term: 9, granted: false },
  appendEntries(9, 0, 0, []),
  refusal(9, 1, 0, 0, 1),
]

/** The same messages with a stale term. */
const earlier: readonly RaftMessage[] = [
  requestVote(1, 99, 99),
  { type: 'RequestVoteReply', term: 1, granted: true },
  appendEntries(1, 0, 0, [entry(1, 1)], 1),
  success(1, 1),
]

describe('figure 2, all servers (sections 5.1 and 5.3)', () => {
  for (const [role, make] of Object.entries(roles)) {
    for (const message of later) {
      test(`a ${role} that sees a higher term in ${article(message)} adopts it, clears its vote and follows`, () => {
        const server = make()
        // Give the server a newer log than the candidate, or it would immediately vote in the new term.
        if (message.type === 'RequestVote')
          server.receive('n5', appendEntries(8, 0, 0, [...server.state.log.entries, entry(8, 1)]))
        server.receive('n4', message)
        expect(server.state).toMatchObject({ role: 'follower', term: 9, votedFor: null, leadership: null })
      })
    }
  }

  for (const message of earlier) {
    test(`${article(message)} with a stale term changes nothing`, () => {
      const server = newServer()
      server.receive('n2', appendEntries(3, 0, 0, [entry(3, 1)]))
      server.ctx.timers.clear()
      server.receive('n3', message)
      expect(server.state).toMatchObject({ role: 'follower', term: 3, leaderId: 'n2', commitIndex: 0 })
      expect(terms(server)).toEqual([3])
      expect(server.ctx.timers.size).toBe(0)
    })
  }

  test('only committed entries are applied, once each and in log order', () => {
    const server = newServer()
    const entries = [1, 2, 3, 4].map((serial) => entry(1, serial, `v${serial}`, `s${serial}`))
    server.receive('n2', appendEntries(1, 0, 0, entries, 2))
    expect(server.state.lastApplied).toBe(2)
    expect([...server.state.sessions.keys()]).toEqual(['s1', 's2'])
    server.receive('n2', appendEntries(1, 4, 1, [], 4))
    server.receive('n2', appendEntries(1, 4, 1, [], 4))
    expect([...server.state.sessions.values()].map(({ answer }) => answer)).toEqual([null, 'v1', 'v2', 'v3'])
  })
})

describe('figure 2, followers and candidates (section 5.2)', () => {
  test('a follower resets its election timer on every AppendEntries from the leader, even a rejected one', () => {
    const server = newServer()
    for (const message of [appendEntries(1, 0, 0, []), appendEntries(1, 7, 1, [])]) {
      server.ctx.timers.clear()
      server.receive('n2', message)
      expect(server.ctx.timers.get('election')).toEqual(defaultRaftOptions.electionTimeoutMs)
    }
  })

  test('a candidate draws a new timeout for each election', () => {
    const server = newServer({ electionTimeoutMs: [200, 400] })
    for (const term of [1, 2]) {
      server.fire('election')
      expect(server.state).toMatchObject({ role: 'candidate', term, votedFor: 'n1' })
      expect(server.ctx.timers.get('election')).toEqual([200, 400])
    }
  })

  test("RequestVote carries the candidate's last log index and term", () => {
    const server = newServer()
    server.receive('n2', appendEntries(4, 0, 0, [entry(2, 1), entry(4, 2)]))
    expect(to(server.fire('election'), 'n3')).toMatchObject([
      { type: 'RequestVote', term: 5, lastLogIndex: 2, lastLogTerm: 4 },
    ])
  })

  test('a candidate does not vote for a rival in the same term', () => {
    expect(candidate().receive('n2', requestVote(1, 99, 99))).toMatchObject([{ message: { term: 1, granted: false } }])
  })
})

describe('figure 2, AppendEntries (section 5.3)', () => {
  test('does not commit beyond leaderCommit', () => {
    const server = newServer()
    server.receive('n2', appendEntries(1, 0, 0, [entry(1, 1), entry(1, 2), entry(1, 3)], 2))
    expect(server.state.commitIndex).toBe(2)
  })

  test('is idempotent: a duplicate is acknowledged without writing (section 5.5)', () => {
    const server = newServer()
    const message = appendEntries(1, 0, 0, [entry(1, 1), entry(1, 2)], 1)
    const first = server.receive('n2', message)
    expect(server.receive('n2', message)).toEqual(first)
    expect(server.ctx.said).toEqual(['send AppendEntriesReply n2'])
    expect(terms(server)).toEqual([1, 1])
  })

  test('with prevLogIndex 0 is accepted by an empty log', () => {
    const server = newServer()
    expect(server.receive('n2', appendEntries(3, 0, 0, [entry(1, 1), entry(3, 2)]))).toMatchObject([
      { message: { success: true, matchIndex: 2 } },
    ])
  })

  test('removes a conflicting entry and all that follow, even if the log gets shorter', () => {
    const server = newServer()
    server.receive(
      'n2',
      appendEntries(
        2,
        0,
        0,
        [1, 2, 3, 4].map((serial) => entry(2, serial)),
      ),
    )
    server.receive('n3', appendEntries(3, 1, 2, [entry(3, 9)]))
    expect(terms(server)).toEqual([2, 3])
  })
})

describe('figure 2, leaders (section 5.3)', () => {
  test('a new leader sets nextIndex to the end of its log and matchIndex to 0', () => {
    const server = newServer()
    server.receive('n2', appendEntries(1, 0, 0, [entry(1, 1), entry(1, 2)]))
    elected(server)
    for (const { nextIndex, matchIndex } of progress(server))
      expect({ nextIndex, matchIndex }).toEqual({ nextIndex: 3, matchIndex: 0 })
  })

  test('heartbeats repeat well within the election timeout (section 5.6)', () => {
    const server = leader()
    for (let beat = 0; beat < 3; beat++) {
      expect(server.ctx.timers.get('heartbeat')).toBe(defaultRaftOptions.heartbeatMs)
      expect(server.fire('heartbeat').map(({ to: id }) => id)).toEqual(['n2', 'n3', 'n4', 'n5'])
    }
    expect(defaultRaftOptions.heartbeatMs * 3).toBeLessThanOrEqual(defaultRaftOptions.electionTimeoutMs[0])
  })

  test('a successful reply advances matchIndex, and a late reply does not lower it', () => {
    const server = leader()
    server.receive('c1', set(1))
    server.receive('c1', set(2))
    server.receive('n4', success(1, 3))
    expect(progress(server)[2]).toMatchObject({ id: 'n4', matchIndex: 3, nextIndex: 4 })
    server.receive('n4', success(1, 1))
    expect(progress(server)[2]).toMatchObject({ id: 'n4', matchIndex: 3, nextIndex: 4 })
  })

  test('the leader commits up to the highest index stored on a majority', () => {
    const server = leader()
    for (const serial of [1, 2, 3]) server.receive('c1', set(serial))
    server.receive('n2', success(1, 4))
    server.receive('n3', success(1, 3))
    expect(server.state.commitIndex).toBe(1)
    server.receive('n4', success(1, 2))
    expect(server.state.commitIndex).toBe(2)
    server.receive('n4', success(1, 4))
    expect(server.state.commitIndex).toBe(3)
  })

  test('every AppendEntries carries leaderCommit, including heartbeats', () => {
    const server = leader()
    expect(to(server.fire('heartbeat'), 'n2')).toMatchObject([{ leaderCommit: 1, entries: [] }])
    expect(to(server.receive('c1', set(1)), 'n2')).toMatchObject([{ leaderCommit: 1, entries: [{ serial: 1 }] }])
  })

  test('the leader keeps replicating to a slow follower after answering the client', () => {
    const server = leader()
    server.receive('c1', set(1))
    durable(server)
    server.receive('n2', success(1, 2))
    expect(to(server.receive('n3', success(1, 2)), 'c1')).toMatchObject([{ status: 'ok' }])
    for (let beat = 0; beat < 3; beat++) {
      server.fire('heartbeat')
      server.ctx.now += 50
      // Any reply from the follower makes the leader resend its unacknowledged entries.
      server.receive('n5', success(1, 0, server.state.leadership!.round))
      expect(to(server.fire('heartbeat'), 'n5')).toMatchObject([{ entries: [{ command: null }, { serial: 1 }] }])
    }
  })

  test('AppendEntries carries the index and term of the preceding entry', () => {
    const server = newServer()
    server.receive('n2', appendEntries(4, 0, 0, [entry(2, 1), entry(4, 2)]))
    const sent = elected(server)
    expect(to(sent, 'n3')).toMatchObject([{ prevLogIndex: 2, prevLogTerm: 4, entries: [{ term: 5 }] }])
  })

  test('a deposed leader keeps its uncommitted entries, which may still commit (section 5.4.2)', () => {
    const server = leader()
    server.receive('c1', set(1))
    server.receive('n3', requestVote(2, 9, 9))
    expect(server.state.role).toBe('follower')
    expect(terms(server)).toEqual([1, 1])
  })
})

function progress(
  server: Server,
): readonly { readonly id: string; readonly nextIndex: number; readonly matchIndex: number }[] {
  return server.state.leadership!.followers
}

function article({ type }: RaftMessage): string {
  return `${type.startsWith('A') ? 'an' : 'a'} ${type}`
}
