import { dateOf } from '../../../nodes/tables/cells.ts'

/** A file's number and date formats: `12,5` has a decimal comma, and 31/01/2024 has the day first. */
export interface Spelling {
  readonly number?: 'comma' | 'point' | undefined
  readonly time?: 'day-first' | 'month-first' | undefined
}

/** A cell's normalized value in each format in which it is valid. */
export type Readings = ReadonlyMap<string, string>

/** Longer cells cannot be numbers or times. The limit also bounds the cost of the regular expressions. */
const MAX_CHARACTERS = 48
/** Spaces and apostrophes are unambiguous thousands separators. */
const BLANK_GROUPS = /(?<=\d)[\s'’](?=\d{3}(?!\d))/g
/** Larger exponents stay unread: a spreadsheet writes long ids that way, and drops their last digits. */
const SCIENTIFIC = /^[+-]?\d(?:[.,]\d+)?e(?:-\d{1,2}|\+?0{0,2}[0-8])$/i

const POINT = /^[+-]?(?:\d*|[1-9]\d{0,2}(?:,\d{3})+)(?:\.\d*)?$/
const COMMA = /^[+-]?(?:\d*|[1-9]\d{0,2}(?:\.\d{3})+)(?:,\d*)?$/

/** `1,234` is 1234 with a decimal point, and 1.234 with a decimal comma. */
export function numberReadings(cell: string): Readings {
  const readings = new Map<string, string>()
  if (cell.length > MAX_CHARACTERS) return readings
  const text = cell
    .replaceAll(/[＋-９]/g, (wide) => wide.normalize('NFKC'))
    .replaceAll(BLANK_GROUPS, '')
    .replace('−', '-')
  if (SCIENTIFIC.test(text)) {
    const value = floatText(text.replace(',', '.'))
    if (!text.includes(',')) readings.set('point', value)
    if (!text.includes('.')) readings.set('comma', value)
  }
  if (POINT.test(text)) readings.set('point', text.replaceAll(',', ''))
  if (COMMA.test(text)) readings.set('comma', text.replaceAll('.', '').replace(',', '.'))
  return readings
}

let floatFormat: Intl.NumberFormat | undefined

function floatText(text: string): string {
  return (floatFormat ??= new Intl.NumberFormat('en', { useGrouping: false, maximumFractionDigits: 8 })).format(
    Number(text),
  )
}

const DATE_AND_CLOCK =
  /^(.+?)(?:(?:,?\s+|T)(\d{1,2}):(\d\d)(?::(\d\d(?:\.\d+)?))?(?:\s*([ap])\.?m\.?)?(?:\s?(?:Z|UTC|GMT|[A-Z]{2,3}T))?(?:\s?[+-]\d\d?(?::?\d\d)?)?)?$/i
const YEAR_FIRST = /^(\d{4})([./-])(\d{1,2})\2(\d{1,2})$/
const YEAR_LAST = /^(\d{1,2})([./-])(\d{1,2})\2(\d{4}|\d\d)$/
const DAY_THEN_NAME = /^(\d{1,2})[\s-]([a-z]{3,9})\.?,?[\s-](\d{4}|\d\d)$/i
const NAME_THEN_DAY = /^([a-z]{3,9})\.?\s(\d{1,2}),?\s(\d{4})$/i
const MONTHS = 'january february march april may june july august september october november december'.split(' ')

/** 01/02/2024 is 2024-02-01 with the day first, and 2024-01-02 with the month first. */
export function timeReadings(cell: string): Readings {
  const match = cell.length > MAX_CHARACTERS ? null : DATE_AND_CLOCK.exec(cell)
  if (match === null) return new Map()
  const [, date = '', hour, minute = '', second = '00', half] = match
  const clock = hour === undefined ? '' : ` ${hourOfDay(hour, half)}:${minute}:${second}`
  const dates = Object.entries(dateReadings(date))
  return new Map(dates.flatMap(([spelling, day]) => (day === undefined ? [] : [[spelling, day + clock]])))
}

interface DateReadings {
  readonly 'day-first'?: string | undefined
  readonly 'month-first'?: string | undefined
}

function dateReadings(text: string): DateReadings {
  const [, year, , monthOfYear = '', dayOfMonth = ''] = YEAR_FIRST.exec(text) ?? []
  if (year !== undefined) return unambiguous(year, monthOfYear, dayOfMonth)
  const [, one, sign, other = '', lastYear = ''] = YEAR_LAST.exec(text) ?? []
  if (one !== undefined) {
    // 24-01-05 could also start with the year.
    if (sign === '-' && lastYear.length === 2) return {}
    const dayFirst = iso(lastYear, other, one)
    // Dates with dots are never month-first.
    return { 'day-first': dayFirst, 'month-first': sign === '.' ? undefined : iso(lastYear, one, other) }
  }
  const [, day, name = '', yearOfName = ''] = DAY_THEN_NAME.exec(text) ?? []
  if (day !== undefined) return unambiguous(yearOfName, numberOfMonth(name), day)
  const [, firstName, dayOfName = '', yearAtEnd = ''] = NAME_THEN_DAY.exec(text) ?? []
  return firstName === undefined ? {} : unambiguous(yearAtEnd, numberOfMonth(firstName), dayOfName)
}

function unambiguous(year: string, month: string, day: string): DateReadings {
  const date = iso(year, month, day)
  return { 'day-first': date, 'month-first': date }
}

/** Formats an ISO date. Undefined if the date does not exist. */
function iso(year: string, month: string, day: string): string | undefined {
  // Two-digit years are 1930 to 2029, as in spreadsheets.
  const century = year.length > 2 ? '' : year < '30' ? '20' : '19'
  return dateOf(`${century}${year}-${month.padStart(2, '0')}-${day.padStart(2, '0')}`)
}

function numberOfMonth(name: string): string {
  return String(MONTHS.findIndex((month) => month.startsWith(name.toLowerCase())) + 1)
}

/** Converts an hour with optional am/pm to 00–23. */
function hourOfDay(hour: string, half: string | undefined): string {
  const hours = half === undefined ? Number(hour) : (Number(hour) % 12) + (half.toLowerCase() === 'p' ? 12 : 0)
  return String(hours).padStart(2, '0')
}
