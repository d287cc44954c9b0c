import type { History } from './history.ts'
import type { Verdict, Violation } from './verdict.ts'

/**
 * How a property that needs final reads gets them from a workload that has none. The simulator heals the network after
 * the run, and has the clients send rounds of such operations until the property holds or the time to recover is up.
 */
export interface FollowUp {
  /** The action of the operations to send. Their other fields are copied from the workload. */
  readonly action: string
  /** Whether one operation returns all the data, or consumes only a part of it. */
  readonly kind: 'snapshot' | 'drain'
  /** True if even a pass says nothing without the final reads. */
  readonly isAlwaysNeeded?: boolean
  /** The servers to ask. Default: all that have not failed permanently. */
  readonly servers?: readonly string[] | undefined
  /** Whether a violation may only mean that the workload ended too early. */
  readonly isPremature: (violation: Violation) => boolean
  /** Checks the workload together with the rounds that have ended. */
  readonly check: (workload: History, rounds: readonly History[]) => Verdict
}

/** Whether more time and more reads could change a verdict other than a pass. */
export function isProvisional({ isPremature }: FollowUp, verdict: Verdict): boolean {
  return verdict.verdict === 'violated' ? verdict.violations.every(isPremature) : verdict.verdict === 'unknown'
}

/** Creates the follow-up of a checker that calls a value lost if no operation with this action has returned it. */
export function drainWith(action: string, lostShape: string, judge: (history: History) => Verdict): FollowUp {
  return {
    action,
    kind: 'drain',
    isPremature: ({ shape }) => shape === lostShape,
    // An unanswered operation may have consumed any value, so counting those of the rounds would excuse real losses.
    check: (workload, rounds) => judge([...workload, ...rounds.flat().filter(({ outcome }) => outcome === 'ok')]),
  }
}

/** The input of a planned operation as the history has it. That of a final read names the server that was asked. */
export function recordedInput<Input>({ input, server }: { readonly input: Input; readonly server?: string }): Input {
  return server === undefined ? input : { ...input, replica: server }
}
