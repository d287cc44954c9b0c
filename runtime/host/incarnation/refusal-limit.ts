import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import type { RefusedInput } from './input-tap.ts'

const BURST = 20
const REFILL_MS = 10_000
const MAX_TEXT_LENGTH = 200

/** Decides which refusals are recorded, so that a flood cannot push a node's real events out of its recording. */
export class RefusalLimit {
  private allowance = BURST
  private refilledMs: Millis = 0
  /** The latest refusal that was held back, which also counts those before it. */
  private held: { readonly from: NodeId; readonly reason: string; readonly count: number } | undefined

  /** Returns the input to record, or undefined if this refusal is only counted for a later one. */
  admit(from: NodeId, reason: string, nowMs: Millis): RefusedInput | undefined {
    this.held = { from, reason, count: (this.held?.count ?? 0) + 1 }
    this.allowance = Math.min(BURST, this.allowance + (nowMs - this.refilledMs) / REFILL_MS)
    this.refilledMs = nowMs
    if (this.allowance < 1) return undefined
    this.allowance--
    return this.takeHeld()
  }

  /** Returns one input for all the refusals that were held back, if any were. */
  takeHeld(): RefusedInput | undefined {
    if (this.held === undefined) return undefined
    const { from, reason, count } = this.held
    this.held = undefined
    return { kind: 'refused', from: printable(from), reason: printable(reason), count }
  }
}

/** The text can quote remote input, which must not drive the terminal of a replay. */
function printable(text: string): string {
  return text
    .replaceAll(/[\p{C}\s]+/gu, ' ')
    .slice(0, MAX_TEXT_LENGTH)
    .toWellFormed()
}
