import { brokerAt } from '../../systems/pipeline/node.ts'
import type { BrokerReply, OpenConnection } from '../../nodes/broker/messages.ts'
import { MOST_CONFIGURATION_BYTES, readText } from '../../runtime/text/read-text.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'

export const BROKER_VARIABLE = 'PETREL_BROKER_URL'

export interface BrokerFlags {
  readonly broker?: string
  readonly brokerFile?: string
}

/** The RabbitMQ URL, or undefined for the built-in broker. */
export function brokerUrl(flags: BrokerFlags): string | undefined {
  return brokerUrlOfFlags(flags, `${BROKER_VARIABLE} or --broker-file`) ?? (process.env[BROKER_VARIABLE] || undefined)
}

/** @param privatePlaces where the command can read a URL with a password, for the error message */
export function brokerUrlOfFlags({ broker, brokerFile }: BrokerFlags, privatePlaces: string): string | undefined {
  if (brokerFile !== undefined) return readText(brokerFile, MOST_CONFIGURATION_BYTES).trim()
  if (broker !== undefined && URL.canParse(broker) && new URL(broker).password !== '')
    throw new UsageError(
      'bad-broker',
      `--broker has a password, which other users can see in the process list. Put the URL in ${privatePlaces} instead.`,
    )
  return broker
}

/** Logs in once. A broker that is unreachable may still come up, so only a rejected login is an error. */
export async function checkLogin(url: string): Promise<void> {
  const broker = await brokerAt(url)
  const open: OpenConnection = { type: 'connection.open', connection: 1, heartbeatMs: 10_000 }
  const reply = await new Promise<BrokerReply>((resolve, reject) => {
    broker
      .start((message) => {
        resolve(message as BrokerReply)
        return true
      })
      .then(() => broker.receive(open))
      .catch(reject)
  })
  await broker.stop()
  if (reply.type === 'connection.closed' && /ACCESS_REFUSED|NOT_ALLOWED/.test(reply.reason))
    throw new UsageError(
      'bad-broker',
      `RabbitMQ at ${new URL(url).host} rejected the login (${reply.reason}). Check the user, password and virtual host.`,
    )
}
