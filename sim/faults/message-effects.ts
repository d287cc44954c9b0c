import type { Fault, MessageName } from './faults.ts'
import { mix, mixText } from '../random/mix.ts'

/** The faults that target one message. */
export interface MessageEffect {
  lost?: Fault
  slow?: Fault
  doubled?: Fault
  corrupted?: Fault
}

/** Faults on individual messages, indexed by a hash of link, type and identity, and then by occurrence. */
export class MessageEffects {
  isEmpty = true
  private readonly byKey = new Map<number, Map<number, MessageEffect>>()

  find(key: number, occurrence: number): MessageEffect | undefined {
    return this.byKey.get(key)?.get(occurrence)
  }

  add(fault: Extract<Fault, { readonly message: MessageName }>): void {
    const { from, to, type, identity, occurrence } = fault.message
    const key = mix(mix(mix(mixText(0, from), mixText(0, to)), mixText(1, type)), identity)
    const alike = this.byKey.get(key) ?? new Map<number, MessageEffect>()
    const effect = alike.get(occurrence) ?? {}
    if (fault.kind === 'lost-message') effect.lost = fault
    if (fault.kind === 'slow-message') effect.slow = fault
    if (fault.kind === 'doubled-message') effect.doubled = fault
    if (fault.kind === 'corrupted-message') effect.corrupted = fault
    this.isEmpty = false
    this.byKey.set(key, alike.set(occurrence, effect))
  }
}
