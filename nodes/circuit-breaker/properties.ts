import { eventually, type EventuallyProperty, type HistoryProperty } from '../../checks/property.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import { circuitState } from './circuit-breaker.ts'
import type { FrontEndState } from './front-end.ts'

export const FRONT_END_ROLE = 'front end'

/**
 * Reports the first request that timed out or was rejected. `withinMs` must be the clients' timeout. Requests whose
 * client crashed are ignored.
 */
export function servedWithin(withinMs: Millis): HistoryProperty {
  const name = `clients are served within ${withinMs} ms`
  return {
    kind: 'history',
    name,
    prefixClosed: true,
    clientVisible: true,
    check: (history) => {
      const [first] = history
        .filter(({ outcome, returnedAtEvent }) => outcome !== 'ok' && returnedAtEvent !== undefined)
        .sort((a, b) => a.returnedAtEvent! - b.returnedAtEvent!)
      if (first === undefined) return { verdict: 'ok', steps: history.length }
      const { id, outcome, invokedAtMs, returnedAtMs, returnedAtEvent } = first
      const isRefused = outcome === 'fail'
      const violation = {
        property: name,
        shape: isRefused ? 'refused' : 'no answer in time',
        summary: isRefused ? 'a client was refused' : `a client waited for ${withinMs} ms, and gave up`,
        because: [],
        operations: [id],
        atMs: isRefused ? returnedAtMs : invokedAtMs + withinMs,
        atEvent: returnedAtEvent,
      }
      return { verdict: 'violated', steps: history.length, violations: [violation] }
    },
  }
}

/** The circuit to the preferred back end closes again after the faults end. */
export function askedAgain(usual: NodeId): EventuallyProperty {
  return eventually(`${usual} is asked again once it is well`, (view) => {
    const frontEnd = view.nodes.find(({ role }) => role === FRONT_END_ROLE)?.state as FrontEndState | undefined
    if (frontEnd === undefined) return 'there is no front end'
    return circuitState(frontEnd.circuits, usual) === 'CLOSED' ? undefined : `${usual} is not asked`
  })
}
