/** Reads the data in the arguments and the result of a mock, without running any code of the application. */
import { types } from 'node:util'
import type { NamedValue } from '../protocol.ts'

/** This depth reaches the fields of an ORM's model within an options object. */
const MAX_DEPTH = 4
/** These limits bound the size of a message. The hub only looks for amounts, ids and keys. */
const MAX_VALUES = 200
const MAX_TEXT_LENGTH = 200

export function listValues(given: unknown): readonly NamedValue[] {
  const values: NamedValue[] = []
  const visit = (value: unknown, name: string, depth: number): void => {
    if (values.length >= MAX_VALUES) return
    if (typeof value === 'number' || typeof value === 'boolean') values.push({ name, value })
    else if (typeof value === 'string' || typeof value === 'bigint')
      values.push({ name, value: String(value).slice(0, MAX_TEXT_LENGTH) })
    else if (depth < MAX_DEPTH) for (const [field, item] of listFields(value)) visit(item, field, depth + 1)
  }
  visit(given, '', 0)
  return values
}

function listFields(value: unknown): readonly (readonly [string, unknown])[] {
  if (typeof value !== 'object' || value === null || types.isProxy(value) || ArrayBuffer.isView(value)) return []
  // An event emitter, such as the request itself, is context and not data for a provider.
  if ('emit' in value) return []
  const fields = Object.keys(value).slice(0, MAX_VALUES)
  return fields.map((field) => [field, Object.getOwnPropertyDescriptor(value, field)?.value])
}
