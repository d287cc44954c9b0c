import { contradictionIn } from '../../nodes/broker/server/declaring.ts'
import type { Queue } from '../../nodes/broker/topology.ts'
import type { MethodFields } from '../../sim/protocols/amqp/methods.ts'
import { plainTable } from '../../sim/protocols/amqp/values.ts'
import { AmqpError, notModelled } from './errors.ts'

/** The broker stores the additional options with the queue, and does not read them. */
export interface AmqpQueue extends Queue {
  readonly autoDelete?: boolean
  readonly messageTtlMs?: number
  readonly expiresMs?: number
  /** The socket that declared an exclusive queue. All its channels may use the queue. */
  readonly socket?: number
  /** These two only affect RabbitMQ's storage, but must match when the queue is declared again. */
  readonly mode?: string
  readonly version?: number
}

type Argument = readonly [option: keyof AmqpQueue, isValid: (value: unknown) => boolean]

const isCount = (value: unknown): boolean => Number.isInteger(value) && Number(value) >= 0
const isText = (value: unknown): boolean => typeof value === 'string'

const ARGUMENTS: Readonly<Record<string, Argument>> = {
  'x-queue-type': ['kind', (value) => value === 'classic' || value === 'quorum'],
  'x-max-length': ['maxLength', isCount],
  'x-max-length-bytes': ['maxLengthBytes', isCount],
  'x-overflow': ['overflow', (value) => value === 'drop-head' || value === 'reject-publish'],
  'x-delivery-limit': ['deliveryLimit', isCount],
  'x-single-active-consumer': ['singleActiveConsumer', (value) => typeof value === 'boolean'],
  'x-dead-letter-exchange': ['deadLetterExchange', isText],
  'x-dead-letter-routing-key': ['deadLetterRoutingKey', isText],
  'x-message-ttl': ['messageTtlMs', isCount],
  'x-expires': ['expiresMs', (value) => isCount(value) && value !== 0],
  'x-queue-mode': ['mode', (value) => value === 'default' || value === 'lazy'],
  'x-queue-version': ['version', isCount],
}
const ONLY_FOR_CLUSTERS = /^x-(?:ha-policy|quorum-initial-group-size|queue-(?:master|leader)-locator)$/
const VALID_BUT_NOT_MODELLED = /^(?:x-queue-type=stream|x-overflow=reject-publish-dlx|x-delivery-limit=-1)$/

export function queueOf(name: string, fields: MethodFields, socket: number): AmqpQueue {
  const { durable, exclusive, autoDelete } = fields
  const options = Object.entries(plainTable(fields.arguments)).flatMap(([argument, value]) => {
    if (!argument.startsWith('x-') || ONLY_FOR_CLUSTERS.test(argument)) return []
    const known = ARGUMENTS[argument]
    const setting = `${argument}=${typeof value === 'string' ? value : JSON.stringify(value)}`
    if (known === undefined || VALID_BUT_NOT_MODELLED.test(setting))
      throw notModelled(`the queue argument ${JSON.stringify(setting)}`)
    if (!known[1](value)) throw new AmqpError(406, `invalid arg '${argument}' for queue '${name}'`)
    return [[known[0], value] as const]
  })
  const flags = { durable: durable && !exclusive, exclusive, autoDelete, ...(exclusive ? { socket } : {}) }
  const queue: AmqpQueue = {
    queue: name,
    kind: 'classic',
    ...flags,
    ...(Object.fromEntries(options) as Partial<AmqpQueue>),
  }
  const problem =
    queue.kind === 'quorum' && autoDelete ? 'a quorum queue cannot be auto-delete' : contradictionIn(queue)
  if (problem !== undefined) throw new AmqpError(406, `invalid queue '${name}': ${problem}`)
  return queue
}

/** Declaring something again succeeds only with the same options. */
export function mustBeEquivalent(what: string, current: object, received: object): void {
  for (const option of Object.keys({ ...current, ...received })) {
    const [was, is] = [current, received].map((options) => String(Reflect.get(options, option) ?? 'none'))
    const name = Object.keys(ARGUMENTS).find((argument) => ARGUMENTS[argument]![0] === option) ?? option
    if (was !== is)
      throw new AmqpError(406, `inequivalent arg '${name}' for ${what}: received '${is}' but current is '${was}'`)
  }
}
