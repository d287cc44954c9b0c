import { afterwards, type HistoryProperty } from '../../../checks/property.ts'
import type { Entry } from '../messages/messages.ts'
import { serverState } from './server-state.ts'

/**
 * A write never takes effect after a later write of the same session. Linearizability alone would allow that for a
 * write whose client gave up. Written values must be unique. The check needs a complete log, so it is skipped if every
 * running server has compacted its log.
 */
export const sessionOrder: HistoryProperty = afterwards(
  'the writes of a session take effect in order',
  (history, view) => {
    const state = view.nodes.map(serverState).find((server) => server?.log.baseIndex === 0)
    if (state === undefined) return undefined
    const overtaken = overtakenValues(state.log.entries.slice(0, state.commitIndex))
    const witness = history.find(({ outcome, output }) => outcome === 'ok' && overtaken.has(output))
    return (
      witness && {
        summary: `T1 found ${String(witness.output)}, which was committed after a later write of its session`,
        operations: [witness.id],
      }
    )
  },
)

function overtakenValues(committed: readonly Entry[]): ReadonlySet<unknown> {
  const latest = new Map<string, number>()
  const inOrder = new Set<unknown>([undefined])
  const overtaken = new Set<unknown>()
  for (const { session, serial, command } of committed) {
    if (command === null) continue
    const { value } = command
    if (serial >= (latest.get(session) ?? 0)) {
      latest.set(session, serial)
      inOrder.add(value)
      overtaken.delete(value)
    } else if (!inOrder.has(value)) overtaken.add(value)
  }
  return overtaken
}
