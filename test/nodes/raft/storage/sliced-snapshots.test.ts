import { describe, expect, test } from 'vitest'
import { contentsOf } from '../../../../nodes/raft/storage/snapshot.ts'
import { entryAt, lastIndex } from '../../../../nodes/raft/state/log.ts'
import type { Entry } from '../../../../nodes/raft/messages/messages.ts'
import {
  appendEntries,
  durable,
  entry,
  leader,
  newServer,
  requestVote,
  restarted,
  type Server,
  success,
} from '../../support/raft.ts'

/** A large snapshot is written in slices, and the server handles other events in between. */

const SLICE_BYTES = 1_000
const VALUE = 'v'.repeat(100)
/** An upper bound on the encoded size of an entry or value in these tests. */
const ENTRY_BYTES = 250

const setKey = (term: number, serial: number, key: string, value = VALUE): Entry => ({
  ...entry(term, serial),
  command: { action: 'set', key, value },
})

const slicesOf = (sent: ReturnType<Server['receive']>) => sent.filter(({ message }) => message.type === 'NextSlice')

/** A follower with `keys` keys that starts a snapshot at the next applied entry. */
function follower(keys: number): Server {
  const server = newServer({
    snapshotAfterEntries: keys + 1,
    snapshotTrailingEntries: 5,
    snapshotSliceBytes: SLICE_BYTES,
  })
  for (let serial = 1; serial <= keys; serial++) {
    server.receive('n2', appendEntries(1, serial - 1, serial === 1 ? 0 : 1, [setKey(1, serial, `k${serial}`)], serial))
  }
  return server
}

/** Delivers one more committed entry and returns the messages that the server sent. */
function commitNext(server: Server, key: string): ReturnType<Server['receive']> {
  const last = lastIndex(server.state.log)
  return server.receive('n2', appendEntries(1, last, 1, [setKey(1, last + 1, key, `${key} ${last + 1}`)], last + 1))
}

/** Tracks the most bytes that the server appends in a single event. */
function countBytes(server: Server): { most: number } {
  const counted = { most: 0 }
  const { disk } = server.ctx
  const append = disk.append.bind(disk)
  let [event, bytes] = [server.ctx.sent, 0]
  disk.append = (path, more) => {
    if (event !== server.ctx.sent) [event, bytes] = [server.ctx.sent, 0]
    bytes += more.length
    counted.most = Math.max(counted.most, bytes)
    append(path, more)
  }
  return counted
}

describe('a snapshot in slices', () => {
  test('takes more events for a larger state, with bounded work per event', () => {
    const events: number[] = []
    for (const keys of [100, 400, 1_600]) {
      const server = follower(keys)
      const counted = countBytes(server)
      let slices = slicesOf(commitNext(server, 'last'))
      let count = 1
      for (; server.state.underWay !== null; count++) {
        const { length, pieces } = server.state.underWay.image
        expect(slices).toHaveLength(1)
        slices = slicesOf(server.receive('n1', slices[0]!.message))
        const encoded = (server.state.underWay?.image.length ?? length) - length
        expect(encoded).toBeLessThanOrEqual(SLICE_BYTES + ENTRY_BYTES)
        expect(pieces.every((chunk) => chunk.length <= SLICE_BYTES + ENTRY_BYTES)).toBe(true)
      }
      expect(server.state.snapshot!.lastIndex).toBe(keys + 1)
      // One event may write both a snapshot slice and a journal slice.
      expect(counted.most).toBeLessThan(2 * (SLICE_BYTES + ENTRY_BYTES))
      events.push(count)
    }
    expect(events[1]! / events[0]!).toBeGreaterThan(3)
    expect(events[2]! / events[1]!).toBeGreaterThan(3)
  })

  test('captures the state at its start while the server keeps accepting entries', () => {
    const server = follower(100)
    let [slice] = slicesOf(commitNext(server, 'k1'))
    const data = new Map(server.state.data)
    let events = 0
    while (slice !== undefined) {
      const sent = commitNext(server, `k${1 + (events++ % 150)}`)
      expect(sent).toMatchObject([{ to: 'n2', message: { success: true, matchIndex: lastIndex(server.state.log) } }])
      ;[slice] = slicesOf(server.receive('n1', slice.message))
    }
    expect(events).toBeGreaterThan(20)
    const { snapshot, log } = server.state
    expect(snapshot!.lastIndex).toBe(101)
    expect(contentsOf(snapshot!.bytes)).toMatchObject({ lastIndex: 101, data })
    expect(log.baseIndex).toBe(96)
    const again = restarted(server)
    expect(again.state).toMatchObject({ lastApplied: 101, data })
    expect(lastIndex(again.state.log)).toBe(101 + events)
    again.receive('n2', appendEntries(1, 101 + events, 1, [], 101 + events))
    expect(again.state.data).toEqual(server.state.data)
  })

  test('preserves a vote and a log truncation that happen between slices', () => {
    const server = follower(50)
    let [slice] = slicesOf(commitNext(server, 'k1'))
    // Add uncommitted entries that the next leader does not have.
    server.receive('n2', appendEntries(1, 51, 1, [setKey(1, 52, 'lost'), setKey(1, 53, 'lost')], 51))
    for (let count = 0; count < 3; count++) [slice] = slicesOf(server.receive('n1', slice!.message))
    expect(server.receive('n3', requestVote(4, 60, 3))).toMatchObject([{ message: { granted: true } }])
    server.receive('n3', appendEntries(4, 51, 1, [setKey(4, 52, 'kept')], 51))
    while (slice !== undefined) [slice] = slicesOf(server.receive('n1', slice.message))
    const { state } = restarted(server)
    expect(state).toMatchObject({ term: 4, votedFor: 'n3', snapshot: { lastIndex: 51 } })
    expect([lastIndex(state.log), entryAt(state.log, 52)]).toMatchObject([52, { term: 4, command: { key: 'kept' } }])
  })

  test('catches up with a log that grows faster than a slice at a time', () => {
    const server = follower(50)
    let [slice] = slicesOf(commitNext(server, 'k1'))
    let events = 0
    for (; slice !== undefined && events < 200; events++) {
      for (let count = 0; count < 20; count++) commitNext(server, 'k2')
      ;[slice] = slicesOf(server.receive('n1', slice.message))
    }
    expect(events).toBeLessThan(60)
    expect(lastIndex(restarted(server).state.log)).toBe(lastIndex(server.state.log))
  })

  test('is abandoned when the leader sends a newer snapshot', () => {
    const sender = leader({ snapshotAfterEntries: 3, snapshotTrailingEntries: 0 })
    for (let serial = 1; serial <= 80; serial++) {
      sender.receive('c1', {
        type: 'ClientRequest',
        session: 's',
        serial,
        command: { action: 'set', key: 'x', value: 'y' },
      })
    }
    durable(sender)
    for (const id of ['n2', 'n3']) sender.receive(id, success(1, 81))
    const { lastIndex: last, lastTerm, bytes } = sender.state.snapshot!
    const server = follower(50)
    const [slice] = slicesOf(commitNext(server, 'k1'))
    const chunk = {
      type: 'InstallSnapshot',
      term: 2,
      round: 1,
      lastIndex: last,
      lastTerm,
      offset: 0,
      bytes,
      done: true,
    }
    expect(server.receive('n3', chunk)).toMatchObject([{ message: { installed: true } }])
    expect(server.receive('n1', slice!.message)).toEqual([])
    for (const { state } of [server, restarted(server)]) {
      expect(state).toMatchObject({ underWay: null, snapshot: { lastIndex: last }, data: new Map([['x', 'y']]) })
    }
  })
})

test('a commit backlog postpones a snapshot until it clears, or for 30 times snapshotAfterEntries', () => {
  const server = newServer({ snapshotAfterEntries: 2 })
  const entries = Array.from({ length: 70 }, (_, place) => entry(1, place + 1))
  const snapshotAt = (committed: number) => {
    server.receive('n2', appendEntries(1, 0, 0, entries, committed))
    return server.state.snapshot?.lastIndex
  }
  expect([2, 59, 60, 68, 70].map(snapshotAt)).toEqual([undefined, undefined, 60, 60, 70])
})

test('a snapshot is postponed while uncommitted entries amount to 30% of snapshotAfterEntries', () => {
  const snapshotWith = (uncommitted: number) => {
    const server = newServer({ snapshotAfterEntries: 10 })
    const entries = Array.from({ length: 10 + uncommitted }, (_, place) => entry(1, place + 1))
    server.receive('n2', appendEntries(1, 0, 0, entries, 10))
    return server.state.snapshot?.lastIndex
  }
  expect([2, 3].map(snapshotWith)).toEqual([10, undefined])
})
