import type { ServerEvent } from '../../engine/supervisor.ts'
import { MessageQueue } from './messages.ts'

/** A coroutine. Each `yield` gives the condition on which it continues, and the engine decides when it does. */
export type Steps<Result = void> = AsyncGenerator<() => boolean, Result, void>

/** Ends the coroutine of a connection. */
export class Disconnected extends Error {}

export function integers(values: readonly number[]): Buffer {
  return Buffer.from(Uint32Array.from(values).buffer)
}

/** The server's end of a simulated connection. */
export class ClientSocket {
  readonly id: number
  readonly input = new MessageQueue()
  readonly output: Buffer[] = []
  /** The client has gone. Like a real backend, its session finishes what it has received. */
  isAbandoned = false
  private readonly events: ServerEvent[]

  constructor(id: number, events: ServerEvent[]) {
    this.id = id
    this.events = events
  }

  /** Whether it carries the queries of the test or of Petrel, and not those of a service. */
  get isObserver(): boolean {
    return this.id > 0
  }

  emit(kind: ServerEvent['kind'], bytes: Buffer = Buffer.alloc(0), value = 0): void {
    if (!this.isAbandoned || kind === 'accessed' || kind === 'endless')
      this.events.push({ kind, connection: this.id, value, bytes })
  }

  flush(): void {
    if (this.output.length > 0) this.emit('data', Buffer.concat(this.output.splice(0)))
  }

  async *read(typeBytes: 0 | 1 = 1): Steps<Buffer> {
    if (this.input.peek(typeBytes) === undefined)
      yield () => this.isAbandoned || this.input.peek(typeBytes) !== undefined
    const next = this.input.shift(typeBytes)
    if (next === undefined) throw new Disconnected()
    return next
  }
}
