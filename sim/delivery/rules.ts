import type { Millis, NodeId, Tagged } from '../machine/machine.ts'

/** A message as a rule sees it. */
export interface Packet<Message extends Tagged = Tagged> {
  readonly from: NodeId
  readonly to: NodeId
  readonly message: Message
  readonly atMs: Millis
}

/**
 * What a rule does with a message. The first rule that does not return `pass` decides. Delaying a stream message also
 * delays later ones. A held stream message is sent on release, after any sent meanwhile, unless the connection has
 * closed.
 */
export type RuleVerdict = 'pass' | 'drop' | 'hold' | { readonly delayMs: Millis }

/** User-defined message rules, and the messages that they are holding. */
export class Rules {
  /** Set by a director that orders every message. No network carries a node's messages to itself, so other rules miss them. */
  seeOwnMessages = false
  private readonly rules: ((packet: Packet) => RuleVerdict)[] = []
  private held: { readonly packet: Packet; readonly letGo: () => void }[] = []

  get length(): number {
    return this.rules.length
  }

  add(decide: (packet: Packet) => RuleVerdict): void {
    this.rules.push(decide)
  }

  judge(packet: Packet): RuleVerdict {
    for (const decide of this.rules) {
      const verdict = decide(packet)
      if (verdict !== 'pass') return verdict
    }
    return 'pass'
  }

  hold(packet: Packet, letGo: () => void): void {
    this.held.push({ packet, letGo })
  }

  /** Releases the held messages that match, in sending order. */
  release(choose: (packet: Packet) => boolean): void {
    const chosen = new Set(this.held.filter(({ packet }) => choose(packet)))
    this.held = this.held.filter((one) => !chosen.has(one))
    for (const { letGo } of chosen) letGo()
  }
}
