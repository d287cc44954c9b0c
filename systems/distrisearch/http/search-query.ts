import type { Search } from '../../../nodes/distrisearch/messages/requests.ts'
import { MOST_HITS } from '../../../nodes/distrisearch/messages/schemas.ts'
import { consistencyOf, BAD_CONSISTENCY } from './request-options.ts'
import { withOrdinaryLetters } from '../extraction/extracted-text.ts'

const DEFAULT_LIMIT = 20
const MAX_QUERY_LENGTH = 1_000
const DAY_MS = 86_400_000

type Query = Readonly<Record<string, string>>

/** The valid query parameters of a search. */
export const PARAMETERS: ReadonlySet<string> = new Set([
  'q',
  'type',
  'folder',
  'minimumBytes',
  'maximumBytes',
  'modifiedFrom',
  'modifiedUntil',
  'limit',
  'thorough',
  'consistency',
])

/** Parses query parameters into a search, or returns an error message. Empty parameters are ignored. */
export function searchOf(query: Query): Search | string {
  const given = Object.fromEntries(Object.entries(query).filter(([name, value]) => name === 'q' || value !== ''))
  const unknown = Object.keys(given).find((name) => !PARAMETERS.has(name))
  if (unknown !== undefined)
    return `unknown parameter ${unknown.slice(0, 64)}; valid parameters are ${[...PARAMETERS].join(', ')}`
  const { q = '', type, folder, thorough = 'true' } = given
  if (q.length > MAX_QUERY_LENGTH) return `"q" may have at most ${MAX_QUERY_LENGTH} characters`
  if (thorough !== 'true' && thorough !== 'false') return '"thorough" must be true or false'
  const consistency = consistencyOf(given['consistency'] ?? (thorough === 'true' ? 'quorum' : 'eventual'))
  if (consistency === undefined) return BAD_CONSISTENCY
  const limit = wholeNumber(given, 'limit') ?? DEFAULT_LIMIT
  if (typeof limit === 'string') return limit
  if (limit < 1 || limit > MOST_HITS) return `"limit" must be from 1 to ${MOST_HITS}`
  const bounds = boundsOf(given)
  if (typeof bounds === 'string') return bounds
  return {
    type: 'SEARCH',
    words: withOrdinaryLetters(q).slice(0, MAX_QUERY_LENGTH),
    limit,
    isThorough: consistency !== 'eventual',
    ...(consistency === 'strong' && { needsAllReplicas: true }),
    ...(type === undefined ? {} : { types: type.split(',').map((one) => one.trim().replace(/^\./, '').toLowerCase()) }),
    ...(folder === undefined ? {} : folderFilter(folder)),
    ...bounds,
  }
}

/** Accepts a folder as people write it, such as `/birds/`, and as the page shows it, such as `n1 / birds`. */
function folderFilter(written: string): Pick<Search, 'folder' | 'folderAlias'> {
  const names = written.split('/').map((name) => name.trim())
  const path = names.filter((name) => name !== '' && name !== '.').join('/')
  const [folder, folderAlias] = [path.normalize('NFC'), path.normalize('NFD')]
  return folder === folderAlias ? { folder: path } : { folder, folderAlias }
}

type Bounds = Pick<Search, 'minimumBytes' | 'maximumBytes' | 'modifiedFromMs' | 'modifiedUntilMs'>

function boundsOf(query: Query): Bounds | string {
  const bounds: Record<string, number> = {}
  for (const name of ['minimumBytes', 'maximumBytes']) {
    const bytes = wholeNumber(query, name)
    if (typeof bytes === 'string') return bytes
    if (bytes !== undefined) bounds[name] = bytes
  }
  for (const name of ['modifiedFrom', 'modifiedUntil']) {
    const text = query[name]
    if (text === undefined) continue
    const time = timeOf(text, name === 'modifiedUntil')
    if (time === undefined)
      return `"${name}" must be an ISO 8601 date or time, such as 2026-05-01 or 2026-05-01T12:00:00Z`
    bounds[`${name}Ms`] = time
  }
  return bounds
}

function wholeNumber(query: Query, name: string): number | string | undefined {
  const text = query[name]
  if (text === undefined) return undefined
  const number = Number(text)
  return /^\d+$/.test(text) && Number.isSafeInteger(number) ? number : `"${name}" must be a whole number`
}

/** Parses ISO 8601, in UTC by default. A date without a time means the start of the day, or its end with `isEnd`. */
function timeOf(text: string, isEnd: boolean): number | undefined {
  if (!/^\d{4}-\d\d-\d\d(?:T\d\d:\d\d(?::\d\d(?:\.\d+)?)?(?:Z|[+-]\d\d:\d\d)?)?$/.test(text)) return undefined
  const isDay = !text.includes('T')
  const time = Date.parse(isDay || /(?:Z|[+-]\d\d:\d\d)$/.test(text) ? text : `${text}Z`)
  if (Number.isNaN(time) || !isInCalendar(text.slice(0, 'YYYY-MM-DD'.length))) return undefined
  return isDay && isEnd ? time + DAY_MS - 1 : time
}

/** `Date` reads 31 February as a day in March. */
function isInCalendar(day: string): boolean {
  return new Date(day).toISOString().startsWith(day)
}
