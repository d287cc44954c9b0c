/**
 * What a choice decides. Its value is in milliseconds unless noted.
 * - `delay`: an operation takes effect later than usual.
 * - `late-callback`: it has taken effect, and the program learns of that later.
 * - `early`: 1 if a thread carries it out before the calling code continues.
 * - `cut`: a read from a TCP stream ends after this many bytes.
 * - `idle`: a client waits before it sends a request.
 * - `fault`: a script test injects the fault that the operation describes, for this long (1 if it has no duration).
 */
export const CHOICE_TYPES = ['delay', 'late-callback', 'early', 'cut', 'idle', 'fault'] as const

export type ChoiceType = (typeof CHOICE_TYPES)[number]

/**
 * Where choices come from.
 * - `seeded`: they are drawn from the seed.
 * - `fixed`: everything happens in the usual order, except for the `choice` entries among the faults.
 */
export type Scheduling = 'seeded' | 'fixed'

/**
 * Draws the value of a choice. `random()` and `ofRun` are in [0, 1). `ofRun` is the same for all choices of one type in
 * a run, so it can make them frequent in some runs and rare in others.
 */
export type DrawChoice = (random: () => number, ofRun: number) => number

/** Makes one node's nondeterministic choices, such as the order in which asynchronous calls complete. */
export interface Choices {
  /** Returns 0 for the usual behaviour. `operation` identifies the choice in tokens and names it in reports. */
  choose(type: ChoiceType, operation: string, draw: DrawChoice): number
  /** Records that an operation takes effect now, so that reports can say what a delayed operation raced with. */
  happened(operation: string): void
  /** How long a client waits so that its request coincides with a pending timer; `idleMs` is a planned idle gap. */
  beforeRequest(id: number, idleMs?: number): number
}
