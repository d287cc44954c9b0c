/** Finds what encoding and a schema would do to a message. */
import { encodePlain } from '../encoding/encoding.ts'
import { decodeMessage } from '../encoding/wire.ts'
import type { PlainData, Tagged } from '../machine/machine.ts'
import type { Protocol } from '../machine/protocol.ts'

export interface ContentProblem {
  readonly rule: 'invalid' | 'stripped' | 'changed'
  /** The error, or the path of the field. */
  readonly detail: string
}

export interface DecodedCopy {
  /** The encoded size, or 0 if the message is not plain data. */
  readonly bytes: number
  readonly problem: ContentProblem | undefined
}

/** A caller that may already have the message's encoding passes `encode`. */
export function examineDecodedCopy(
  message: Tagged,
  protocol: Protocol,
  encode: () => Uint8Array = () => encodePlain(message as unknown as PlainData),
): DecodedCopy {
  try {
    const encoded = encode()
    const decoded = decodeMessage(encoded, (name) => protocol[name]?.schema)
    if (!decoded.ok) return { bytes: encoded.length, problem: { rule: 'invalid', detail: decoded.reason } }
    return { bytes: encoded.length, problem: findChange(message, decoded.message) }
  } catch (error) {
    // The message is not plain data, or its schema has thrown.
    return { bytes: 0, problem: { rule: 'invalid', detail: String(error) } }
  }
}

const CHANGED: ContentProblem = { rule: 'changed', detail: '' }
const STRIPPED: ContentProblem = { rule: 'stripped', detail: '' }

/** Finds a value that does not arrive as it was sent. A schema may add defaults for missing fields. */
function findChange(sent: unknown, received: unknown): ContentProblem | undefined {
  if (sent === undefined || Object.is(sent, received)) return undefined
  if (!isObject(sent) || !isObject(received) || classOf(sent) !== classOf(received)) return CHANGED
  if (ArrayBuffer.isView(sent)) return sent.byteLength === (received as Uint8Array).byteLength ? undefined : CHANGED
  if (sent instanceof Map || sent instanceof Set) return findChange([...sent], [...(received as Set<unknown>)])
  if (Array.isArray(sent) && sent.length !== (received as readonly unknown[]).length) return CHANGED
  for (const [field, value] of Object.entries(sent)) {
    const isStripped = value !== undefined && !(field in received)
    const change = isStripped ? STRIPPED : findChange(value, (received as Record<string, unknown>)[field])
    if (change !== undefined) return { ...change, detail: change.detail === '' ? field : `${field}.${change.detail}` }
  }
  return undefined
}

function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null
}

function classOf(value: object): unknown {
  return Object.getPrototypeOf(value) ?? Object.prototype
}
