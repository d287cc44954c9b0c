import { recordAt } from '../../storage/journal.ts'
import type { Broker } from '../state/handling.ts'
import type { Segment } from '../state/state.ts'
import { appendFromReserve, beginSegment, isDiskFull, noticeFull, pathOf, syncLog } from './log.ts'
import { contentOf, messageRecord, type MessageRecord } from './records.ts'
import { segmentBytesOf } from './room.ts'

/** The log may grow to this multiple of its live data, plus `SPARE_SEGMENTS`. */
const MAX_WASTE = 2
const SPARE_SEGMENTS = 4
/** On a full disk, the oldest segment is freed once at most this share of it is live. */
const MAX_MOVED_SHARE = 1 / 4

/**
 * Runs after each event. Deletes the oldest segments once they have no live messages. If a few old messages pin a long
 * log, they are copied to its end, so a byte is rewritten only to reclaim at least another.
 */
export function reclaim(broker: Broker): void {
  if (isWasteful(broker) || canFreeOldest(broker)) moveOldest(broker)
  dropSpent(broker)
}

function isWasteful(broker: Broker): boolean {
  const { bytes, liveBytes } = broker.state.log
  return bytes > MAX_WASTE * liveBytes + SPARE_SEGMENTS * segmentBytesOf(broker)
}

function canFreeOldest(broker: Broker): boolean {
  const { log, messages } = broker.state
  if (!log.isFull || broker.ctx.disk.freeBytes() === Infinity) return false
  const oldest = log.segments.values().next().value!
  let liveBytes = 0
  for (const number of oldest.live) liveBytes += messages.get(number)!.recordBytes
  const isClosed = log.segments.size > 1 || oldest.bytes >= segmentBytesOf(broker)
  return isClosed && liveBytes <= MAX_MOVED_SHARE * oldest.bytes
}

function moveOldest(broker: Broker): void {
  const { state, ctx } = broker
  const [number, segment] = state.log.segments.entries().next().value!
  if (number === state.log.newest) return closeOnlySegment(broker)
  if (segment.live.size === 0) return
  const path = pathOf(number)
  const bytes = ctx.disk.read(path)!
  try {
    for (const message of segment.live) move(broker, message, segment, recordAt(bytes, offsetOf(broker, message), path))
    ctx.note('moved old messages', { segment: number })
  } catch (error) {
    // It is safe to stop here and retry later. The messages moved so far stay moved.
    if (!isDiskFull(error)) throw error
    noticeFull(broker)
  }
}

/** On a small disk, one large message can make a segment so long that nothing fits after it until it is freed. */
function closeOnlySegment(broker: Broker): void {
  if (!broker.state.log.isFull) return
  try {
    beginSegment(broker)
  } catch (error) {
    if (!isDiskFull(error)) throw error
  }
}

function offsetOf({ state }: Broker, number: number): number {
  return state.messages.get(number)!.offset
}

/** Rewrites a message at the end of the log, with the queues that currently hold it. */
function move(broker: Broker, number: number, from: Segment, record: unknown): void {
  const { messages, queues, log, tally } = broker.state
  const message = messages.get(number)!
  const holders = message.queues.map((name) => [name, queues.get(name)!.returns.get(number) ?? 0] as const)
  const content = contentOf(record as MessageRecord)
  const place = appendFromReserve(broker, messageRecord(number, message.isPersistent, content, holders))
  const to = log.segments.get(place.segment)!
  const kept = from.contents.get(number)
  from.live.delete(number)
  from.contents.delete(number)
  to.live.add(number)
  if (kept !== undefined) to.contents.set(number, kept)
  log.liveBytes += place.recordBytes - message.recordBytes
  Object.assign(message, place)
  tally.moved++
}

function dropSpent(broker: Broker): void {
  const { state, rules, ctx } = broker
  const { log, tally } = state
  const spent: number[] = []
  for (const number of log.segments.keys()) {
    if (number === log.newest || !rules.isSpent(broker, number)) break
    spent.push(number)
  }
  if (spent.length === 0) return
  // Moved messages must be durable before their old segment is deleted.
  syncLog(broker)
  for (const number of spent) {
    // Sync after each removal, so that a power loss cannot leave a gap between segments.
    ctx.disk.remove(pathOf(number))
    ctx.disk.sync()
    log.bytes -= log.segments.get(number)!.bytes
    log.segments.delete(number)
    tally.removedSegments++
  }
}
