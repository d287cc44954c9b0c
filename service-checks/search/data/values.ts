/** Takes stored values apart, so that generated parts can be found inside JSON, tokens and text. */

export type Leaf = string | number | boolean | null

/** A shorter value may equal one that `setup` stored by chance. */
export const MIN_UNIQUE_LENGTH = 6

const DATE_TIME = String.raw`\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d(?::?\d\d)?)?`
/** A date with a time, or a number. */
export const QUANTITY = new RegExp(String.raw`${DATE_TIME}|\d+(?:\.\d+)?`, 'g')
/** On a real clock, a twin changes only the seconds. As tokens of their own, the minutes would pass for data. */
const TIME_OF_DAY = String.raw`\d\d?:[0-5]\d:[0-5]\d(?![\w:])`
/** A time with or without a date, a decimal number, a word, or any other single character. */
const TOKEN = new RegExp(String.raw`${DATE_TIME}|${TIME_OF_DAY}|\d+\.\d+(?![\w.])|[\p{L}\p{N}_-]+|[^]`, 'gu')
const WORD = /^[\p{L}\p{N}_-]/u
/** Base64 of a text that starts with `{"` or `[`. */
const BASE64_JSON = /^(?:eyJ|W[wyz1-3])[\w+/-]+={0,2}$/
const JSON_WEB_TOKEN = /^(eyJ[\w-]+)\.(eyJ[\w-]+)\.([\w-]*)$/

/** Splits a text into parts that join to the same text. */
export function tokensOf(text: string): string[] {
  return text.match(TOKEN) ?? []
}

export function isWord(token: string): boolean {
  return WORD.test(token)
}

export function isTree(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null
}

export function parsedIfJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return text
  }
}

function fromBase64(text: string): unknown {
  const parsed = parsedIfJson(Buffer.from(text, 'base64').toString())
  return isTree(parsed) ? parsed : text
}

/** Opens a string that holds JSON, base64 of JSON or a JSON Web Token. Masking all of it would hide the data inside. */
export function decoded(value: unknown): unknown {
  if (typeof value !== 'string') return value ?? null
  if (value.startsWith('{') || value.startsWith('[')) return parsedIfJson(value)
  if (BASE64_JSON.test(value)) return fromBase64(value)
  const [, header, payload, signature] = JSON_WEB_TOKEN.exec(value) ?? []
  return payload === undefined ? value : { header: fromBase64(header!), payload: fromBase64(payload), signature }
}

/** Calls `visit` with each leaf and its path. The items of a list share the path of the list. */
export function forEachLeaf(given: unknown, path: string, visit: (leaf: Leaf, path: string) => void): void {
  const value = decoded(given)
  if (!isTree(value)) return visit(value as Leaf, path)
  for (const [key, item] of Object.entries(value))
    forEachLeaf(item, Array.isArray(value) ? path : `${path}.${key}`, visit)
}

/** The leaves and keys of a value as text, and the longer words within them. */
export function valuesIn(given: unknown, found = new Set<string>()): Set<string> {
  const value = decoded(given)
  if (isTree(value)) {
    for (const [key, item] of Object.entries(value)) {
      if (key.length >= MIN_UNIQUE_LENGTH) found.add(key)
      valuesIn(item, found)
    }
    return found
  }
  const text = String(value)
  if (text.length < MIN_UNIQUE_LENGTH || found.has(text)) return found
  found.add(text)
  for (const token of tokensOf(text)) if (token.length >= MIN_UNIQUE_LENGTH) found.add(token)
  return found
}

/** A copy with only JSON values, which can be sent to another thread. */
export function toJson(value: unknown): unknown {
  const replace = (_key: string, item: unknown): unknown => {
    if (typeof item === 'bigint') return String(item)
    // The collection may come from another realm, where `instanceof` fails.
    const isCollection = /Map|Set/.test(Object.prototype.toString.call(item))
    return isCollection ? [...(item as Iterable<unknown>)] : item
  }
  return JSON.parse(JSON.stringify(value, replace) ?? 'null')
}
