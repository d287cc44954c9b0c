import type { BrokerReply, OpenConnection } from '../../nodes/broker/messages.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { brokerAt } from '../../systems/pipeline/node.ts'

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
