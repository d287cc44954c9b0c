import { CONSISTENCY_LEVELS, type Consistency } from '../../../nodes/distrisearch/messages/requests.ts'
import type { HttpExchange } from '../../../runtime/http/routes.ts'
import type { WriteOptions } from '../files/file-store.ts'
import type { ReadLevel } from '../files/lookup.ts'

export const BAD_CONSISTENCY = '"consistency" must be strong, quorum or eventual'

/** Parses the requested consistency level. Undefined if it is not in `CONSISTENCY_LEVELS`. */
export function consistencyOf(level: string | undefined): Consistency | undefined {
  return CONSISTENCY_LEVELS.find((one) => one === (level || 'quorum').toLowerCase())
}

/** Like `consistencyOf`, but a read that names no level also succeeds without a quorum. */
export function readLevelOf(level: string | undefined): ReadLevel | undefined {
  return level ? consistencyOf(level) : 'available'
}

/** Marks the answer to a read that had no quorum, with the value `eventual`. */
export const CONSISTENCY_HEADER = 'petrel-consistency'

/** The consistency level and the RFC 9110 preconditions of a write, or an error message. */
export function writeOptionsOf({ query, request: { headers } }: HttpExchange): WriteOptions | string {
  const consistency = consistencyOf(query['consistency'])
  if (consistency === undefined) return BAD_CONSISTENCY
  const [match, noneMatch] = [headers['if-match'], headers['if-none-match']?.replaceAll('W/', '')]
  if (match === undefined && noneMatch === undefined) return { consistency }
  if (consistency === 'eventual') return 'a conditional write needs quorum or strong consistency'
  return {
    consistency,
    precondition: (hash) => (match === undefined || matches(match, hash)) && !matches(noneMatch ?? '', hash),
  }
}

function matches(tags: string, hash: string | undefined): boolean {
  return hash !== undefined && tags.split(',').some((tag) => ['*', `"${hash}"`].includes(tag.trim()))
}
