import { describe, expect, test } from 'vitest'
import { raftClient } from '../../../../nodes/raft/clients/client.ts'
import type { Entry, RaftMessage } from '../../../../nodes/raft/messages/messages.ts'
import { dictionary } from '../../../../nodes/dictionary/dictionary.ts'
import { HandDriven } from '../../support/hand-driven.ts'
import {
  appendEntries,
  durable,
  elected,
  entry,
  leader,
  newServer,
  type Server,
  set,
  success,
  to,
} from '../../support/raft.ts'

/** Session expiry, and how it avoids executing a retried command twice (Raft dissertation, section 6.3). */
const TTL = { sessionTtlMs: 1_000 }

function opening(stampMs: number, term = 1): Entry {
  return { term, session: 'alice', serial: 1, command: null, servers: null, stampMs }
}

function at(stampMs: number, serial: number, value: string, session = 'alice.1'): Entry {
  return { ...entry(1, serial, value, session), stampMs }
}

/** A follower that has applied these entries. */
function applied(...entries: readonly Entry[]): Server {
  const server = newServer(TTL)
  server.receive('n2', appendEntries(1, 0, 0, entries, entries.length))
  return server
}

/** Commits the leader's log with two followers and returns the replies sent to the client. */
function commit(server: Server): ReturnType<typeof to> {
  durable(server)
  const { length } = server.state.log.entries
  return ['n2', 'n3'].flatMap((id) => to(server.receive(id, success(server.state.term, length)), 'alice'))
}

describe('expiring sessions on a server', () => {
  test('are opened by an entry and named after its index', () => {
    const server = leader(TTL)
    server.receive('alice', { type: 'OpenSession', session: 'alice', serial: 1 } satisfies RaftMessage)
    expect(commit(server)).toMatchObject([{ session: 'alice', serial: 1, status: 'session opened', opened: 'alice.2' }])
    expect([...server.state.sessions.keys()]).toEqual(['alice.2'])
  })

  test('are opened by the leader only', () => {
    const server = newServer(TTL)
    expect(to(server.receive('alice', { type: 'OpenSession', session: 'alice', serial: 1 }), 'alice')).toMatchObject([
      { status: 'not leader', leader: null },
    ])
  })

  test('are created by their first command when unopenedSessions is set, and still expire', () => {
    const server = newServer({ ...TTL, unopenedSessions: true })
    const entries = [at(0, 1, 'a', 'old.k3j2'), at(10, 1, 'b', 'alice.1'), at(20, 1, 'c', 'old.99999999')]
    server.receive('n2', appendEntries(1, 0, 0, entries, 3))
    // `alice.1` looks like the name of an explicitly opened session, so it counts as expired.
    expect([...server.state.sessions.keys()]).toEqual(['old.k3j2', 'old.99999999'])
    server.receive('n2', appendEntries(1, 3, 1, [at(1_500, 2, 'd', 'old.k3j2')], 4))
    expect([...server.state.sessions.keys()]).toEqual(['old.k3j2'])
    expect(server.state.data.get('x')).toBe('d')
  })

  test('reject a command from an unknown session as expired', () => {
    const server = leader(TTL)
    server.receive('alice', set(1, 'a', 'alice.9'))
    expect(commit(server)).toMatchObject([{ status: 'session expired' }])
    expect(server.state.data.size).toBe(0)
  })

  test('stay alive while they are used within the TTL, measured by entry timestamps', () => {
    const server = applied(opening(0), at(900, 1, 'a'), at(1_900, 2, 'b'), at(2_901, 3, 'c'))
    expect(server.state.data.get('x')).toBe('b')
    expect(server.state.sessions.size).toBe(0)
  })

  test('count a retry as use', () => {
    const server = applied(opening(0), at(900, 1, 'a'), at(1_800, 1, 'a'), at(2_700, 2, 'b'))
    expect(server.state.data.get('x')).toBe('b')
  })

  test('expire at the same entry on every server, regardless of its clock', () => {
    const entries = [opening(0), at(100, 1, 'a'), at(1_100, 2, 'b'), at(2_101, 3, 'c')]
    const early = applied(...entries)
    const late = newServer(TTL)
    late.ctx.now = 60_000
    late.ctx.wallClock = -3_600_000
    for (const [place, one] of entries.entries()) {
      late.ctx.now += 5_000
      late.receive('n2', appendEntries(1, place, place === 0 ? 0 : 1, [one], place + 1))
    }
    expect(late.state.sessions).toEqual(early.state.sessions)
    expect(late.state.data).toEqual(early.state.data)
    expect(late.state.data.get('x')).toBe('b')
  })

  test('do not re-execute a retry after expiry, even after a delayed duplicate OpenSession', () => {
    const other = at(1_500, 1, 'b', 'bob.3')
    const server = applied(
      opening(0),
      at(10, 1, 'a'),
      { ...opening(1_400), session: 'bob' },
      other,
      opening(1_600),
      at(1_700, 1, 'a'),
    )
    expect(server.state.data.get('x')).toBe('b')
    expect([...server.state.sessions.keys()]).toEqual(['bob.3', 'alice.5'])
  })
})

describe('entry timestamps', () => {
  test("continue from the last entry at the rate of the leader's clock", () => {
    const server = newServer(TTL)
    server.receive('n2', appendEntries(1, 0, 0, [{ ...entry(1, 1), stampMs: 70_000 }]))
    server.ctx.now = 500
    elected(server)
    server.ctx.now = 740.9
    server.receive('alice', set(1))
    expect(server.state.log.entries.map(({ stampMs }) => stampMs)).toEqual([70_000, 70_000, 70_240])
  })
})

describe('a client with expiring sessions', () => {
  const operations = [0, 1, 2].map((id) => ({
    id,
    atMs: id * 400,
    input: { action: 'set', key: 'x', value: `v${id}` } as const,
  }))

  function newClient() {
    const machine = raftClient({ servers: ['n1'], operations, stateMachine: dictionary, ...TTL })
    return new HandDriven<{ name: string }>(machine, 'c1')
  }

  const reply = (session: string, serial: number, rest: object) => ({ type: 'ClientReply', session, serial, ...rest })

  test('opens a session for its first command and reuses it', () => {
    const client = newClient()
    const { name } = client.state
    expect(client.ctx.sent).toMatchObject([{ message: { type: 'OpenSession', session: name, serial: 1 } }])
    const asked = client.receive('n1', reply(name, 1, { status: 'session opened', opened: 's.7' }))
    expect(asked).toMatchObject([{ to: 'n1', message: { type: 'ClientRequest', session: 's.7', serial: 1 } }])
    client.receive('n1', reply('s.7', 1, { status: 'ok', answer: null }))
    client.ctx.now = 400
    expect(client.fire('next')).toMatchObject([{ message: { type: 'ClientRequest', session: 's.7', serial: 2 } }])
  })

  test('opens a new session after half of the TTL without a reply', () => {
    const client = newClient()
    client.receive('n1', reply(client.state.name, 1, { status: 'session opened', opened: 's.7' }))
    client.receive('n1', reply('s.7', 1, { status: 'ok', answer: null }))
    client.ctx.now = 501
    expect(client.fire('next')).toMatchObject([{ message: { type: 'OpenSession', serial: 2 } }])
  })

  test('records a command as indeterminate when its session expires, then opens a new one', () => {
    const client = newClient()
    client.receive('n1', reply(client.state.name, 1, { status: 'session opened', opened: 's.7' }))
    client.receive('n1', reply('s.7', 1, { status: 'session expired' }))
    expect(client.ctx.histories).toEqual(['invoke 0', 'info 0 the session expired'])
    client.ctx.now = 400
    expect(client.fire('next')).toMatchObject([{ message: { type: 'OpenSession', serial: 2 } }])
  })

  test('records a command as failed when no session could be opened', () => {
    const client = newClient()
    client.fire('give up')
    expect(client.ctx.histories).toEqual(['invoke 0', 'fail 0 no session in time'])
  })

  test('uses the first session when one request opens several', () => {
    const client = newClient()
    const { name } = client.state
    client.receive('n1', reply(name, 1, { status: 'session opened', opened: 's.7' }))
    expect(client.receive('n1', reply(name, 1, { status: 'session opened', opened: 's.8' }))).toEqual([])
    expect(client.fire('retry')).toMatchObject([{ message: { session: 's.7', serial: 1 } }])
  })
})
