import { checkPeerVersion } from '../installation/optional-peers.ts'
import type { PeerService } from '../host/services.ts'
import type { RabbitMqOptions } from './amqp-topology.ts'

/**
 * Creates a service that connects a hosted machine to RabbitMQ. Register it under the name of the machine's broker.
 * Rejects if the URL is invalid or `rabbitmq-client` is not installed.
 */
export async function rabbitMq(url: string, options: RabbitMqOptions = {}): Promise<PeerService> {
  if (!isValidUrl(url))
    throw new Error(
      'Invalid RabbitMQ URL. Use amqp://USER:PASSWORD@HOST:PORT, and percent-encode special characters in the password (% as %25, / as %2F, # as %23)',
    )
  checkPeerVersion('rabbitmq-client')
  try {
    const { Connection } = await import('rabbitmq-client')
    const { AmqpBroker } = await import('./amqp-broker.ts')
    return new AmqpBroker(Connection, withDefaultUser(url), options)
  } catch (cause) {
    if ((cause as { readonly code?: string }).code !== 'ERR_MODULE_NOT_FOUND') throw cause
    const message = 'RabbitMQ support needs an optional dependency. Run npm install rabbitmq-client'
    throw new Error(message, { cause })
  }
}

/** Other AMQP clients log in as `guest` if a URL names no user. `rabbitmq-client` would send an empty name. */
export function withDefaultUser(text: string): string {
  const url = new URL(text)
  if (url.username !== '' || url.password !== '') return text
  url.username = 'guest'
  url.password = 'guest'
  return url.href
}

function isValidUrl(url: string): boolean {
  try {
    const { protocol, username, password, pathname, search, hash } = new URL(url)
    decodeURIComponent(`${username}:${password}${pathname}`)
    // An @ after the host means that an unescaped character, such as a slash, cut the password short.
    return /^amqps?:$/.test(protocol) && (username !== '' || !`${pathname}${search}${hash}`.includes('@'))
  } catch {
    return false
  }
}
