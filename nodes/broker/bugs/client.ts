import type { BugDescription } from '../../planted-bug.ts'
import { type BrokerClient, brokerClient, type BrokerClientOptions, type Delivery } from '../client/client.ts'

export interface BrokerClientBug extends BugDescription {
  readonly createClient: (options: BrokerClientOptions) => BrokerClient
}

function onConnection(connection: number, deliveries: readonly Delivery[]): readonly Delivery[] {
  return deliveries.map((delivery) => ({ ...delivery, connection }))
}

/** The planted bugs of the broker's client. */
export const brokerClientBugs: readonly BrokerClientBug[] = [
  {
    id: 'M10',
    about: 'A late acknowledgement is sent on the next connection, where its tag stands for another message',
    violates: 'a message is settled only by its own acknowledgement',
    rarity: 'common',
    createClient: (options) => {
      const client = brokerClient(options)
      return { ...client, ack: (state, ctx, late) => client.ack(state, ctx, onConnection(state.connection, late)) }
    },
  },
  {
    id: 'M11',
    about: 'A late rejection is sent on the next connection, where its tag stands for another message',
    violates: 'a message is settled only by its own acknowledgement',
    rarity: 'common',
    createClient: (options) => {
      const client = brokerClient(options)
      return {
        ...client,
        nack: (state, ctx, late, requeue) => client.nack(state, ctx, onConnection(state.connection, late), requeue),
      }
    },
  },
]
