/** Divides `--time-budget` among the routes. A route can be checked only while its test runs, so the others are forecast. */

/** How long the first check of each route has taken, in milliseconds. */
export type RouteCosts = Readonly<Record<string, number>>

/** Without the costs of an earlier check, this part of the time is kept for the routes that no test has reached yet. */
const UNSEEN_SHARE = 0.5

export class TimeBudget {
  readonly totalMs: number
  readonly elapsedMs: () => number
  private readonly savedCostsMs: RouteCosts
  private readonly measuredCostsMs: Record<string, number> = {}

  constructor(totalMs: number, savedCostsMs: RouteCosts, elapsedMs: () => number) {
    this.totalMs = totalMs
    this.savedCostsMs = savedCostsMs
    this.elapsedMs = elapsedMs
  }

  get leftMs(): number {
    return this.totalMs - this.elapsedMs()
  }

  get costsMs(): RouteCosts {
    return this.measuredCostsMs
  }

  get forecastRoutes(): readonly string[] {
    return Object.keys(this.savedCostsMs)
  }

  /** Time is spare if the first check of every route still fits. Pairs and further kinds of write use spare time. */
  get hasSpareTime(): boolean {
    if (!this.hasForecast) return this.elapsedMs() < this.totalMs * (1 - UNSEEN_SHARE)
    const owedMs = this.forecastCosts([]).reduce((sum, costMs) => sum + costMs, 0)
    return this.leftMs > owedMs
  }

  hasServed(route: string): boolean {
    return Object.hasOwn(this.measuredCostsMs, route)
  }

  charge(route: string, costMs: number): void {
    this.measuredCostsMs[route] = Math.max(costMs, this.measuredCostsMs[route] ?? 0)
  }

  /** The time for the first check of a route: an equal share of what the cheaper routes leave. */
  allot(route: string, waitingRoutes: readonly string[]): number {
    const costsMs = this.forecastCosts(waitingRoutes, route)
    let availableMs = this.hasForecast ? this.leftMs : this.leftMs * (1 - UNSEEN_SHARE)
    let sharers = costsMs.length + 1
    for (const costMs of costsMs) {
      if (costMs >= availableMs / sharers) break
      availableMs -= costMs
      sharers--
    }
    return availableMs / sharers
  }

  private get hasForecast(): boolean {
    return Object.keys(this.savedCostsMs).length > 0
  }

  /** The costs of the routes that are still to come, in ascending order. */
  private forecastCosts(waitingRoutes: readonly string[], except?: string): number[] {
    const routes = new Set([...Object.keys(this.savedCostsMs), ...waitingRoutes])
    return [...routes]
      .filter((route) => route !== except && !this.hasServed(route))
      .map((route) => this.savedCostsMs[route] ?? this.totalMs)
      .sort((a, b) => a - b)
  }
}
