import type { Body } from './messages.ts'
import { isRecord } from '../../sim/machine/records.ts'

export interface FieldType {
  readonly description: string
  readonly accepts: (value: unknown) => boolean
}

/** The fields of a response, apart from `type`, `msg_id` and `in_reply_to`. All are required, and no other is allowed. */
export type ResponseFields = Readonly<Record<string, FieldType>>

export const ANY: FieldType = { description: 'any value', accepts: () => true }
export const INTEGER: FieldType = { description: 'an integer below 2^53', accepts: Number.isSafeInteger }

/** Maelstrom accepts null for an empty array, which is how Go encodes a nil slice. */
export function arrayOf(item: FieldType): FieldType {
  return {
    description: item === ANY ? 'an array' : `an array of ${item.description}`,
    accepts: (value) => value === null || (Array.isArray(value) && value.every(item.accepts)),
  }
}

export function objectOf(item: FieldType): FieldType {
  return {
    description: `an object in which each value is ${item.description}`,
    accepts: (value) => isRecord(value) && Object.values(value).every(item.accepts),
  }
}

/** Says why Maelstrom would reject a response, or returns undefined. */
export function schemaError(requestType: string, body: Body, fields: ResponseFields): string | undefined {
  if (body.type !== `${requestType}_ok`) return `its type must be "${requestType}_ok" or "error"`
  for (const name of Object.keys(fields)) {
    if (body[name] === undefined) return `the field "${name}" is missing`
    if (!fields[name]!.accepts(body[name])) return `the field "${name}" must be ${fields[name]!.description}`
  }
  for (const name of Object.keys(body))
    if (name !== 'type' && name !== 'msg_id' && name !== 'in_reply_to' && !Object.hasOwn(fields, name))
      return `Maelstrom does not allow the field "${name}" in ${body.type}`
  // Integers above 2^53 are represented as objects.
  const { msg_id: id = 0 } = body
  return Number.isInteger(id) || isRecord(id) ? undefined : 'the field "msg_id" must be an integer'
}

/** Like `schemaError`, for `init` and `topology`, which must succeed. Maelstrom allows any fields in `init_ok`. */
export function setUpError(requestType: string, body: Readonly<Record<string, unknown>>): string | undefined {
  if (body['type'] !== `${requestType}_ok`) return `its type must be "${requestType}_ok"`
  return requestType === 'init' ? undefined : schemaError(requestType, body as Body, {})
}
