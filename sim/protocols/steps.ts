/**
 * Splits network traffic into steps: the requests and responses at which script tests inject faults. Replay tokens
 * store the `key` of a step, so changing how keys are derived breaks saved tokens.
 */

/**
 * What a request does, from the least to the most significant.
 * - `routine`: a handshake or keep-alive.
 * - `read`: changes nothing.
 * - `write`: changes something inside a transaction.
 * - `commit`: makes a change visible to others, as does a write outside a transaction.
 */
export const STEP_EFFECTS = ['routine', 'read', 'write', 'commit'] as const

/** A request, statement or command. */
export interface StepRequest {
  /** As it was sent, such as `POST /orders/17`. */
  readonly label: string
  /** The same for all parameter values, such as `POST /orders/:id`. */
  readonly key: string
  /** Shown in reports instead of `key`, if that is unreadable. */
  readonly name?: string | undefined
  readonly effect: (typeof STEP_EFFECTS)[number]
  /** The tables, collections or key patterns that it mentions. Undefined if they are not known. */
  readonly tables?: readonly string[] | undefined
  /** The lifetime of a lock or key that it sets. */
  readonly expiresMs?: number | undefined
  /**
   * - `begin`: starts an SQL transaction.
   * - `sql`: any other SQL statement.
   * - `blocking`: waits on the server until there is work, as the worker of a job queue does.
   * - `script`: runs a script on the server.
   * - `storage`: an action of SQS or S3.
   */
  readonly form?: 'begin' | 'sql' | 'blocking' | 'script' | 'storage' | undefined
  /** The step that earlier versions made of it, which saved tokens may name. */
  readonly former?: StepRequest | undefined
  /** Stands for `former` if only the key has changed. */
  readonly formerKey?: string | undefined
}

/** The response to a request. `status` is an HTTP status, or its equivalent. */
export interface StepResponse {
  readonly request: StepRequest
  readonly status?: number | undefined
}

/** Follows one connection, and is given every write of both ends. It must not throw on invalid input. */
export interface StepReader {
  /** Consumes bytes from the client and returns the new requests in them. */
  request(bytes: Uint8Array): readonly StepRequest[]
  /**
   * Returns the responses in these bytes, each with the object that `request` returned. For a message that the server
   * pushes, make up a request. Without this method, a response belongs to the latest request.
   */
  response?(bytes: Uint8Array): readonly StepResponse[]
}

const MAX_KEY_LENGTH = 100
/** Anything with a digit or an escape, an email address, or a long word with many capitals. */
const VALUE = /^(?!v\d{1,2}$).*[\d%@]|^(?=.{10})(?:[^A-Z]*[A-Z]){2}[A-Z].*[a-z]|^(?=.*[a-z])(?:[^A-Z]*[A-Z]){6}/
const WORD = /^(?![a-f]+[-_.]|.*@)[a-z]{3,}[-_.]/

/** Replaces the parts of a path or key that look like ids. */
export function withoutIds(name: string, placeholder = '*'): string {
  // In a key or a file name, keep the word before the id, because it says what the id refers to.
  const replace = (part: string): string => (placeholder === '*' ? (WORD.exec(part)?.[0] ?? '') : '') + placeholder
  return shortKey(
    name.slice(0, 10 * MAX_KEY_LENGTH).replace(/[^/:]+/g, (part) => (VALUE.test(part) ? replace(part) : part)),
  )
}

export function shortKey(key: string): string {
  return key.length > MAX_KEY_LENGTH ? `${key.slice(0, MAX_KEY_LENGTH)}…` : key
}

export function isWrite({ effect }: Pick<StepRequest, 'effect'>): boolean {
  return effect === 'write' || effect === 'commit'
}
