/** Adds to a trace what only the nodes know, and shows their datagrams and stored values without the envelopes. */
import { inspect } from 'node:util'
import { HEADER_BYTES } from '../../nodes/storage/journal-format.ts'
import { decodeBetween } from '../../sim/encoding/encoding.ts'
import type { IoRecord } from '../../sim/events/io.ts'
import { NODE_STORAGE_PATH, type ReplicaValue, type Trace, type TraceEvent } from '../../sim/events/trace.ts'
import { decodeData, encodeIfPlain } from '../data.ts'
import type { Definition } from '../definition.ts'
import type { Datagram } from '../io/node.ts'
import type { StorageRecord } from '../io/storage.ts'
import { describeAction } from '../run/actions.ts'
import type { RunState } from '../run/process.ts'

type Decode = Definition['decode']

/** How deep a decoder's own classes are shown. */
const DEPTH = 6

export function annotateTrace(
  trace: Trace,
  state: RunState,
  values: readonly ReplicaValue[],
  subject: string | undefined,
): Trace {
  const { decode } = state.definition
  const payloads = decode === undefined ? [] : (state.payloads ?? [])
  const decoded = new Map(payloads.map((bytes) => [bytes.join(), describeBytes(bytes, decode!)]))
  const actions = new Map([...state.actions].map(([id, record]) => [id, describeAction(record)]))
  const events = trace.events.map((event) => unwrapEvent(event, decode))
  const missing = [...new Set([...state.processes.values()].flatMap(({ program }) => [...program.absent.all]))]
  return {
    ...trace,
    events,
    asyncNodes: { values, actions, decoded, missing, subject, storedSecrets: state.storedSecrets },
  }
}

function describeBytes(bytes: Uint8Array, decode: NonNullable<Decode>): string {
  try {
    const value = decode(bytes)
    if (typeof value === 'string') return value
    return encodeIfPlain(value) ?? inspect(value, { depth: DEPTH, breakLength: Infinity })
  } catch (error) {
    // The report of the failure matters more than the decoder's error, so it includes that error.
    return `${Buffer.from(bytes).toString('hex')} (decode threw ${String(error)})`
  }
}

function unwrapEvent(event: TraceEvent, decode: Decode): TraceEvent {
  const withIo = event.io === undefined ? event : { ...event, io: event.io.map(unwrapWrite) }
  const encoded = event.message === undefined ? undefined : (event.body as Datagram | undefined)?.encoded
  if (encoded === undefined) return withIo
  const data = decodeData(encoded)
  const text =
    data instanceof Uint8Array ? decode && describeBytes(data, decode) : typeof data === 'string' ? data : encoded
  return { ...withIo, body: { type: event.label, data: text === undefined ? data : new TextEncoder().encode(text) } }
}

function unwrapWrite(record: IoRecord): IoRecord {
  if (record.call === 'discard')
    return { ...record, change: unwrapWrite({ ...record.change, node: record.node }) as typeof record.change }
  if (record.call !== 'append' || record.path !== NODE_STORAGE_PATH) return record
  const { bytes, length } = record
  // A trace has only the start of a long write, which is readable apart from its header.
  if (bytes!.length !== length) return { ...record, bytes: bytes!.subarray(HEADER_BYTES) }
  const [key, text = '(deleted)'] = decodeBetween(bytes!, HEADER_BYTES, length) as StorageRecord
  return { ...record, bytes: new TextEncoder().encode(`${key} = ${text}`) }
}
