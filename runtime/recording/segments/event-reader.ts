import { decodePlain } from '../../../sim/encoding/encoding.ts'
import type { TimerName } from '../../../sim/machine/machine.ts'
import { ByteReader } from './bytes.ts'
import { OUTPUT_KINDS } from './digest.ts'
import { ANSWER_KINDS, FIRST_ANSWER, INPUT_KINDS, RETURNED, THREW, UNLIMITED_BYTES } from './event-writer.ts'
import {
  hasHandler,
  MILLISECONDS_VERSION,
  RecordKind,
  type RecordedEvent,
  type RecordedInput,
  type RecordedOutcome,
  type RecordedStep,
  type SegmentHead,
} from './layout.ts'

/** Decodes a segment's events and its end record, if any. Throws on invalid records. */
export function eventsOf(
  head: SegmentHead,
  blocks: readonly Uint8Array[],
  version: number,
): { readonly events: readonly RecordedEvent[]; readonly ended: string | undefined } {
  const events: RecordedEvent[] = []
  let ended: string | undefined
  let { nowUs, firstEvent: number } = head
  let wallUs = Math.round(head.wallClock * 1000)
  const wallUnitUs = version <= MILLISECONDS_VERSION ? 1000 : 1
  for (const block of blocks) {
    const reader = new ByteReader(block)
    while (!reader.isAtEnd && ended === undefined) {
      const kind = reader.byte()
      if (kind === RecordKind.end) ended = reader.string()
      else if (kind === RecordKind.outcome) {
        const last = events.pop()
        if (last === undefined || last.outcome !== undefined)
          throw new RangeError('the recording has an outcome record without an event')
        events.push({ ...last, outcome: outcomeOf(reader) })
      } else if (kind === RecordKind.input) {
        const inputKind = INPUT_KINDS[reader.byte()]
        nowUs += reader.signed()
        wallUs += wallUnitUs * reader.signed()
        const input = inputOf(inputKind, reader)
        const outcome = hasHandler(input) ? undefined : { steps: [], threw: undefined }
        events.push({ number: number++, nowUs, wallClock: wallUs / 1000, input, outcome })
      } else throw new RangeError(`expected the start of an event, but found a record of kind ${kind}`)
    }
  }
  return { events, ended }
}

function inputOf(kind: (typeof INPUT_KINDS)[number] | undefined, reader: ByteReader): RecordedInput {
  switch (kind) {
    case 'start':
    case 'stop':
    case 'synced':
      return { kind }
    case 'message':
      return { kind, from: reader.string(), isWired: reader.byte() === 1, bytes: reader.bytesOf() }
    case 'timer':
      return { kind, timer: decodePlain(reader.bytesOf()) as TimerName }
    case 'refused':
      return { kind, from: reader.string(), reason: reader.string(), count: reader.varint() }
    case 'peer':
      return { kind, status: reader.byte() === 1 ? 'up' : 'down', peer: reader.string() }
    case undefined:
      throw new RangeError('the recording has an event of an unknown kind')
  }
}

function outcomeOf(reader: ByteReader): RecordedOutcome {
  const steps: RecordedStep[] = []
  for (;;) {
    const code = reader.byte()
    if (code === RETURNED) return { steps, threw: undefined }
    if (code === THREW) return { steps, threw: reader.string() }
    steps.push(
      code < FIRST_ANSWER ? outputOf(OUTPUT_KINDS[code], reader) : answerOf(ANSWER_KINDS[code - FIRST_ANSWER], reader),
    )
  }
}

function outputOf(what: (typeof OUTPUT_KINDS)[number] | undefined, reader: ByteReader): RecordedStep {
  if (what === undefined) throw new RangeError('the recording has an output of an unknown kind')
  return { kind: 'said', what, digest: reader.word(), delayUs: what === 'timer' ? reader.varint() : undefined }
}

function answerOf(question: (typeof ANSWER_KINDS)[number] | undefined, reader: ByteReader): RecordedStep {
  switch (question) {
    case 'disk':
      return { kind: 'failed', path: reader.string(), code: reader.string() }
    case 'read':
      return { kind: 'read', digest: reader.word() }
    case 'list':
      return { kind: 'listed', digest: reader.word() }
    case 'durable length':
    case 'outbox length':
    case 'begun':
      return { kind: question, answer: reader.varint() }
    case 'free bytes': {
      const bytes = reader.varint()
      return { kind: question, answer: bytes === UNLIMITED_BYTES ? Infinity : bytes }
    }
    case undefined:
      throw new RangeError('the recording has a call result of an unknown kind')
  }
}
