import type { BrokerMessage } from '../../nodes/broker/messages.ts'
import type { BrokerState } from '../../nodes/broker/state/state.ts'
import type { ReportedBug } from './reported-bug.ts'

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
]
