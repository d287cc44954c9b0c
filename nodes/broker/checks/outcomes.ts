import type { Operation } from '../../../checks/history.ts'
import { eventually, type EventuallyProperty, type HistoryProperty, inHistory } from '../../../checks/property.ts'
import { messageIds, type PublishInput } from '../trial/producer.ts'
import { trialTargets } from '../trial/routes.ts'
import { workerState } from './looking.ts'

type Asked = Operation<PublishInput, 'confirmed' | 'returned'>

/**
 * Every message that was confirmed is dealt with, in each queue that it belongs in. Once all of them are, none was lost
 * before; nobody publishes any more some time before the end.
 */
export const nothingLost: EventuallyProperty = eventually(
  'no confirmed message is lost',
  (view, history) => {
    const done = new Set(view.nodes.flatMap((node) => [...(workerState(node)?.done ?? [])]))
    for (const { id, input, outcome, output } of history as readonly Asked[]) {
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

/** A publisher hears that there is no queue for a message before it hears that the message is dealt with. */
export const unroutableReturned: HistoryProperty = inHistory('what has no queue is returned', (history) => {
  for (const { id, input, outcome, output } of history as readonly Asked[]) {
    const expected = trialTargets[input.route].length === 0 ? 'returned' : 'confirmed'
    if (outcome === 'ok' && output !== expected)
      return { summary: `what was published for ${input.route} was ${String(output)}`, operations: [id] }
  }
  return undefined
})
