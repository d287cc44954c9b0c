import type {
  Address,
  ClientContext,
  Disk,
  HistoryRecorder,
  Millis,
  NodeId,
  PlainData,
  Random,
  Tagged,
  TimerName,
} from '../../../sim/machine/machine.ts'
import type { Protocol } from '../../../sim/machine/protocol.ts'
import type { Output } from '../../host/incarnation/input-tap.ts'
import type { Script } from './script.ts'

/** The part of a replayed node that its context uses. */
export interface ReplayContextHost {
  readonly self: NodeId
  readonly nowUs: number
  readonly wallClock: Millis
  readonly random: Random
  readonly disk: Disk
  readonly protocol: Protocol
  /** The recorded steps of the current handler. */
  readonly script: Script
  emit(output: Output): void
  setTimer(timer: TimerName, after: Millis | readonly [Millis, Millis]): void
  cancelTimer(timer: TimerName): void
}

/** The context of a replayed machine. Results come from the recording, and outputs are compared with it. */
export class ReplayContext implements ClientContext<Tagged, TimerName> {
  readonly self: NodeId
  readonly disk: Disk
  readonly history: HistoryRecorder
  private readonly node: ReplayContextHost

  constructor(node: ReplayContextHost) {
    this.node = node
    this.self = node.self
    this.disk = node.disk
    const emit = (step: 'invoke' | 'ok' | 'fail' | 'info', operation: number, detail: PlainData): void => {
      node.emit({ kind: 'history', step, operation, detail })
    }
    this.history = {
      begun: () => node.script.answer('begun') === 1,
      invoke: (operation, input) => emit('invoke', operation, input),
      ok: (operation, output) => emit('ok', operation, output),
      fail: (operation, reason) => emit('fail', operation, reason),
      info: (operation, reason) => emit('info', operation, reason),
    }
  }

  get now(): Millis {
    return this.node.nowUs / 1000
  }

  get wallClock(): Millis {
    return this.node.wallClock
  }

  get random(): Random {
    return this.node.random
  }

  /** Throws the same errors as the real host. */
  send(to: NodeId, message: Tagged): void {
    this.node.emit({ kind: 'send', to, message })
    const transport = this.node.protocol[message.type]?.transport
    if (transport === undefined) throw new Error(`the protocol has no message "${message.type}"`)
    if (transport === 'local' && to !== this.self)
      throw new Error(`${message.type} is for ${this.self} alone and was sent to ${to}: local messages touch no wire`)
  }

  setTimer(timer: TimerName, after: Millis | readonly [Millis, Millis]): void {
    this.node.setTimer(timer, after)
  }

  cancelTimer(timer: TimerName): void {
    this.node.cancelTimer(timer)
  }

  introduce(peer: NodeId, address?: Address): void {
    this.node.emit({ kind: 'introduce', peer, address })
  }

  note(event: string, detail?: PlainData): void {
    this.node.emit({ kind: 'note', event, detail })
  }

  buggify(_label: string): boolean {
    return false
  }

  outboxLength(_peer: NodeId): number {
    return this.node.script.answer('outbox length')
  }

  exit(reason: string): void {
    this.node.emit({ kind: 'exit', reason })
  }
}
