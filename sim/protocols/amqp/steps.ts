import type { Decoded } from '../decoder.ts'
import { shortKey, type StepReader, type StepRequest, withoutIds } from '../steps.ts'
import { amqpDecoder, type AmqpMessage } from './frames.ts'

interface Channel {
  /** The synchronous methods that await their replies. */
  readonly calls: (readonly [step: StepRequest, queue: string])[]
  /** By sequence number, once the channel is in confirm mode. */
  unconfirmed?: Map<number, StepRequest>
  published: number
  /** Queue names, by consumer tag and by delivery tag. */
  readonly queues: Map<string | number, string>
}

/** Whether a message starts a step (a request at which a fault can be injected) or answers earlier ones. */
export type AmqpRole = { readonly starts: StepRequest } | { readonly answers: readonly StepRequest[] }

const SETTLES = /^basic\.(?:ack|nack|reject)$/
const COMMITS = /^basic\.(?:publish|deliver|get|ack|nack|reject|recover)$|\.(?:purge|delete)$/
const ROUTINE = /^(?:protocol-header|heartbeat|connection|channel|confirm|basic\.qos)/
const WITHOUT_REPLY = /^heartbeat$|(?:tune|close|cancel)-ok$|^basic\.(?:publish|ack|nack|reject)$/
const REPLIES = /-ok$|^basic\.get-empty$|^connection\.(?:start|tune)$|^channel\.close$/
const GENERATED_NAME = /^(amq\.gen|amq\.rabbitmq\.reply-to).+/s

/** Pairs the messages of one connection, for both the fault search and reports. */
export function amqpRoles(): (message: Decoded<AmqpMessage>) => AmqpRole {
  const channels = new Map<number, Channel>()
  return (message) => {
    if (message.name === 'channel.open' || !channels.has(message.channel))
      channels.set(message.channel, { calls: [], published: 0, queues: new Map() })
    const channel = channels.get(message.channel)!
    return message.from === 'client' ? { starts: fromClient(channel, message) } : fromServer(channel, message)
  }
}

function fromClient(channel: Channel, { name, fields }: AmqpMessage): StepRequest {
  const queue = SETTLES.test(name) ? channel.queues.get(fields.deliveryTag) : fields.queue
  const step = stepOf(name, [queue, fields.exchange, fields.routingKey])
  if (name === 'confirm.select') channel.unconfirmed ??= new Map()
  if (name === 'basic.publish') channel.unconfirmed?.set(++channel.published, step)
  if (name === 'basic.consume') channel.queues.set(fields.consumerTag, fields.queue)
  if (!WITHOUT_REPLY.test(name) && !fields.noWait) channel.calls.push([step, fields.queue])
  return step
}

function fromServer({ calls, unconfirmed, queues }: Channel, { name, fields }: AmqpMessage): AmqpRole {
  const { consumerTag, deliveryTag, multiple } = fields
  if (SETTLES.test(name) && unconfirmed !== undefined) {
    const numbers = multiple ? [...unconfirmed.keys()].filter((number) => number <= deliveryTag) : [deliveryTag]
    const answers = numbers.flatMap((number) => unconfirmed.get(number) ?? [])
    for (const number of numbers) unconfirmed.delete(number)
    return { answers }
  }
  const call = REPLIES.test(name) ? calls.shift() : undefined
  const queue = call?.[1] ?? queues.get(consumerTag)
  if (queue !== undefined && /^basic\.(?:consume-ok|get-ok|deliver)$/.test(name))
    queues.set(deliveryTag ?? consumerTag, queue)
  if (call !== undefined) return { answers: [call[0]] }
  return { starts: stepOf(name, name === 'basic.return' ? [fields.exchange, fields.routingKey] : [queue]) }
}

function stepOf(method: string, names: readonly (string | undefined)[]): StepRequest {
  const given = names.filter((name): name is string => name !== undefined && name !== '')
  const patterns = given.map((name) =>
    name.replace(GENERATED_NAME, '$1*').replace(/[^.]+/g, (word) => withoutIds(word)),
  )
  const effect = ROUTINE.test(method) ? 'routine' : COMMITS.test(method) ? 'commit' : 'read'
  return { label: [method, ...given].join(' '), key: shortKey([method, ...patterns].join(' ')), effect }
}

export function amqpSteps(): StepReader {
  const decoder = amqpDecoder()
  const roleOf = amqpRoles()
  const stepsOf = (message: Decoded<AmqpMessage>): readonly StepRequest[] => {
    const role = roleOf(message)
    return 'starts' in role ? [role.starts] : role.answers
  }
  return {
    request: (bytes) => decoder.push('client', bytes).flatMap(stepsOf),
    response: (bytes) =>
      decoder
        .push('server', bytes)
        .flatMap(stepsOf)
        .map((request) => ({ request })),
  }
}
