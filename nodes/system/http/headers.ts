/** The rules for headers, by which simulation refuses what Node.js would refuse. */
import type { HttpHeaders } from './messages.ts'

const NAME = /^[\w!#$%&'*+.^`|~-]+$/
const VALUE = /^[\t\x20-\x7e\x80-\xff]*$/
const UPPER_CASE = /[A-Z]/
const PADDED = /^[ \t]|[ \t]$/
/** The host sets these for each connection or body. */
const OF_TRANSPORT: ReadonlySet<string> = new Set([
  'connection',
  'content-length',
  'expect',
  'host',
  'keep-alive',
  'trailer',
  'transfer-encoding',
  'upgrade',
])

function inLowerCase(name: string): string {
  if (!UPPER_CASE.test(name)) return name
  return name.replaceAll(/[A-Z]/g, (letter) => String.fromCharCode(letter.charCodeAt(0) + 32))
}

/** The headers as a receiver reads them. */
export function normalizeHeaders(headers: HttpHeaders = {}): Record<string, string> {
  const entries = Object.entries(headers)
  // Most headers are normal already, and this runs for every response.
  if (!entries.some(([name, value]) => UPPER_CASE.test(name) || PADDED.test(value))) return { ...headers }
  return Object.fromEntries(entries.map(([name, value]) => [inLowerCase(name), withoutPadding(value)]))
}

/** The headers with these lower-case names. */
export function pickHeaders(headers: HttpHeaders | undefined, names: readonly string[]): Record<string, string> {
  if (names.length === 0) return {}
  return Object.fromEntries(Object.entries(normalizeHeaders(headers)).filter(([name]) => names.includes(name)))
}

function withoutPadding(value: string): string {
  return value.replace(/^[ \t]+/, '').replace(/(?<![ \t])[ \t]+$/, '')
}

/** Says why these headers cannot be sent, or returns undefined. */
export function findBadHeader(headers: HttpHeaders | undefined): string | undefined {
  for (const [name, value] of Object.entries(headers ?? {})) {
    if (!NAME.test(name)) return `${JSON.stringify(name)} is not the name of a header`
    if (OF_TRANSPORT.has(inLowerCase(name))) return `the header ${name} is set by the host`
    if (!VALUE.test(value)) return `the header ${name} has a line break or a character beyond Latin-1`
  }
  return undefined
}

export function isLowerCaseHeader(name: string): boolean {
  return NAME.test(name) && name === inLowerCase(name)
}
