import { describe, expect, test } from 'vitest'
import type { Message, Sent } from '../../support/hand-driven.ts'
import {
  appendEntries,
  durable,
  elected,
  entry,
  get,
  leader,
  newServer,
  set,
  success,
  to,
  type Server,
} from '../../support/raft.ts'

function commitAll(server: Server): Message[] {
  const { log, term } = server.state
  durable(server)
  return ['n2', 'n3'].flatMap((id) => to(server.receive(id, success(term, log.entries.length)), 'c1'))
}

/** Acknowledges the latest heartbeat round from the given followers. */
function acknowledgeRound(server: Server, ids: readonly string[]): Sent[] {
  const { round } = server.state.leadership!
  return ids.flatMap((id) => [
    ...server.receive(id, success(server.state.term, server.state.log.entries.length, round)),
  ])
}

/** Acknowledges the latest round and `matchIndex` from two followers, and returns the replies sent to c1. */
function confirm(server: Server, matchIndex: number): Message[] {
  const { round } = server.state.leadership!
  return ['n2', 'n3'].flatMap((id) => to(server.receive(id, success(server.state.term, matchIndex, round)), 'c1'))
}

describe('sessions', () => {
  test('a retry of the last command gets the cached result', () => {
    const server = leader()
    server.receive('c1', set(1, 'a'))
    commitAll(server)
    expect(to(server.receive('c1', set(1, 'a')), 'c1')).toMatchObject([{ status: 'ok', answer: null }])
    expect(server.state.log.entries).toHaveLength(2)
  })

  test('a command that is in the log twice is executed once and gets the same result twice', () => {
    const server = leader()
    server.receive('c1', set(1, 'a'))
    server.receive('c2', set(1, 'b', 'other'))
    server.receive('c1', set(1, 'a'))
    expect(server.state.log.entries).toHaveLength(4)
    expect(commitAll(server)).toMatchObject([
      { status: 'ok', answer: null },
      { status: 'ok', answer: null },
    ])
    expect(server.state.data.get('x')).toBe('b')
  })

  test('under a backlog, a retry of a pending command is not appended and is answered once', () => {
    const server = leader()
    for (let other = 0; other < 10; other++) server.receive('c2', set(1, 'a', `s${other}`))
    server.receive('c1', set(1))
    expect(server.receive('c1', set(1))).toEqual([])
    expect(server.state.log.entries).toHaveLength(12)
    const answers = ['n2', 'n3', 'n4'].flatMap((id) => to(server.receive(id, success(1, 12)), 'c1'))
    expect(answers).toMatchObject([{ status: 'ok', serial: 1 }])
  })

  test('under a backlog, a retry from another address is answered at that address', () => {
    const server = leader()
    for (let other = 0; other < 10; other++) server.receive('c2', set(1, 'a', `s${other}`))
    server.receive('c3', set(1))
    server.receive('c1', set(1))
    expect(commitAll(server)).toMatchObject([{ status: 'ok', serial: 1 }])
  })

  test('R19: a command twice in the log is executed twice', () => {
    const server = leader({ bug: 'R19' })
    server.receive('c1', set(1, 'a'))
    server.receive('c2', set(1, 'b', 'other'))
    server.receive('c1', set(1, 'a'))
    commitAll(server)
    expect(server.state.data.get('x')).toBe('a')
  })

  test('a command with an outdated serial is neither executed nor answered', () => {
    const server = newServer()
    server.receive('n2', appendEntries(1, 0, 0, [entry(1, 5, 'new'), entry(1, 4, 'old')], 2))
    expect(server.state.data.get('x')).toBe('new')
    elected(server)
    durable(server)
    expect(to(server.receive('c1', set(3, 'older')), 'c1')).toEqual([])
    expect(server.state.log.entries).toHaveLength(3)
  })

  test('followers build the session table from the log, so the next leader has it', () => {
    const server = newServer()
    server.receive('n2', appendEntries(1, 0, 0, [entry(1, 1, 'a')], 1))
    expect(server.state.sessions).toEqual(new Map([['s', { serial: 1, answer: null, usedMs: 0 }]]))
  })

  test('a client is not answered for an entry that another leader has overwritten', () => {
    const server = leader()
    server.receive('c1', set(1, 'a'))
    const sent = server.receive('n2', appendEntries(2, 1, 1, [entry(2, 7, 'b', 'other')], 2))
    expect(to(sent, 'c1')).toEqual([])
    expect(server.state.data.get('x')).toBe('b')
  })

  test('a deposed leader still answers when the entry is committed after all', () => {
    const server = leader()
    server.receive('c1', set(1, 'a'))
    expect(to(server.receive('n2', appendEntries(2, 2, 1, [entry(2, 7, 'b', 'other')], 2)), 'c1')).toMatchObject([
      { status: 'ok' },
    ])
  })
})

describe('requests that a server cannot serve', () => {
  test('a follower redirects to the leader if it knows one', () => {
    const server = newServer()
    expect(server.receive('c1', set(1))).toMatchObject([{ to: 'c1', message: { status: 'not leader', leader: null } }])
    server.receive('n3', appendEntries(1, 0, 0, []))
    expect(server.receive('c1', set(1))).toMatchObject([{ message: { status: 'not leader', leader: 'n3' } }])
  })

  test('a follower rejects an oversized value instead of redirecting the client', () => {
    expect(newServer().receive('c1', set(1, 'x'.repeat(8_193)))).toMatchObject([{ message: { status: 'refused' } }])
  })
})

describe('reads', () => {
  test('write nothing, and are served when a majority has confirmed the leader in a later round', () => {
    const server = leader()
    server.receive('c1', set(1, 'a'))
    commitAll(server)
    const early = server.state.leadership!.round
    expect(to(server.receive('c1', get(2)), 'c1')).toEqual([])
    expect(server.ctx.said.some((one) => one.startsWith('append'))).toBe(false)
    // Late replies to the previous round do not prove that the server is still leader.
    for (const id of ['n2', 'n3', 'n4', 'n5']) expect(to(server.receive(id, success(1, 2, early)), 'c1')).toEqual([])
    const served = acknowledgeRound(server, ['n2', 'n3'])
    expect(served.filter(({ to: id }) => id === 'c1')).toMatchObject([{ message: { status: 'ok', answer: 'a' } }])
  })

  test('that arrive during a heartbeat round share the next round', () => {
    const server = leader()
    acknowledgeRound(server, ['n2', 'n3'])
    server.receive('c1', get(1, 's1'))
    const before = server.state.leadership!.round
    server.receive('c2', get(1, 's2'))
    server.receive('c3', get(1, 's3'))
    expect(server.state.leadership!.round).toBe(before)
    acknowledgeRound(server, ['n2', 'n3'])
    expect(server.state.leadership!.round).toBe(before + 1)
    const served = acknowledgeRound(server, ['n2', 'n3'])
    expect(served.filter(({ message }) => message.type === 'ClientReply').map(({ to: id }) => id)).toEqual(['c2', 'c3'])
  })

  test('wait until a new leader has committed an entry of its own term', () => {
    const server = newServer()
    server.receive('n2', appendEntries(1, 0, 0, [entry(1, 1, 'a')]))
    elected(server)
    durable(server)
    server.receive('c1', get(2, 'reader'))
    expect(confirm(server, 1)).toEqual([])
    expect(confirm(server, 1)).toEqual([])
    expect(confirm(server, 2)).toMatchObject([{ status: 'ok', answer: 'a' }])
  })

  test('R21: a new leader serves a stale read before committing in its term', () => {
    const server = newServer({ bug: 'R21' })
    server.receive('n2', appendEntries(1, 0, 0, [entry(1, 1, 'a')]))
    elected(server)
    durable(server)
    server.receive('c1', get(2, 'reader'))
    confirm(server, 1)
    expect(confirm(server, 1)).toMatchObject([{ status: 'ok', answer: null }])
  })

  test('R23: a leader serves a read without confirming its leadership', () => {
    const server = leader({ bug: 'R23' })
    expect(to(server.receive('c1', get(1)), 'c1')).toMatchObject([{ status: 'ok', answer: null }])
  })

  test('are refused when the leader is deposed before it was confirmed', () => {
    const server = leader()
    server.receive('c1', get(1))
    const sent = server.receive('n2', appendEntries(2, 1, 1, []))
    expect(to(sent, 'c1')).toMatchObject([{ status: 'not leader', leader: 'n2' }])
  })

  test("are served by a follower once it has applied the leader's read index", () => {
    const follower = newServer()
    follower.receive('n2', appendEntries(1, 0, 0, [entry(1, 1, 'a'), entry(1, 2, 'b')], 1))
    expect(follower.receive('c1', get(1, 'reader'))).toEqual([
      { to: 'n2', message: { type: 'ReadIndex', session: 'reader', serial: 1 } },
    ])
    follower.receive('n2', { type: 'ReadIndexReply', session: 'reader', serial: 0, readIndex: 0 })
    expect(follower.receive('n2', { type: 'ReadIndexReply', session: 'reader', serial: 1, readIndex: 2 })).toEqual([])
    expect(to(follower.receive('n2', appendEntries(1, 2, 1, [], 2)), 'c1')).toMatchObject([
      { status: 'ok', answer: 'b' },
    ])
  })

  test('on a follower get a read index only after the leader confirms its leadership', () => {
    const server = leader()
    acknowledgeRound(server, ['n2', 'n3'])
    expect(
      to(server.receive('n4', { type: 'ReadIndex', session: 'reader', serial: 3 }), 'n4').filter(
        ({ type }) => type === 'ReadIndexReply',
      ),
    ).toEqual([])
    expect(acknowledgeRound(server, ['n2', 'n3']).filter(({ to: id }) => id === 'n4')).toMatchObject([
      { message: { type: 'ReadIndexReply', session: 'reader', serial: 3, readIndex: 1 } },
    ])
  })

  test('pending on a follower are evicted oldest first beyond maxWaitingReads', () => {
    const follower = newServer({ maxWaitingReads: 2 })
    follower.receive('n2', appendEntries(1, 0, 0, []))
    for (const session of ['s1', 's2', 's1', 's3']) follower.receive('c1', get(1, session))
    expect([...follower.state.forwarded.keys()]).toEqual(['s1', 's3'])
  })

  test("beyond the leader's maxWaitingReads are rejected as busy", () => {
    const server = leader({ maxWaitingReads: 1 })
    server.receive('c1', get(1, 's1'))
    expect(to(server.receive('c2', get(1, 's2')), 'c2')).toMatchObject([{ status: 'busy' }])
  })

  test('are redirected to the leader when followerReads is off', () => {
    const follower = newServer({ followerReads: false })
    follower.receive('n2', appendEntries(1, 0, 0, []))
    expect(follower.receive('c1', get(1))).toMatchObject([{ message: { status: 'not leader', leader: 'n2' } }])
  })
})
