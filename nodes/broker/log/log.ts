import { type AnyPlainData, DiskError } from '../../../sim/machine/machine.ts'
import { appendRecord, type Journal, syncJournal } from '../../storage/journal.ts'
import type { Broker } from '../state/handling.ts'
import type { LaterRecord, Log, QueueState, Segment } from '../state/state.ts'
import { isDurable, topologyRecord } from './records.ts'
import { hasDiskRoom, isDownToLastReserve, segmentBytesOf } from './room.ts'

const FOLDER = 'log/'
const DIGITS = 10
/** This file exists while {@link Log.isExact} is true. Unlike writing a record, deleting it works on a full disk. */
export const EXACT_PATH = 'exact'

export function newLog(): Log {
  return {
    journal: { path: '', length: 0, syncedLength: 0 },
    newest: 0,
    segments: new Map(),
    contentBytes: 0,
    bytes: 0,
    liveBytes: 0,
    isFull: false,
    deferred: [],
    settled: 0,
    settledDurably: 0,
    isFlushing: false,
    isExact: false,
  }
}

export function pathOf(segment: number): string {
  return FOLDER + String(segment).padStart(DIGITS, '0')
}

/** Extracts the segment numbers from a sorted list of paths. */
export function segmentsIn(paths: readonly string[]): readonly number[] {
  return paths.filter((path) => path.startsWith(FOLDER)).map((path) => Number(path.slice(FOLDER.length)))
}

export function newSegment(): Segment {
  return { bytes: 0, live: new Set(), contents: new Map() }
}

/** A record's location in the log. */
export interface Place {
  readonly segment: number
  readonly offset: number
  readonly recordBytes: number
}

/** Appends a record, which {@link syncLog} makes durable. Throws a DiskError and adds nothing if the disk is full. */
export function append(broker: Broker, record: AnyPlainData): Place {
  if (isDownToLastReserve(broker)) throw new DiskError('ENOSPC', broker.state.log.journal.path)
  return appendFromReserve(broker, record)
}

/** Like {@link append}, for compaction, which may use all of the disk because it frees more than it writes. */
export function appendFromReserve(broker: Broker, record: AnyPlainData): Place {
  const { log } = broker.state
  if (log.journal.length >= segmentBytesOf(broker)) beginSegment(broker)
  const { journal, newest } = log
  const offset = journal.length
  appendRecord(journal, broker.ctx.disk, record)
  const recordBytes = journal.length - offset
  log.segments.get(newest)!.bytes += recordBytes
  log.bytes += recordBytes
  return { segment: newest, offset, recordBytes }
}

/**
 * Starts a segment with the full durable topology, so that older segments can be deleted. The previous segment is
 * synced first, so only the last one can ever be torn.
 */
export function beginSegment(broker: Broker): void {
  const { state, ctx } = broker
  const { log } = state
  syncLog(broker)
  const number = log.newest + 1
  const journal: Journal = { path: pathOf(number), length: 0, syncedLength: 0 }
  appendRecord(journal, ctx.disk, topologyRecord(state, number))
  log.journal = journal
  log.newest = number
  log.segments.set(number, { ...newSegment(), bytes: journal.length })
  log.bytes += journal.length
}

/** Syncs the log. Messages sent after this call are held until the sync completes. */
export function syncLog({ state, ctx }: Broker): void {
  syncJournal(state.log.journal, ctx.disk)
}

/** Whether an error is ENOSPC. */
export function isDiskFull(error: unknown): boolean {
  return error instanceof DiskError && error.code === 'ENOSPC'
}

/** Marks the disk as full, which blocks publishers, and schedules a retry. */
export function noticeFull(broker: Broker): void {
  broker.state.log.isFull = true
  awaitFlush(broker)
}

/** Appends a record that a later flush will sync. If the disk is full, defers it and returns false. */
export function appendLater(broker: Broker, record: LaterRecord): boolean {
  const { log } = broker.state
  if (log.deferred.length === 0) {
    try {
      append(broker, record)
      awaitFlush(broker)
      return true
    } catch (error) {
      if (!isDiskFull(error)) throw error
    }
  }
  log.deferred.push(record)
  noticeFull(broker)
  return false
}

function awaitFlush({ state, ctx, options }: Broker): void {
  if (state.log.isFlushing) return
  state.log.isFlushing = true
  ctx.setTimer('log', options.flushMs)
}

/** Writes any deferred records and syncs the log. Retries later if the disk is still full. */
export function flush(broker: Broker): void {
  const { state, ctx } = broker
  const { log } = state
  log.isFlushing = false
  try {
    // If nothing is deferred, probe for free space with a no-op record.
    if (log.isFull && log.deferred.length === 0 && hasDiskRoom(broker, 0)) append(broker, ['settled', ''])
    while (log.deferred.length > 0) {
      append(broker, log.deferred[0]!)
      log.deferred.shift()
    }
    if (log.isFull && !hasDiskRoom(broker, 0)) noticeFull(broker)
    else log.isFull = false
    syncLog(broker)
    if (!log.isExact) becomeExact(broker)
  } catch (error) {
    if (!isDiskFull(error)) throw error
    noticeFull(broker)
    return
  }
  ctx.send(ctx.self, { type: 'log.durable', settled: log.settled })
}

/** Persists each queue's delivery mark, so that recovery knows which messages may have been delivered. */
export function becomeExact(broker: Broker): void {
  const { state, ctx } = broker
  for (const queue of state.queues.values())
    if (isDurable(queue)) append(broker, ['deliverable', queue.queue.queue, queue.deliverableUpTo])
  syncLog(broker)
  ctx.disk.append(EXACT_PATH, Uint8Array.of(1))
  state.log.isExact = true
}

/**
 * Persists that messages up to this number may be delivered, so that `redelivered` is correct after a power loss. The
 * mark is set well ahead, because each update needs a sync.
 */
export function allowDelivery(broker: Broker, queue: QueueState, number: number): void {
  const { state, ctx, options } = broker
  if (number <= queue.deliverableUpTo) return
  queue.deliverableUpTo = number + options.markAhead
  if (!isDurable(queue) || !state.log.isExact) return
  try {
    append(broker, ['deliverable', queue.queue.queue, queue.deliverableUpTo])
    syncLog(broker)
  } catch (error) {
    if (!isDiskFull(error)) throw error
    noticeFull(broker)
    ctx.disk.remove(EXACT_PATH)
    ctx.disk.sync()
    state.log.isExact = false
  }
}
