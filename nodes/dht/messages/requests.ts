import { utf8Length } from '../../../sim/encoding/utf8.ts'
import { type Value, valueLength } from '../../versions/siblings.ts'
import type { Member } from './member.ts'

/** The vector clock returned by a read, which the client passes to its next write. */
export type Context = readonly (readonly [actor: string, count: number])[]

/** A client's read or write. */
export type KeyRequest =
  | { readonly type: 'GET'; readonly key: string }
  /** Replaces the versions covered by `context` or, without one, every write that was acknowledged before it began. */
  | {
      readonly type: 'PUT'
      readonly key: string
      readonly value: Value
      readonly context?: Context
      /** Every write of this key has the same value, so it need not find the earlier ones. */
      readonly isImmutable?: true
      /** The write is needed to delete something or to run the system, so it is accepted at the quota too. */
      readonly mayUseReserve?: true
    }
  | { readonly type: 'DELETE'; readonly key: string; readonly context?: Context }

export type WriteRequest = Exclude<KeyRequest, { type: 'GET' }>

/** A write whose context is decided. */
export type PreparedWrite = WriteRequest & { readonly context: Context }

/** An administrative request to one node. */
export type AdminRequest =
  | { readonly type: 'EVENTS' }
  /** Makes the receiver join the ring. Real processes do this automatically at startup. */
  | { readonly type: 'JOIN' }
  /** Makes the receiver hand over its data and leave. */
  | { readonly type: 'SHUTDOWN' }
  | { readonly type: 'ADD'; readonly member: Member }
  /** Evicts a dead member. Without `force`, that is refused if only dead members may hold some acknowledged write. */
  | { readonly type: 'REMOVE'; readonly nodeId: string; readonly force?: boolean | undefined }
  /** Lists the receiver's items after a position. `cut` truncates keys and values to that many characters. */
  | { readonly type: 'ITEMS'; readonly after?: string; readonly limit?: number; readonly cut?: number }
  | { readonly type: 'RING' }
  /** Shows a key's position and its values on each replica and fallback. */
  | { readonly type: 'COPIES'; readonly key: string }

/** A GET that accepts stale data: it settles for the copies that answer. See `isComplete`. */
export interface LiveRead {
  readonly type: 'GET LIVE'
  readonly key: string
}

export type DhtRequest = KeyRequest | LiveRead | AdminRequest

/** HTTP status codes. A 404 is definite. A 507 had no effect. A 503 had no effect, unless the answer has `mayTakeEffect`. */
export type Status = 200 | 400 | 404 | 409 | 413 | 503 | 507

/** A membership event as returned by EVENTS, which lists them in logical-clock order. */
export interface ShownEvent {
  readonly timestamp: number
  readonly type: 'ADD' | 'REMOVE'
  readonly nodeId: string
  readonly name: string
  readonly uri: string
  readonly tokens: readonly { readonly value: string }[]
}

export interface ShownItem {
  /** SHA-1 of the key. */
  readonly position: string
  readonly key: string
  readonly values: readonly string[]
  /** Whether the node holds the item only until it has been handed over. */
  readonly isStray: boolean
}

export interface ShownMember {
  readonly nodeId: string
  readonly name: string
  readonly uri: string
  readonly tokens: readonly string[]
  readonly isSuspected: boolean
  readonly isSelf: boolean
}

/** One member's copy of a key. `values` is null if the member did not reply. */
export interface ShownCopy {
  readonly nodeId: string
  readonly name: string
  readonly uri: string
  /** False for a fallback. */
  readonly isReplica: boolean
  readonly values: readonly string[] | null
}

export interface Answer {
  readonly status: Status
  /** The error message, if the status is not 200. */
  readonly message?: string
  /** The key's concurrent text values. Binary values are in `bytes`. */
  readonly values?: readonly string[]
  readonly bytes?: readonly Uint8Array[]
  readonly context?: Context
  /**
   * Whether the result reflects every write acknowledged before the read began. It can be false only for a value
   * in the answer to GET LIVE.
   */
  readonly isComplete?: boolean
  /** Set if a write has failed after it may have been stored. HTTP clients get 504 instead of 503. */
  readonly mayTakeEffect?: true
  readonly events?: readonly ShownEvent[]
  readonly items?: readonly ShownItem[]
  /** The `after` value for the next page, if there is one. */
  readonly next?: string
  readonly members?: readonly ShownMember[]
  /** How many items the asked node holds in each of 360 equal parts of the ring. */
  readonly held?: readonly number[]
  /** The ring position of the requested key. */
  readonly position?: string
  readonly copies?: readonly ShownCopy[]
}

export function unavailable(message: string): Answer {
  return { status: 503, message }
}

export const MAY_TAKE_EFFECT = 'the write may still take effect'

export function unknownOutcome(reason: string): Answer {
  return { status: 503, message: `${reason}; ${MAY_TAKE_EFFECT}`, mayTakeEffect: true }
}

const TYPES = ['GET', 'PUT', 'DELETE'] as const

/** Parses a JSON request body, or returns an error response. */
export function parseRequest(body: unknown, maxBytes: number): { readonly request: KeyRequest | LiveRead } | Answer {
  if (typeof body !== 'object' || body === null || Array.isArray(body)) return bad('the body must be a JSON object')
  const { type, key, value, context, acceptsStale = false } = body as Record<string, unknown>
  if (!TYPES.some((known) => known === type)) return bad(`"type" must be one of ${TYPES.join(', ')}`)
  if (typeof key !== 'string') return bad('"key" must be a string')
  if (type === 'PUT' && typeof value !== 'string') return bad('a PUT needs a "value", which must be a string')
  if (context !== undefined && !isContext(context)) return bad('"context" must be a context returned by a GET')
  if (typeof acceptsStale !== 'boolean') return bad('"acceptsStale" must be true or false')
  const request = { type, key, ...(type === 'PUT' ? { value } : {}), ...(context === undefined ? {} : { context }) }
  const refusal = sizeRefusal(request as KeyRequest, maxBytes)
  if (refusal !== undefined) return refusal
  if (type === 'GET') return { request: { type: acceptsStale ? 'GET LIVE' : 'GET', key } }
  return { request: request as KeyRequest }
}

/** Returns a 413 response if the key or value exceeds `maxBytes`. */
export function sizeRefusal(request: KeyRequest, maxBytes: number): Answer | undefined {
  const tooLong = (what: string): Answer => ({ status: 413, message: `the ${what} is longer than ${maxBytes} bytes` })
  if (utf8Length(request.key) > maxBytes) return tooLong('key')
  if (request.type === 'PUT' && valueLength(request.value) > maxBytes) return tooLong('value')
  return undefined
}

function bad(message: string): Answer {
  return { status: 400, message }
}

/** Limits on a context's writers and counters. A clock is shortened long before it has that many writers. */
export const MAX_CONTEXT_ENTRIES = 1_000
export const MAX_COUNT = 0x1_0000_0000_0000
const MAX_ACTOR_LENGTH = 128

function isContext(value: unknown): value is Context {
  return (
    Array.isArray(value) &&
    value.length <= MAX_CONTEXT_ENTRIES &&
    value.every(
      (entry) =>
        Array.isArray(entry) &&
        entry.length === 2 &&
        typeof entry[0] === 'string' &&
        entry[0] !== '' &&
        entry[0].length <= MAX_ACTOR_LENGTH &&
        Number.isSafeInteger(entry[1]) &&
        entry[1] > 0 &&
        entry[1] <= MAX_COUNT,
    )
  )
}
