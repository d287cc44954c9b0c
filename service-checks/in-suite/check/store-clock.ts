/**
 * Decides which searches wait a second to learn the values that follow the clock of a store. Without the wait, fewer values
 * are masked, so a pass holds. Any other result is searched again with it.
 */
import { KnownOrigins } from './known-origins.ts'

/** After this many false alarms, the application evidently stores whole seconds, and waiting is cheaper than repeating. */
const MAX_FALSE_ALARMS = 3

export class StoreClockWaits {
  /** The origins that were learned with the wait. */
  readonly origins = new KnownOrigins()
  private readonly routes = new Set<string>()
  private readonly expectsFindings: boolean
  private falseAlarms = 0

  constructor(expectsFindings: boolean) {
    this.expectsFindings = expectsFindings
  }

  isNeeded(routes: readonly string[]): boolean {
    if (this.expectsFindings || this.falseAlarms >= MAX_FALSE_ALARMS) return true
    return routes.some((route) => this.routes.has(route))
  }

  require(routes: readonly string[]): void {
    for (const route of routes) this.routes.add(route)
  }

  noteFalseAlarm(): void {
    this.falseAlarms++
  }
}
