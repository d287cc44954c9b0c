import type { Operation } from '../../../checks/history.ts'
import { eventually, type EventuallyProperty, type HistoryProperty, inHistory } from '../../../checks/property.ts'
import { messageIds, type PublishInput } from '../trial/producer.ts'
import { trialTargets } from '../trial/routes.ts'
import { workerState } from './looking.ts'

type PublishCall = Operation<PublishInput, 'confirmed' | 'returned'>

/**
 * Every confirmed message is processed from each queue that it was routed to. Publishing stops well before the end of
 * the run, so the queues have time to drain.
 */
export const nothingLost: EventuallyProperty = eventually(
  'no confirmed message is lost',
  (view, history) => {
    const done = new Set(view.nodes.flatMap((node) => [...(workerState(node)?.done ?? [])]))
    for (const { id, input, outcome, output } of history as readonly PublishCall[]) {
      if (outcome !== 'ok' || output !== 'confirmed') continue
      for (const queue of trialTargets[input.route]) {
        const missing = messageIds(id, input).find((message) => !done.has(`${queue}/${message}`))
        if (missing !== undefined)
          return `message ${missing} was confirmed, and no worker has dealt with it in ${queue}`
      }
    }
    return undefined
  },
  { atEnd: true },
)

/** An unroutable message is returned to its publisher before it is confirmed, and no other message is returned. */
export const unroutableReturned: HistoryProperty = inHistory('what has no queue is returned', (history) => {
  for (const { id, input, outcome, output } of history as readonly PublishCall[]) {
    const expected = trialTargets[input.route].length === 0 ? 'returned' : 'confirmed'
    if (outcome === 'ok' && output !== expected)
      return { summary: `what was published for ${input.route} was ${String(output)}`, operations: [id] }
  }
  return undefined
})
