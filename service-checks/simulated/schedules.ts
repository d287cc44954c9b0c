/**
 * A scheduler that keeps its cron expressions in a database has no timer for them, and may run a job only within a minute
 * of its time. The expressions only say when to stop and look: what a job does is observed like everything else.
 */
import { createRequire } from 'node:module'
import type * as CronParser from 'cron-parser'
import type { StoredRow } from '../../stores/contract/service-provider.ts'
import { unique } from '../search/data/lists.ts'
import { forEachLeaf } from '../search/data/values.ts'

export interface Schedules {
  readonly dueMs: readonly number[]
  /** The texts that are evidently schedules, but whose times are not known. */
  readonly unreadable: readonly string[]
}

const FIELDS = /^[\d*?H][\d*?H()/,-]*(?:\s+[\w*?()/,#-]+){4,6}$/
const ALIAS =
  /^@(?:yearly|annually|monthly|weekly|daily|midnight|hourly|minutely|secondly|weekdays|weekends|every .+)$/i
/** Notations that cron-parser does not have: iCalendar, EventBridge, and a zone before the fields. */
const OTHER_NOTATION = /^(?:RRULE:)?FREQ=[A-Z]+LY\b|^(?:cron|rate)\([\d*].*\)$|^(?:CRON_)?TZ=\S+ .*\*/
/** `H` stands for a value that each scheduler picks in its own way. */
const HASHED = /\bH\b/
/** Only spares the parser most other texts. It decides what is a zone. */
const POSSIBLE_ZONE = /^[a-z][\w/+:-]{1,40}$/i

/** The next time after `nowMs` of each cron expression in these rows, in each time zone that its row names. */
export function schedulesIn(rows: readonly StoredRow[], nowMs: number): Schedules {
  const known = new Map<string, number | undefined>()
  const nextRun = (expression: string, zone: string): number | undefined => {
    const key = JSON.stringify([expression, zone])
    if (!known.has(key)) known.set(key, nextRunOf(expression, zone, nowMs))
    return known.get(key)
  }
  const [dueMs, unreadable]: [number[], string[]] = [[], []]
  for (const row of rows) {
    const texts: string[] = []
    forEachLeaf(row, '', (leaf) => typeof leaf === 'string' && texts.push(leaf.trim()))
    for (const expression of texts.filter((text) => [FIELDS, ALIAS, OTHER_NOTATION].some((form) => form.test(text)))) {
      if (nextRun(expression, 'UTC') === undefined) {
        // Without a wildcard, it may be a phone number or an address.
        if (!FIELDS.test(expression) || /\s[*?](?:\s|$)/.test(expression)) unreadable.push(expression)
        continue
      }
      const zones = texts.filter((text) => POSSIBLE_ZONE.test(text) && nextRun(expression, text) !== undefined)
      // A word such as `Japan` or `cat` may be a zone only by chance.
      const isCertain = zones.some((zone) => zone.includes('/'))
      for (const zone of isCertain ? zones : [...zones, 'UTC']) dueMs.push(nextRun(expression, zone)!)
    }
  }
  return { dueMs: unique(dueMs), unreadable: unique(unreadable) }
}

function nextRunOf(expression: string, zone: string, nowMs: number): number | undefined {
  // The parser takes these three for the zone of the host.
  if (HASHED.test(expression) || /^(?:local|system|default)$/i.test(zone)) return undefined
  const { CronExpressionParser } = createRequire(import.meta.url)('cron-parser') as typeof CronParser
  try {
    // Without a seed, the parser would draw one of the run's random numbers.
    return CronExpressionParser.parse(expression, { tz: zone, currentDate: nowMs, hashSeed: 'unused' }).next().getTime()
  } catch {
    return undefined
  }
}
