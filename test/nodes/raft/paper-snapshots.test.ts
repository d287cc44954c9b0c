import { describe, expect, test } from 'vitest'
import { entryAt, lastIndex } from '../../../nodes/raft/state/log.ts'
import type { InstallSnapshot } from '../../../nodes/raft/messages/messages.ts'
import {
  appendEntries,
  durable,
  entry,
  leader,
  newServer,
  requestVote,
  restarted,
  type Server,
  set,
  success,
  terms,
  to,
} from '../support/raft.ts'

/** The rules of section 7 and figure 13 of the Raft paper. */

const SMALL = { snapshotAfterEntries: 3, snapshotTrailingEntries: 0 }

/** A term 1 leader with a snapshot through entry 3 and entry 4 in its log. n4 and n5 lag behind. */
function compactedLeader(options: object = {}, value = 'v2'): Server {
  const server = leader({ ...SMALL, ...options })
  for (const serial of [1, 2, 3]) server.receive('c1', set(serial, value))
  durable(server)
  for (const id of ['n2', 'n3']) server.receive(id, success(1, 4))
  expect(server.state.log).toMatchObject({ baseIndex: 3, baseTerm: 1 })
  return server
}

/** The snapshot chunks that n4 receives if it acknowledges each one. */
function chunks(maxBytesPerMessage = 40, value = 'v2'): InstallSnapshot[] {
  const server = compactedLeader({ maxBytesPerMessage }, value)
  const received: InstallSnapshot[] = []
  server.ctx.now += 1_000
  let sent = to(server.fire('heartbeat'), 'n4')
  while (sent[0]?.type === 'InstallSnapshot') {
    const chunk = sent[0] as unknown as InstallSnapshot
    received.push(chunk)
    sent = to(server.receive('n4', acknowledgement(chunk, chunk.offset + chunk.bytes.length)), 'n4')
  }
  return received
}

function acknowledgement(
  { term, round, lastIndex: last, offset, done }: InstallSnapshot,
  receivedBytes: number,
): object {
  return {
    type: 'InstallSnapshotReply',
    term,
    requestTerm: term,
    round,
    lastIndex: last,
    offset,
    receivedBytes,
    installed: done,
  }
}

function receiveAll(server: Server, received: readonly object[]): void {
  for (const chunk of received) server.receive('n2', chunk)
}

describe('taking a snapshot (section 7)', () => {
  test('covers only committed and applied entries', () => {
    const server = newServer(SMALL)
    server.receive(
      'n2',
      appendEntries(
        1,
        0,
        0,
        [1, 2, 3, 4].map((serial) => entry(1, serial)),
        2,
      ),
    )
    expect(server.state.snapshot).toBeNull()
    server.receive('n2', appendEntries(1, 4, 1, [], 3))
    expect(server.state.snapshot).toMatchObject({ lastIndex: 3, lastTerm: 1 })
    expect(terms(server)).toEqual([1])
  })

  test('also happens on the leader', () => {
    expect(compactedLeader().state.snapshot).toMatchObject({ lastIndex: 3 })
  })

  test('keeps the last included index and term for the AppendEntries consistency check', () => {
    const server = newServer(SMALL)
    server.receive('n2', appendEntries(2, 0, 0, [entry(1, 1), entry(1, 2), entry(2, 3)], 3))
    expect(server.receive('n2', appendEntries(2, 3, 1, [entry(2, 4)]))).toMatchObject([{ message: { success: false } }])
    expect(server.receive('n2', appendEntries(2, 3, 2, [entry(2, 4)]))).toMatchObject([
      { message: { success: true, matchIndex: 4 } },
    ])
  })

  test('uses the last included entry for the election restriction when the log is empty', () => {
    const server = newServer(SMALL)
    server.receive('n2', appendEntries(2, 0, 0, [entry(1, 1), entry(1, 2), entry(2, 3)], 3))
    expect(server.receive('n3', requestVote(3, 2, 2))).toMatchObject([{ message: { granted: false } }])
    expect(server.receive('n4', requestVote(3, 3, 2))).toMatchObject([{ message: { granted: true } }])
  })

  test('persists the new snapshot before discarding entries', () => {
    const server = newServer(SMALL)
    const entries = [1, 2, 3, 4, 5, 6].map((serial) => entry(1, serial))
    server.receive('n2', appendEntries(1, 0, 0, entries, 3))
    server.receive('n2', appendEntries(1, 6, 1, [], 6))
    const diskCalls = server.ctx.said.filter((one) => one.startsWith('rename') || one === 'sync')
    expect(diskCalls.slice(-4)).toEqual([
      'sync',
      expect.stringContaining('raft/snapshot'),
      'sync',
      expect.stringContaining('raft/journal'),
    ])
    expect(restarted(server).state).toMatchObject({ commitIndex: 6, lastApplied: 6, log: { baseIndex: 6 } })
  })
})

describe('sending a snapshot (section 7)', () => {
  test('happens only for followers whose next entry has been compacted', () => {
    const server = compactedLeader()
    server.ctx.now += 1_000
    const sent = server.fire('heartbeat')
    expect(sent.map(({ to: id, message }) => `${id} ${message.type}`)).toEqual([
      'n2 AppendEntries',
      'n3 AppendEntries',
      'n4 InstallSnapshot',
      'n5 InstallSnapshot',
    ])
  })

  test('uses consecutive chunks and marks the last one as done', () => {
    const received = chunks()
    expect(received.length).toBeGreaterThan(2)
    let offset = 0
    for (const chunk of received) {
      expect(chunk).toMatchObject({ term: 1, lastIndex: 3, lastTerm: 1, offset, done: chunk === received.at(-1) })
      offset += chunk.bytes.length
    }
  })

  test('resends a chunk until it is acknowledged', () => {
    const server = compactedLeader({ maxBytesPerMessage: 40 })
    for (let beat = 0; beat < 3; beat++) {
      server.ctx.now += 1_000
      expect(to(server.fire('heartbeat'), 'n4')).toMatchObject([{ type: 'InstallSnapshot', offset: 0 }])
    }
  })

  test('continues with AppendEntries once the snapshot is installed', () => {
    const server = compactedLeader()
    server.ctx.now += 1_000
    const [chunk] = to(server.fire('heartbeat'), 'n4') as unknown as InstallSnapshot[]
    expect(to(server.receive('n4', acknowledgement(chunk!, chunk!.bytes.length)), 'n4')).toMatchObject([
      { type: 'AppendEntries', prevLogIndex: 3, prevLogTerm: 1, entries: [{ serial: 3 }] },
    ])
  })
})

describe('figure 13, receiving a snapshot', () => {
  test('rule 1: rejects a stale term without resetting the election timer', () => {
    const server = newServer()
    server.receive('n3', requestVote(2))
    server.ctx.timers.clear()
    expect(server.receive('n2', chunks(1_000)[0]!)).toMatchObject([{ message: { term: 2, installed: false } }])
    expect(server.state).toMatchObject({ lastApplied: 0, snapshot: null })
    expect(server.ctx.timers.size).toBe(0)
  })

  test('follows a sender with a current term and resets the election timer', () => {
    const server = newServer()
    server.fire('election')
    server.ctx.timers.clear()
    server.receive('n2', chunks()[0]!)
    expect(server.state).toMatchObject({ role: 'follower', leaderId: 'n2' })
    expect(server.ctx.timers.has('election')).toBe(true)
  })

  test('rules 2 to 4: acknowledges each chunk and installs only after the last', () => {
    const server = newServer()
    const received = chunks()
    for (const chunk of received.slice(0, -1)) {
      expect(server.receive('n2', chunk)).toMatchObject([
        { message: { offset: chunk.offset, receivedBytes: chunk.offset + chunk.bytes.length, installed: false } },
      ])
    }
    expect(server.state).toMatchObject({ commitIndex: 0, snapshot: null })
    expect(server.receive('n2', received.at(-1)!)).toMatchObject([{ message: { installed: true, lastIndex: 3 } }])
    expect(server.state).toMatchObject({ commitIndex: 3, lastApplied: 3 })
  })

  test('tolerates duplicated and out-of-order chunks', () => {
    const server = newServer()
    const received = chunks()
    const [first, second] = received
    expect(server.receive('n2', second!)).toMatchObject([{ message: { receivedBytes: 0 } }])
    receiveAll(server, [first!, first!, second!, first!, ...received.slice(2)])
    expect(server.state).toMatchObject({ commitIndex: 3, data: new Map([['x', 'v2']]) })
  })

  test('rule 5: discards a partial snapshot from an earlier leader', () => {
    const server = newServer()
    const received = chunks(40, 'v9')
    server.receive('n2', chunks()[0]!)
    receiveAll(
      server,
      received.map((chunk) => ({ ...chunk, term: 2 })),
    )
    expect(server.state).toMatchObject({ term: 2, commitIndex: 3, data: new Map([['x', 'v9']]) })
  })

  test('rule 6: keeps later entries when the log has the last included entry', () => {
    const server = newServer()
    server.receive(
      'n2',
      appendEntries(
        1,
        0,
        0,
        [1, 2, 3, 4, 5].map((serial) => entry(1, serial)),
        1,
      ),
    )
    receiveAll(server, chunks())
    expect(lastIndex(server.state.log)).toBe(5)
    expect(entryAt(server.state.log, 5)).toMatchObject({ serial: 5 })
    expect(server.state).toMatchObject({ commitIndex: 3, lastApplied: 3 })
  })

  test('rule 7: discards the log when it conflicts with the last included entry', () => {
    const server = newServer()
    server.receive('n3', appendEntries(1, 0, 0, [entry(1, 1)]))
    server.receive(
      'n3',
      appendEntries(
        2,
        1,
        1,
        [2, 3, 4, 5].map((serial) => entry(2, serial)),
      ),
    )
    receiveAll(
      server,
      chunks().map((chunk) => ({ ...chunk, term: 3 })),
    )
    expect(lastIndex(server.state.log)).toBe(3)
    expect(server.state.log).toMatchObject({ baseIndex: 3, baseTerm: 1, entries: [] })
  })

  test('rule 8: replaces the state machine and sessions with the snapshot contents', () => {
    const server = newServer()
    const stray = { ...entry(1, 1, 'old', 'other'), command: { action: 'set', key: 'gone', value: 'old' } }
    server.receive('n2', appendEntries(1, 0, 0, [stray], 1))
    receiveAll(server, chunks())
    expect(server.state.data).toEqual(new Map([['x', 'v2']]))
    expect([...server.state.sessions.keys()]).toEqual(['s'])
  })

  test('persists it before acknowledging', () => {
    const server = newServer()
    receiveAll(server, chunks())
    const renamed = server.ctx.said.findIndex((one) => one.startsWith('rename') && one.endsWith('raft/journal'))
    expect(renamed).toBeGreaterThan(-1)
    expect(server.ctx.said.slice(renamed + 1)).toEqual(['sync', 'send InstallSnapshotReply n2'])
    expect(restarted(server).state).toMatchObject({ commitIndex: 3, data: new Map([['x', 'v2']]) })
  })

  test('acknowledges but ignores a snapshot of already committed entries', () => {
    const server = newServer()
    server.receive(
      'n2',
      appendEntries(
        1,
        0,
        0,
        [1, 2, 3, 4].map((serial) => entry(1, serial)),
        4,
      ),
    )
    for (const chunk of chunks()) {
      expect(server.receive('n2', chunk)).toMatchObject([{ message: { installed: true } }])
    }
    expect(server.state).toMatchObject({ commitIndex: 4, lastApplied: 4, snapshot: null })
  })

  test('does not lower the current term to the last included term', () => {
    const server = newServer()
    receiveAll(
      server,
      chunks().map((chunk) => ({ ...chunk, term: 7 })),
    )
    expect(server.state.term).toBe(7)
    expect(restarted(server).state.term).toBe(7)
  })
})

test('a snapshot chunk is no larger than snapshotSliceBytes', () => {
  const server = compactedLeader()
  const firstChunk = (sender: Server) => to(sender.fire('heartbeat'), 'n4')[0] as unknown as InstallSnapshot
  const sliced = leader({ ...SMALL, snapshotSliceBytes: 40 })
  Object.assign(sliced.state, { log: server.state.log, snapshot: server.state.snapshot })
  expect(firstChunk(server).done).toBe(true)
  expect(firstChunk(sliced)).toMatchObject({ done: false, bytes: { length: 40 } })
})
