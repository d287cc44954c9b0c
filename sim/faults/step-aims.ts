import type { Millis, NodeId } from '../machine/machine.ts'

/**
 * - `message`: a WebSocket message, a part of a streamed response, or data of another protocol.
 * - `write`: a sync of a file.
 * - `browser`: a tab's use of storage, locks or channels.
 * - `action`: the start of an action.
 */
export const STEP_TYPES = [
  'connect',
  'request',
  'response',
  'message',
  'datagram',
  'write',
  'browser',
  'action',
] as const

export type StepType = (typeof STEP_TYPES)[number]

/**
 * Makes a fault of async nodes wait, from its `atMs` on, for a step that has all the given fields. The step's node
 * replaces `NOTED`, and its link is the default of `from` and `to`. A fault of connections affects only the step's own.
 */
export interface StepAim {
  readonly type: StepType
  /** What the step is called without its data, such as `POST /orders/:id`. A response has the name of its request. */
  readonly name?: string
  /** The number of its call site, in the order in which a run without faults reaches them. */
  readonly site?: number
  readonly role?: string
  readonly peerRole?: string
  readonly node?: NodeId
  /** How many such steps pass first. */
  readonly skip?: number
  /** The id of a fault that must have begun before steps count. */
  readonly afterFault?: number
  /** The id of an operation that must have begun before steps count. */
  readonly afterOperation?: number
  /** Makes `NOTED` stand for the node that the step is sent to. */
  readonly atPeer?: boolean
  /** How long after the step the fault begins. */
  readonly delayMs?: Millis
}

/** A step that a held request's sender takes, or a response that it is sent, once it has given that request up. */
export interface LaterStep {
  readonly type: StepType
  readonly name: string
  /** The id of an operation that must have begun before steps count. By default, they count once the connection is closed. */
  readonly afterOperation?: number
}

const WORDS: Readonly<Record<StepType, (name: string) => string>> = {
  connect: () => 'a connection',
  request: (name) => name,
  response: (name) => `the response to ${name}`,
  message: messageWords,
  datagram: (name) => (name === '' ? 'a datagram' : `the datagram "${name}"`),
  write: () => 'a write to the disk',
  browser: (name) => name,
  action: (name) => `the action ${name}`,
}

/** A message without a name of its own is called after its first byte. Tokens contain such names. */
const FIRST_BYTE = /^0x[\da-f]{1,2}$/
/** What the first bytes of Redis's protocol stand for. */
const REDIS_MESSAGES: Readonly<Record<string, string>> = {
  '*': 'command or list',
  '+': 'status',
  '-': 'error',
  ':': 'number',
  $: 'string',
}

function messageWords(name: string): string {
  if (!FIRST_BYTE.test(name)) return name === '' ? 'a message' : `the message "${name}"`
  const character = String.fromCharCode(Number(name))
  const inRedis = REDIS_MESSAGES[character]
  if (inRedis === undefined) return `a message that begins with the byte ${name}`
  return `a message that begins with "${character}" (a Redis ${inRedis})`
}

/** For example `the response to POST /orders`. */
export function stepWords({ type, name }: Pick<StepAim, 'type' | 'name'>): string {
  const isNamed = name !== undefined || type === 'connect' || type === 'write'
  return isNamed ? WORDS[type](name ?? '') : `any ${type}`
}
