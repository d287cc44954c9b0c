import { type AmqpMessage, plainProperties } from '../../sim/protocols/amqp/frames.ts'
import { amqpRoles } from '../../sim/protocols/amqp/steps.ts'
import type { Decoded } from '../../sim/protocols/decoder.ts'
import type { StepRequest } from '../../sim/protocols/steps.ts'
import { type Exchange, type Part, payloadText, spanOf } from './exchange.ts'

const REPLY_SUCCESS = 200
const SHOWN_FLAGS = ['redelivered', 'requeue', 'multiple', 'noAck'] as const

export function amqpExchanges(messages: readonly Decoded<AmqpMessage>[]): readonly Exchange[] {
  const roleOf = amqpRoles()
  const exchanges = new Map<StepRequest, Exchange>()
  for (const message of messages) {
    const role = roleOf(message)
    if ('starts' in role) {
      const request = partOf(message, role.starts.label)
      const isRoutine = role.starts.effect === 'routine' && request.isError !== true
      exchanges.set(role.starts, { kind: 'message', request, isRoutine })
      continue
    }
    const response = partOf(message, message.name === 'basic.ack' ? 'confirmed' : message.name)
    for (const step of role.answers) {
      const isRoutine = (step.effect !== 'commit' || message.name === 'basic.get-empty') && response.isError !== true
      exchanges.set(step, { ...exchanges.get(step)!, kind: 'request', response, isRoutine })
    }
  }
  return [...exchanges.values()]
}

function partOf(message: Decoded<AmqpMessage>, label: string): Part {
  const { name, from, fields, content } = message
  const title = [label, ...SHOWN_FLAGS.filter((flag) => fields[flag]).map((flag) => `(${flag})`)].join(' ')
  const isError = from === 'server' && (name === 'basic.nack' || fields.replyCode > REPLY_SUCCESS)
  const part = { ...spanOf(message), title, isError }
  if (content === undefined) return { ...part, preview: fields.replyText }
  const preview = payloadText(content.body)
  return {
    ...part,
    preview,
    details: [
      ['Properties', JSON.stringify(plainProperties(content.properties))],
      ['Body', preview],
    ],
  }
}
