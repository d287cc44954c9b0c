import type { StepReader } from '../../../sim/protocols/steps.ts'
import type { Conversation } from './driver.ts'

export interface DatabaseSteps extends Required<StepReader> {
  /** The client holds a transaction or a lock. */
  readonly isHolding: boolean
}

/** Adapts the step reader of script tests, so that scenarios can use it to target their database faults. */
export function conversationOf(steps: DatabaseSteps): Conversation {
  return {
    needsTimers: true,
    get isHolding() {
      return steps.isHolding
    },
    request: (bytes) =>
      steps.request(bytes).map(({ label, effect }) => ({
        text: label,
        commits: effect === 'commit',
        stalls: effect === 'routine' ? 'never' : 'before',
      })),
    reply: (bytes) => {
      steps.response(bytes)
      return bytes
    },
  }
}
