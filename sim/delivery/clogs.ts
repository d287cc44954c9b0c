import type { MessageName } from '../faults/faults.ts'
import type { SimulatedNode } from '../node/node.ts'

/** A datagram that a clogged link holds back. */
export interface HeldDatagram {
  readonly from: SimulatedNode
  readonly to: SimulatedNode
  readonly number: number
  readonly cause: number
  readonly body: unknown
  /** When it would have arrived without the clog. `saidUs` is when it was sent. */
  readonly unhinderedUs: number
  readonly saidUs: number
  readonly name: MessageName
  /** True for the second copy of a duplicated datagram. */
  readonly copy: boolean
}

/** The datagrams that clogged links are holding, in sending order. */
export class Clogs {
  private held: HeldDatagram[] = []

  hold(datagram: HeldDatagram): void {
    this.held.push(datagram)
  }

  get all(): readonly HeldDatagram[] {
    return this.held
  }

  /** Removes and returns the datagrams whose link is no longer clogged. */
  letGo(isClogged: (from: SimulatedNode, to: SimulatedNode) => boolean): readonly HeldDatagram[] {
    const { held } = this
    this.held = held.filter(({ from, to }) => isClogged(from, to))
    return held.filter(({ from, to }) => !isClogged(from, to))
  }
}
