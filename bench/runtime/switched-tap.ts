import type { InputTap } from '../../runtime/host/incarnation/input-tap.ts'

/** A server's statistics for one time slice. */
export interface Slice {
  /** Counted from the Unix epoch, so that all servers agree on it. */
  readonly number: number
  readonly isRecorded: boolean
  readonly milliseconds: number
  /** User and system CPU time. */
  readonly cpuUs: number
  readonly sets: number
}

/**
 * Switches a recorder on and off in wall-clock slices, so that its overhead can be measured within one process under
 * the same host load. The resulting recording cannot be replayed.
 */
export class SwitchedTap {
  readonly tap: InputTap
  private readonly sliceMs: number
  private isOn = false

  constructor(tap: InputTap, sliceMs: number) {
    this.sliceMs = sliceMs
    this.tap = {
      began: tap.began,
      ended: tap.ended,
      input: (input, now, wallClock) => {
        if (this.isOn) tap.input(input, now, wallClock)
      },
      answered: (answer) => {
        if (this.isOn) tap.answered(answer)
      },
      said: (output, encoded) => {
        if (this.isOn) tap.said(output, encoded)
      },
      handled: (error) => {
        if (this.isOn) tap.handled(error)
      },
      keep: () => {
        if (this.isOn) tap.keep()
      },
    }
  }

  /** Starts switching between events and calls `onSlice` after each slice. `setsSoFar` is sampled at the boundaries. */
  run(setsSoFar: () => number, onSlice: (slice: Slice) => void): void {
    let before = this.standing(setsSoFar)
    const turn = (): void => {
      const now = this.standing(setsSoFar)
      onSlice({
        number: before.slice,
        isRecorded: this.isOn,
        milliseconds: now.atMs - before.atMs,
        cpuUs: now.cpuUs - before.cpuUs,
        sets: now.sets - before.sets,
      })
      before = now
      this.isOn = isRecordedIn(now.slice)
      setTimeout(turn, this.sliceMs - (Date.now() % this.sliceMs))
    }
    setTimeout(turn, this.sliceMs - (Date.now() % this.sliceMs))
  }

  private standing(setsSoFar: () => number): {
    readonly slice: number
    readonly atMs: number
    readonly cpuUs: number
    readonly sets: number
  } {
    const { user, system } = process.cpuUsage()
    const slice = Math.floor(Date.now() / this.sliceMs)
    return { slice, atMs: performance.now(), cpuUs: user + system, sets: setsSoFar() }
  }
}

/** Follows the pattern off, on, on, off. */
function isRecordedIn(slice: number): boolean {
  return (((slice >> 1) ^ slice) & 1) === 1
}
