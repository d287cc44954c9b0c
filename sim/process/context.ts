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
} from '../machine/machine.ts'
import type { SocketRules } from '../delivery/socket-rules.ts'
import type { Kernel } from '../machine/kernel.ts'
import type { SimulatedNode } from '../node/node.ts'
import { type KernelCaller, ProcessKernel } from './process-kernel.ts'

/** The parts of the world that a context uses. */
export interface ContextHost extends KernelCaller {
  readonly nowUs: number
  readonly delivery: {
    readonly sockets: Pick<SocketRules, 'reach' | 'checkName'>
    introduce(node: SimulatedNode, peer: NodeId, address: Address | undefined): void
  }
  send(node: SimulatedNode, to: NodeId, message: Tagged): void
  setTimer(node: SimulatedNode, timer: TimerName, after: Millis | readonly [Millis, Millis]): void
  cancelTimer(node: SimulatedNode, timer: TimerName): void
  note(node: SimulatedNode, event: string, detail: PlainData): void
  randomOf(node: SimulatedNode): Random
  buggify(node: SimulatedNode, label: string): boolean
  outboxLength(node: SimulatedNode, peer: NodeId): number
  exit(node: SimulatedNode, reason: string): void
}

/** The context of one incarnation of a node. It forwards each call to the world. */
export class NodeContext implements ClientContext<Tagged, TimerName> {
  readonly self: NodeId
  disk: Disk
  private readonly world: ContextHost
  private readonly node: SimulatedNode
  private ownRandom: Random | undefined
  private luckOfRandom = 0
  private ownKernel: Kernel | undefined

  constructor(world: ContextHost, node: SimulatedNode) {
    this.world = world
    this.node = node
    this.self = node.id
    this.disk = node.disk
  }

  get now(): Millis {
    return this.node.clock.monotonicMs(Math.max(this.world.nowUs, this.node.busyUntilUs))
  }

  get wallClock(): Millis {
    return this.node.clock.wallMs(Math.max(this.world.nowUs, this.node.busyUntilUs))
  }

  get random(): Random {
    // A fork can change the node's random key.
    if (this.ownRandom === undefined || this.luckOfRandom !== this.node.luck) {
      this.ownRandom = this.world.randomOf(this.node)
      this.luckOfRandom = this.node.luck
    }
    return this.ownRandom
  }

  /** Used by Node.js programs. It is not part of the `Context` type that state machines see. */
  get kernel(): Kernel {
    return (this.ownKernel ??= new ProcessKernel(this.world, this.node))
  }

  get history(): HistoryRecorder {
    return this.node.recorder
  }

  send(to: NodeId, message: Tagged): void {
    this.world.send(this.node, to, message)
  }

  setTimer(timer: TimerName, after: Millis | readonly [Millis, Millis]): void {
    this.world.setTimer(this.node, timer, after)
  }

  cancelTimer(timer: TimerName): void {
    this.world.cancelTimer(this.node, timer)
  }

  introduce(peer: NodeId, address?: Address): void {
    this.world.delivery.introduce(this.node, peer, address)
  }

  note(event: string, detail?: PlainData): void {
    this.world.note(this.node, event, detail)
  }

  buggify(label: string): boolean {
    return this.world.buggify(this.node, label)
  }

  outboxLength(peer: NodeId): number {
    return this.world.outboxLength(this.node, peer)
  }

  exit(reason: string): void {
    this.world.exit(this.node, reason)
  }
}
