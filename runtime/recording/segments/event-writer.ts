import { encodeForNow } from '../../../sim/encoding/encoding.ts'
import type { Millis, NodeId, PlainData } from '../../../sim/machine/machine.ts'
import type { Answer, EncodedMessage, Input, Output } from '../../host/incarnation/input-tap.ts'
import { ByteWriter } from './bytes.ts'
import { digestOfBytes, digestOfPaths, Digests, OUTPUT_KINDS } from './digest.ts'
import { HEADER_BYTES, seal } from './blocks.ts'
import { hasHandler, RecordKind } from './layout.ts'

export const INPUT_KINDS = ['start', 'message', 'timer', 'peer', 'synced', 'stop', 'refused'] as const
export const ANSWER_KINDS = ['disk', 'read', 'list', 'durable length', 'outbox length', 'begun', 'free bytes'] as const
/** Stands for `Infinity`, which a varint cannot hold. */
export const UNLIMITED_BYTES = Number.MAX_SAFE_INTEGER
/** Codes below this are outputs. Codes from here on are results that the handler received. */
export const FIRST_ANSWER = 64

const OUTPUT = new Map<string, number>(OUTPUT_KINDS.map((kind, place) => [kind, place]))
const SEND = OUTPUT.get('send')!
const INPUT = new Map<string, number>(INPUT_KINDS.map((kind, place) => [kind, place]))
const ANSWER = new Map<string, number>(ANSWER_KINDS.map((kind, place) => [kind, FIRST_ANSWER + place]))
/** The codes that end a handler's steps. */
export const THREW = 255
export const RETURNED = 254
const NO = 0
const YES = 1

/** A sent message whose digest is filled in later, when it has been encoded for the network anyway. */
interface Sending {
  readonly at: number
  readonly encoded: EncodedMessage
  readonly to: NodeId
}

/** Buffers event records until they are taken as a block. Each record is a kind byte followed by its fields. */
export class EventWriter {
  nowUs = 0
  wallClock: Millis = 0
  private readonly out = new ByteWriter()
  private readonly digests = new Digests()
  /** Messages whose digests are still to be written. */
  private sends: Sending[] = []
  /** Where the last whole record ends. */
  private end = HEADER_BYTES

  constructor() {
    this.out.skip(HEADER_BYTES)
  }

  get length(): number {
    return this.out.length
  }

  input(input: Input, now: Millis, wallClock: Millis): void {
    const { out } = this
    const nowUs = Math.round(now * 1000)
    out.pair(RecordKind.input, INPUT.get(input.kind)!)
    out.signed(nowUs - this.nowUs)
    out.signed(Math.round(wallClock * 1000) - Math.round(this.wallClock * 1000))
    this.nowUs = nowUs
    this.wallClock = wallClock
    switch (input.kind) {
      case 'message':
        out.string(input.from)
        out.byte(input.bytes === undefined ? NO : YES)
        if (input.encoded === undefined) out.bytesOf(input.bytes ?? encodeForNow(input.message as unknown as PlainData))
        else out.bytesOf(input.encoded.bytes, input.encoded.offset)
        break
      case 'timer':
        out.bytesOf(encodeForNow(input.timer as PlainData))
        break
      case 'peer':
        out.byte(input.status === 'up' ? YES : NO)
        out.string(input.peer)
        break
      case 'refused':
        out.string(input.from)
        out.string(input.reason)
        out.varint(input.count)
        break
      case 'start':
      case 'stop':
      case 'synced':
        break
    }
    this.end = out.length
    if (hasHandler(input)) out.byte(RecordKind.outcome)
  }

  said(output: Output, encoded: EncodedMessage | undefined): void {
    const { out } = this
    if (output.kind === 'send' && encoded !== undefined) {
      this.sends.push({ at: out.length, encoded, to: output.to })
      out.tagged(SEND, 0)
      return
    }
    out.tagged(OUTPUT.get(output.kind)!, this.digests.of(output))
    if (output.kind === 'timer') out.varint(Math.round(output.delayMs * 1000))
  }

  answered(answer: Answer): void {
    const { out } = this
    const code = ANSWER.get(answer.question)!
    switch (answer.question) {
      case 'disk':
        out.byte(code)
        out.string(answer.path)
        out.string(answer.code)
        break
      case 'read':
        out.tagged(code, digestOfBytes(answer.answer))
        break
      case 'list':
        out.tagged(code, digestOfPaths(answer.answer))
        break
      case 'free bytes':
        out.byte(code)
        out.varint(Math.min(answer.answer, UNLIMITED_BYTES))
        break
      default:
        out.byte(code)
        out.varint(Number(answer.answer))
    }
  }

  handled(error: Error | undefined): void {
    const { out } = this
    if (error === undefined) out.byte(RETURNED)
    else {
      out.byte(THREW)
      out.string(`${error.name}: ${error.message}`)
    }
    this.end = out.length
  }

  ended(reason: string): void {
    this.out.byte(RecordKind.end)
    this.out.string(reason)
    this.end = this.out.length
  }

  /** Writes a standalone record, such as a segment's header or snapshot. */
  whole(kind: number, bytes: Uint8Array): void {
    this.out.byte(kind)
    this.out.bytesOf(bytes)
    this.end = this.out.length
  }

  /** Passes the complete records to `write` as one block. An unfinished record stays buffered. */
  take(write: (block: Uint8Array) => void): void {
    const { out, end } = this
    if (end === HEADER_BYTES) return
    this.finishSends(end)
    seal(out.bytes, end)
    write(out.bytes.subarray(0, end))
    if (out.length > end) out.bytes.copyWithin(HEADER_BYTES, end, out.length)
    out.length += HEADER_BYTES - end
    this.end = HEADER_BYTES
  }

  /** Fills in the digests of the messages recorded before offset `end`. */
  private finishSends(end: number): void {
    const { digests, out, sends } = this
    let done = 0
    for (; done < sends.length && sends[done]!.at < end; done++) {
      const { at, encoded, to } = sends[done]!
      out.bytes.writeUInt32BE(digests.ofSend(encoded, to), at + 1)
    }
    digests.forget()
    this.sends = sends.slice(done).map((sending) => ({ ...sending, at: sending.at + HEADER_BYTES - end }))
  }
}
