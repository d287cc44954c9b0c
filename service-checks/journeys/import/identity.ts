/** Recognises a journey that has been recorded before, although its generated values differ. */
import { createHash } from 'node:crypto'
import type { Journey, JourneyRequest, Row } from '../format/journey.ts'
import { type LeafMapper, mapLeaves, mapMessage, mapValues } from '../format/leaves.ts'
import { isDeclaredRead, routeNameOf } from '../format/routes.ts'
import { opaqueWordsOf } from './secrets/opaque.ts'

const GENERATED = [
  /\d{4}-\d\d-\d\d[T ][\d:.]+(?:Z|[+-]\d\d(?::\d\d)?)?/g,
  /^\$[\w-]+\$.{20,}/g,
  /eyJ[\w-]+\.[\w.-]+/g,
  /\b[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}\b|[\da-f]{16,}|\d{10,}/gi,
  /\b(?=[\w-]{0,99}\d)(?=[\w-]{0,99}[A-Z])(?=[\w-]{0,99}[a-z])[\w-]{20,}/g,
  /\{\{secret\.JOURNEY_(?:SECRET|SIGNATURE|ADDRESS)_\d+(?: \| url)?\}\}|(?<=JOURNEY_[A-Z]+_)\d+/g,
  /(?<=(?:localhost|127\.0\.0\.1|\[::1?\]):)\d+/g,
]
const COUNTER_NAME = /(?:^|_)id$|[a-z]Id$|^(?:sub|iat|nbf|exp)$/
const MAX_SLUG_LENGTH = 50

const masked: LeafMapper = (value, { part, name }) => {
  if (/^-?\d+$/.test(String(value)) && (part === 'path' || COUNTER_NAME.test(name))) return '*'
  const text = GENERATED.reduce((rest, pattern) => rest.replaceAll(pattern, '*'), String(value))
  // A test that makes up its passwords and keys is still the same test. Another may differ only in their length.
  return opaqueWordsOf(text).reduce((rest, word) => rest.replace(word, `*${word.length}`), text)
}

const maskedRows = new WeakMap<Row, string>()
const tableDigests = new WeakMap<readonly Row[], string>()

function maskedRow(row: Row): string {
  if (!maskedRows.has(row)) maskedRows.set(row, JSON.stringify(mapLeaves(row, 'row', masked)))
  return maskedRows.get(row)!
}

function digestOfTable(rows: readonly Row[]): string {
  if (!tableDigests.has(rows))
    tableDigests.set(rows, createHash('sha256').update(rows.map(maskedRow).sort().join('\n')).digest('hex'))
  return tableDigests.get(rows)!
}

export function fixtureIdentityOf({ fixtures = {} }: Journey): string {
  return JSON.stringify(mapValues(fixtures, ({ tables }) => mapValues(tables, digestOfTable)))
}

/** The names of requests and secrets are numbered, so they depend on the other requests of the journey. */
export function requestIdentityOf({ as: _as, ...request }: JourneyRequest): string {
  return JSON.stringify(mapMessage(request, masked)).replaceAll(/(?<=\{\{[a-z_-]+)\d+(?=\.)/gi, '')
}

/** Equal for two recordings of the same test. */
export function identityOf(journey: Journey): string {
  const { version, requests, headers, secrets = {} } = journey
  const rows = fixtureIdentityOf(journey)
  const tokens = Object.values(secrets).flatMap(({ jwt }) => {
    const isExpired = Number(jwt?.claims['exp']) <= 0
    return jwt === undefined ? [] : JSON.stringify([mapLeaves(jwt, 'json', masked), isExpired])
  })
  // A test may differ from another only in the length of its password. Other stand-ins can replace random values.
  const standIns = Object.entries(secrets).flatMap(([name, { standIn }]) =>
    standIn !== undefined && name.startsWith('JOURNEY_PASSWORD') ? standIn.length : [],
  )
  const messages = requests.map((request) => mapMessage(request, masked))
  // Whether two tokens are equal depends on the second in which they were signed.
  return JSON.stringify([
    version,
    mapLeaves(headers, 'header', masked),
    messages,
    rows,
    [...new Set(tokens)].sort(),
    standIns.sort(),
  ])
}

export function slugOf(text: string): string {
  return (text.toLowerCase().match(/[a-z\d]+/g) ?? []).join('-').slice(0, MAX_SLUG_LENGTH)
}

/** Depends only on the routes and statuses, so that a test with random arguments keeps its file. */
export function fileStemOf({ requests, recording }: Journey): string {
  const main = [...requests].reverse().find((request) => !isDeclaredRead(request)) ?? requests.at(-1)!
  const outline = JSON.stringify([recording, requests.map((request) => [routeNameOf(request), request.status])])
  return `${slugOf(routeNameOf(main))}-${createHash('sha256').update(outline).digest('hex').slice(0, 6)}`
}
