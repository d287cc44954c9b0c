import type { Context, Disk, Millis, NodeId, Random } from '../sim/machine/machine.ts'

/** A context that delegates to another. Subclass it to override some of the methods. */
export class ForwardingContext<Message, Timer> implements Context<Message, Timer> {
  readonly self: NodeId
  protected readonly outer: Context<Message, Timer>

  constructor(outer: Context<Message, Timer>) {
    this.self = outer.self
    this.outer = outer
  }

  get now(): Millis {
    return this.outer.now
  }

  get wallClock(): Millis {
    return this.outer.wallClock
  }

  get random(): Random {
    return this.outer.random
  }

  get disk(): Disk {
    return this.outer.disk
  }

  send(to: NodeId, message: Message): void {
    this.outer.send(to, message)
  }

  setTimer(timer: Timer, after: Millis | readonly [min: Millis, max: Millis]): void {
    this.outer.setTimer(timer, after)
  }

  cancelTimer(timer: Timer): void {
    this.outer.cancelTimer(timer)
  }

  introduce(...peer: Parameters<Context<Message, Timer>['introduce']>): void {
    this.outer.introduce(...peer)
  }

  note(...note: Parameters<Context<Message, Timer>['note']>): void {
    this.outer.note(...note)
  }

  buggify(label: string): boolean {
    return this.outer.buggify(label)
  }

  outboxLength(peer: NodeId): number {
    return this.outer.outboxLength(peer)
  }

  exit(reason: string): void {
    this.outer.exit(reason)
  }
}
