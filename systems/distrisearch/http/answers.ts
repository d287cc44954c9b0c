import type { FileAnswer } from '../../../nodes/distrisearch/messages/requests.ts'
import type { HttpAnswer } from '../../../runtime/http/routes.ts'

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
