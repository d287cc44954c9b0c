import type { History } from '../../checks/history.ts'
import type { ClusterView, EventuallyProperty } from '../../checks/property.ts'
import type { Playback } from './playback.ts'

/** Why a liveness property does not hold after an event, or undefined if it holds. */
export function missingAt(
  playback: Playback,
  event: number,
  { check, memory }: EventuallyProperty,
): string | undefined {
  const { nodes, atMs } = playback.at(event)
  const view: ClusterView = { nowMs: atMs, nodes, node: (id) => nodes.find((node) => node.id === id) }
  try {
    return check(view, historyAt(playback, event), memory?.())
  } catch (error) {
    // Runs evaluate the property only in the recovery phase, so it may not cope with earlier states.
    return String(error)
  }
}

/** The client history as of this event. */
function historyAt({ result }: Playback, event: number): History {
  return result.history
    .filter(({ invokedAtEvent = 0 }) => invokedAtEvent <= event)
    .map((operation) => {
      if ((operation.returnedAtEvent ?? Infinity) <= event) return operation
      return { ...operation, returnedAtMs: Infinity, outcome: 'info', output: undefined, reason: undefined }
    })
}
