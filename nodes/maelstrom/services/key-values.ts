import { samePlain } from '../../../checks/plain.ts'
import type { PlainData } from '../../../sim/machine/machine.ts'
import { KEY_DOES_NOT_EXIST, PRECONDITION_FAILED, type Body } from '../messages.ts'
import type { Answer } from './service.ts'

/** The result of an operation on one key: the response, and the new value if it wrote one. */
export interface KeyOutcome {
  readonly answer: Answer
  readonly written?: { readonly value: PlainData }
}

/** Keys may be of any type. */
export function keyOf({ key = null }: Body): string {
  return JSON.stringify(key)
}

/** Evaluates a read, write or cas. `found` is the key's current value, or undefined if it does not exist. */
export function onKey(request: Body, found: { readonly value: PlainData } | undefined): KeyOutcome | undefined {
  const { type, value = null, from = null, to = null } = request
  if (type === 'read') return { answer: found === undefined ? missing() : { type: 'read_ok', value: found.value } }
  if (type === 'write') return { answer: { type: 'write_ok' }, written: { value } }
  if (type !== 'cas') return undefined
  if (found === undefined && request['create_if_not_exists'] !== true) return { answer: missing() }
  if (found === undefined || samePlain(found.value, from)) return { answer: { type: 'cas_ok' }, written: { value: to } }
  const text = `current value ${JSON.stringify(found.value)} is not ${JSON.stringify(from)}`
  return { answer: { type: 'error', code: PRECONDITION_FAILED, text } }
}

function missing(): Answer {
  return { type: 'error', code: KEY_DOES_NOT_EXIST, text: 'key does not exist' }
}
