import type { Answer, Context } from './requests.ts'

/** All that a client learns from a read or a write. The HTTP API and the simulated clients both get exactly this. */
export interface KeyResponse {
  /** A 503 had no effect. After a 504, a write may still take effect. */
  readonly status: Answer['status'] | 504
  readonly body: {
    readonly error?: string | undefined
    /** One of the concurrent values. Every node picks the same one. */
    readonly value?: string | undefined
    readonly values?: readonly string[]
    readonly context?: Context | undefined
    readonly isComplete?: boolean | undefined
  }
}

export function keyResponse({ status, message, mayTakeEffect, values, context, isComplete }: Answer): KeyResponse {
  if (status !== 200) return { status: mayTakeEffect === true ? 504 : status, body: { error: message } }
  if (values === undefined) return { status, body: {} }
  const [value] = [...values].sort()
  return { status, body: { value, values, context, isComplete } }
}

/** The status and the JSON body with which an HTTP API gives any answer. */
export function httpAnswer(answer: Answer): { readonly status: KeyResponse['status']; readonly body: object } {
  const { status, events, items, next, members } = answer
  if (events !== undefined) return { status, body: events }
  if (members !== undefined) return { status, body: { members, held: answer.held } }
  if (answer.copies !== undefined) return { status, body: { position: answer.position, copies: answer.copies } }
  if (items !== undefined) return { status, body: { items, next: next ?? null } }
  return keyResponse(answer)
}
