/** Reads and validates journey files, which users may have edited. */
import { existsSync, readdirSync, statSync } from 'node:fs'
import { basename, join } from 'node:path'
import { TEST_AIDS } from '../../results/journey-results.ts'
import {
  aFlag,
  aNumber,
  anyText,
  aText,
  type Check,
  fits,
  listOf,
  mustPass,
  oneOf,
  record,
} from '../../../sim/validation/checked.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import {
  DATABASE_KINDS,
  type Journey,
  JOURNEY_VERSION,
  KEY_ENCODINGS,
  LIMITS,
  type Row,
  SIGNATURE_ALGORITHMS,
  SIGNATURE_ENCODINGS,
} from './journey.ts'
import { JWT_ALGORITHM } from './jwt.ts'
import { isTooDeep, type LeafMapper, leavesOf, mapLeaves, mapMessage, mapNames, mapValues } from './leaves.ts'
import { readLimitedFile } from './limited-file.ts'
import { escapeBraces, hasMalformedReference, referencesIn, SECRET, SOURCE_NAME } from './references.ts'
import { ROW_RANGE, type StoredJourney, TableReader } from './shared-tables.ts'
import { isRecord } from '../../../sim/machine/records.ts'

export interface JourneyFile {
  /** The path within the folder of journeys. */
  readonly name: string
  readonly path: string
  readonly journey: Journey
}

const BODY_FIELDS = ['json', 'form', 'multipart', 'text', 'base64'] as const
export const HEADER_NAME = /^[\w!#$%&'*+.^`|~-]+$/
/** The levels of the file itself, around a body or a row. */
const FILE_DEPTH = 6

const anObject = fits('an object', isRecord)

function matching(pattern: RegExp, allowed: string): Check {
  return fits(allowed, (value) => typeof value === 'string' && pattern.test(value))
}

function objectOf(check: Check): Check {
  return (value) => {
    if (!isRecord(value)) return anObject(value)
    for (const [key, item] of Object.entries(value)) {
      const mistake = check(item)
      if (mistake !== undefined) return { ...mistake, at: mistake.at === '' ? key : `${key}.${mistake.at}` }
    }
    return undefined
  }
}

const someFields = objectOf((value) => (Array.isArray(value) ? listOf(anyText) : anyText)(value))
const aPath = matching(/^\/[^?#]*$/, 'a path that starts with a slash, without a query')
const someBase64 = matching(/^[\w+/=-]*$/, 'base64')
const someHeaders = fits(
  'an object of header names and single-line strings',
  (value) =>
    isRecord(value) &&
    Object.entries(value).every(
      ([name, text]) => HEADER_NAME.test(name) && typeof text === 'string' && !/[\r\n\0]/.test(text),
    ),
)

const SIGNATURE = record({
  required: {
    key: aText,
    algorithm: oneOf(SIGNATURE_ALGORITHMS),
    encoding: oneOf(SIGNATURE_ENCODINGS),
    content: aText,
    headers: someHeaders,
  },
  optional: { keyEncoding: oneOf(KEY_ENCODINGS), ageSeconds: aNumber },
})

const REQUEST = record({
  required: {
    method: matching(/^[A-Z-]+$/, 'a method in upper case'),
    path: aPath,
    status: fits('an HTTP status', (value) => Number.isInteger(value) && Number(value) >= 200 && Number(value) < 600),
  },
  optional: {
    as: fits(
      'a name such as order',
      (value) => typeof value === 'string' && SOURCE_NAME.test(value) && value !== SECRET,
    ),
    route: aPath,
    query: someFields,
    headers: someHeaders,
    cookies: objectOf(anyText),
    basicAuth: record({ required: { user: anyText, password: anyText } }),
    json: () => undefined,
    form: someFields,
    multipart: listOf(
      record({
        required: { name: anyText },
        optional: { filename: anyText, type: anyText, text: anyText, base64: someBase64 },
      }),
    ),
    text: anyText,
    base64: someBase64,
    signature: SIGNATURE,
    redirect: aText,
    hasErrors: aFlag,
    changedRows: aFlag,
    recordedWith: oneOf(TEST_AIDS),
    concurrent: aFlag,
  },
})

const someRows = fits(
  'a row, or lines of a file such as "tables/users.jsonl:1-20"',
  (value) => isRecord(value) || (typeof value === 'string' && ROW_RANGE.test(value)),
)

const FIXTURE = record({
  required: { tables: objectOf(listOf(someRows)) },
  optional: { sequences: objectOf(fits('an integer', Number.isSafeInteger)), views: listOf(aText) },
})

const TOKEN = record({
  required: {
    header: fits(
      'an object whose alg is HS256, HS384, HS512, RS256, RS384, RS512 or EdDSA',
      (value) => isRecord(value) && typeof value['alg'] === 'string' && JWT_ALGORITHM.test(value['alg']),
    ),
    claims: anObject,
    key: aText,
  },
  optional: { keyEncoding: oneOf(KEY_ENCODINGS) },
})

const COOKIE = record({ required: { text: anyText, key: aText }, optional: { isPadded: aFlag } })

const JOURNEY = record({
  required: {
    version: fits(`1 or ${JOURNEY_VERSION}`, (value) => value === 1 || value === JOURNEY_VERSION),
    requests: listOf(REQUEST),
  },
  optional: {
    recording: aText,
    checksum: aText,
    recordedAt: fits(
      'a time in UTC between 2000 and 2099, such as 2026-01-31T12:00:00Z',
      (value) => typeof value === 'string' && /^20\d\d-\d\d-\d\dT[\d:.]+Z$/.test(value) && Date.parse(value) > 0,
    ),
    secrets: objectOf(record({ optional: { standIn: anyText, jwt: TOKEN, cookieSignature: COOKIE } })),
    headers: someHeaders,
    maskedColumns: listOf(aText),
    fixtures: record({ optional: Object.fromEntries(DATABASE_KINDS.map((kind) => [kind, FIXTURE])) }),
  },
})

/** `name` is the path of the file, from which those of its shared tables start. */
export function parseJourney(text: string, name: string, tables: TableReader = new TableReader()): Journey {
  const fail = (problem: string): never => {
    throw new UsageError('bad-journey', `${name} ${problem}`)
  }
  let data: unknown
  try {
    data = JSON.parse(text)
  } catch (error) {
    fail(`is not JSON: ${(error as Error).message}`)
  }
  if (isTooDeep(data, LIMITS.depth + FILE_DEPTH)) fail(`has data that is nested more than ${LIMITS.depth} levels deep.`)
  if (isRecord(data) && 'log' in data) fail('is a HAR file. Import it with petrel record --from.')
  if (isRecord(data) && typeof data['version'] === 'number' && data['version'] > JOURNEY_VERSION)
    fail(
      `has format ${data['version']}, and this version of Petrel reads formats 1 and ${JOURNEY_VERSION}. Upgrade Petrel.`,
    )
  mustPass(JOURNEY, data, 'bad-journey', name)
  const journey = withRows(data as StoredJourney, name, tables)
  const current = journey.version === 1 ? withEscapedNames(journey) : journey
  const problem = sizeProblem(current) ?? referenceProblem(current)
  return problem === undefined ? current : fail(problem)
}

function withRows(journey: StoredJourney, path: string, reader: TableReader): Journey {
  if (journey.fixtures === undefined) return journey as Journey
  const fixtures = mapValues(journey.fixtures, (fixture) => ({
    ...fixture,
    tables: mapValues(fixture!.tables, (table) => reader.rowsOf(table, path)),
  }))
  return { ...journey, fixtures }
}

/** In format 1, braces in the name of a field were never a reference. */
function withEscapedNames(journey: Journey): Journey {
  const { requests, secrets } = journey
  return {
    ...journey,
    requests: mapNames(requests, escapeBraces),
    ...(secrets && { secrets: mapNames(secrets, escapeBraces) }),
  }
}

const valuesWithBraces = new WeakMap<Row, readonly string[]>()

/** Journeys share their rows, so each is searched once. */
function bracesIn(row: Row): readonly string[] {
  if (!valuesWithBraces.has(row)) {
    const texts = leavesOf((map) => mapLeaves(row, 'row', map)).map(([value]) => String(value))
    valuesWithBraces.set(
      row,
      texts.filter((text) => text.includes('{{')),
    )
  }
  return valuesWithBraces.get(row)!
}

function sizeProblem({ requests, fixtures = {} }: Journey): string | undefined {
  if (requests.length > LIMITS.requestsPerJourney) return `has more than ${LIMITS.requestsPerJourney} requests.`
  const index = requests.findIndex((request) => BODY_FIELDS.filter((field) => request[field] !== undefined).length > 1)
  if (index >= 0) return `has several bodies in request ${index + 1}. Keep one of ${BODY_FIELDS.join(', ')}.`
  const isLarge = Object.values(fixtures).some(
    ({ tables }) => Object.values(tables).flat().length > LIMITS.rowsPerFixture,
  )
  return isLarge ? `has a fixture of more than ${LIMITS.rowsPerFixture} rows.` : undefined
}

function referenceProblem({ requests, headers, secrets = {}, fixtures = {} }: Journey): string | undefined {
  const names = new Set<string>()
  const isComputed = (name: string): boolean => (secrets[name]!.jwt ?? secrets[name]!.cookieSignature) !== undefined
  const problemIn = (owner: string, visit: (map: LeafMapper) => unknown, allowsTokens = true): string | undefined => {
    for (const [value] of leavesOf(visit)) {
      if (hasMalformedReference(value))
        return `has a malformed reference in ${owner}. Write {{name.body.field}}, or {{braces}} for two braces.`
      for (const { source, path } of referencesIn(value)) {
        if (source !== SECRET && !names.has(source))
          return `refers to ${source} in ${owner}, but no earlier request has "as": "${source}".`
        if (source === SECRET && !Object.hasOwn(secrets, path))
          return `uses the secret ${path} in ${owner}, but does not list it in "secrets".`
        if (source === SECRET && !allowsTokens && isComputed(path)) return `uses the token ${path} inside ${owner}.`
      }
    }
    return undefined
  }
  const cells = Object.values(fixtures).flatMap(({ tables }) => Object.values(tables).flat().flatMap(bracesIn))
  const problems = [
    problemIn('a fixture', (map) => mapLeaves(cells, 'row', map)),
    problemIn('"headers"', (map) => mapLeaves(headers, 'header', map)),
  ]
  for (const [index, request] of requests.entries()) {
    problems.push(problemIn(`request ${index + 1}`, (map) => mapMessage(request, map)))
    if (request.as === undefined) continue
    if (names.has(request.as)) problems.push(`has two requests with "as": "${request.as}".`)
    names.add(request.as)
  }
  for (const [name, { jwt, cookieSignature }] of Object.entries(secrets)) {
    const { key } = jwt ?? cookieSignature ?? {}
    if (key === undefined) continue
    const content = [jwt?.claims, cookieSignature?.text]
    problems.push(problemIn(`the token ${name}`, (map) => mapLeaves(content, 'json', map), false))
    if (!Object.hasOwn(secrets, key) || isComputed(key))
      problems.push(`signs ${name} with ${key}, but does not list such a key in "secrets".`)
  }
  return problems.find((problem) => problem !== undefined)
}

/** Reads one file, or all JSON files in a folder and its subfolders. */
export function readJourneys(location: string, tables: TableReader = new TableReader()): JourneyFile[] {
  const read = (name: string, path: string): JourneyFile => ({
    name,
    path,
    journey: parseJourney(readLimitedFile(path, LIMITS.fileBytes), path, tables),
  })
  if (existsSync(location) && !statSync(location).isDirectory()) return [read(basename(location), location)]
  const entries = existsSync(location) ? readdirSync(location, { recursive: true, encoding: 'utf8' }) : []
  const names = entries.filter((name) => name.endsWith('.json')).map((name) => name.replaceAll('\\', '/'))
  if (names.length === 0)
    throw new UsageError('no-such-file', `There are no journeys in ${location}. Run petrel record -- npm test.`)
  if (names.length > LIMITS.files) throw new UsageError('too-large', `${location} has over ${LIMITS.files} journeys.`)
  return names.sort().map((name) => read(name, join(location, name)))
}
