import type { BrokerMessage } from '../../nodes/broker/messages.ts'
import type { BrokerState } from '../../nodes/broker/state/state.ts'
import type { Disk } from '../../sim/machine/machine.ts'
import { reportedLogBugs } from './broker-log.ts'
import type { ReportedBug } from './reported-bug.ts'
import { ForwardingContext } from '../../nodes/forwarding-context.ts'

class NeverUnblocking extends ForwardingContext<BrokerMessage, never> {
  override send(to: string, message: BrokerMessage): void {
    if (message.type !== 'connection.unblocked') super.send(to, message)
  }
}

/** Skips the writes by which recovery stores the journal's last records again. The broker itself only appends. */
class TrustingPageCache extends ForwardingContext<BrokerMessage, never> {
  override get disk(): Disk {
    return Object.create(super.disk, { write: { value: () => undefined } }) as Disk
  }
}

export const reportedBrokerBugs: readonly ReportedBug<BrokerState, BrokerMessage>[] = [
  {
    id: 'pulsar-100',
    source: 'https://github.com/apache/pulsar/issues/100',
    about: 'A consumer that asks for a redelivery never gets that share of its prefetch back',
    violates: 'no confirmed message is lost',
    rarity: 'common',
    intercept: ({ state, from, message, handle }) => {
      if (message?.type !== 'basic.nack' || !message.requeue) return handle()
      const connection = state.connections.get(from!)
      for (const tag of message.tags) {
        const delivery = connection?.unacked.get(tag)
        const consumer = delivery && connection?.consumers.get(delivery.consumer)
        if (consumer !== undefined) consumer.unacked++
      }
      handle()
    },
  },
  {
    id: 'redb-450',
    source: 'https://github.com/cberner/redb/issues/450',
    about: 'After a failed sync, recovery syncs the last records of the log without writing them again',
    violates: 'no confirmed message is lost',
    rarity: 'rare',
    startContext: (ctx) => new TrustingPageCache(ctx),
  },
  {
    id: 'rabbitmq-362',
    source: 'https://github.com/rabbitmq/rabbitmq-server/issues/362',
    about: 'Blocked publishers are not told when a disk alarm ends',
    violates: 'clients are served in the calm',
    rarity: 'common',
    intercept: ({ state, ctx, handle }) => handle(state.alarm === 'disk' ? { ctx: new NeverUnblocking(ctx) } : {}),
  },
  {
    id: 'rabbitmq-11228',
    source: 'https://github.com/rabbitmq/rabbitmq-server/issues/11228',
    about: 'Deliveries to a consumer whose connection breaks stay unacknowledged, and are never delivered again',
    violates: 'no confirmed message is lost',
    rarity: 'common',
    intercept: ({ state, from, status, handle }) => {
      if (status === 'down') state.connections.get(from!)?.unacked.clear()
      handle()
    },
  },
  ...reportedLogBugs,
]
