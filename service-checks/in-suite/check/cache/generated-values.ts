/**
 * Masks what differs in every run of a suite: times and random values. A value that is not recognised only costs a new
 * check, so the patterns are narrow.
 */
import { tmpdir } from 'node:os'
import { dirname } from 'node:path'
import { HOUR_MS, MINUTE_MS, SECOND_MS, timeOf } from '../../../search/data/instants.ts'
import { decoded, isTree } from '../../../search/data/values.ts'

export interface Masked {
  readonly text: string
  /** The random values, in the order of their masks. Which of them are equal still matters. */
  readonly generated: readonly string[]
}

const DATE_TIME = /\d{4}-\d\d-\d\d[T ]\d\d:\d\d:\d\d(?:\.\d+)?(?:Z|[+-]\d\d(?::?\d\d)?)?/g
const HTTP_DATE = /\w{3}, \d\d \w{3} \d{4} \d\d:\d\d:\d\d GMT/g
/** Seconds or milliseconds since 1970. */
const UNIX_TIME = /(?<![\d.])\d{10}(?:\d{3})?(?!\d)/g
/**
 * How far from now a number may be to count as a Unix time. Tokens expire within a year or so. A number that is further
 * away is rather an amount.
 */
const MAX_UNIX_DISTANCE_MS = 400 * 24 * HOUR_MS
/**
 * The usual unique name in a test: `Date.now()`, followed by a piece of `Math.random().toString(36)`. That piece is too
 * short to look random on its own.
 */
const UNIQUE_NAME = /(?<![\da-z.])(\d{13})[-_][\da-z]{3,13}(?![\w-])/gi
/** A time this close ahead counts as the present, because a clock may round up. */
const ROUNDING_MS = 2 * SECOND_MS
const WEB_TOKEN = /\beyJ[\w-]+\.(eyJ[\w-]+)\.[\w-]*/g
const LOOPBACK_PORT = /(?<=(?:localhost|127\.0\.0\.1|\[::1\]):)\d+/g
const PASSWORD_HASH = /(?<=\$2[aby]\$\d\d\$)[./\w]{53}|(?<=\$argon2\w{1,2}\$v=\d\d\$[mtp=,\d]{9,30}\$)[\w+/$]+/g
const UUID_OR_HEX =
  /[\da-f]{8}(?:[-_][\da-f]{4}){3}[-_][\da-f]{12}|(?<![\da-z])(?=\d*[a-f])[\da-f]{16,256}(?![\da-z])/gi
const BASE64 = /(?<![\w+/%])(?:[a-z\d+/]|%2[BF]){22,256}(?:=|%3D){1,2}(?!\w)/gi
const LONG_WORD = /(?<![\w-])[\w-]{20,256}(?![\w-])/g
/**
 * The share of characters at which a random word must switch between digits, capitals and small letters. Base 62 does
 * so at 62% of its characters, and base 36 at 40%.
 */
const MIN_CHANGE_SHARE = 0.25
/**
 * Matches a ULID or a cuid. Each begins with its time, and so has too few random characters for `MIN_CHANGE_SHARE` to
 * be reliable.
 */
const ULID_OR_CUID = /^(?:01[\dA-HJKMNP-TV-Z]{24}|c(?=.*\d[a-z])[\da-z]{24})$/
const NAME_OF_WORDS = /^(?:[A-Z]?[a-z]+(?![a-z])|[A-Z]{2,}(?![A-Z])|[_-])+\d*$/

function looksRandom(word: string): boolean {
  if (ULID_OR_CUID.test(word)) return true
  const runs = word.match(/[a-z]+|[A-Z]+|\d+/g) ?? []
  const parts = word.split(/[_-]/)
  return !NAME_OF_WORDS.test(word) && runs.length - parts.length >= MIN_CHANGE_SHARE * word.length
}

/** Keeps the direction of a time, and its distance to within a factor of two. All of the last hour is alike. */
function describeDistance(distanceMs: number): string {
  if (distanceMs > ROUNDING_MS) return `<future ${Math.round(Math.log2(distanceMs / MINUTE_MS))}>`
  return `<past ${Math.ceil(Math.log2(Math.max(1, -distanceMs / HOUR_MS)))}>`
}

function maskTime(text: string, ms: number | undefined, nowMs: number): string {
  if (ms === undefined || Number.isNaN(ms)) return text
  // A time on an exact quarter of an hour is probably a constant in the test, so it is kept.
  if (ms % (15 * MINUTE_MS) === 0) return `${text} ${ms > nowMs ? '<future>' : '<past>'}`
  return describeDistance(ms - nowMs)
}

function maskText(text: string, nowMs: number, generated: string[]): string {
  const hide = (value: string): string => {
    generated.push(value)
    return '<random>'
  }
  const maskUnixTime = (digits: string): string => {
    const ms = timeOf(digits, nowMs)
    return ms !== undefined && Math.abs(ms - nowMs) < MAX_UNIX_DISTANCE_MS ? maskTime(digits, ms, nowMs) : digits
  }
  const maskUniqueName = (name: string, digits: string): string =>
    Math.abs(Number(digits) - nowMs) < HOUR_MS ? hide(name) : name
  return text
    .replaceAll(WEB_TOKEN, (_token, payload: string) => Buffer.from(payload, 'base64url').toString())
    .replaceAll(LOOPBACK_PORT, '<port>')
    .replaceAll(DATE_TIME, (time) => maskTime(time, timeOf(time, nowMs), nowMs))
    .replaceAll(HTTP_DATE, (time) => maskTime(time, Date.parse(time), nowMs))
    .replaceAll(PASSWORD_HASH, hide)
    .replaceAll(BASE64, hide)
    .replaceAll(UUID_OR_HEX, hide)
    .replaceAll(UNIQUE_NAME, maskUniqueName)
    .replaceAll(LONG_WORD, (word) => (looksRandom(word) ? hide(word) : word))
    .replaceAll(UNIX_TIME, maskUnixTime)
}

export function maskGenerated(data: unknown, nowMs: number): Masked {
  // Masking all of an encoded value would hide the data inside.
  const json = JSON.stringify(data, (_key, value: unknown) => {
    const opened = typeof value === 'string' && !value.includes('.') ? decoded(value) : value
    return isTree(opened) ? opened : value
  })
  const generated: string[] = []
  return { text: maskText(json, nowMs, generated), generated }
}

/** Masks the six characters that `mkdtemp` appends to a prefix such as `/tmp/uploads-`. */
export function maskTemporaryFolder(path: string): string {
  return dirname(path) === tmpdir() ? path.replace(/(?<=[-_])[\da-z]{6}$/i, '<random>') : path
}
