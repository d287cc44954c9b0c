import { EXPIRED, LOST } from '../gateway/messages.ts'

/** When the bundled client starts a new session. The scenarios give their clients the same rules. */

export const MAX_SESSIONS_PER_UPLOAD = 20

/** A session that a restarted client resumed may have ended for any reason meanwhile. Others fail for a cause that would recur. */
export function isWorthRetrying(reason: string, isResumed: boolean): boolean {
  return isResumed || reason === LOST || reason.startsWith(EXPIRED)
}
