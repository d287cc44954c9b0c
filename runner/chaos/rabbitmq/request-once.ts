import type { BrokerReply, Delete } from '../../../nodes/broker/messages.ts'
import type { Millis, Tagged } from '../../../sim/machine/machine.ts'
import { rabbitMq } from '../../../runtime/broker/rabbitmq.ts'

const CONNECTION = 1
const HEARTBEAT_MS = 10_000

/** Connects to RabbitMQ, optionally deletes queues and exchanges, and disconnects. Rejects with the broker's error. */
export async function requestOnce(
  url: string,
  request: Pick<Delete, 'queues' | 'exchanges'> | undefined,
  withinMs: Millis,
): Promise<void> {
  const broker = await rabbitMq(url)
  let timeout: NodeJS.Timeout | undefined
  const open = { type: 'connection.open', connection: CONNECTION, heartbeatMs: HEARTBEAT_MS } as Tagged
  try {
    await new Promise<void>((resolve, reject) => {
      timeout = setTimeout(() => reject(new Error(`no response within ${withinMs / 1_000} s`)), withinMs)
      const onReply = (reply: BrokerReply): void => {
        if (reply.type === 'request.done' || (reply.type === 'connection.opened' && request === undefined)) resolve()
        else if (reply.type === 'connection.opened')
          broker.receive({ type: 'topology.delete', connection: CONNECTION, id: 0, ...request } as Tagged)
        else if ('reason' in reply) reject(new Error(reply.reason))
      }
      void broker.start((reply) => {
        onReply(reply as BrokerReply)
        return true
      })
      broker.receive(open)
    })
  } finally {
    clearTimeout(timeout)
    await broker.stop()
  }
}
