import type { History, Operation } from '../../../checks/history.ts'
import {
  afterwards,
  type Breach,
  type ClusterView,
  eventually,
  type EventuallyProperty,
  type HistoryProperty,
} from '../../../checks/property.ts'
import { extrasOf, messageIds, type PublishInput } from '../trial/producer.ts'
import { trialTargets } from '../trial/routes.ts'
import { producerState, workerState } from './looking.ts'

type Reply = 'confirmed' | 'returned'
type PublishCall = Operation<PublishInput, Reply>

/**
 * What the publisher was told about each message of an operation. The broker replies for each message, so a reply
 * counts even if the operation as a whole has no outcome.
 */
function repliesTo({ id, input, outcome, output }: PublishCall, view: ClusterView): ReadonlyMap<string, Reply> {
  const producers = view.nodes.flatMap((node) => producerState(node) ?? [])
  const replies = new Map<string, Reply>()
  for (const message of messageIds(id, input)) {
    const kept = producers.find((producer) => producer.replies.has(message))?.replies.get(message)
    const reply = kept ?? (outcome === 'ok' ? output : undefined)
    if (reply !== undefined) replies.set(message, reply)
  }
  return replies
}

/**
 * Every confirmed message is processed from each queue that it was routed to. Publishing stops well before the end of
 * the run, so the queues have time to drain.
 */
export const nothingLost: EventuallyProperty = eventually('no confirmed message is lost', (view, history) => {
  const done = new Set(view.nodes.flatMap((node) => [...(workerState(node)?.done ?? [])]))
  for (const call of history as readonly PublishCall[]) {
    const confirmed = [...repliesTo(call, view)].flatMap(([message, reply]) => (reply === 'confirmed' ? message : []))
    for (const queue of trialTargets[call.input.route]) {
      const missing = confirmed.find((message) => !done.has(`${queue}/${message}`))
      if (missing !== undefined) return `message ${missing} was confirmed, and no worker has dealt with it in ${queue}`
    }
  }
  return undefined
})

/** An unroutable, mandatory message is returned to its publisher before it is confirmed, and no other one is returned. */
export const unroutableReturned: HistoryProperty = {
  ...afterwards('what has no queue is returned', findWrongReply),
  clientVisible: true,
}

function findWrongReply(history: History, view: ClusterView): Breach | undefined {
  for (const call of history as readonly PublishCall[]) {
    const { route } = call.input
    const expected = trialTargets[route].length === 0 ? 'returned' : 'confirmed'
    const wrong = [...repliesTo(call, view).values()].find((reply) => reply !== expected)
    if (wrong !== undefined) return { summary: `what was published for ${route} was ${wrong}`, operations: [call.id] }
    const returned = extrasOf(call.id).find(({ messageId }) => isReturned(messageId, view))
    if (returned !== undefined) return { summary: `message ${returned.messageId} was returned`, operations: [call.id] }
  }
  return undefined
}

function isReturned(messageId: string, view: ClusterView): boolean {
  return view.nodes.some((node) => producerState(node)?.replies.get(messageId) === 'returned')
}
