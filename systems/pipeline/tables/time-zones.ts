import { timeOf } from '../../../nodes/tables/cells.ts'
import { TableFault } from './fault.ts'
import { AS_WRITTEN, formatIn } from './local-zone.ts'

/** The zone that a time is written in. */
interface Zone {
  /** Equal for two spellings of one zone, such as `Z` and `+00:00`. */
  readonly key: string | number
  /** Undefined for an abbreviation such as `CST`, which stands for several offsets. */
  readonly offsetMinutes: number | undefined
}

const NO_ZONE: Zone = { key: '', offsetMinutes: undefined }
const ZONE = /:\d\d(?:\.\d*)?(?:\s*[ap]\.?m\.?)?\s?(Z|UTC|[A-Z]{2,3}T)?\s?(?:([+-])(\d\d?)(?::?(\d\d))?)?$/i
const UTC_NAMES = new Set(['Z', 'UTC', 'GMT'])
/** The length of `2024-02-29 23:00:00`. */
const TIME_LENGTH = 19
const SECONDS_COLON = 16

/**
 * The queries count by local day and hour. Times that all name one zone, or none, are taken as local. If zones differ,
 * only the user knows which is the local one.
 */
export class TimeZones {
  private readonly isAsWritten: boolean
  private readonly localFormat: Intl.DateTimeFormat | undefined
  private first: { readonly zone: Zone; readonly cell: string; readonly path: string } | undefined

  /** @param localZone an IANA name or {@link AS_WRITTEN} */
  constructor(localZone: string | undefined) {
    this.isAsWritten = localZone === AS_WRITTEN
    this.localFormat = localZone === undefined || this.isAsWritten ? undefined : formatIn(localZone)
  }

  /**
   * Returns a time in the local zone.
   *
   * @param written the cell as the file has it
   * @param normalized its value with an ISO date
   * @throws TableFault if the local time is ambiguous
   */
  toLocal(written: string, normalized: string, path: string, line: number): string {
    const zone = this.isAsWritten ? undefined : zoneOf(written)
    if (zone === undefined) return normalized
    if (this.localFormat !== undefined) return convert(written, normalized, zone, this.localFormat, line)
    if (zone.key === this.first?.zone.key || timeOf(normalized) === undefined) return normalized
    if (this.first === undefined) {
      this.first = { zone, cell: written, path }
      return normalized
    }
    throw new TableFault(
      line,
      `“${written}” is not in the time zone of “${this.first.cell}” in ${this.first.path}, so local times are ambiguous: ` +
        `pass --time-zone with the local zone, such as America/Toronto, or --time-zone ${AS_WRITTEN} if each time is already local`,
    )
  }
}

/** Undefined if the cell has no time of day. */
function zoneOf(cell: string): Zone | undefined {
  if (isPlainTime(cell)) return NO_ZONE
  const match = ZONE.exec(cell)
  if (match === null) return undefined
  const [, name = '', sign, hours, minutes = '0'] = match
  if (sign !== undefined) {
    const offsetMinutes = (sign === '-' ? -1 : 1) * (60 * Number(hours) + Number(minutes))
    return { key: offsetMinutes, offsetMinutes }
  }
  const key = name.toUpperCase()
  return UTC_NAMES.has(key) ? { key: 0, offsetMinutes: 0 } : { key, offsetMinutes: undefined }
}

/** Most cells have this form, and need no regular expression. */
function isPlainTime(cell: string): boolean {
  return cell.length === TIME_LENGTH && cell[SECONDS_COLON] === ':' && cell[SECONDS_COLON - 3] === ':'
}

function convert(written: string, normalized: string, zone: Zone, format: Intl.DateTimeFormat, line: number): string {
  const time = timeOf(normalized)
  if (time === undefined || zone.key === NO_ZONE.key) return normalized
  if (zone.offsetMinutes === undefined)
    throw new TableFault(
      line,
      `“${written}” cannot be converted, because ${zone.key} does not give an offset: write the offset, or pass --time-zone ${AS_WRITTEN}`,
    )
  const fraction = time.slice(TIME_LENGTH)
  const clockMs = Date.parse(`${time.slice(0, TIME_LENGTH).replace(' ', 'T')}Z`)
  const parts = format.formatToParts(clockMs - 60_000 * zone.offsetMinutes)
  const { year, month, day, hour, minute, second } = Object.fromEntries(parts.map(({ type, value }) => [type, value]))
  return `${year}-${month}-${day} ${hour}:${minute}:${second}${fraction}`
}
