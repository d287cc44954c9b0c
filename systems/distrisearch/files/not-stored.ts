import type { FileAnswer } from '../../../nodes/distrisearch/messages/requests.ts'

/** The HTTP status of a write whose outcome is unknown. A 503 is kept for writes that had no effect. */
export const UNKNOWN_OUTCOME = 504

/** A write has failed. Carries an HTTP status. */
export class NotStored extends Error {
  readonly status: number

  constructor({
    status,
    message = 'the request was rejected',
  }: {
    readonly status: number
    readonly message?: string
  }) {
    super(message)
    this.status = status
  }
}

/** Whether a write was refused, without any effect, because a node is at its quota. */
export function isNoRoom(error: unknown): boolean {
  return error instanceof NotStored && error.status === 507
}

export function unknownOutcome(reason = 'no answer'): NotStored {
  const warning = 'the write may still take effect'
  return new NotStored({
    status: UNKNOWN_OUTCOME,
    message: reason.includes(warning) ? reason : `${reason}; ${warning}`,
  })
}

/** The error for a `STORE FILE` request that has failed. */
export function versionNotStored(answer: FileAnswer): NotStored {
  return answer.mayTakeEffect === true ? unknownOutcome(answer.message) : new NotStored(answer)
}
