import type { PlainData } from '../../sim/machine/machine.ts'

/** The body of a Maelstrom message. Its other fields depend on its type. */
export interface Body {
  readonly type: string
  readonly msg_id?: number
  readonly in_reply_to?: number
  /** The original sender of a message that a node forwarded without changing its `src`. */
  readonly $src?: string
  readonly [field: string]: PlainData
}

/** The Maelstrom error codes that Petrel's own services return. */
export const KEY_DOES_NOT_EXIST = 20
export const PRECONDITION_FAILED = 22

/** Definite errors, which guarantee that the operation did not and will not take effect. */
const DEFINITE = new Map([
  [1, 'node not found'],
  [10, 'not supported'],
  [11, 'temporarily unavailable'],
  [12, 'malformed request'],
  [14, 'abort'],
  [KEY_DOES_NOT_EXIST, 'key does not exist'],
  [21, 'key already exists'],
  [PRECONDITION_FAILED, 'precondition failed'],
  [30, 'transaction conflict'],
])

/** A parsed `error` response. */
export interface Refusal {
  readonly code: number
  readonly isDefinite: boolean
  readonly reason: string
}

export function refusalIn(body: Body): Refusal | undefined {
  if (body.type !== 'error') return undefined
  // Maelstrom's Go library omits the code 0.
  const code = Number(body['code'] ?? 0)
  const { text } = body as { readonly text?: unknown }
  const words = DEFINITE.get(code) ?? `error ${code}`
  return { code, isDefinite: DEFINITE.has(code), reason: typeof text === 'string' ? `${words}: ${text}` : words }
}
