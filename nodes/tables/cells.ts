/**
 * Parsers for table cells, which return undefined for invalid input. They accept only formats that are unambiguous in a
 * single cell. The file reader normalizes formats that depend on the whole file, such as decimal commas.
 */

/** Databases export a missing value as `NULL` or `\N`, and most other programs as an empty cell. */
const MISSING = /^(?:null|\\N)?$/i
/** Some programs export an id as a float, such as `29454.0`. A double holds 15 digits exactly. */
const WHOLE_NUMBER = /^([+-]?\d{1,15})(?:\.0*)?$/
const DECIMAL = /^([+-]?)(?=\.?\d)(\d{0,9})(?:\.(\d{0,3})0*)?$/
/** Programs that compute with floats export 79.515 as `79.51499999999999`. */
const FLOAT_NOISE = /^[+-]?\d{1,9}\.\d{3}(?:0{5}|9{5})\d{1,16}$/
const ANY_DECIMAL = /^[+-]?(?=\.?\d)\d{0,9}(?:\.\d{0,24})?$/
/** A date and time separated by a space or T. Seconds, their fraction and the zone are optional. */
const TIME = /^(\d{4}-\d\d-\d\d)[ T](\d\d):(\d\d)(?::(\d\d)(?:\.(\d{0,9}?)0{0,9})?)? ?(?:Z|[+-]\d\d(?::?\d\d)?)?$/
const DATE_LENGTH = 10
const BLANK = 0x20
const HYPHEN = 0x2d
const ZERO = 0x30
const COLON = 0x3a
/** The value of an amount's last digit in thousandths, by number of decimals. */
const THOUSANDTHS = [1_000, 100, 10, 1]
const DAYS_OF_MONTH = [31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31]

export function isMissing(cell: string): boolean {
  return cell.length < 5 && MISSING.test(cell)
}

/** Returns a cell's text, or '' if the value is missing. */
export function textOf(cell: string): string {
  return isMissing(cell) ? '' : cell
}

export function wholeNumberOf(cell: string): number | undefined {
  const end = cell.endsWith('.0') ? cell.length - 2 : cell.length
  const usual = end >= 1 && end <= 15 ? digitsIn(cell, 0, end) : -1
  if (usual >= 0) return usual
  const match = WHOLE_NUMBER.exec(cell)
  // Adding 0 turns -0 into 0.
  return match === null ? undefined : Number(match[1]) + 0
}

/** An amount as a whole number of thousandths, so that sums are exact: 79515 for `79.515`. */
export function thousandthsOf(cell: string): number | undefined {
  const point = cell.indexOf('.')
  const unit = THOUSANDTHS[cell.length - point - 1]
  if (point >= 1 && point <= 9 && unit !== undefined) {
    const whole = digitsIn(cell, 0, point)
    const fraction = digitsIn(cell, point + 1, cell.length)
    if (whole >= 0 && fraction >= 0) return whole * 1000 + fraction * unit
  }
  const match = DECIMAL.exec(cell)
  if (match === null) return FLOAT_NOISE.test(cell) ? Math.round(Number(cell) * 1000) + 0 : undefined
  const [, sign, whole, fraction = ''] = match
  const thousandths = Number(whole) * 1000 + Number(fraction.padEnd(3, '0'))
  return sign === '-' ? 0 - thousandths : thousandths
}

/** Returns null if the value is missing. */
export function decimalOf(cell: string): number | null | undefined {
  if (isMissing(cell)) return null
  return ANY_DECIMAL.test(cell) ? Number(cell) : undefined
}

/** Accepts a valid calendar date in the form `2024-02-29`. */
export function dateOf(cell: string): string | undefined {
  return cell.length === DATE_LENGTH && beginsWithDate(cell) ? cell : undefined
}

/** Returns the date of a date or timestamp, since some exports append midnight to dates. */
export function dateIn(cell: string): string | undefined {
  return dateOf(cell) ?? timeOf(cell)?.slice(0, DATE_LENGTH)
}

/** Returns the day before a date in the format of {@link dateOf}. */
export function dayBefore(date: string): string {
  const [year, month, day] = [digitsIn(date, 0, 4), digitsIn(date, 5, 7), digitsIn(date, 8, DATE_LENGTH)]
  if (day > 1) return dateText(year, month, day - 1)
  const lastDays = [31, 30, 29, 28].map((last) =>
    month > 1 ? dateText(year, month - 1, last) : dateText(year - 1, 12, last),
  )
  return lastDays.find((last) => dateOf(last) !== undefined)!
}

function dateText(year: number, month: number, day: number): string {
  return `${String(year).padStart(4, '0')}-${String(month).padStart(2, '0')}-${String(day).padStart(2, '0')}`
}

function beginsWithDate(text: string): boolean {
  if (text.charCodeAt(4) !== HYPHEN || text.charCodeAt(7) !== HYPHEN) return false
  const [year, month, day] = [digitsIn(text, 0, 4), digitsIn(text, 5, 7), digitsIn(text, 8, DATE_LENGTH)]
  const isLeapYear = (year % 4 === 0 && year % 100 !== 0) || year % 400 === 0
  const days = month === 2 && isLeapYear ? 29 : (DAYS_OF_MONTH[month - 1] ?? 0)
  return year >= 0 && day >= 1 && day <= days
}

/**
 * Normalizes a timestamp to the sortable form `2024-02-29 23:00:00`, with a fraction only if it is not zero. It is
 * treated as local time, so any zone is ignored.
 */
export function timeOf(cell: string): string | undefined {
  if (isUsualTime(cell)) return cell
  const match = TIME.exec(cell)
  if (match === null) return undefined
  const [, date = '', hour = '', minute = '', second = '00', fraction = ''] = match
  if (dateOf(date) === undefined || hour > '23' || minute > '59' || second > '59') return undefined
  return `${date} ${hour}:${minute}:${second}${fraction === '' ? '' : `.${fraction}`}`
}

function isUsualTime(cell: string): boolean {
  return (
    cell.length === 19 &&
    cell.charCodeAt(DATE_LENGTH) === BLANK &&
    cell.charCodeAt(13) === COLON &&
    cell.charCodeAt(16) === COLON &&
    isUpTo(23, digitsIn(cell, 11, 13)) &&
    isUpTo(59, digitsIn(cell, 14, 16)) &&
    isUpTo(59, digitsIn(cell, 17, 19)) &&
    beginsWithDate(cell)
  )
}

function isUpTo(most: number, value: number): boolean {
  return value >= 0 && value <= most
}

/**
 * Parses the digits in [from, to), or returns −1 if there is another character. This fast path for common formats is
 * several times faster than a regular expression.
 */
function digitsIn(text: string, from: number, to: number): number {
  let value = 0
  for (let place = from; place < to; place++) {
    const digit = text.charCodeAt(place) - ZERO
    if (!(digit >= 0 && digit <= 9)) return -1
    value = value * 10 + digit
  }
  return value
}

/** Formats an amount with one to three decimals, such as `75.0` or `79.515`. */
export function amountText(thousandths: number): string {
  const size = Math.abs(thousandths)
  const rest = size % 1000
  const fraction =
    rest % 100 === 0
      ? String(rest / 100)
      : String(1000 + rest)
          .slice(1)
          .replace(/0$/, '')
  return `${thousandths < 0 ? '-' : ''}${Math.floor(size / 1000)}.${fraction}`
}
