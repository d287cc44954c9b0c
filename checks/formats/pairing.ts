import { excerpt, FormatError } from './lines.ts'
import type { RecordedEvent, RecordedOperation, Recording } from './recording.ts'
import { canonical, samePlain } from '../plain.ts'

/**
 * Pairs invocations with completions. File order is authoritative: events are numbered by line, and a timestamp that
 * goes backwards is raised to the previous one.
 */
export class Pairing {
  private readonly operations: RecordedOperation[] = []
  private readonly lines: number[] = []
  private readonly pending = new Map<string, number>()
  /** Processes inside a `drain` that record each of its dequeues as a separate operation. */
  private readonly draining = new Map<string, number>()
  private timed = true
  private lastEvent = 0
  private lastTimeMs = -Infinity

  add(event: RecordedEvent): void {
    // Several events may share a line.
    this.lastEvent = Math.max(this.lastEvent + 1, event.line)
    if (event.timeMs === undefined) this.timed = false
    else if (event.timeMs > this.lastTimeMs) this.lastTimeMs = event.timeMs
    if (event.type === 'invoke') this.invoke(event)
    else this.finish(event)
  }

  end(): Recording {
    const { operations, lines, timed } = this
    if (!timed) for (const operation of operations) countEventsAsTime(operation)
    return { operations, lines, timed }
  }

  private invoke({ line, process, call }: RecordedEvent): void {
    const other = this.pending.get(process)
    if (other !== undefined && isDrain(this.operations[other]!) && call.f !== DRAIN) this.draining.set(process, other)
    else if (other !== undefined) {
      throw new FormatError(
        line,
        `process ${process} still has a pending operation from line ${this.lines[other]}. Record concurrent operations under different processes`,
      )
    }
    this.pending.set(process, this.operations.length)
    this.lines.push(line)
    this.operations.push({
      id: this.operations.length,
      process,
      input: call,
      invokedAtMs: this.lastTimeMs,
      returnedAtMs: Infinity,
      outcome: 'info',
      output: undefined,
      reason: undefined,
      invokedAtEvent: this.lastEvent,
      returnedAtEvent: undefined,
    })
  }

  private finish({ line, type, process, call, error, observed, strayResult }: RecordedEvent): void {
    const index = this.pending.get(process)
    if (index === undefined) {
      throw new FormatError(line, `process ${process} has no pending operation to complete with "${type}"`)
    }
    const operation = this.operations[index]!
    const { f, key, value } = operation.input
    if (call.f !== f && call.f !== '') {
      throw new FormatError(
        line,
        `process ${process} invoked "${f}" on line ${this.lines[index]}, but this line completes "${call.f}"`,
      )
    }
    const endKey = call.key ?? key
    if (key !== undefined && key !== null && !samePlain(key, endKey)) {
      throw new FormatError(
        line,
        `this line has the key ${excerpt(canonical(endKey))}, but process ${process} invoked its operation on ${excerpt(canonical(key))} in line ${this.lines[index]}`,
      )
    }
    if (key === undefined && endKey !== undefined) Object.assign(operation.input, { key: endKey })
    const drain = this.draining.get(process)
    this.draining.delete(process)
    if (drain === undefined) this.pending.delete(process)
    else this.pending.set(process, drain)
    operation.outcome = type as 'ok' | 'fail' | 'info'
    // The completion usually repeats the argument, so share one copy.
    operation.output = call.value === value ? value : call.value
    operation.returnedAtMs = this.lastTimeMs
    operation.returnedAtEvent = this.lastEvent
    operation.reason = error
    if (strayResult !== undefined) {
      operation.strayResult = strayResult
      operation.strayResultLine = line
    }
    if (observed !== undefined) operation.observed = observed
  }
}

const DRAIN = 'drain'

function isDrain({ input }: RecordedOperation): boolean {
  return input.f === DRAIN
}

function countEventsAsTime(operation: RecordedOperation): void {
  const { invokedAtEvent, returnedAtEvent } = operation
  ;(operation as { invokedAtMs: number }).invokedAtMs = invokedAtEvent!
  operation.returnedAtMs = returnedAtEvent ?? Infinity
}
