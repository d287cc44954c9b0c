import type { History } from '../../checks/history.ts'
import type { ClusterView, EventuallyProperty } from '../../checks/property.ts'
import { sentenceOf, thrownBy, type Wrong } from './asked.ts'

/** A property that is yet to hold, and what it lacked at the last look. */
export interface Open {
  readonly property: EventuallyProperty
  readonly memory: unknown
  missing: string
  /** True where it has held in the calm, and is to hold again at the end. */
  hasHeld: boolean
}

/** What the calm is yet to bring. */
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

  /** What holds is not asked again, or only at the end. A property that throws is given back, as a violation by itself. */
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
