/**
 * Decides which searches wait a second to learn the values that follow the clock of a store. Without the wait, fewer
 * values are masked, so a pass holds. After a result that such a value could explain, the search waits after all, and starts again if that
 * reveals more such values.
 */
import { KnownOrigins } from './known-origins.ts'

/** After this many false alarms, the application evidently stores whole seconds, and waiting is cheaper than repeating. */
const MAX_FALSE_ALARMS = 3

export class StoreClockWaits {
  /** The origins that were learned with the wait. */
  readonly origins = new KnownOrigins()
  private readonly goalKeys = new Set<string>()
  private falseAlarms = 0

  isNeeded(goalKey: string): boolean {
    return this.falseAlarms >= MAX_FALSE_ALARMS || this.goalKeys.has(goalKey)
  }

  require(goalKey: string): void {
    this.goalKeys.add(goalKey)
  }

  noteFalseAlarm(): void {
    this.falseAlarms++
  }
}
