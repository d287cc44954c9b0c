import type { TraceEvent } from '../../../sim/events/trace.ts'
import type { Fault } from '../../../sim/faults/faults.ts'
import type { NodeId, PlainData } from '../../../sim/machine/machine.ts'
import type { Action } from './action.ts'
import type { Note } from './turn.ts'

/** One step of a counterexample, as reports show it. */
export interface Step {
  readonly kind: Action['kind']
  readonly node: NodeId
  /** The sender, if the step delivers a message. */
  readonly from?: NodeId
  /** The message, or the timer. */
  readonly what?: PlainData
  /** How many unsynced writes survived a power loss. */
  readonly kept?: number
  readonly notes: readonly Note[]
}

export function stepOf(action: Action, names: readonly NodeId[], notes: readonly Note[]): Step {
  const step = { kind: action.kind, node: names[action.node]!, notes }
  switch (action.kind) {
    case 'deliver':
    case 'duplicate':
    case 'drop': {
      const { from, message } = action.envelope
      return { ...step, from: names[from]!, what: message as unknown as PlainData }
    }
    case 'timeout':
      return { ...step, what: action.timer.timer as PlainData }
    case 'power loss':
      return { ...step, kept: action.kept }
    default:
      return step
  }
}

/** The steps among the events of a simulated run. */
export function stepsOfTrace(events: readonly TraceEvent[]): readonly Step[] {
  return events.flatMap(({ kind, node = '', peer, label, body, notes: traced }): readonly Step[] => {
    const notes = traced.map(({ event, detail }) => ({ event, detail }))
    const what = body as PlainData
    if (kind === 'deliver' || kind === 'drop') return [{ kind, node, from: peer!, what, notes }]
    if (kind === 'timer') return [{ kind: 'timeout', node, what, notes }]
    if (kind === 'synced') return [{ kind, node, notes }]
    if (kind === 'start' && label === 'restart') return [{ kind: 'restart', node, notes }]
    if (kind !== 'fault') return []
    const fault = body as Fault
    if (fault.kind === 'power-loss') return [{ kind: 'power loss', node, kept: fault.keptWrites ?? 0, notes }]
    return fault.kind === 'kill' ? [{ kind: 'kill', node, notes }] : []
  })
}
