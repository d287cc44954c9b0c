/** What the manual promises about the statuses of a bundled system's HTTP API. */
import type { Breach } from './exits.ts'
import type { Answer } from './http.ts'

const STATUSES_HOLD = 'each status has its documented meaning'
/** An I/O error, and a full disk. */
const DISK_STATUSES: ReadonlySet<number> = new Set([500, 507])

export interface Circumstances {
  /** The request and its answer, in words. */
  readonly exchange: string
  readonly documented: readonly number[]
  readonly hasHadDiskFault: boolean
}

/** The properties of the history judge whether a status is right about the effect of its request. */
export function judgeStatus(
  { status, headers }: Answer,
  { exchange, documented, hasHadDiskFault }: Circumstances,
): Breach | undefined {
  const breach = (shape: string, why: string): Breach => ({
    property: STATUSES_HOLD,
    shape,
    summary: `${exchange}, ${why}`,
  })
  if (!documented.includes(status)) return breach(`status ${status}`, 'a status that the manual does not give for it')
  if (DISK_STATUSES.has(status) && !hasHadDiskFault)
    return breach(`status ${status}`, 'although its disk has not failed')
  if (status === 503 && headers['retry-after'] === undefined) return breach('no Retry-After', 'without Retry-After')
  return undefined
}
