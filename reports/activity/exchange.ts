import { type Decoded, textOf } from '../../sim/protocols/decoder.ts'
import { plural } from '../text/words.ts'
import type { Detail, StepType } from './step.ts'
import { describeStructured } from './structured.ts'

/** A protocol message, formatted for display. */
export type Part = Decoded<{
  readonly title: string
  readonly type?: StepType | undefined
  /** The path of an HTTP request, or the status of its response. */
  readonly path?: string
  readonly status?: number
  readonly preview?: string | undefined
  readonly details?: readonly Detail[]
  /** True for a database's error reply. */
  readonly isError?: boolean
  /** The server's code for that error. */
  readonly errorCode?: string | undefined
  /** How many rows or documents a reply has. */
  readonly rows?: number | undefined
  /** How many rows a single SQL statement has changed or returned. */
  readonly changedRows?: number | undefined
  /** True if the last value of its first row is false or 0, as when a lock is not granted. */
  readonly isFalse?: boolean
  /** A warning that came with a reply. */
  readonly warning?: string | undefined
  /** See `Step.binary`. */
  readonly binary?: string
}>

/** A request with its response if one was sent, or a message that expects none. */
export interface Exchange {
  readonly kind: 'request' | 'statement' | 'message'
  readonly request: Part
  response?: Part | undefined
  readonly isRoutine?: boolean
  /** Whether a transaction is open once the server has responded. */
  inTransaction?: boolean
}

/** Far more than is displayed, so that credentials are masked before the text is cut. */
export const MAX_PAYLOAD_BYTES = 32_768

export function spanOf({ from, start, end }: Decoded<object>): Decoded<object> {
  return { from, start, end }
}

/** Returns text unchanged, but only the size of binary data, in which credentials could not be masked. */
export function payloadText(bytes: Uint8Array): string {
  const text = textOf(bytes.subarray(0, MAX_PAYLOAD_BYTES))
  const unprintable = text.match(/(?![\t\r\n])[\p{Cc}\ufffd]/gu)?.length ?? 0
  return unprintable * 5 > text.length ? `<${plural(bytes.length, 'byte')}>` : text
}

/** A whole message of an unknown format: decoded if possible, as text if it is text, and otherwise as bytes. */
export function payloadOf(bytes: Uint8Array, name: string): Pick<Part, 'preview' | 'details' | 'binary'> {
  const decoded = describeStructured(bytes)?.slice(0, MAX_PAYLOAD_BYTES)
  if (decoded !== undefined) return { preview: decoded, details: [[name, decoded]] }
  const start = bytes.subarray(0, MAX_PAYLOAD_BYTES)
  const text = textOf(start)
  const unprintable = text.match(/(?![\t\r\n])[\p{Cc}\ufffd]/gu)?.length ?? 0
  if (unprintable * 100 <= text.length) return { preview: text, details: [[name, text]] }
  return { binary: String.fromCharCode(...start), details: [['Size', plural(bytes.length, 'byte')]] }
}
