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
  /** A property is undecided if its last check found too little evidence, as opposed to a violation. */
  isUndecided: boolean
}

/**
 * The time that internal state gets to settle after the faults. Most runs need some, and repeating them all would
 * nearly double a sweep.
 */
const SETTLING_MS = 1_000

/** Tracks the liveness properties during the recovery phase. */
export class Awaited {
  open: readonly Open[]

  constructor(properties: readonly EventuallyProperty[]) {
    this.open = properties.map((property) => ({
      property,
      memory: property.memory?.() as unknown,
      missing: 'it was never looked at',
      hasHeld: false,
      isUndecided: false,
    }))
  }

  /**
   * The recovery is behind if a property that should hold this long after the faults did not hold at its last check.
   */
  isBehind(recoveryMs: number): boolean {
    return this.open.some(
      ({ hasHeld, property }) => !hasHeld && (property.clientVisible === true || recoveryMs >= SETTLING_MS),
    )
  }

  /**
   * Evaluates the pending properties and returns those that threw. One that holds is checked again at the end.
   */
  look(view: ClusterView, history: History, isEnd: boolean): readonly Wrong[] {
    const thrown: Wrong[] = []
    this.open = this.open.filter((one) => {
      const { name, check, undecided, atEnd = true } = one.property
      try {
        if (one.hasHeld && !isEnd && undecided?.(view, history) === undefined) return true
        const violation = check(view, history, one.memory)
        const missing = violation === undefined ? undecided?.(view, history) : violation
        one.isUndecided = violation === undefined && missing !== undefined
        one.hasHeld = missing === undefined
        if (missing !== undefined) one.missing = sentenceOf(name, missing)
        return missing !== undefined || (atEnd && !isEnd)
      } catch (error) {
        thrown.push(thrownBy(name, error))
        return false
      }
    })
    return thrown
  }
}
