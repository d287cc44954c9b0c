/** Recognises the values that differ from one correct run to the next. */

/** Counters are moved to these ranges, in which `GENERATED_ID` finds their values. */
export const ID_RANGES = { firstId: 710_000_000, spacing: 100_000, count: 800 }
export const GENERATED_ID = /[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}|\b[\da-f]{24}\b|(?<![\d.])0*7[1-8]\d{7}(?!\d)/gi

const TIME =
  /(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:\.\d+)?(?:Z|[+-]\d\d(?::?\d\d)?)?|(?<![\d.])(\d{10})(?:\d{3}){0,2}(?:\.\d+)?(?!\d)/g
const DAY_MS = 86_400_000
/** A number counts as a timestamp only if it is within this many days of the present. */
const MAX_NUMERIC_DAYS = 800

/** Rounds timestamps to whole days, so that a subscription extended twice still differs from one extended once. */
export function withoutTimes(text: string, startMs: number): string {
  return text.replaceAll(TIME, (whole, date?: string, time?: string, seconds?: string) => {
    const ms = seconds === undefined ? Date.parse(`${date}T${time}Z`) : 1000 * Number(seconds)
    // Trials begin up to a few hours after the start, and never before it.
    const days = Math.floor((ms - startMs) / DAY_MS + 0.1)
    if (Number.isNaN(days) || (seconds !== undefined && Math.abs(days) > MAX_NUMERIC_DAYS)) return whole
    return days === 0 ? '<time>' : `<time ${days > 0 ? '+' : ''}${days}d>`
  })
}

export function parsedIfJson(text: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return text
  }
}

export type Leaf = string | number | boolean | null

/** Maps the leaves of a value, also inside strings of JSON. A leaf that becomes undefined is dropped. */
export function mapLeaves(given: unknown, path: string, map: (leaf: Leaf, path: string) => unknown): unknown {
  const value = typeof given === 'string' && /^[[{]/.test(given) ? parsedIfJson(given) : given
  if (typeof value !== 'object' || value === null) return map((value ?? null) as Leaf, path)
  // An object that is keyed by ids is a list.
  const isList = Array.isArray(value) || Object.keys(value).some((key) => key.search(GENERATED_ID) >= 0)
  const entries = Object.entries(value)
    .map(([key, item]) => [key, mapLeaves(item, isList ? path : `${path}.${key}`, map)] as const)
    .filter(([, item]) => item !== undefined)
  if (entries.length === 0 && map(null, path) === undefined) return undefined
  if (!isList) return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)))
  // Sort the items, because their order often depends on a random id or on timing.
  const sorted = entries.map(([, item]) => [JSON.stringify(item), item] as const).sort(([a], [b]) => (a < b ? -1 : 1))
  return sorted.map(([, item]) => item)
}

/** The leaves of a value as text, and the ids within them. */
export function valuesIn(value: unknown, found = new Set<string>()): Set<string> {
  const parsed = typeof value === 'string' && /^[[{]/.test(value) ? parsedIfJson(value) : value
  if (typeof parsed === 'object' && parsed !== null) for (const item of Object.values(parsed)) valuesIn(item, found)
  else for (const text of [String(parsed), ...(String(parsed).match(GENERATED_ID) ?? [])]) found.add(text)
  return found
}

/** A copy with only JSON values, which can be sent to another thread. */
export function toJson(value: unknown): unknown {
  const replace = (_key: string, item: unknown): unknown =>
    typeof item === 'bigint'
      ? String(item)
      : /Map|Set/.test(Object.prototype.toString.call(item))
        ? [...(item as Iterable<unknown>)]
        : item
  return JSON.parse(JSON.stringify(value, replace) ?? 'null')
}
