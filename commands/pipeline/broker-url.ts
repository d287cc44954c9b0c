import { brokerAt } from '../../systems/pipeline/node.ts'
import type { BrokerReply, OpenConnection } from '../../nodes/broker/messages.ts'
import { MOST_CONFIGURATION_BYTES, readText } from '../../runner/project/read-text.ts'
import { warn } from '../../runner/terminal/output.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'

export const BROKER_VARIABLE = 'PETREL_BROKER_URL'

export interface BrokerFlags {
  readonly broker?: string
  readonly brokerFile?: string
}

/** The RabbitMQ URL, or undefined for the built-in broker. */
export function brokerUrl({ broker, brokerFile }: BrokerFlags): string | undefined {
  if (brokerFile !== undefined) return readText(brokerFile, MOST_CONFIGURATION_BYTES).trim()
  if (broker === undefined) return process.env[BROKER_VARIABLE] || undefined
  if (URL.canParse(broker) && new URL(broker).password !== '')
    warn(
      `Other users can see the password in --broker in the process list. Use ${BROKER_VARIABLE} or --broker-file instead.`,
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
