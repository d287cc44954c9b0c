import { push } from '../state/fifo.ts'
import type { Rules } from '../state/handling.ts'
import { type Bug, type BugOption, findBug } from '../../planted-bug.ts'
import { type BrokerConfiguration, messageBroker } from '../broker.ts'

export type BrokerBug = Bug<Rules>

/** All planted broker bugs, sorted by id. */
export const brokerBugs: readonly BrokerBug[] = [
  {
    id: 'M01',
    about: 'A message is confirmed before the log is synced',
    violates: 'no confirmed message is lost',
    rarity: 'common',
    rules: { makeDurable: () => {} },
  },
  {
    id: 'M02',
    about: 'A requeued message goes to the tail of its queue',
    violates: 'messages wait in their order',
    rarity: 'common',
    rules: {
      requeue: ({ fresh }, messages) => {
        for (const message of messages) push(fresh, message)
      },
    },
  },
  {
    id: 'M03',
    about: 'An acknowledgement also settles all earlier deliveries',
    violates: 'a message is settled only by its own acknowledgement',
    rarity: 'common',
    rules: {
      settledBy: ({ unacked }, tags) => {
        const last = Math.max(...tags)
        return [...unacked.keys()].filter((tag) => tag <= last)
      },
    },
  },
  {
    id: 'M04',
    about: 'A batch acknowledgement settles only its first message, so consumers stall',
    violates: 'no confirmed message is lost',
    rarity: 'common',
    rules: { settledBy: (_connection, tags) => tags.slice(0, 1) },
  },
  {
    id: 'M05',
    about: 'The prefetch limit is exceeded by one',
    violates: 'no consumer has more than its prefetch',
    rarity: 'common',
    rules: { hasRoom: ({ prefetch, unacked }) => unacked <= prefetch },
  },
  {
    id: 'M06',
    about: 'The redelivered flag is lost after a restart',
    violates: 'redeliveries carry the flag',
    rarity: 'common',
    rules: { isRedelivered: ({ returns }, message) => returns.has(message) },
  },
  {
    id: 'M07',
    about: 'A second consumer receives messages while the single active consumer is at its prefetch limit',
    violates: 'a single active consumer is alone',
    rarity: 'common',
    rules: { activeConsumers: ({ consumers }) => consumers.length },
  },
  {
    id: 'M08',
    about: 'A log segment is deleted while it has unacknowledged messages',
    violates: 'no machine throws',
    rarity: 'common',
    rules: {
      isSpent: ({ state }, segment) =>
        [...state.log.segments.get(segment)!.live].every((number) =>
          state.messages.get(number)!.queues.every((name) => state.queues.get(name)!.unacked.has(number)),
        ),
    },
  },
  {
    id: 'M09',
    about: 'A full reject-publish queue drops its oldest messages instead of rejecting new ones',
    violates: 'no confirmed message is lost',
    rarity: 'common',
    rules: { refusesWhenFull: () => false },
  },
]

export interface BrokerConfigurationWithBug extends BrokerConfiguration, BugOption {}

/** Creates the message broker, optionally with a planted bug. */
export function messageBrokerWithBug({ bug, ...configuration }: BrokerConfigurationWithBug = {}): ReturnType<
  typeof messageBroker
> {
  return messageBroker(configuration, findBug(brokerBugs, bug)?.rules)
}
