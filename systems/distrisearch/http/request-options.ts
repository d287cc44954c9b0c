import { CONSISTENCY_LEVELS, type Consistency } from '../../../nodes/distrisearch/messages/requests.ts'
import type { HttpExchange } from '../../../runtime/http/routes.ts'
import type { Precondition, WriteOptions } from '../files/file-store.ts'

export const BAD_CONSISTENCY = '"consistency" must be strong, quorum or eventual'

/** Parses the requested consistency level. Undefined if it is not in `CONSISTENCY_LEVELS`. */
export function consistencyOf(level: string | undefined): Consistency | undefined {
  return CONSISTENCY_LEVELS.find((one) => one === (level || 'quorum').toLowerCase())
}

const CONDITION_FAILS = 'the file does not meet the If-Match or If-None-Match condition'
export const NAME_IS_TAKEN = 'a different file with this name exists; add overwrite=true to replace it'

/**
 * The consistency level and the preconditions of a write, or an error message. An upload replaces different content only
 * with `overwrite=true` or `If-Match`.
 */
export function writeOptionsOf({ query, request: { headers } }: HttpExchange): WriteOptions | string {
  const consistency = consistencyOf(query['consistency'])
  if (consistency === undefined) return BAD_CONSISTENCY
  const { overwrite = 'false' } = query
  if (overwrite !== 'true' && overwrite !== 'false') return '"overwrite" must be true or false'
  const [match, noneMatch] = [headers['if-match'], headers['if-none-match']?.replaceAll('W/', '')]
  const isConditional = match !== undefined || noneMatch !== undefined
  if (isConditional && consistency === 'eventual') return 'a conditional write needs quorum or strong consistency'
  const mayReplace = overwrite === 'true' || match !== undefined
  const precondition: Precondition = (currentHash, newHash) => {
    if (match !== undefined && !matches(match, currentHash)) return CONDITION_FAILS
    if (noneMatch !== undefined && matches(noneMatch, currentHash)) return CONDITION_FAILS
    const replaces = currentHash !== undefined && newHash !== undefined && newHash !== currentHash
    return replaces && !mayReplace ? NAME_IS_TAKEN : undefined
  }
  return { consistency, precondition }
}

function matches(tags: string, hash: string | undefined): boolean {
  return hash !== undefined && tags.split(',').some((tag) => ['*', `"${hash}"`].includes(tag.trim()))
}
