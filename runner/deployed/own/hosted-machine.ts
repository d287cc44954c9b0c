/** Runs one of a scenario's own machines, a client or a fake, inside an actor, which carries its messages over HTTP. */
import type { Program } from '../../../nodejs/host/program.ts'
import { ForwardingContext } from '../../../nodes/forwarding-context.ts'
import type { AnyMachine, HistoryRecorder, Millis, NodeId, Tagged, TimerName } from '../../../sim/machine/machine.ts'
import { timerKey } from '../../../sim/encoding/timer-key.ts'

export interface Carrier {
  readonly send: (to: NodeId, message: Tagged) => void
  readonly history: HistoryRecorder
}

export class HostedMachine extends ForwardingContext<Tagged, TimerName> {
  readonly history: HistoryRecorder
  readonly state: unknown
  private readonly program: Program
  private readonly machine: AnyMachine
  private readonly carrier: Carrier
  private readonly cancellers = new Map<string, () => void>()

  constructor(program: Program, machine: AnyMachine, carrier: Carrier) {
    super(program.ctx)
    this.program = program
    this.machine = machine
    this.carrier = carrier
    this.history = carrier.history
    this.state = machine.start(this)
  }

  deliver(from: NodeId, message: Tagged): void {
    this.machine.onMessage(this.state, this, from, message)
  }

  override send(to: NodeId, message: Tagged): void {
    this.carrier.send(to, message)
  }

  override setTimer(timer: TimerName, after: Millis | readonly [min: Millis, max: Millis]): void {
    const delayMs = typeof after === 'number' ? after : after[0] + (after[1] - after[0]) * this.random.float()
    const fire = (): void => {
      this.cancellers.delete(timerKey(timer))
      this.machine.onTimer!(this.state, this, timer)
    }
    this.cancelTimer(timer)
    this.cancellers.set(timerKey(timer), this.program.wake(fire, delayMs))
  }

  override cancelTimer(timer: TimerName): void {
    this.cancellers.get(timerKey(timer))?.()
    this.cancellers.delete(timerKey(timer))
  }
}
