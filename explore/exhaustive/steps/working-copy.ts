import { orTooDeep } from '../../../sim/encoding/nesting.ts'
import type { Tagged } from '../../../sim/machine/machine.ts'
import { containsAny } from '../objects/containers.ts'
import { Copying } from '../objects/copy.ts'
import { Interning } from '../objects/object-store.ts'
import type { Parts } from '../parts/parts.ts'
import type { Envelope } from '../state/network.ts'

/**
 * The mutable data of one step of a node. Copy the handler's arguments, run it, call `restoreSent`, and then store its
 * messages before its state, because the state may keep parts of them.
 */
export class WorkingCopy {
  private readonly copying = new Copying()
  private readonly interning: Interning
  private readonly parts: Parts
  private readonly node: number

  constructor(parts: Parts, node: number) {
    this.parts = parts
    this.node = node
    this.interning = new Interning(parts.store)
  }

  copy<Value>(value: Value): Value {
    return this.copying.copy(value)
  }

  /** Lets unchanged copies of sent objects keep their identity. Returns the sent objects that were mutated, if any. */
  restoreSent(): ReadonlySet<object> | undefined {
    const { copies } = this.copying
    const sent = [...copies.keys()].filter((original) => this.parts.store.ownerOf(original)?.kind === 'sent')
    const mutated = new Set(sent.filter((original) => this.copying.isMutated(original)))
    const unchanged = mutated.size === 0 ? sent : sent.filter((original) => !containsAny(original, mutated))
    for (const original of unchanged) this.interning.assign(copies.get(original)!, original)
    return mutated.size === 0 ? undefined : mutated
  }

  storeMessage(to: number, message: Tagged): Envelope {
    try {
      return this.parts.mail.envelope(this.node, to, message, this.interning)
    } catch (error) {
      throw orTooDeep(error, message, `${message.type} that ${this.parts.names[this.node]} sent`)
    }
  }

  storeState(state: unknown): unknown {
    try {
      return this.interning.intern(state, { kind: 'node', index: this.node })
    } catch (error) {
      throw orTooDeep(error, state, `the state of ${this.parts.names[this.node]}`)
    }
  }

  /** Returns what has become of each stored object that the step changed or removed, or undefined if there is none. */
  findSuccessors(): ReadonlyMap<object, object> | undefined {
    const { results } = this.interning
    // An object that has left the state is not stored, but may still refer to objects that are.
    const detaching = new Copying((copy) => results.get(copy))
    const successors = new Map<object, object>()
    for (const [original, copy] of this.copying.copies) {
      const isAffected = results.get(copy) !== original && this.parts.store.ownerOf(original) !== undefined
      if (isAffected) successors.set(original, detaching.copy(copy))
    }
    return successors.size === 0 ? undefined : successors
  }
}
