import { UsageError } from '../../sim/validation/usage-error.ts'

const NAMES = {
  320: 'CONNECTION_FORCED',
  403: 'ACCESS_REFUSED',
  404: 'NOT_FOUND',
  405: 'RESOURCE_LOCKED',
  406: 'PRECONDITION_FAILED',
  501: 'FRAME_ERROR',
  503: 'COMMAND_INVALID',
  504: 'CHANNEL_ERROR',
  530: 'NOT_ALLOWED',
  540: 'NOT_IMPLEMENTED',
} as const

/** An error that RabbitMQ sends to the client. A 4xx code closes the channel, and any other the connection. */
export class AmqpError extends Error {
  readonly code: number

  constructor(code: keyof typeof NAMES, reason: string) {
    super(`${NAMES[code]} - ${reason}`)
    this.code = code
  }
}

/** Ends the run. An AMQP error would not do, because a client may retry it silently. */
export function notModelled(feature: string): UsageError {
  return new UsageError(
    'bad-option',
    `rabbitmq() is a model of RabbitMQ and does not support ${feature}. See docs/reference/limits.md#rabbitmq.`,
  )
}
