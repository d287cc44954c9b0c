import type { Context, Disk, Millis, PlainData } from '../../../sim/machine/machine.ts'
import { discardFile, prepareFile, publishFile } from '../../storage/atomic-file.ts'
import {
  appendRecord,
  type Journal,
  JournalDamaged,
  journalImage,
  openJournal,
  syncJournal,
} from '../../storage/journal.ts'
import { type Batch, decodeParcel, type End } from '../batches/parcel.ts'
import type { Step } from '../declaration/plan.ts'
import type { OwnDisk, Places } from '../fencing/places.ts'
import { removeRuns, removeStrayRuns } from './run-files.ts'
import { count, countRun, type Ending, enter, type Keeper, type KeptSession, newKeeper, sessionOf } from './keeper.ts'
import { measure } from './memory.ts'
import { spareBytes } from './room.ts'

/**
 * A node's persistent state. A batch's id and rows are one record, so deduplication and processing are atomic. All
 * stages share one journal, so a busy node needs few syncs.
 */
export interface Store {
  journal: Journal
  /** The journal size that triggers compaction. */
  replaceAt: number
  /** The journal's size after the last compaction, or when one last found no room. */
  compactedBytes: number
  readonly keepers: ReadonlyMap<string, Keeper>
  /** A worker's disk identity, or the gateway's queue assignments. Undefined until first recorded. */
  own: OwnDisk | Places | undefined
}

interface StoreLimits {
  readonly journalBytes: number
  readonly maxEndedSessions: number
}

type StoreRecord =
  /** The first element of each record is the step's name. */
  | readonly [string, 'parcel', Uint8Array]
  | readonly [string, 'session', string, Pick<KeptSession, 'progress' | 'kept' | 'runs'>]
  | readonly [string, 'run', string, RunOfRows]
  | readonly [string, 'ended', string, Ending]
  | readonly [string, 'epoch', number]

/** A record about the node itself, with an empty step name. */
type OwnRecord = readonly ['', 'own', OwnDisk | Places]

interface RunOfRows {
  readonly from: string
  readonly files: number
}

const PATH = 'kept'
/** On a disk that is short of space, the journal is compacted whenever it has grown by this factor. */
const TIGHT_GROWTH = 1.5
/** A file system allocates whole blocks. */
const MIN_FREE_BYTES = 8 * 1024
/** An idle node compacts a journal of this size. That costs almost nothing, because it has no rows to write. */
const IDLE_JOURNAL_BYTES = 1024 * 1024

/** Recovers the store from disk. Exits the node if the journal is corrupt. */
export function openStore(ctx: Context<never>, steps: readonly Step[], limits: StoreLimits): Store {
  const replaceAt = limits.journalBytes
  const keepers = new Map(steps.map(({ name }) => [name, newKeeper(name, limits.maxEndedSessions)]))
  try {
    return recoverStore(ctx, steps, keepers, replaceAt)
  } catch (error) {
    if (!(error instanceof JournalDamaged)) throw error
    ctx.exit(`${error.message}. Delete this node's data directory and restart it; clients then upload again`)
    return {
      journal: { path: PATH, length: 0, syncedLength: 0 },
      replaceAt,
      compactedBytes: 0,
      keepers,
      own: undefined,
    }
  }
}

function recoverStore(
  { disk, now }: Context<never>,
  steps: readonly Step[],
  keepers: ReadonlyMap<string, Keeper>,
  replaceAt: number,
): Store {
  const { journal, records } = openJournal(disk, PATH)
  const byName = new Map(steps.map((step) => [step.name, step]))
  let own: Store['own']
  for (const record of records as unknown as readonly (StoreRecord | OwnRecord)[]) {
    if (record[1] === 'own') {
      own = record[2]
      continue
    }
    const step = byName.get(record[0])
    // Skip the records of stages that this node no longer runs.
    if (step !== undefined) replay(step, keepers.get(step.name)!, record, now)
  }
  removeStrayRuns(disk, keepers)
  discardFile(disk, PATH)
  return { journal, replaceAt: Math.max(replaceAt, journal.length), compactedBytes: 0, keepers, own }
}

function replay(step: Step, keeper: Keeper, record: StoreRecord, now: Millis): void {
  if (record[1] === 'parcel') {
    const parcel = decodeParcel(record[2]) as Batch | End
    const session = sessionOf(keeper, parcel.session, now)
    count(step, session, parcel)
    measure(session, parcel, record[2].length)
  } else if (record[1] === 'session') {
    const [, , session, known] = record
    keeper.sessions.set(session, { session, epoch: keeper.epoch, ...known, heardAtMs: now })
  } else if (record[1] === 'run') {
    const [, , session, { from, files }] = record
    countRun(sessionOf(keeper, session, now), from, files)
  } else if (record[1] === 'epoch') {
    enter(keeper, record[2])
  } else {
    const [, , session, ending] = record
    bury(keeper, session, ending)
  }
}

/** Records a processed parcel. Like all records here, it is durable after the next {@link syncStore}. */
export function noteParcel(store: Store, disk: Disk, { step }: Keeper, body: Uint8Array): void {
  append(store, disk, [step, 'parcel', body])
}

/** Records a new session before any of its batches arrive. */
export function noteSession(store: Store, disk: Disk, { step }: Keeper, session: KeptSession): void {
  append(store, disk, sessionRecord(step, session))
}

/** Records a spilled run, whose files must already be durable. */
export function noteRun(
  store: Store,
  disk: Disk,
  { step }: Keeper,
  session: KeptSession,
  from: string,
  files: number,
): void {
  countRun(session, from, files)
  append(store, disk, [step, 'run', session.session, { from, files }])
}

/** Replaces the node's disk identity or queue assignments. */
export function noteOwn(store: Store, disk: Disk, own: OwnDisk | Places): void {
  store.own = own
  append(store, disk, ['', 'own', own])
}

/** Frees a session's state and leaves a tombstone. */
export function endSession(store: Store, disk: Disk, keeper: Keeper, session: string, ending: Ending): void {
  const kept = keeper.sessions.get(session)
  bury(keeper, session, ending)
  append(store, disk, [keeper.step, 'ended', session, ending])
  if (kept === undefined) return
  if (kept.runs.size > 0) {
    // Sync first, or recovery could look for the deleted runs.
    syncStore(store, disk)
    removeRuns(disk, keeper.step, kept)
  }
  if (isTight(store, disk) || isIdleWithWaste(store)) compact(store, disk)
}

/** Replaces a session with a tombstone, and drops the oldest one that no other node needs to hear of. */
function bury({ sessions, ended, maxEnded }: Keeper, session: string, ending: Ending): void {
  sessions.delete(session)
  ended.set(session, ending)
  for (const [oldest, { isNews }] of ended) {
    if (ended.size <= maxEnded) return
    if (!isNews) ended.delete(oldest)
  }
}

/** Whether this many more bytes fit beside the reserve, if necessary after a compaction. */
export function makeRoom(store: Store, disk: Disk, bytes: number): boolean {
  if (spareBytes(disk, store.keepers) >= bytes) return true
  if (store.journal.length > store.compactedBytes) compact(store, disk)
  return spareBytes(disk, store.keepers) >= bytes
}

/** A compaction needs room for a second journal, so it must not wait until the disk is full. */
function isTight({ journal, keepers }: Store, disk: Disk): boolean {
  return spareBytes(disk, keepers) < 2 * journal.length
}

function isIdleWithWaste({ journal, keepers }: Store): boolean {
  return journal.length >= IDLE_JOURNAL_BYTES && [...keepers.values()].every(({ sessions }) => sessions.size === 0)
}

/** Enters a new epoch and frees all sessions. One record per step does both, so it is atomic. */
export function enterEpoch(store: Store, disk: Disk, keepers: readonly Keeper[], epoch: number): void {
  const outdated = keepers.flatMap(({ step, sessions }) => [...sessions.values()].map((session) => ({ step, session })))
  for (const keeper of keepers) {
    enter(keeper, epoch)
    append(store, disk, [keeper.step, 'epoch', epoch])
  }
  // Sync first, or recovery could look for the deleted runs.
  syncStore(store, disk)
  for (const { step, session } of outdated) removeRuns(disk, step, session)
}

/** Records that a session's end was announced. If a crash loses this, it is just announced again. */
export function toldEnding(store: Store, disk: Disk, keeper: Keeper, session: string): void {
  const ending = keeper.ended.get(session)
  if (ending?.isNews === true) endSession(store, disk, keeper, session, { ...ending, isNews: false })
}

/** Syncs the journal. Messages sent after this call are held until the sync completes. */
export function syncStore({ journal }: Store, disk: Disk): void {
  syncJournal(journal, disk)
}

function sessionRecord(step: string, { session, progress, kept, runs }: KeptSession): StoreRecord {
  return [step, 'session', session, { progress, kept, runs }]
}

function append(store: Store, disk: Disk, record: StoreRecord | OwnRecord): void {
  appendRecord(store.journal, disk, record as unknown as PlainData)
  const { length } = store.journal
  if (length >= store.replaceAt || (length >= TIGHT_GROWTH * store.compactedBytes && isTight(store, disk)))
    compact(store, disk)
}

/** Replaces the journal with the records of the current state, if those fit on the disk. */
function compact(store: Store, disk: Disk): void {
  const own: readonly OwnRecord[] = store.own === undefined ? [] : [['', 'own', store.own]]
  const records = [...own, ...[...store.keepers.values()].flatMap(recordsOf)]
  const image = journalImage(records as unknown as readonly PlainData[])
  if (image.length + MIN_FREE_BYTES > disk.freeBytes()) {
    store.compactedBytes = store.journal.length
    store.replaceAt = Math.max(store.replaceAt, 2 * store.journal.length)
    return
  }
  prepareFile(disk, PATH, image)
  disk.sync()
  publishFile(disk, PATH)
  store.journal = { path: PATH, length: image.length, syncedLength: image.length }
  store.compactedBytes = image.length
  store.replaceAt = Math.max(store.replaceAt, 2 * image.length)
}

/** Returns the records that reproduce a stage's state. */
function recordsOf({ step, epoch, sessions, ended }: Keeper): readonly StoreRecord[] {
  return [
    [step, 'epoch', epoch],
    ...[...ended].map(([session, ending]): StoreRecord => [step, 'ended', session, ending]),
    ...[...sessions.values()].map((session) => sessionRecord(step, session)),
  ]
}
