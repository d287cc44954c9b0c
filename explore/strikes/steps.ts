/** Tells the steps of state machines apart by what they do, without any help from the scenario. */
import type { Tagged } from '../../sim/machine/machine.ts'
import { OutputKind, type SimulatedNode } from '../../sim/node/node.ts'
import type { StepObserver } from '../../sim/process/step-observer.ts'
import { mix } from '../../sim/random/mix.ts'
import type { World } from '../../sim/world.ts'

/** The handler that has just run. The object is reused for the next one. */
export interface Step {
  node: SimulatedNode
  sender: SimulatedNode | undefined
  /** The indexes of the nodes to which it has sent a message. */
  readonly receivers: number[]
  /** A hash for each thing that it did, such as "handled Vote", "sent Append" or "noted became leader". */
  readonly traits: number[]
  /** A hash that is the same for all steps of one role with the same traits. */
  kind: number
  hasSynced: boolean
  /** Whether it has synced a change and told several of its peers, as a step does that starts a round of a protocol. */
  isProposal: boolean
}

const Verb = { handled: 1, sent: 2, noted: 3, emitted: 4, hasRole: 5 } as const

/** Keeps a hash within V8's small integers, which a `Map` looks up without allocating. */
const SMALL_INTEGER_MASK = 0x3fffffff
const DIGIT_0 = 0x30
const DIGIT_9 = 0x39

/** Digits are left out, so that "term 7 began" and "term 8 began" are one trait. */
function traitOf(verb: number, text: string): number {
  let hash = verb
  for (let index = 0; index < text.length; index++) {
    const code = text.charCodeAt(index)
    if (code < DIGIT_0 || code > DIGIT_9) hash = (Math.imul(hash, 31) + code) | 0
  }
  return mix(verb, hash) & SMALL_INTEGER_MASK
}

/** Reports each step of the fault phase. */
export class StepReader implements StepObserver {
  private readonly world: World
  private readonly onStep: (step: Step) => void
  private readonly step: Step

  constructor(world: World, onStep: (step: Step) => void) {
    this.world = world
    this.onStep = onStep
    this.step = {
      node: world.nodes[0]!,
      sender: undefined,
      receivers: [],
      traits: [],
      kind: 0,
      hasSynced: false,
      isProposal: false,
    }
  }

  emitted(kind: number, to: number, body: unknown): void {
    if (kind === OutputKind.sync) this.step.hasSynced = true
    if (kind !== OutputKind.send) return this.add(mix(Verb.emitted, kind) & SMALL_INTEGER_MASK)
    this.step.receivers.push(to)
    // The simulator reports a value that is not a message when the output takes effect.
    this.add(traitOf(Verb.sent, String((body as Tagged | undefined)?.type)))
  }

  noted(note: string): void {
    this.add(traitOf(Verb.noted, note))
  }

  ended(node: SimulatedNode, trigger: string): void {
    const { step, world } = this
    if (world.calm) {
      world.stepObserver = undefined
      return
    }
    this.add(traitOf(Verb.handled, trigger))
    step.node = node
    step.sender = world.handlers.peer
    step.isProposal = step.hasSynced && this.isBroadcast(node)
    if (step.isProposal) this.add(traitOf(Verb.emitted, 'proposal'))
    step.kind = (step.kind + traitOf(Verb.hasRole, node.role)) & SMALL_INTEGER_MASK
    this.onStep(step)
    step.receivers.length = 0
    step.traits.length = 0
    step.kind = 0
    step.hasSynced = false
  }

  private isBroadcast({ index, role }: SimulatedNode): boolean {
    const isPeer = (receiver: number): boolean => receiver !== index && this.world.nodes[receiver]!.role === role
    const peers = this.step.receivers.filter(isPeer)
    return peers.some((peer) => peer !== peers[0])
  }

  private add(trait: number): void {
    const { step } = this
    if (step.traits.includes(trait)) return
    step.traits.push(trait)
    // A sum does not depend on the order of the output.
    step.kind = (step.kind + trait) & SMALL_INTEGER_MASK
  }
}
