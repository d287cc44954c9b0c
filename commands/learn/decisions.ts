import type { Decision, Session } from '../../explore/session/session.ts'
import type { TraceEvent } from '../../sim/events/trace.ts'
import { comingAt, type Coming } from '../../reports/screen/screen.ts'

/** The delay of a duplicated or delayed message, and the rate of a fast clock. */
const LATER_MS = 50
const FAST = 2
/** A decision takes effect when the current handler is over, which may record a few more events. */
const MAX_EVENTS_TO_EFFECT = 50

const SELECT_MESSAGE = 'Select a pending message with j and k first.'
const SELECT_TIMER = 'Select a pending timer with j and k first.'

/** What to say when a key does not apply to the selection. */
export const NOT_APPLICABLE: ReadonlyMap<string, string> = new Map([
  ['x', SELECT_MESSAGE],
  ['D', SELECT_MESSAGE],
  ['z', SELECT_MESSAGE],
  ['t', SELECT_TIMER],
  ['A', SELECT_TIMER],
  ['c', 'The selected node is not running. Press r to restart it.'],
  ['r', 'The selected node is not down. Press c to crash it.'],
  ['h', 'There is no partition to heal.'],
])

/** The decisions that a key makes for the selected node or pending event. Empty if the key does not apply. */
export function decisionsFor(
  key: string,
  session: Session,
  chosen: { readonly node: number; readonly coming: number },
): readonly Decision[] {
  const { frame, playback } = session
  const coming = comingAt(frame)[chosen.coming]
  const node = frame.nodes[chosen.node]
  const ofComing = coming === undefined ? undefined : comingDecision(key, coming)
  if (ofComing !== undefined) return [ofComing]
  if (key === 'h' && frame.nodes.some(({ cutOffFrom }) => cutOffFrom.length > 0)) return [{ kind: 'mend-links' }]
  if (key === 'T') return [{ kind: 'new-luck', luck: playback.plan.luck + session.branches.length }]
  // Fire the timer with this name on every node.
  if (key === 'A' && coming?.kind === 'timer') {
    const alike = frame.nodes.filter(({ timers }) => timers.some(({ name }) => name === coming.timer))
    return alike.map(({ id }) => ({ kind: 'fire-timer', node: id, timer: coming.timer }))
  }
  if (node === undefined) return []
  const others = frame.nodes.filter(({ id }) => id !== node.id).map(({ id }) => id)
  if (key === 'c' && node.up) return [{ kind: 'inject', fault: { kind: 'kill', node: node.id } }]
  if (key === 'r' && !node.up) return [{ kind: 'start', node: node.id }]
  if (key === 'P')
    return [{ kind: 'inject', fault: { kind: 'partition', groups: [[node.id], others], forMs: Infinity } }]
  return key === 'K'
    ? [{ kind: 'inject', fault: { kind: 'clock-drift', node: node.id, rate: FAST, forMs: Infinity } }]
    : []
}

function comingDecision(key: string, coming: Coming): Decision | undefined {
  if (coming.kind === 'timer') {
    return key === 't' || key === 'enter' ? { kind: 'fire-timer', node: coming.node, timer: coming.timer } : undefined
  }
  const { number } = coming.message
  if (key === 'enter') return { kind: 'deliver', message: number }
  if (key === 'x') return { kind: 'drop', message: number }
  if (key === 'D') return { kind: 'duplicate', afterMs: LATER_MS, message: number }
  return key === 'z' ? { kind: 'delay', byMs: LATER_MS, message: number } : undefined
}

/** The event that shows the effect of a decision just made. A change to a pending message shows at the current event. */
export function eventShowing(decision: Decision, { playback, event }: Session): number {
  for (let number = event + 1; number <= Math.min(playback.length, event + MAX_EVENTS_TO_EFFECT); number++) {
    if (!isEffect(decision, playback.event(number)!)) continue
    // Healing ends each partition in an event of its own.
    if (decision.kind !== 'mend-links' || playback.event(number + 1)?.kind !== 'heal') return number
  }
  return event
}

function isEffect(decision: Decision, { kind, node }: TraceEvent): boolean {
  switch (decision.kind) {
    case 'inject':
      return kind === (decision.fault.kind === 'kill' ? 'crash' : 'fault')
    case 'start':
      return kind === 'start' && node === decision.node
    case 'fire-timer':
      return kind === 'timer' && node === decision.node
    case 'deliver':
      return kind === 'deliver' || kind === 'drop'
    case 'mend-links':
      return kind === 'heal'
    default:
      return false
  }
}
