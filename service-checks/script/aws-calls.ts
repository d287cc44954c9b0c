import { type AwsAction, awsActionOf, isAwsRead, type RequestHead } from '../../sim/protocols/aws.ts'
import type { HttpMessage } from '../../sim/protocols/http.ts'

/** A request that may have changed a queue or a bucket. */
export interface AwsCall extends RequestHead {
  readonly action: AwsAction
  readonly body: Uint8Array
  /** The service that received it, and its port. */
  readonly to: string
  readonly port: number
  /** The time of its arrival on the service's wall clock, which includes skipped time. */
  readonly wallMs: number
  /** Sorts calls by when they took effect: by their response, or else by their arrival. */
  order: number
  /** Missing while the server has not answered, or if the connection broke before it could. */
  response?: { readonly status: number; readonly body: Uint8Array }
}

/** Follows the HTTP messages of one connection, and adds its calls to a list. */
export function awsCallReader(
  calls: AwsCall[],
  to: string,
  port: number,
  nextOrder: () => number,
  wallMs: () => number,
): (message: HttpMessage) => void {
  const counts = { request: 0, response: 0, websocket: 0 }
  const unanswered = new Map<number, AwsCall>()
  /** A server can refuse a request before it is complete. */
  let early: AwsCall['response']
  return (message) => {
    const index = counts[message.type]++
    if (message.type === 'response') {
      const response = { status: message.status, body: message.body }
      if (index >= counts.request) early = response
      else if (unanswered.has(index)) Object.assign(unanswered.get(index)!, { response, order: nextOrder() })
      unanswered.delete(index)
    }
    if (message.type !== 'request') return
    const action = awsActionOf(message)
    if (action === undefined || isAwsRead(action)) return
    const { method, path, headers, body } = message
    const call: AwsCall = { action, method, path, headers, body, to, port, wallMs: wallMs(), order: nextOrder() }
    if (index < counts.response) call.response = early!
    else unanswered.set(index, call)
    calls.push(call)
  }
}
