import { describe, expect, test } from 'vitest'
import type { ClusterChange } from '../../../nodes/raft/messages/cluster-change.ts'
import type { Entry, RaftMessage } from '../../../nodes/raft/messages/messages.ts'
import type { Message } from '../support/hand-driven.ts'
import {
  appendEntries,
  durable,
  elected,
  entry,
  get,
  leader,
  newServer,
  refusal,
  requestVote,
  restarted,
  type Server,
  set,
  success,
  to,
} from '../support/raft.ts'

/**
 * The rules of Ongaro's dissertation for leadership transfer (section 3.10) and single-server membership changes
 * (chapter 4). n1 leads n2 to n5, and n6 is waiting to be added.
 */

const TIMEOUT_MS = 150
const TIMES = { electionTimeoutMs: [TIMEOUT_MS, 300] as const }
const FIVE = ['n1', 'n2', 'n3', 'n4', 'n5']
const SIX = [...FIVE, 'n6']
const WITHOUT_N1 = ['n2', 'n3', 'n4', 'n5']

function changeRequest(action: ClusterChange['action'], server: string, serial = 1): RaftMessage {
  return { type: 'ClusterRequest', session: 'admin', serial, change: { action, server } }
}

function configuration(term: number, servers: readonly string[]): Entry {
  return { ...entry(term, 0), session: '', command: null, servers }
}

function adminReplies(sent: ReturnType<Server['receive']>): Message[] {
  return to(sent, 'admin')
}

function lastServers(server: Server): readonly string[] | null | undefined {
  return server.state.log.entries.at(-1)?.servers
}

/** A leader that has appended the configuration without itself, as entry 2. */
function leavingLeader(): Server {
  const server = leader(TIMES)
  server.receive('admin', changeRequest('remove server', 'n1'))
  expect(lastServers(server)).toEqual(WITHOUT_N1)
  return server
}

describe('leadership transfer (section 3.10)', () => {
  test('the leader stops accepting commands', () => {
    const server = leader(TIMES)
    server.receive('admin', changeRequest('transfer leadership', 'n4'))
    expect(to(server.receive('c1', set(1)), 'c1')).toMatchObject([{ status: 'busy' }])
    expect(server.state.log.entries).toHaveLength(1)
  })

  test('the leader brings the target up to date before sending TimeoutNow', () => {
    const server = leader(TIMES)
    const sent = server.receive('admin', changeRequest('transfer leadership', 'n4'))
    expect(to(sent, 'n4')).toMatchObject([{ type: 'AppendEntries' }])
    expect(to(server.receive('n4', success(1, 1)), 'n4')).toMatchObject([{ type: 'TimeoutNow', term: 1 }])
  })

  test('an up-to-date target gets TimeoutNow immediately', () => {
    const server = leader(TIMES)
    expect(to(server.receive('admin', changeRequest('transfer leadership', 'n2')), 'n2')).toMatchObject([
      { type: 'TimeoutNow', term: 1 },
    ])
  })

  test('the target starts an election immediately and skips PreVote', () => {
    const server = newServer({ ...TIMES, preVote: true, checkQuorum: true })
    server.receive('n2', appendEntries(1, 0, 0, [entry(1, 1)]))
    expect(to(server.receive('n2', { type: 'TimeoutNow', term: 1 }), 'n3')).toMatchObject([
      { type: 'RequestVote', term: 2, lastLogIndex: 1, leadershipTransfer: true },
    ])
  })

  test('the leader and its followers grant a transfer vote despite checkQuorum', () => {
    const transferVote: RaftMessage = { ...requestVote(2, 9, 9), leadershipTransfer: true } as RaftMessage
    const follower = newServer({ ...TIMES, checkQuorum: true })
    follower.receive('n2', appendEntries(1, 0, 0, []))
    for (const server of [follower, leader({ ...TIMES, checkQuorum: true })]) {
      expect(server.receive('n3', transferVote)).toMatchObject([{ message: { term: 2, granted: true } }])
    }
  })

  test('TimeoutNow is ignored by a leader or when it has another term', () => {
    const server = newServer(TIMES)
    server.receive('n2', appendEntries(3, 0, 0, []))
    expect(server.receive('n2', { type: 'TimeoutNow', term: 2 })).toEqual([])
    expect(leader().receive('n2', { type: 'TimeoutNow', term: 1 })).toEqual([])
  })

  test('is aborted after an election timeout, and commands are accepted again', () => {
    const server = leader(TIMES)
    server.receive('admin', changeRequest('transfer leadership', 'n4'))
    server.ctx.now += TIMEOUT_MS - 1
    expect(adminReplies(server.fire('election'))).toEqual([])
    server.ctx.now += 1
    expect(adminReplies(server.fire('election'))).toMatchObject([
      { status: 'refused', reason: 'n4 did not take over in time' },
    ])
    server.receive('c1', set(1))
    expect(server.state.log.entries).toHaveLength(2)
  })

  test('succeeds immediately for the current leader and is refused for a non-member', () => {
    const server = leader(TIMES)
    expect(adminReplies(server.receive('admin', changeRequest('transfer leadership', 'n1')))).toMatchObject([
      { status: 'ok' },
    ])
    expect(adminReplies(server.receive('admin', changeRequest('transfer leadership', 'n9')))).toMatchObject([
      { status: 'refused' },
    ])
  })
})

describe('a configuration (section 4.1)', () => {
  test('takes effect as soon as it is appended, even if uncommitted', () => {
    const server = newServer({ servers: ['n1', 'n2', 'n3'] })
    server.receive('n2', appendEntries(1, 0, 0, [configuration(1, FIVE)]))
    server.fire('election')
    durable(server)
    server.receive('n2', { type: 'RequestVoteReply', term: 2, granted: true })
    expect(server.state.role).toBe('candidate')
    server.receive('n5', { type: 'RequestVoteReply', term: 2, granted: true })
    expect(server.state.role).toBe('leader')
  })

  test('is reverted when its entry is overwritten', () => {
    const server = newServer({ servers: ['n1', 'n2', 'n3'] })
    server.receive('n2', appendEntries(1, 0, 0, [entry(1, 1), configuration(1, FIVE)]))
    server.receive('n3', appendEntries(2, 1, 1, [entry(2, 2)]))
    expect(server.state.configuration).toEqual({ index: 0, servers: ['n1', 'n2', 'n3'] })
  })

  test('survives a restart', () => {
    const server = newServer()
    server.receive('n2', appendEntries(1, 0, 0, [entry(1, 1), configuration(1, SIX)]))
    expect(restarted(server).state.configuration).toEqual({ index: 2, servers: SIX })
  })

  test('survives log compaction', () => {
    const options = { snapshotAfterEntries: 3, snapshotTrailingEntries: 0 }
    const server = newServer(options)
    server.receive('n2', appendEntries(1, 0, 0, [configuration(1, SIX), entry(1, 1), entry(1, 2)], 3))
    expect(server.state.log.baseIndex).toBe(3)
    expect(restarted(server, options).state.configuration).toEqual({ index: 1, servers: SIX })
  })

  test('does not prevent following or voting for a server outside it', () => {
    const server = newServer()
    expect(server.receive('n6', appendEntries(1, 0, 0, [entry(1, 1)]))).toMatchObject([{ message: { success: true } }])
    expect(server.receive('n7', requestVote(2, 1, 1))).toMatchObject([{ message: { granted: true } }])
  })

  test('is committed by a majority of its own members', () => {
    const server = leader({ ...TIMES, servers: ['n1', 'n2', 'n3', 'n4'] })
    server.receive('admin', changeRequest('remove server', 'n4'))
    durable(server)
    server.receive('n4', success(1, 2))
    expect(server.state.commitIndex).toBe(1)
    expect(adminReplies(server.receive('n2', success(1, 2)))).toMatchObject([{ status: 'ok' }])
    expect(server.state.commitIndex).toBe(2)
  })

  test('must be committed before the next change starts', () => {
    const server = leader(TIMES)
    server.receive('admin', changeRequest('remove server', 'n5'))
    durable(server)
    expect(adminReplies(server.receive('admin', changeRequest('remove server', 'n4', 2)))).toMatchObject([
      { status: 'busy' },
    ])
    for (const id of ['n2', 'n3']) server.receive(id, success(1, 2))
    expect(adminReplies(server.receive('admin', changeRequest('remove server', 'n4', 2)))).toEqual([])
    expect(lastServers(server)).toEqual(['n1', 'n2', 'n3'])
  })

  test('is not changed by a leader that has committed nothing in its term (Ongaro, raft-dev, 2015)', () => {
    const server = newServer(TIMES)
    elected(server)
    durable(server)
    for (const change of [changeRequest('remove server', 'n5'), changeRequest('add server', 'n6')]) {
      expect(adminReplies(server.receive('admin', change))).toMatchObject([{ status: 'busy' }])
    }
    for (const id of ['n2', 'n3']) server.receive(id, success(1, 1))
    server.receive('admin', changeRequest('remove server', 'n5'))
    expect(lastServers(server)).toEqual(['n1', 'n2', 'n3', 'n4'])
  })

  test('that already matches a request is acknowledged once it is committed', () => {
    const server = leader(TIMES)
    expect(adminReplies(server.receive('admin', changeRequest('add server', 'n2')))).toMatchObject([{ status: 'ok' }])
    server.receive('admin', changeRequest('remove server', 'n5', 2))
    durable(server)
    expect(adminReplies(server.receive('admin', changeRequest('remove server', 'n5', 2)))).toEqual([])
    expect(
      adminReplies([...server.receive('n2', success(1, 2)), ...server.receive('n3', success(1, 2))]),
    ).toMatchObject([{ serial: 2, status: 'ok' }])
  })
})

describe('a new server (section 4.2.1)', () => {
  function joining(): Server {
    const server = leader(TIMES)
    const sent = server.receive('admin', changeRequest('add server', 'n6'))
    expect(to(sent, 'n6')).toMatchObject([{ type: 'AppendEntries', prevLogIndex: 1, entries: [] }])
    return server
  }

  test('first receives the log, and is not in the configuration yet', () => {
    const server = joining()
    expect(to(server.receive('n6', refusal(1, 1, 0, 1)), 'n6')).toMatchObject([{ prevLogIndex: 0 }])
    expect(server.state.configuration.servers).toEqual(FIVE)
  })

  test('does not count toward the majority while catching up', () => {
    const server = joining()
    server.receive('c1', set(1))
    durable(server)
    server.receive('n2', success(1, 2))
    server.ctx.now += TIMEOUT_MS
    server.receive('n6', success(1, 1))
    server.receive('n6', success(1, 2))
    expect(server.state.commitIndex).toBe(1)
  })

  test('is added when a round has taken less than an election timeout', () => {
    const server = joining()
    server.ctx.now += TIMEOUT_MS - 1
    server.receive('n6', success(1, 1))
    expect(lastServers(server)).toEqual(SIX)
  })

  test('needs another catch-up round when the last one took an election timeout', () => {
    const server = joining()
    server.receive('c1', set(1))
    server.ctx.now += TIMEOUT_MS
    server.receive('n6', success(1, 1))
    expect(server.state.configuration.servers).toEqual(FIVE)
    server.receive('n6', success(1, 2))
    expect(lastServers(server)).toEqual(SIX)
  })

  test('that does not answer, or never catches up, is not added', () => {
    const silent = joining()
    silent.fire('election')
    expect(adminReplies(silent.fire('election'))).toMatchObject([{ status: 'refused', reason: 'n6 does not answer' }])
    const slow = joining()
    const answers: Message[] = []
    for (let index = 1; index <= 10; index++) {
      slow.receive('c1', set(index))
      slow.ctx.now += TIMEOUT_MS
      answers.push(...adminReplies(slow.receive('n6', success(1, index))))
    }
    expect(answers).toMatchObject([{ status: 'refused', reason: 'n6 is slower than the log grows' }])
    expect(slow.state.configuration.servers).toEqual(FIVE)
  })

  test('does not start an election while it is not a member', () => {
    const server = newServer({ servers: ['n2', 'n3', 'n4'] })
    expect(server.fire('election')).toEqual([])
    expect(server.state).toMatchObject({ role: 'follower', term: 0 })
  })
})

describe('a server that does not know it was removed', () => {
  const CHECKED = { ...TIMES, preVote: true, checkQuorum: true }
  const preVoteRequest = { type: 'PreVote', term: 2, lastLogIndex: 1, lastLogTerm: 1 } as const

  test('gets a leader hint in PreVote refusals, unlike a member', () => {
    const server = newServer(CHECKED)
    server.receive('n2', appendEntries(1, 0, 0, [configuration(1, ['n1', 'n2', 'n3'])]))
    expect(to(server.receive('n4', preVoteRequest), 'n4')).toEqual([
      { type: 'PreVoteReply', term: 1, granted: false, leader: 'n2' },
    ])
    expect(to(server.receive('n3', preVoteRequest), 'n3')).toEqual([{ type: 'PreVoteReply', term: 1, granted: false }])
  })

  test('redirects clients to the hinted leader until its next timeout', () => {
    const server = newServer({ ...CHECKED, followerReads: true })
    server.fire('election')
    server.receive('n2', { type: 'PreVoteReply', term: 0, granted: false, leader: 'n6' })
    for (const request of [set(1), get(2)]) {
      expect(to(server.receive('c1', request), 'c1')).toMatchObject([{ status: 'not leader', leader: 'n6' }])
    }
    server.fire('election')
    expect(to(server.receive('c1', set(3)), 'c1')).toMatchObject([{ status: 'not leader', leader: null }])
  })
})

describe('a leader that is removed (section 4.2.2)', () => {
  test('does not count itself towards the majority, and leads until the configuration without it is committed', () => {
    const server = leavingLeader()
    durable(server)
    for (const id of ['n2', 'n3']) server.receive(id, success(1, 2))
    expect(server.state).toMatchObject({ role: 'leader', commitIndex: 1 })
    expect(adminReplies(server.receive('n4', success(1, 2)))).toMatchObject([{ status: 'ok' }])
    expect(server.state).toMatchObject({ role: 'follower', commitIndex: 2 })
  })

  test('stays leader when only earlier entries are committed', () => {
    const server = leader(TIMES)
    server.receive('c1', set(1))
    server.receive('admin', changeRequest('remove server', 'n1'))
    durable(server)
    for (const id of ['n2', 'n3', 'n4']) server.receive(id, success(1, 2))
    expect(server.state).toMatchObject({ role: 'leader', commitIndex: 2 })
  })

  test('does not count itself when confirming a read', () => {
    const server = leavingLeader()
    for (const id of ['n2', 'n3', 'n4']) server.receive(id, success(1, 1, server.state.leadership!.round))
    server.receive('c1', get(1))
    const { round } = server.state.leadership!
    for (const id of ['n2', 'n3']) expect(to(server.receive(id, success(1, 1, round)), 'c1')).toEqual([])
    expect(to(server.receive('n4', success(1, 1, round)), 'c1')).toMatchObject([{ status: 'ok' }])
  })

  test('transfers leadership to an up-to-date follower', () => {
    const server = leavingLeader()
    durable(server)
    for (const id of ['n2', 'n3']) server.receive(id, success(1, 2))
    const handovers = server.receive('n4', success(1, 2)).filter(({ message }) => message.type === 'TimeoutNow')
    expect(handovers.map(({ to: id }) => id)).toEqual(['n2'])
  })

  test('redirects clients to a member that they may not know yet', () => {
    const server = newServer({ ...TIMES, known: ['n1', 'n2', 'n3', 'n4'] })
    elected(server)
    durable(server)
    for (const id of ['n2', 'n3']) server.receive(id, success(1, 1))
    server.receive('admin', changeRequest('remove server', 'n1'))
    for (const id of ['n2', 'n3', 'n4']) server.receive(id, success(1, 2))
    for (const request of [set(1), get(2)]) {
      expect(to(server.receive('c1', request), 'c1')).toMatchObject([{ status: 'not leader', leader: 'n5' }])
    }
  })

  test('may start elections only until its removal is committed', () => {
    const server = newServer()
    server.receive('n2', appendEntries(1, 0, 0, [configuration(1, WITHOUT_N1)]))
    const sent = server.fire('election').filter(({ message }) => message.type === 'RequestVote')
    expect(sent.map(({ to: id }) => id)).toEqual(WITHOUT_N1)
    server.receive('n2', appendEntries(3, 1, 1, [], 1))
    expect(server.fire('election')).toEqual([])
    expect(server.state).toMatchObject({ role: 'follower', term: 3 })
  })

  test('does not count its own vote', () => {
    const server = newServer()
    server.receive('n2', appendEntries(1, 0, 0, [configuration(1, WITHOUT_N1)]))
    server.fire('election')
    durable(server)
    for (const id of ['n2', 'n3']) server.receive(id, { type: 'RequestVoteReply', term: 2, granted: true })
    expect(server.state.role).toBe('candidate')
    server.receive('n4', { type: 'RequestVoteReply', term: 2, granted: true })
    expect(server.state.role).toBe('leader')
  })

  test('refuses to shrink the cluster below minServers', () => {
    const server = leader({ ...TIMES, minServers: 5 })
    expect(adminReplies(server.receive('admin', changeRequest('remove server', 'n5')))).toMatchObject([
      { status: 'refused', reason: 'the cluster keeps at least 5 servers' },
    ])
  })
})

test('a follower redirects membership changes to the leader', () => {
  const server = newServer()
  server.receive('n2', appendEntries(1, 0, 0, []))
  expect(adminReplies(server.receive('admin', changeRequest('add server', 'n6')))).toMatchObject([
    { status: 'not leader', leader: 'n2' },
  ])
})
