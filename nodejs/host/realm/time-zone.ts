import { running } from '../current.ts'
import { intercept } from '../intercept.ts'

// The engine has one time zone per process, which a worker thread cannot change. So local time is computed here.

const { Date: HostDate } = globalThis
const { parse, UTC } = HostDate
const { getTime, setTime } = HostDate.prototype
const { DateTimeFormat } = Intl
const DAY_MS = 86_400_000
const FIELDS = ['FullYear', 'Month', 'Date', 'Day', 'Hours', 'Minutes', 'Seconds', 'Milliseconds']
const formats = new Map<string, Intl.DateTimeFormat>()

function zoneName(timeMs: number, timeZoneName: 'long' | 'longOffset', locale: string): string {
  const { timeZone } = running!.region
  const key = `${timeZone} ${timeZoneName} ${locale}`
  let format = formats.get(key)
  if (format === undefined) formats.set(key, (format = new DateTimeFormat(locale, { timeZone, timeZoneName })))
  return format.formatToParts(timeMs).find(({ type }) => type === 'timeZoneName')!.value
}

function offsetMs(timeMs: number): number {
  if (running!.region.timeZone === 'UTC' || !(Math.abs(timeMs) <= 8.64e15)) return 0
  const [, sign, hours = 0, minutes = 0, seconds = 0] =
    /(\W)(\d+):(\d+)(?::(\d+))?/.exec(zoneName(timeMs, 'longOffset', 'en-US')) ?? []
  return (sign === '+' ? 1000 : -1000) * (Number(hours) * 3600 + Number(minutes) * 60 + Number(seconds))
}

/** A date whose UTC fields are the local fields of this one. */
function toLocal(date: unknown): Date {
  const timeMs = getTime.call(date)
  return new HostDate(timeMs + offsetMs(timeMs))
}

/** A local time that is skipped or repeated is read with the offset from before the transition. */
function fromLocal(localMs: number): number {
  const offsets = [offsetMs(localMs - DAY_MS), offsetMs(localMs + DAY_MS)]
  return localMs - (offsets.find((offset) => offsetMs(localMs - offset) === offset) ?? offsets[0]!)
}

const ISO_DATE = /^(?:\d{4}|[+-]\d{6})(?:-\d\d){0,2}$/
const HAS_ZONE = /^\D*\d.*(?<![a-z])(?:z|utc?|gmt|[ecmp][sd]t)(?![a-z])|:\d+(?:\.\d+)?\s*(?:[ap]m\s*)?[+-]\d/is

function parseLocal(text: string): number {
  const parsed = parse(text)
  const bare = text.replace(/\([^)]*\)?/g, ' ')
  if (Number.isNaN(parsed) || ISO_DATE.test(text) || HAS_ZONE.test(bare)) return parsed
  return fromLocal(parse(/\dT\d/i.test(bare) ? `${bare}Z` : `${bare} GMT`))
}

/** The arguments for `new Date`, with local time resolved in the running program's zone. */
export function dateArguments(parts: readonly unknown[]): readonly unknown[] {
  if (running === undefined) return parts
  if (parts.length > 1) return [fromLocal(Reflect.apply(UTC, undefined, parts) as number)]
  return typeof parts[0] === 'string' ? [parseLocal(parts[0])] : parts
}

function dateText(date: unknown): string {
  const [weekday, day, month, year] = toLocal(date).toUTCString().split(/,? /)
  return `${weekday} ${month} ${day} ${year}`
}

function timeText(date: unknown): string {
  const timeMs = getTime.call(date)
  const minutes = Math.trunc(offsetMs(timeMs) / 60_000)
  const digits = String(Math.abs(Math.trunc(minutes / 60) * 100 + (minutes % 60))).padStart(4, '0')
  const name = zoneName(timeMs, 'long', running!.region.locale)
  return `${toLocal(date).toUTCString().slice(-12)}${minutes < 0 ? '-' : '+'}${digits} (${name})`
}

/** Makes the dates of a realm use the time zone of the running program. */
export function useProgramTimeZone(dates: DateConstructor): void {
  const replace = (owner: object, name: string, own: (date: unknown, items: unknown[]) => unknown): void =>
    intercept(owner, name, (real, self, items) =>
      running === undefined ? Reflect.apply(real, self, items) : own(self, items),
    )
  const inUtc = (name: string, date: unknown, items: unknown[]): number =>
    Reflect.apply(Reflect.get(HostDate.prototype, name) as () => number, toLocal(date), items) as number
  const { prototype } = dates
  for (const field of FIELDS) {
    replace(prototype, `get${field}`, (date) => inUtc(`getUTC${field}`, date, []))
    replace(prototype, `set${field}`, (date, items) =>
      setTime.call(date, fromLocal(inUtc(`setUTC${field}`, date, items))),
    )
  }
  replace(prototype, 'getYear', (date) => toLocal(date).getUTCFullYear() - 1900)
  replace(prototype, 'setYear', (date, [year]) =>
    prototype.setFullYear.call(date, new HostDate(UTC(year as number, 0)).getUTCFullYear()),
  )
  replace(prototype, 'getTimezoneOffset', (date) => Math.trunc((getTime.call(date) - toLocal(date).getTime()) / 60_000))
  for (const [name, parts] of Object.entries({
    toDateString: [dateText],
    toTimeString: [timeText],
    toString: [dateText, timeText],
  }))
    replace(prototype, name, (date) =>
      Number.isNaN(getTime.call(date)) ? 'Invalid Date' : parts.map((part) => part(date)).join(' '),
    )
  replace(dates, 'parse', (_dates, [text]) => parseLocal(String(text)))
}
