import { describe, expect, test } from 'vitest'
import { entryAt, lastIndex } from '../../../../nodes/raft/state/log.ts'
import { formatServer } from '../../../../nodes/raft/storage/persistence.ts'
import type { RaftOptions } from '../../../../nodes/raft/state/raft.ts'
import { dictionary } from '../../../../nodes/dictionary/dictionary.ts'
import { SimulatedDisk, type WriteFate } from '../../../../sim/node/disk.ts'
import type { Disk } from '../../../../sim/machine/machine.ts'
import { HandDriven } from '../../support/hand-driven.ts'
import { appendEntries, durable, entry, leader, type Server, SERVERS, set, success, to } from '../../support/raft.ts'
import { raftServerWithBug } from '../../../../nodes/raft/bugs/index.ts'

/**
 * Cuts power after every output of a server that is taking or installing a snapshot, and tries every combination of
 * kept and lost unsynced writes. All acknowledged entries must survive.
 */

const OPTIONS: Partial<RaftOptions> = { snapshotAfterEntries: 3, snapshotTrailingEntries: 1 }
const machine = (bug?: string, options: Partial<RaftOptions> = {}) =>
  raftServerWithBug({ servers: SERVERS, stateMachine: dictionary, bug, ...OPTIONS, ...options })

/** A disk operation, or an acknowledgement of the entries up to an index. */
type Output =
  | { readonly operation: (disk: Disk) => void; readonly syncs: boolean }
  | { readonly acknowledged: number; readonly term: number }

/** A follower whose outputs are recorded. */
class Recorded {
  readonly server: Server
  said: Output[] = []
  private image: ReadonlyMap<string, Uint8Array> = formatServer('n1')

  constructor(bug?: string, options: Partial<RaftOptions> = {}) {
    this.server = new HandDriven(machine(bug, options), 'n1', this.image)
    const { disk } = this.server.ctx
    for (const name of ['append', 'truncate', 'rename', 'remove', 'sync'] as const) {
      const perform = disk[name].bind(disk) as (...given: unknown[]) => void
      Object.assign(disk, {
        [name]: (...given: unknown[]) => {
          const kept = given.map((one) => (one instanceof Uint8Array ? one.slice() : one))
          const operation = (other: Disk) => (other[name] as (...all: unknown[]) => void)(...kept)
          this.said.push({ operation, syncs: name === 'sync' })
          perform(...given)
        },
      })
    }
    const { ctx } = this.server
    const send = ctx.send.bind(ctx)
    ctx.send = (id, message) => {
      const {
        type,
        term,
        success: agreed,
        matchIndex,
        installed,
        lastIndex: last,
      } = message as unknown as Record<string, unknown>
      if (type === 'AppendEntriesReply' && agreed === true) this.acknowledge(matchIndex, term)
      if (type === 'InstallSnapshotReply' && installed === true) this.acknowledge(last, term)
      send(id, message)
    }
  }

  private acknowledge(index: unknown, term: unknown): void {
    this.said.push({ acknowledged: index as number, term: term as number })
  }

  /** Treats everything so far as durable, so that only later outputs are crash points. */
  beginHere(): void {
    this.image = new Map([...this.server.ctx.disk.files].map(([path, bytes]) => [path, bytes.slice()]))
    this.said = []
  }

  /** Every disk state possible after a power loss at output `count`, with the index and term acknowledged by then. */
  *disksAfter(count: number): Generator<{
    readonly files: Map<string, Uint8Array>
    readonly acknowledged: number
    readonly term: number
  }> {
    const answers = this.said.slice(0, count).flatMap((one) => ('acknowledged' in one ? [one] : []))
    const acknowledged = Math.max(0, ...answers.map((answer) => answer.acknowledged))
    const term = Math.max(0, ...answers.map((answer) => answer.term))
    const pending = this.replayed(count).pending
    for (let kept = 0; kept < 1 << pending; kept++) {
      for (const torn of [false, true]) {
        const { disk } = this.replayed(count)
        disk.losePower((write, index): WriteFate => {
          if ((kept & (1 << index)) !== 0) return 'kept'
          return torn && write.kind === 'append' ? { tornAt: write.bytes.length >> 1 } : 'lost'
        })
        yield { files: new Map(disk.list().map((path) => [path, disk.read(path)!])), acknowledged, term }
      }
    }
  }

  private replayed(count: number): { readonly disk: SimulatedDisk; readonly pending: number } {
    let pending = 0
    const disk: SimulatedDisk = new SimulatedDisk(this.image, {
      gate: () => {},
      wrote: () => {
        pending++
        disk.carryOut()
      },
      synced: () => {
        pending = 0
        disk.beginSync()
        disk.completeSync(false)
      },
      misdirected: () => {},
    })
    for (const one of this.said.slice(0, count)) if ('operation' in one) one.operation(disk)
    return { disk, pending }
  }
}

/** The value of the entry at `index` in every log of these tests. */
const value = (index: number) => `v${index}`
const entries = (from: number, last: number, term = 1) =>
  Array.from({ length: last - from + 1 }, (_, place) => entry(term, from + place, value(from + place)))

/** Checks recovery from every possible crash and returns the number of crashes. */
function crashEverywhere(recorded: Recorded): number {
  let crashes = 0
  for (let count = 0; count <= recorded.said.length; count++) {
    for (const { files, acknowledged, term: answeredIn } of recorded.disksAfter(count)) {
      crashes++
      const again: Server = new HandDriven(machine(), 'n1', files)
      expect(again.ctx.exited).toBeUndefined()
      const { log } = again.state
      expect(lastIndex(log)).toBeGreaterThanOrEqual(acknowledged)
      expect(again.state.term).toBeGreaterThanOrEqual(answeredIn)
      const kept = entryAt(log, acknowledged)
      if (kept !== undefined) expect(kept.serial).toBe(acknowledged)
      // The recovered server must reach the same data once the entries commit, and must survive another crash.
      const term = acknowledged === log.baseIndex ? log.baseTerm : (kept?.term ?? 0)
      if (acknowledged > 0) again.receive('n2', appendEntries(9, acknowledged, term, [], acknowledged))
      const { lastApplied, data } = again.state
      expect(lastApplied).toBeGreaterThanOrEqual(acknowledged)
      expect(data.get('x')).toBe(lastApplied === 0 ? undefined : value(lastApplied))
      const { state } = again.restarted(machine())
      expect(lastIndex(state.log)).toBe(lastIndex(log))
    }
  }
  return crashes
}

/** The chunks of a snapshot through entry 6, sent by a term 3 leader. */
function chunks(): object[] {
  const server = leader({ ...OPTIONS, snapshotAfterEntries: 6, snapshotTrailingEntries: 0, maxBytesPerMessage: 90 })
  // Entry 1 is the leader's no-op. That is fine, because only entry 6 determines the data.
  for (let index = 2; index <= 6; index++) server.receive('c1', set(index, value(index)))
  durable(server)
  for (const id of ['n2', 'n3']) server.receive(id, success(1, 6))
  const collected: object[] = []
  server.ctx.now += 1_000
  let sent = to(server.fire('heartbeat'), 'n4')
  while (sent[0]?.type === 'InstallSnapshot') {
    const { term, round, lastIndex: last, offset, bytes, done } = sent[0]
    collected.push({ ...sent[0], term: 3 })
    const received = Number(offset) + (bytes as Uint8Array).length
    const reply = { type: 'InstallSnapshotReply', term, requestTerm: term, round, lastIndex: last, offset }
    sent = to(server.receive('n4', { ...reply, receivedBytes: received, installed: done }), 'n4')
  }
  return collected
}

function takingSnapshots(bug?: string): Recorded {
  const recorded = new Recorded(bug)
  recorded.server.receive('n2', appendEntries(1, 0, 0, entries(1, 2), 0))
  recorded.server.receive('n2', appendEntries(1, 2, 1, entries(3, 5), 4))
  recorded.server.receive('n2', appendEntries(1, 5, 1, entries(6, 7), 7))
  expect(recorded.server.state.snapshot!.lastIndex).toBe(6)
  return recorded
}

describe('a crash at every step', () => {
  test('of taking snapshots loses nothing that was acknowledged', () => {
    expect(crashEverywhere(takingSnapshots())).toBeGreaterThan(100)
  })

  test('of taking snapshots in slices, while entries come in, loses nothing that was acknowledged', () => {
    const recorded = new Recorded(undefined, { snapshotSliceBytes: 25 })
    const { server } = recorded
    let slices = server.receive('n2', appendEntries(1, 0, 0, entries(1, 4), 3))
    let last = 4
    for (let count = 0; count < 25; count++) {
      const slice = slices.find(({ message }) => message.type === 'NextSlice')
      if (slice !== undefined) slices = server.receive('n1', slice.message)
      if (count % 3 > 0) continue
      const sent = server.receive('n2', appendEntries(1, last, 1, entries(last + 1, last + 1), last))
      last++
      if (server.state.underWay !== null && slice === undefined) slices = sent
    }
    expect(server.state.snapshot!.lastIndex).toBeGreaterThan(3)
    expect(crashEverywhere(recorded)).toBeGreaterThan(100)
  })

  test("of a snapshot triggered by a new leader's heartbeat keeps the acknowledged term", () => {
    const recorded = takingSnapshots()
    recorded.server.receive('n2', appendEntries(1, 7, 1, entries(8, 9), 8))
    recorded.beginHere()
    recorded.server.receive('n3', appendEntries(2, 9, 1, [], 9))
    expect(recorded.server.state.snapshot!.lastIndex).toBe(9)
    expect(crashEverywhere(recorded)).toBeGreaterThan(10)
  })

  test('of taking snapshots breaks recovery if files are renamed before they are synced (S01, S02)', () => {
    for (const bug of ['S01', 'S02']) expect(() => crashEverywhere(takingSnapshots(bug))).toThrow('undefined')
  })

  test('of installing a snapshot over a shorter log loses nothing that was acknowledged', () => {
    const recorded = new Recorded()
    recorded.server.receive('n2', appendEntries(1, 0, 0, entries(1, 2), 2))
    for (const chunk of chunks()) recorded.server.receive('n2', chunk)
    expect(recorded.server.state).toMatchObject({ restoredIndex: 6, log: { baseIndex: 6 } })
    expect(crashEverywhere(recorded)).toBeGreaterThan(30)
  })

  test('of installing a snapshot over a conflicting log leaves either the log or the snapshot', () => {
    const recorded = new Recorded()
    recorded.server.receive('n2', appendEntries(1, 0, 0, entries(1, 2), 2))
    recorded.server.receive('n3', appendEntries(2, 2, 1, entries(3, 8, 2), 2))
    recorded.beginHere()
    for (const chunk of chunks()) recorded.server.receive('n2', chunk)
    expect(recorded.server.state.log).toMatchObject({ baseIndex: 6, entries: [] })
    expect(crashEverywhere(recorded)).toBeGreaterThan(20)
    const lasts = new Set<number>()
    for (let count = 0; count <= recorded.said.length; count++) {
      for (const { files } of recorded.disksAfter(count)) {
        lasts.add(lastIndex((new HandDriven(machine(), 'n1', files) as Server).state.log))
      }
    }
    expect([...lasts]).toEqual([8, 6])
  })

  test('of installing a snapshot of a log prefix keeps the later entries', () => {
    const recorded = new Recorded()
    recorded.server.receive('n2', appendEntries(1, 0, 0, entries(1, 8), 2))
    for (const chunk of chunks()) recorded.server.receive('n2', chunk)
    expect(lastIndex(recorded.server.state.log)).toBe(8)
    recorded.server.receive('n2', appendEntries(3, 8, 1, [], 8))
    expect(crashEverywhere(recorded)).toBeGreaterThan(30)
  })
})
