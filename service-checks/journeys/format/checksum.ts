/** Tells a journey file that is as it was recorded from one that has been edited. */
import { hash } from 'node:crypto'
import type { StoredJourney } from './shared-tables.ts'
import { isRecord } from '../../../sim/machine/records.ts'

const CHECKSUM_LENGTH = 12

export function withChecksum(journey: StoredJourney): StoredJourney {
  const { version, recording, ...rest } = journey
  return { version, recording, checksum: checksumOf(journey), ...rest }
}

/** A file without a checksum may have been edited. */
export function isAsRecorded(journey: StoredJourney): boolean {
  return journey.checksum === checksumOf(journey)
}

/** A formatter is no edit, so this does not depend on white space or on the order of fields. */
function checksumOf(journey: StoredJourney): string {
  const text = JSON.stringify({ ...journey, checksum: undefined }, (_key, value: unknown) =>
    isRecord(value) ? Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1))) : value,
  )
  return hash('sha256', text).slice(0, CHECKSUM_LENGTH)
}
