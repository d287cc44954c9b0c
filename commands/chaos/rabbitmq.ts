import type { Scenario } from '../../explore/scenario/scenario.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { UnavailableError } from '../../runner/terminal/unavailable-error.ts'
import { checkRabbitMq, type RabbitMqChoice } from '../../runner/chaos/rabbitmq/borrowed-broker.ts'
import { type BrokerFlags, brokerUrlOfFlags } from '../pipeline/broker-url.ts'

interface BrokerOptions extends BrokerFlags {
  readonly restartBroker?: readonly string[] | undefined
  readonly record?: string | undefined
}

/** The RabbitMQ selected with `--broker`, if any. Throws if the scenario has no broker or it is unreachable. */
export async function brokerFor(
  { name, real }: Scenario,
  { restartBroker: restart, record, ...flags }: BrokerOptions,
): Promise<RabbitMqChoice | undefined> {
  // PETREL_BROKER_URL is not read, because it names a deployment's broker, which must get no faults.
  const url = brokerUrlOfFlags(flags, '--broker-file')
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
      '--broker needs an address without TLS, such as amqp://127.0.0.1:5672, because faults are injected through a proxy.',
    )
  try {
    await checkRabbitMq(url)
  } catch (error) {
    throw new UnavailableError(`Cannot connect to RabbitMQ at ${host}: ${(error as Error).message}.`)
  }
  return { url, restart, restartedMs: -Infinity }
}
