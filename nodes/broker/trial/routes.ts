import type { Published } from '../messages.ts'
import type { BrokerTopology } from '../topology.ts'

/** The scenario's topology, with one queue per broker feature. Every worker consumes all of them. */
export const trialTopology: BrokerTopology = {
  exchanges: [{ exchange: 'events', kind: 'topic' }],
  queues: [
    { queue: 'tasks' },
    { queue: 'audit', singleActiveConsumer: true },
    { queue: 'narrow', maxLength: 2, overflow: 'reject-publish' },
    { queue: 'fragile', kind: 'quorum', deliveryLimit: 3, deadLetterExchange: '', deadLetterRoutingKey: 'dead' },
    { queue: 'dead' },
  ],
  bindings: [
    { exchange: 'events', queue: 'tasks', routingKey: '*.done' },
    { exchange: 'events', queue: 'audit', routingKey: '#' },
  ],
}

/** Workers never process this queue's messages. They reach the delivery limit or are rejected, and so are dead-lettered. */
export const FRAGILE = 'fragile'

export const trialQueues = ['tasks', 'audit', 'narrow', FRAGILE, 'dead'] as const

/** Where messages are published to, by the name of the route. */
export type Route = 'task' | 'event' | 'note' | 'narrow' | 'fragile' | 'nowhere'

export const trialRoutes: Readonly<Record<Route, Pick<Published, 'exchange' | 'routingKey'>>> = {
  task: { exchange: '', routingKey: 'tasks' },
  event: { exchange: 'events', routingKey: 'order.done' },
  note: { exchange: 'events', routingKey: 'order.by.hand' },
  narrow: { exchange: '', routingKey: 'narrow' },
  fragile: { exchange: '', routingKey: FRAGILE },
  nowhere: { exchange: '', routingKey: 'nowhere' },
}

/** The queues from which each route's messages must eventually be processed. */
export const trialTargets: Readonly<Record<Route, readonly string[]>> = {
  task: ['tasks'],
  event: ['tasks', 'audit'],
  note: ['audit'],
  narrow: ['narrow'],
  fragile: ['dead'],
  nowhere: [],
}
