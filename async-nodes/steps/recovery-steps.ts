/** Tells the steps of a recovery from ordinary ones. The search and the report of a pass share this rule. */
import type { NodeId } from '../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import { matches } from '../../sim/traffic/aimed-faults.ts'
import type { Conversation } from '../../sim/traffic/conversation.ts'
import type { Step } from '../../sim/traffic/step.ts'
import type { NamedKind } from './kind-names.ts'

/** A handshake and a resubscription have about this many steps. */
const STEPS_OF_HANDSHAKE = 8

export interface FailureLog {
  /** Whether the last thing that the node got from the network was a failure. */
  hasJustFailed(node: SimulatedNode): boolean
}

interface Handshake {
  /** The number of actions that had begun before it. */
  readonly actions: number
  steps: number
}

/**
 * After a fault has begun, a step belongs to a recovery if:
 *
 * - no run without faults has its kind;
 * - its kind belongs to the start, and the same two nodes take it again;
 * - it is among the first on a standing connection that replaces another, before any further action; or
 * - it is a node's first request after a failure, or the response to that.
 */
export class RecoverySteps {
  private readonly known: readonly NamedKind[]
  private readonly log: FailureLog
  private hasFault = false
  private actions = 0
  /** The pairs of nodes that have taken each kind of the start. */
  private readonly takers = new Map<NamedKind, Set<string>>()
  private readonly connectedPairs = new Set<string>()
  private readonly handshakes = new WeakMap<Conversation, Handshake | undefined>()
  private readonly retries = new WeakSet<Conversation>()

  constructor(known: readonly NamedKind[], log: FailureLog) {
    // Only some runs know the site of a step.
    this.known = known.map(({ aim: { site: _site, ...aim }, ...kind }) => ({ ...kind, aim }))
    this.log = log
  }

  faultBegan(): void {
    this.hasFault = true
  }

  /** Call this once for each step, in order. */
  includes(step: Step): boolean {
    if (step.type === 'action') this.actions++
    if (step.type === 'action' || step.type === 'connect') return false
    const kind = this.known.find(({ aim }) => matches(aim, step))
    const signs = [kind === undefined, this.repeatsStart(kind, step), this.isOfHandshake(step), this.isOfRetry(step)]
    return this.hasFault && signs.includes(true)
  }

  private repeatsStart(kind: NamedKind | undefined, { node, peer }: Step): boolean {
    if (kind?.isOfStart !== true) return false
    const pairs = this.takers.get(kind) ?? new Set()
    this.takers.set(kind, pairs)
    const pair = pairOf(node.id, peer?.id)
    if (pairs.has(pair)) return true
    pairs.add(pair)
    return false
  }

  private isOfHandshake(step: Step): boolean {
    const { conversation, node, peer } = step
    if (conversation === undefined) return false
    if (!this.handshakes.has(conversation)) {
      const pair = pairOf(node.id, peer?.id)
      const isStanding = this.opensStandingConnection(step)
      const isReplacement = isStanding && this.connectedPairs.has(pair)
      if (isStanding) this.connectedPairs.add(pair)
      this.handshakes.set(conversation, isReplacement ? { actions: this.actions, steps: 0 } : undefined)
    }
    const handshake = this.handshakes.get(conversation)
    return handshake !== undefined && handshake.actions === this.actions && ++handshake.steps <= STEPS_OF_HANDSHAKE
  }

  /** Only the response shows that a request opens a socket or a stream, so this asks the survey. */
  private opensStandingConnection({ type, name, node }: Step): boolean {
    if (type !== 'request') return true
    return this.known.some(
      ({ aim, carrier }) =>
        aim.type === 'response' && aim.name === name && aim.peerRole === node.role && carrier !== 'http',
    )
  }

  private isOfRetry({ type, node, conversation }: Step): boolean {
    if (type === 'request' && this.log.hasJustFailed(node)) this.retries.add(conversation!)
    else if (type === 'request') this.retries.delete(conversation!)
    return (type === 'request' || type === 'response') && this.retries.has(conversation!)
  }
}

function pairOf(node: NodeId, peer: NodeId | undefined): string {
  return JSON.stringify([node, peer])
}
