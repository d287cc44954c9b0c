/** Validates the body of a request. The real HTTP server and the routes inside a machine both use this. */
import type { Schema } from '../../../sim/machine/protocol.ts'
import { schemaWords } from '../../../sim/validation/schema-words.ts'
import { type HttpResponse, problem } from './messages.ts'

type Refused = { readonly ok: false; readonly answer: HttpResponse }
export type Body = { readonly ok: true; readonly body: unknown } | Refused

export const DEFAULT_MAX_BODY_BYTES = 1024 * 1024
const BYTE_ORDER_MARK = '\ufeff'
const QUOTE = 0x22
const BACKSLASH = 0x5c

export function refuseBody(status: number, error: string): Refused {
  return { ok: false, answer: problem(status, error) }
}

export function tooLarge(maxBytes: number): Body {
  return refuseBody(413, `the body must have at most ${maxBytes} bytes`)
}

export const UNWANTED_BODY: Body = refuseBody(400, 'this request must not have a body')
export const NOT_JSON: Refused = refuseBody(400, 'the body is not valid JSON')

export interface JsonLimits {
  readonly maxBytesBesideTexts?: number | undefined
  readonly maxDepth?: number
}

export function parseJsonBody(text: string, schema: Schema<unknown>, limits: JsonLimits): Body {
  const { maxBytesBesideTexts = Infinity, maxDepth } = limits
  if (exceedsOutsideStrings(text, maxBytesBesideTexts))
    return refuseBody(413, `a JSON body may have at most ${maxBytesBesideTexts} bytes outside its strings`)
  let value: unknown
  try {
    value = JSON.parse(text.startsWith(BYTE_ORDER_MARK) ? text.slice(1) : text)
  } catch {
    return NOT_JSON
  }
  if (maxDepth !== undefined && isTooDeep(value, maxDepth))
    return refuseBody(400, `the body is nested more than ${maxDepth} levels deep`)
  const parsed = schema.safeParse(value)
  if (parsed.success) return { ok: true, body: parsed.data }
  return refuseBody(400, `invalid request body: ${schemaWords(parsed.error)}`)
}

function isTooDeep(value: unknown, levelsLeft: number): boolean {
  if (typeof value !== 'object' || value === null) return false
  return levelsLeft === 0 || Object.values(value).some((inner) => isTooDeep(inner, levelsLeft - 1))
}

function exceedsOutsideStrings(json: string, maxBytes: number): boolean {
  if (json.length <= maxBytes) return false
  let bytes = 0
  for (let index = 0; index < json.length && bytes <= maxBytes; index++) {
    if (json.charCodeAt(index) === QUOTE) index = endOfString(json, index)
    else bytes++
  }
  return bytes > maxBytes
}

/** Returns the index of the quote that closes a string. A search for it is far faster than a look at each character. */
function endOfString(json: string, opening: number): number {
  for (let quote = json.indexOf('"', opening + 1); quote >= 0; quote = json.indexOf('"', quote + 1)) {
    let backslashes = 0
    while (json.charCodeAt(quote - 1 - backslashes) === BACKSLASH) backslashes++
    if (backslashes % 2 === 0) return quote
  }
  return json.length
}
