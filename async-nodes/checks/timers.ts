/** Compares the pending timers of a run with those of a run without faults, by the line that set them. */
import type { Millis } from '../../sim/machine/machine.ts'
import type { CallSite } from '../../sim/process/call-site.ts'
import type { PendingTimer } from '../steps/process-sites.ts'
import type { NodeProcess } from '../run/process.ts'
import { JITTER_FACTOR, PERIOD_MS } from './connections.ts'

/** The timers that one role has set at one site. */
export interface TimerGroup {
  readonly role: string
  readonly site: CallSite
  /** How many were pending at once, on all nodes of the role. Those that fire only once, and late, do not count. */
  readonly count: number
  /** How many of those late ones were pending at once. */
  readonly slowCount: number
  readonly longestMs: Millis
}

/** The timers of a scenario's nodes, by role and site. */
export class TimerCensus {
  private readonly groups = new Map<CallSite, Map<string, TimerGroup>>()

  static of(processes: Iterable<NodeProcess>): TimerCensus {
    const census = new TimerCensus()
    for (const process of processes)
      for (const { site, lengthMs, repeats } of process.listTimers()) {
        if (site === undefined) continue
        const role = process.role.name
        const group = census.get(role, site) ?? { role, site, count: 0, slowCount: 0, longestMs: 0 }
        const field = repeats || lengthMs <= PERIOD_MS ? 'count' : 'slowCount'
        census.set({ ...group, [field]: group[field] + 1, longestMs: Math.max(group.longestMs, lengthMs) })
      }
    return census
  }

  get(role: string, site: CallSite): TimerGroup | undefined {
    return this.groups.get(site)?.get(role)
  }

  list(): readonly TimerGroup[] {
    return [...this.groups.values()].flatMap((byRole) => [...byRole.values()])
  }

  /** Whether no group of the other census is larger or longer than here. */
  covers(other: TimerCensus): boolean {
    return other.list().every(({ role, site, count, slowCount, longestMs }) => {
      const own = this.get(role, site)
      return own !== undefined && own.count >= count && own.slowCount >= slowCount && own.longestMs >= longestMs
    })
  }

  /** Keeps the larger count and length of each group. */
  raiseTo(other: TimerCensus): void {
    for (const group of other.list()) {
      const own = this.get(group.role, group.site) ?? group
      const larger = (field: 'count' | 'slowCount' | 'longestMs'): number => Math.max(own[field], group[field])
      this.set({ ...group, count: larger('count'), slowCount: larger('slowCount'), longestMs: larger('longestMs') })
    }
  }

  /** Whether only a fault has led to this timer, as with a retry. */
  isUnusual(role: string, { site, lengthMs }: PendingTimer): boolean {
    return site !== undefined && lengthMs > JITTER_FACTOR * (this.get(role, site)?.longestMs ?? 0)
  }

  private set(group: TimerGroup): void {
    if (!this.groups.has(group.site)) this.groups.set(group.site, new Map())
    this.groups.get(group.site)!.set(group.role, group)
  }
}
