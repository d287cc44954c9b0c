import type { Disk, NodeId, PlainData } from '../../../sim/machine/machine.ts'
import { DecodeError } from '../../../sim/encoding/encoding.ts'
import { discardFile, FileDamaged, prepareFile, publishFile } from '../../storage/atomic-file.ts'
import {
  appendEncoded,
  appendRecord,
  type EncodedRecord,
  encodeRecord,
  type Journal,
  JournalDamaged,
  journalImage,
  recoverJournal,
  syncJournal,
} from '../../storage/journal.ts'
import type { AppendEntriesReply, Entry, InstallSnapshotReply, RequestVoteReply } from '../messages/messages.ts'
import { appendEntry, resetAfterSnapshot, emptyLog, holds, lastIndex, type Log, truncateFrom } from '../state/log.ts'
import type { Raft, Rules } from '../state/raft.ts'
import { contentsOf, SNAPSHOT_PATH, type SnapshotContents } from './snapshot.ts'
import type { RaftState, Snapshot } from '../state/state.ts'
import type { Command } from '../messages/state-machine.ts'

/**
 * The term, vote and log share one journal, so a handler needs only one sync. Its records are:
 *
 *     ['server', version, id]           always first: the server that owns this disk
 *     ['begins', index, term, stamp]    the last compacted entry
 *     ['term', term, votedFor]
 *     ['entries', index, term, session, serial, command, servers, stamp, term, …]   entries starting at index
 *     ['truncate', index]               removes this entry and all that follow
 *
 * If servers were added with an address, `servers` is `{ servers, addresses }`.
 *
 * Each snapshot replaces the journal with one that starts at or before the snapshot's last entry. A crash can leave the
 * new snapshot with the old journal, but never the old snapshot with the new journal.
 */
export const JOURNAL_PATH = 'raft/journal'
const VERSION = 2
const FIELDS_PER_ENTRY = 6

/**
 * Returns the initial disk of a new server. Servers never format their own disk, because an empty disk may mean lost
 * data.
 */
export function formatServer(id: NodeId): ReadonlyMap<string, Uint8Array> {
  return new Map([[JOURNAL_PATH, journalImage([['server', VERSION, id]])]])
}

/** Appends the term and vote to the journal if they have changed. */
export function recordTerm(state: RaftState, disk: Disk): void {
  const { term, votedFor, recorded } = state
  if (term === recorded.term && votedFor === recorded.votedFor) return
  state.recorded = { term, votedFor }
  appendRecord(state.journal, disk, ['term', term, votedFor])
}

/** Appends entries to the journal. The term is written first, so a crash cannot keep an entry but lose its term. */
export function recordEntries(state: RaftState, disk: Disk, index: number, entries: readonly Entry[]): void {
  recordTerm(state, disk)
  if (entries.length === 1) appendEncoded(state.journal, disk, encodedEntry(index, entries[0]!))
  else appendRecord(state.journal, disk, entriesRecord(index, entries))
}

/** A cache of encoded entries, keyed by the low bits of the index. */
const encodedCache = new Array<{ readonly index: number; readonly entry: Entry; readonly record: EncodedRecord }>(16)

/** Encodes an entry through the cache. Simulated servers all write the same immutable object in quick succession. */
function encodedEntry(index: number, entry: Entry): EncodedRecord {
  const slot = index & (encodedCache.length - 1)
  const cached = encodedCache[slot]
  if (cached !== undefined && cached.entry === entry && cached.index === index) return cached.record
  const record = encodeRecord(entriesRecord(index, [entry]))
  encodedCache[slot] = { index, entry, record }
  return record
}

export function entriesRecord(index: number, entries: readonly Entry[]): PlainData {
  const record = new Array<PlainData>(2 + FIELDS_PER_ENTRY * entries.length)
  record[0] = 'entries'
  record[1] = index
  let field = 2
  for (const { term, session, serial, command, servers, addresses, stampMs } of entries) {
    record[field] = term
    record[field + 1] = session
    record[field + 2] = serial
    record[field + 3] = command
    record[field + 4] = addresses === undefined ? servers : ({ servers, addresses } as unknown as PlainData)
    record[field + 5] = stampMs
    field += FIELDS_PER_ENTRY
  }
  return record
}

export function recordTruncation(state: RaftState, disk: Disk, index: number): void {
  recordTerm(state, disk)
  appendRecord(state.journal, disk, ['truncate', index])
}

/** Syncs the journal before sending a reply (figure 2: "updated on stable storage before responding"). */
export function persistThenSend(
  { state, ctx }: Raft,
  to: NodeId,
  message: AppendEntriesReply | InstallSnapshotReply | RequestVoteReply,
): void {
  recordTerm(state, ctx.disk)
  syncJournal(state.journal, ctx.disk)
  ctx.send(to, message)
}

/**
 * Writes a snapshot and a new journal for the current log. The snapshot is durable before the journal is replaced, but
 * the journal's rename only becomes durable at the next sync. A power loss before then restores the old journal, so the
 * current term is written to that one too.
 */
export function saveSnapshot({ rules, state, ctx }: Raft, { bytes }: Snapshot): void {
  const { disk, self } = ctx
  recordTerm(state, disk)
  const journal = journalImage(recordsOf(state, self))
  prepareFile(disk, SNAPSHOT_PATH, bytes)
  prepareFile(disk, JOURNAL_PATH, journal)
  rules.replaceFiles(
    disk,
    () => publishFile(disk, SNAPSHOT_PATH),
    () => publishFile(disk, JOURNAL_PATH),
  )
  reopen(state, journal.length)
}

export function discardTemporaryFiles(disk: Disk): void {
  discardFile(disk, SNAPSHOT_PATH)
  discardFile(disk, JOURNAL_PATH)
}

/** Syncs the new files before renaming them, and the snapshot's rename before discarding the old journal. */
export function replaceFiles(disk: Disk, replaceSnapshot: () => void, replaceJournal: () => void): void {
  disk.sync()
  replaceSnapshot()
  disk.sync()
  replaceJournal()
}

/** Returns the journal records that reproduce the current term, vote and log. */
function recordsOf(state: RaftState, id: NodeId): PlainData[] {
  const { log } = state
  const records = firstRecords(state, id, log)
  if (lastIndex(log) > log.baseIndex) records.push(entriesRecord(log.baseIndex + 1, log.entries))
  return records
}

/** Returns the header records of a journal whose entries start after the given base. */
export function firstRecords(
  { term, votedFor }: RaftState,
  id: NodeId,
  { baseIndex, baseTerm, baseStampMs }: Omit<Log, 'entries'>,
): PlainData[] {
  const records: PlainData[] = [['server', VERSION, id]]
  if (baseIndex > 0) records.push(['begins', baseIndex, baseTerm, baseStampMs])
  records.push(['term', term, votedFor])
  return records
}

/** Updates the bookkeeping after the journal file was replaced by a synced file of this length. */
export function reopen(state: RaftState, length: number): void {
  state.journal.length = length
  state.journal.syncedLength = length
  state.recorded = { term: state.term, votedFor: state.votedFor }
}

export interface Recovered {
  readonly term: number
  readonly votedFor: NodeId | null
  readonly log: Log
  readonly journal: Journal
  readonly snapshot: Snapshot | null
  readonly contents: SnapshotContents | null
  /** Whether the snapshot superseded the journal's log. If so, the journal must be rewritten before any append. */
  readonly outdated: boolean
}

/**
 * Recovers the persistent state, or returns an error message if the server must not start. A server that has lost a
 * vote or an acknowledged entry could elect a second leader or lose a write, so the cluster continues without it.
 */
export function recoverServer(rules: Rules, disk: Disk, id: NodeId): Recovered | string {
  try {
    const refusal = disk.list(JOURNAL_PATH).includes(JOURNAL_PATH) ? undefined : rules.withoutJournal(disk, id)
    if (refusal !== undefined) return refusal
    const { journal, records } = recoverJournal(disk, JOURNAL_PATH, rules.isWholeRecord)!
    const replayed = replay(journal, records as readonly PlainData[][], id)
    return typeof replayed === 'string' ? replayed : withSnapshot(disk, replayed)
  } catch (error) {
    if (error instanceof JournalDamaged || error instanceof FileDamaged || error instanceof DecodeError)
      return error.message
    throw error
  }
}

/** Setup always writes a journal, so a missing one may mean lost votes and entries. The server must not start. */
export function withoutJournal(_disk: Disk, _id: NodeId): string | undefined {
  return 'the journal is missing: this disk was never set up, or was lost'
}

type Replayed = Omit<Recovered, 'snapshot' | 'contents' | 'outdated'>

/**
 * Combines the replayed journal with the snapshot. A crash can leave a new snapshot with the old journal. The old log
 * is kept if it has the snapshot's last entry; otherwise the snapshot came from a leader and replaces it.
 */
function withSnapshot(disk: Disk, replayed: Replayed): Recovered | string {
  const { term, votedFor, log, journal } = replayed
  const bytes = disk.read(SNAPSHOT_PATH)
  const contents = bytes === undefined ? null : contentsOf(bytes)
  const covered = contents?.lastIndex ?? 0
  if (log.baseIndex > covered) return `the journal begins behind entry ${log.baseIndex}, and no snapshot reaches so far`
  if (contents === null) return { term, votedFor, log, journal, snapshot: null, contents, outdated: false }
  const { lastIndex: last, lastTerm, stampMs } = contents
  const outdated = !holds(log, last, lastTerm)
  if (outdated) resetAfterSnapshot(log, last, lastTerm, stampMs)
  const snapshot = { lastIndex: last, lastTerm, configuration: contents.configuration, bytes: bytes! }
  return { term, votedFor, log, journal, snapshot, contents, outdated }
}

/** Replaces a journal that recovery found to be outdated. */
export function rewriteJournal({ state, ctx }: Raft): void {
  const { disk, self } = ctx
  const journal = journalImage(recordsOf(state, self))
  prepareFile(disk, JOURNAL_PATH, journal)
  disk.sync()
  publishFile(disk, JOURNAL_PATH)
  reopen(state, journal.length)
}

function replay(journal: Journal, records: readonly PlainData[][], id: NodeId): Replayed | string {
  const log = emptyLog()
  let term = 0
  let votedFor: NodeId | null = null
  const [first, version, owner] = records[0] ?? []
  if (first !== 'server' || version !== VERSION) return `the journal does not begin as version ${VERSION} does`
  if (owner !== id) return `the journal belongs to ${String(owner)}`
  for (const record of records) {
    switch (record[0]) {
      case 'server':
        break
      case 'begins':
        resetAfterSnapshot(log, record[1] as number, record[2] as number, record[3] as number)
        break
      case 'term':
        term = record[1] as number
        votedFor = record[2] as NodeId | null
        break
      case 'entries':
        if (record[1] !== lastIndex(log) + 1) return 'the journal lacks entries of the log'
        for (let field = 2; field < record.length; field += FIELDS_PER_ENTRY) appendEntry(log, entryOf(record, field))
        break
      case 'truncate':
        truncateFrom(log, record[1] as number)
        break
      default:
        return 'the journal holds a record that this version does not know'
    }
  }
  return { term, votedFor, log, journal }
}

type Members = Required<Pick<Entry, 'servers' | 'addresses'>>

function isMembers(members: readonly NodeId[] | Members | null): members is Members {
  return members !== null && 'addresses' in members
}

function entryOf(record: readonly PlainData[], field: number): Entry {
  const members = record[field + 4] as readonly NodeId[] | Members | null
  const entry = {
    term: record[field] as number,
    session: record[field + 1] as string,
    serial: record[field + 2] as number,
    command: record[field + 3] as Command | null,
    servers: isMembers(members) ? members.servers : members,
    stampMs: record[field + 5] as number,
  }
  // Avoid the spread if possible, so that recovered entries share the V8 hidden class of new ones.
  return isMembers(members) ? { ...entry, addresses: members.addresses } : entry
}
