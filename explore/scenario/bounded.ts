import type { BoundedOptions, BoundedProperty } from '../../checks/bounded.ts'
import { aCount, aText, fits, listOf, mustPass, record } from '../../sim/validation/checked.ts'

const aPositive = fits('a finite number above 0', (value) => Number.isFinite(value) && (value as number) > 0)
const someOptions = record({
  optional: {
    durationMs: aPositive,
    operations: aCount,
    timeoutFactor: aPositive,
    maxEvents: aPositive,
    roles: listOf(aText),
    ignore: listOf(aText),
  },
})

/**
 * Creates the property that no node's state, timers, files or messages keep growing under a steady load. A sweep of 100
 * runs or more checks it in a few runs of simulated days, whose workload must not add to the live data for ever.
 */
export function bounded(options: BoundedOptions = {}): BoundedProperty {
  mustPass(someOptions, options, 'bad-scenario', 'bounded(…)')
  return { ...options, kind: 'bounded', name: 'bounded' }
}
