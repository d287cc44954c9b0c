import type { History } from '../../checks/history.ts'
import type { ClusterView, EventuallyProperty } from '../../checks/property.ts'
import { sentenceOf, thrownBy, type Wrong } from './asked.ts'

/** A pending liveness property, and why it did not hold at the last check. */
export interface Open {
  readonly property: EventuallyProperty
  readonly memory: unknown
  missing: string
  /** Whether it has held during the recovery phase, and only needs its final check. */
  hasHeld: boolean
}

/** Tracks the liveness properties during the recovery phase. */
export class Awaited {
  open: readonly Open[]

  constructor(properties: readonly EventuallyProperty[]) {
    this.open = properties.map((property) => ({
      property,
      memory: property.memory?.() as unknown,
      missing: 'it was never looked at',
      hasHeld: false,
    }))
  }

  /**
   * Evaluates the pending properties and returns those that threw. Once one holds, only `atEnd` has it checked again.
   */
  look(view: ClusterView, history: History, isEnd: boolean): readonly Wrong[] {
    const thrown: Wrong[] = []
    this.open = this.open.filter((one) => {
      const { name, check, atEnd } = one.property
      if (one.hasHeld && !isEnd) return true
      try {
        const missing = check(view, history, one.memory)
        if (missing === undefined) one.hasHeld = true
        else one.missing = sentenceOf(name, missing)
        return missing !== undefined || (atEnd === true && !isEnd)
      } catch (error) {
        thrown.push(thrownBy(name, error))
        return false
      }
    })
    return thrown
  }
}
