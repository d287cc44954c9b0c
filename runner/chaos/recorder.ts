import type { HistoryRecorder, PlainData } from '../../sim/machine/machine.ts'
import type { Operation } from '../../checks/history.ts'
import { recordHistory, type RecordedEnd, type Recorder } from '../../checks/formats/record.ts'

/** Records all clients' operations on one monotonic clock, and emits them as lines for `petrel check`. */
export class ChaosRecorder {
  private readonly recorder: Recorder<unknown, unknown>
  private readonly begun = new Set<number>()
  /** The planned operation ids, by history index. */
  private readonly ids: number[] = []
  private isQuiet = false
  private readonly concerns: (input: PlainData) => boolean

  /** Operations that `concerns` rejects are recorded but not passed to `onLine`. */
  constructor(now: () => number, onLine: (line: string) => void, concerns: (input: PlainData) => boolean = () => true) {
    this.concerns = concerns
    this.recorder = recordHistory({
      now,
      onLine: (line) => {
        if (!this.isQuiet) onLine(line)
      },
    })
  }

  /** As in simulation, an operation with an unknown outcome never returns, since it may take effect at any time. */
  get history(): readonly Operation[] {
    return this.recorder.history.map((operation, place) => ({
      ...operation,
      id: this.ids[place]!,
      returnedAtMs: operation.outcome === 'info' ? Infinity : operation.returnedAtMs,
    }))
  }

  /** How many operations have ended, and how many of them ok. */
  ended = 0
  ok = 0

  /**
   * Returns the recorder for one incarnation of a client. Its unfinished operations stay open, so the next incarnation
   * needs a new process name: a process can have only one pending operation.
   */
  forClient(process: string): HistoryRecorder {
    const open = new Map<number, RecordedEnd<unknown>>()
    const quiet = new Set<number>()
    const end = (id: number, how: (call: RecordedEnd<unknown>) => void): void => {
      const call = open.get(id)
      if (call === undefined) return
      open.delete(id)
      this.ended++
      this.isQuiet = quiet.has(id)
      how(call)
      this.isQuiet = false
    }
    return {
      begun: (id) => this.begun.has(id),
      invoke: (id, input) => {
        this.begun.add(id)
        this.ids.push(id)
        if (!this.concerns(input)) quiet.add(id)
        this.isQuiet = quiet.has(id)
        open.set(id, this.recorder.invoke(process, input))
        this.isQuiet = false
      },
      ok: (id, output) => {
        if (open.has(id)) this.ok++
        end(id, (call) => call.ok(output))
      },
      fail: (id, reason, result) => end(id, (call) => call.fail(reason, result)),
      info: (id, reason) => end(id, (call) => call.info(reason)),
    }
  }
}
