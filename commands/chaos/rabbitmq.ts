import type { Scenario } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../explore/usage-error.ts'
import { UnavailableError } from '../../runner/terminal/unavailable-error.ts'
import { checkRabbitMq, type RabbitMqChoice } from '../../runner/chaos/rabbitmq/borrowed-broker.ts'

interface BrokerOptions {
  readonly broker?: string | undefined
  readonly restartBroker?: readonly string[] | undefined
  readonly record?: string | undefined
}

/** The RabbitMQ selected with `--broker`, if any. Throws if the scenario has no broker or it is unreachable. */
export async function brokerFor(
  { name, real }: Scenario,
  { broker: url, restartBroker: restart, record }: BrokerOptions,
): Promise<RabbitMqChoice | undefined> {
  if (url === undefined) {
    if (restart === undefined) return undefined
    throw new UsageError('no-broker', '--restart-broker requires --broker with the URL of RabbitMQ.')
  }
  if (real?.broker === undefined)
    throw new UsageError(
      'no-broker',
      `--broker: ${name} has no message broker for RabbitMQ to replace. Remove --broker.`,
    )
  if (record !== undefined)
    throw new UsageError('no-broker', '--record cannot be used with --broker. Remove one of them.')
  const { protocol, host } = URL.canParse(url) ? new URL(url) : { protocol: '', host: '' }
  if (protocol !== 'amqp:' || host === '')
    throw new UsageError(
      'bad-broker',
      '--broker needs an address without TLS, such as amqp://guest:guest@127.0.0.1:5672, because faults are injected through a proxy.',
    )
  try {
    await checkRabbitMq(url)
  } catch (error) {
    throw new UnavailableError(`Cannot connect to RabbitMQ at ${host}: ${(error as Error).message}.`)
  }
  return { url, restart, restartedMs: -Infinity }
}
