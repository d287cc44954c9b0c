import type { FileAnswer } from '../../../nodes/distrisearch/messages/requests.ts'
import type { HttpAnswer } from '../../../runtime/http/routes.ts'
import { Dropped } from '../../cluster/queue.ts'
import { Unavailable } from '../files/lookup.ts'
import { NotStored } from '../files/not-stored.ts'

const NO_STORE = { 'cache-control': 'no-store' }

export function found(body: unknown, status = 200): HttpAnswer {
  return { status, body, headers: NO_STORE }
}

export function refused(status: number, error: string): HttpAnswer {
  return { status, body: { error }, headers: NO_STORE }
}

export function refusal({ status, message = 'the request failed' }: FileAnswer): HttpAnswer {
  return refused(status, message)
}

/** The answer to a request that the cluster could not carry out. Any other error is thrown again. */
export function shownFailure(error: unknown): HttpAnswer {
  if (error instanceof NotStored) return refused(error.status, error.message)
  if (error instanceof Unavailable || error instanceof Dropped) return refused(503, error.message)
  throw error
}
