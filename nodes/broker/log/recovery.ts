import { DecodeError } from '../../../sim/encoding/encoding.ts'
import type { Disk, PlainData } from '../../../sim/machine/machine.ts'
import { JournalDamaged, recoverJournal } from '../../storage/journal.ts'
import type { BrokerState } from '../state/state.ts'
import { bind, newExchange, newQueue, unbind } from '../state/topology-state.ts'
import type { Binding, Exchange, Queue } from '../topology.ts'
import { EXACT_PATH, newSegment, pathOf, type Place, segmentsIn } from './log.ts'
import { type MessageRecord, type TopologyRecord, VERSION } from './records.ts'

/** An upper bound on the number of unsynced messages. */
const NUMBERS_PER_INCARNATION = 1_048_576

interface Recovery {
  readonly state: BrokerState
  readonly disk: Disk
  /** For each message, the queues that hold it and its requeue count in each. */
  readonly holders: Map<number, Map<string, number>>
}

/**
 * Rebuilds the state from the log, one segment at a time. Returns an error message if durable data is missing or
 * corrupt.
 */
export function recoverLog(state: BrokerState, disk: Disk): string | undefined {
  const recovery: Recovery = { state, disk, holders: new Map() }
  try {
    const numbers = segmentsIn(disk.list())
    for (const number of numbers) readSegment(recovery, number, number === numbers.at(-1))
  } catch (error) {
    if (error instanceof JournalDamaged || error instanceof DecodeError) return error.message
    throw error
  }
  const { segments, newest } = state.log
  state.log.isExact = disk.list(EXACT_PATH).length > 0
  for (let number = segments.keys().next().value ?? 0; number < newest; number++)
    if (!segments.has(number)) return `${pathOf(number)} is missing`
  fillQueues(recovery)
  return undefined
}

function readSegment(recovery: Recovery, number: number, isLast: boolean): void {
  const { state, disk } = recovery
  const { log } = state
  const path = pathOf(number)
  const { journal, records, offsets, cutBytes } = recoverJournal(disk, path)!
  // A segment is synced before the next one starts, so only the last can be torn.
  if (!isLast && (cutBytes > 0 || records.length === 0)) throw new JournalDamaged(path, journal.length)
  if (records.length === 0) {
    // Power failed while this segment was being created, so nothing in it was confirmed.
    disk.remove(path)
    return
  }
  log.journal = journal
  log.newest = number
  log.segments.set(number, { ...newSegment(), bytes: journal.length })
  for (const [index, record] of (records as readonly (readonly PlainData[])[]).entries()) {
    const offset = offsets[index]!
    const recordBytes = (offsets[index + 1] ?? journal.length) - offset
    replay(recovery, record, { segment: number, offset, recordBytes })
  }
}

function replay(recovery: Recovery, record: readonly PlainData[], place: Place): void {
  const { state, holders } = recovery
  const [kind, queue, ...rest] = record as readonly [string, string, ...number[]]
  switch (kind) {
    case 'segment':
      beginSegment(recovery, record as unknown as TopologyRecord)
      return
    case 'message':
      recoverMessage(recovery, record as MessageRecord, place)
      return
    case 'settled':
      for (const number of rest) holders.get(number)?.delete(queue)
      return
    case 'returned':
      for (const number of rest) {
        const returns = holders.get(number)?.get(queue)
        if (returns !== undefined) holders.get(number)!.set(queue, returns + 1)
      }
      return
    case 'deliverable': {
      const found = state.queues.get(queue)
      if (found !== undefined) found.deliverableUpTo = rest[0]!
      return
    }
    case 'declared':
      declare(state, record.slice(1) as unknown as Declared)
      return
    case 'deleted':
      for (const name of record[1] as readonly string[]) state.exchanges.delete(name)
      for (const name of record[2] as readonly string[]) forgetQueue(recovery, name)
      return
    default:
      throw new DecodeError(`${pathOf(place.segment)} holds a record that this version does not know`, place.offset)
  }
}

/** A segment's first record replaces the whole topology. */
function beginSegment(recovery: Recovery, record: TopologyRecord): void {
  const { state } = recovery
  const [, version, number, nextMessage, exchanges, queues, bindings] = record
  if (version !== VERSION) throw new DecodeError(`${pathOf(number)} is of version ${version}, not ${VERSION}`, 0)
  state.nextMessage = Math.max(state.nextMessage, nextMessage)
  const names = new Set(queues.map(([{ queue }]) => queue))
  for (const name of state.queues.keys()) if (!names.has(name)) forgetQueue(recovery, name)
  state.exchanges.clear()
  declare(state, [exchanges, queues.map(([queue]) => queue), bindings])
  for (const [{ queue }, deliverableUpTo] of queues) state.queues.get(queue)!.deliverableUpTo = deliverableUpTo
}

type Declared = readonly [exchanges: readonly Exchange[], queues: readonly Queue[], bindings: readonly Binding[]]

function declare(state: BrokerState, [exchanges, queues, bindings]: Declared): void {
  for (const exchange of exchanges) state.exchanges.set(exchange.exchange, newExchange(exchange))
  for (const queue of queues) if (!state.queues.has(queue.queue)) state.queues.set(queue.queue, newQueue(queue))
  for (const binding of bindings) bind(state, binding)
}

function forgetQueue({ state, holders }: Recovery, queue: string): void {
  state.queues.delete(queue)
  unbind(state, queue)
  for (const queues of holders.values()) queues.delete(queue)
}

function recoverMessage(
  { state, holders }: Recovery,
  record: MessageRecord,
  { segment, offset, recordBytes }: Place,
): void {
  const [, number, isPersistent, , , , body, , , queues] = record
  state.nextMessage = Math.max(state.nextMessage, number + 1)
  // Transient messages and non-durable queues do not survive a restart.
  const held = queues.filter(([queue]) => isPersistent && state.queues.has(queue))
  holders.set(number, new Map(held))
  state.messages.set(number, { segment, offset, recordBytes, bodyBytes: body.length, isPersistent, queues: [] })
}

/** Puts the recovered messages into their queues in number order. */
function fillQueues({ state, holders }: Recovery): void {
  const { log, messages, queues } = state
  for (const number of [...messages.keys()].sort((one, other) => one - other)) {
    const message = messages.get(number)!
    const held = holders.get(number)!
    for (const [name, returns] of held) {
      const queue = queues.get(name)!
      queue.fresh.items.push(number)
      queue.readyBytes += message.bodyBytes
      if (returns > 0) queue.returns.set(number, returns)
    }
    message.queues = [...held.keys()]
    if (held.size === 0) messages.delete(number)
    else {
      log.segments.get(message.segment)!.live.add(number)
      log.liveBytes += message.recordBytes
    }
  }
  for (const segment of log.segments.values()) log.bytes += segment.bytes
  const newest = state.nextMessage - 1
  // Skip ahead, because consumers may have received messages that a power loss removed from the log.
  state.nextMessage += NUMBERS_PER_INCARNATION
  for (const queue of queues.values()) {
    if (!log.isExact) queue.deliverableUpTo = Math.max(queue.deliverableUpTo, newest)
    queue.doubtfulUpTo = Math.min(queue.deliverableUpTo, newest)
  }
}
