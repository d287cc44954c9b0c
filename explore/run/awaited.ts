import type { History } from '../../checks/history.ts'
import type { ClusterView, EventuallyProperty } from '../../checks/property.ts'
import { sentenceOf, thrownBy, type Wrong } from './asked.ts'

/** A property that has not held yet, and what it lacked at the last look. */
export interface Open {
  readonly property: EventuallyProperty
  readonly memory: unknown
  missing: string
}

/** What the calm is yet to bring. */
export class Awaited {
  open: readonly Open[]

  constructor(properties: readonly EventuallyProperty[]) {
    this.open = properties.map((property) => ({
      property,
      memory: property.memory?.() as unknown,
      missing: 'it was never looked at',
    }))
  }

  /** What holds is not asked again. Nor is a property that throws: it is given back, as a violation by itself. */
  look(view: ClusterView, history: History, isEnd: boolean): readonly Wrong[] {
    const thrown: Wrong[] = []
    this.open = this.open.filter((one) => {
      const { name, check, atEnd } = one.property
      if (atEnd === true && !isEnd) return true
      try {
        const missing = check(view, history, one.memory)
        if (missing !== undefined) one.missing = sentenceOf(name, missing)
        return missing !== undefined
      } catch (error) {
        thrown.push(thrownBy(name, error))
        return false
      }
    })
    return thrown
  }
}
