import type { Director } from '../../../sim/delivery/director.ts'
import type { Packet, RuleVerdict } from '../../../sim/delivery/rules.ts'
import { hashPlain } from '../../../sim/encoding/hash.ts'
import { EventKind } from '../../../sim/events/event-queue.ts'
import type { NodeId, PlainData, Tagged } from '../../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../../sim/node/node.ts'
import type { World } from '../../../sim/world.ts'
import type { ModelPath, PathStep } from '../../model-path.ts'

/** The simulated time between two steps. It only numbers them, and leaves room for syncs that are no steps. */
export const STEP_MS = 1

const STEPS_WITHOUT_HANDLER: ReadonlySet<PathStep['kind']> = new Set(['synced', 'kill', 'power loss'])

type MessageStep = Extract<PathStep, { readonly kind: 'deliver' | 'drop' }>

interface HeldMessage extends Packet {
  readonly content: number
  readonly number: number
  readonly cause: number
}

export function contentOf(message: Tagged): number {
  return hashPlain(message as unknown as PlainData, 0)
}

/** Makes a world take the steps of a path, and nothing else. */
export class PathDirector implements Director {
  readonly aliases = []
  isOver = false
  /** The steps that were not taken, because changed code has made one impossible. */
  missedSteps = 0
  private readonly world: World
  private readonly steps: readonly PathStep[]
  private readonly held: HeldMessage[] = []
  private taken = 0
  /** The node of the last step, if that runs no handler. A model check evaluates the invariants after it too. */
  private unobserved: SimulatedNode | undefined

  constructor(world: World, { steps }: ModelPath) {
    this.world = world
    this.steps = steps
    world.delivery.rules.seeOwnMessages = true
    world.rule((packet) => this.hold(packet))
  }

  /** Schedules the next step once the last one has had all its effects. */
  stepped(): void {
    const { world } = this
    const stepUs = 1000 * STEP_MS
    // In a model check, a sync is a step only if the disk has writes that are not durable.
    for (const node of world.nodes) node.unsyncedSinceUs = undefined
    while (!this.isOver && world.queue.nextAtUs > world.nowUs + stepUs) {
      if (this.unobserved !== undefined) world.observe?.(this.unobserved)
      const step = this.steps[this.taken]
      const node = step && world.find(step.node)
      this.isOver = step === undefined || node === undefined || !this.take(step, node, world.nowUs + stepUs)
      if (this.isOver) this.missedSteps = this.steps.length - this.taken
      this.unobserved = step !== undefined && STEPS_WITHOUT_HANDLER.has(step.kind) ? node : undefined
      this.taken++
    }
  }

  // The other members concern programs, which no model check has.
  route(_from: unknown, host: NodeId): NodeId {
    return host
  }
  admits(): boolean {
    return true
  }
  sent(): void {}
  received(): void {}
  wrote(): void {}

  private hold(packet: Packet): RuleVerdict {
    const { messages, hash } = this.world
    this.held.push({ ...packet, content: contentOf(packet.message), number: messages, cause: hash.events })
    return 'hold'
  }

  /** Returns false if the step is not possible. */
  private take(step: PathStep, node: SimulatedNode, atUs: number): boolean {
    const { queue, timers } = this.world
    const crash = { id: this.taken + 1, node: node.id, atMs: atUs / 1000 }
    switch (step.kind) {
      case 'deliver':
      case 'drop':
        return this.takeMessage(step, node, atUs)
      case 'timeout': {
        const armed = node.up ? node.timers.get(step.timer) : undefined
        if (armed === undefined || armed.deadlineUs < 0) return false
        timers.set(node, armed.timer, STEP_MS)
        return true
      }
      case 'synced':
        // The simulator may have completed this sync together with the one before it.
        if (node.syncing) queue.pushSynced(atUs, node, this.world.hash.events)
        return true
      case 'restart':
        queue.pushStart(atUs, node, this.world.hash.events)
        return true
      case 'kill':
        queue.pushFault(atUs, { kind: 'kill', ...crash })
        return true
      case 'power loss':
        queue.pushFault(atUs, { kind: 'power-loss', ...crash, keptWrites: step.kept })
        return true
    }
  }

  /** After a change to the code, a message of the same type takes the place of one with the same content. */
  private takeMessage(step: MessageStep, node: SimulatedNode, atUs: number): boolean {
    const { world, held } = this
    const alike = held.filter(
      ({ from, to, message }) => from === step.from && to === node.id && message.type === step.type,
    )
    const chosen = alike.find(({ content }) => content === step.content) ?? alike[0]
    if (chosen === undefined) return false
    if (step.keepsCopy !== true) held.splice(held.indexOf(chosen), 1)
    const { message, number, cause } = chosen
    const sender = world.node(step.from)
    if (step.kind === 'drop') world.delivery.dropped(sender, node, message, number, cause, 'lost')
    else world.queue.push(atUs, EventKind.deliver, node.index, 0, sender.index, number, cause, message)
    return true
  }
}
