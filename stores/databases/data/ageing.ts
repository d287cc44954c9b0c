/** Lets time pass on a copy. The clock of a real server cannot be set, so the times in its rows move back instead. */
import type { ChangeTracker } from '../../contract/service-provider.ts'

export interface Ageing {
  /** Times from `fromMs` to `untilMs` are those that a trial may have written for a lease. Others stay as they are. */
  readonly fromMs: number
  readonly untilMs: number
  readonly byMs: number
}

export interface CopyTracker extends ChangeTracker {
  /** Moves back the times in the rows and keys that have changed. Returns false if that affects none of them. */
  age?(ageing: Ageing): Promise<boolean>
}

const DATE_TIME = /(\d{4}-\d\d-\d\d)([T ])(\d\d:\d\d:\d\d)(?=(?:\.\d+)?(Z|[+-]\d\d(?::\d\d)?)?)/g
/** A Unix time of this century, in seconds or milliseconds. */
const UNIX_TIME = /(?<![\w.-])[1-4]\d{9}(\d{3})?(?![\w-])/g

export function ageTime(ms: number, { fromMs, untilMs, byMs }: Ageing): number {
  return ms >= fromMs && ms <= untilMs ? ms - byMs : ms
}

/** Ages the times in the text of a row, and keeps their format. */
export function ageText(text: string, ageing: Ageing): string {
  const ageDateTime = (written: string, date: string, separator: string, time: string, zone?: string): string => {
    // A time without a zone is in UTC or in the zone of this host.
    const zones = zone === undefined ? ['Z', ''] : [zone.length === 3 ? `${zone}:00` : zone]
    const readings = zones.map((one) => Date.parse(`${date}T${time}${one}`))
    if (!readings.some((ms) => ageTime(ms, ageing) < ms)) return written
    const aged = new Date(Date.parse(`${date}T${time}Z`) - ageing.byMs)
    return aged.toISOString().slice(0, written.length).replace('T', separator)
  }
  const ageUnixTime = (written: string, milliseconds?: string): string => {
    const unitMs = milliseconds === undefined ? 1000 : 1
    return String(ageTime(Number(written) * unitMs, ageing) / unitMs)
  }
  return text.replaceAll(DATE_TIME, ageDateTime).replaceAll(UNIX_TIME, ageUnixTime)
}
