import type { CallSite } from '../../sim/process/call-site.ts'
import { placeOf } from '../../nodejs/host/source-files.ts'
import type { World } from '../../sim/world.ts'
import { NEWCOMER } from '../layout.ts'
import type { NodeProcess, RunState } from '../run/process.ts'
import type { Baseline } from './baseline.ts'
import type { QuietResult } from './quiet-run.ts'
import { JITTER_FACTOR } from './connections.ts'
import type { Finding } from './finding.ts'
import { TimerCensus, type TimerGroup } from './timers.ts'

/** Checks that no line keeps more timers going after the faults than it does without them. */
export class TimerLeaks {
  private readonly state: RunState
  private readonly world: World
  private readonly baseline: Baseline
  /** The groups that had a surplus at each of the latest checks, with their lowest count since. */
  private suspects: readonly TimerGroup[] = []

  constructor(state: RunState, world: World, baseline: Baseline) {
    this.state = state
    this.world = world
    this.baseline = baseline
  }

  /** A surplus often drains, as the timeouts of earlier attempts do, so the run continues until it has. */
  looksUsual(): boolean {
    const { processes } = this.state
    const newcomer = processes.get(NEWCOMER)
    // The baseline has no newcomer, for which its peers and its server keep timers too.
    const members = newcomer === undefined ? Infinity : this.listOfRole(newcomer.role.name).length - 1
    const growth = 1 + 1 / members
    const groups = TimerCensus.of(this.listChecked())
      .list()
      .map((group) => this.withSlowChains(group))
    const surplus = groups.filter((group) => group.count > this.countAllowed(group, this.baseline.timers) * growth)
    this.suspects = surplus.map((group) => {
      const earlier = this.suspects.find(({ role, site }) => role === group.role && site === group.site)
      return { ...group, count: Math.min(group.count, earlier?.count ?? Infinity) }
    })
    this.state.firedSites ??= surplus.length > 0 ? new Set() : undefined
    return surplus.length === 0
  }

  /** Compares with the same actions without faults, since actions may start and stop timers themselves. */
  judge(withoutFaults: () => QuietResult): Finding | undefined {
    for (const group of this.suspects.filter(({ role, site }) => this.keepsGoing(role, site))) {
      const { timers } = withoutFaults()
      const usual = this.countIn(timers, group)
      // An action that has failed may be one that would have stopped a timer.
      const failed = [...this.state.actions.values()].filter(({ status }) => status === 'failed').length
      const dependsOnActions = usual !== undefined && usual > this.listOfRole(group.role).length
      if (group.count <= this.countAllowed(group, timers) + (dependsOnActions ? failed : 0)) continue
      return this.describe(group, usual ?? 0)
    }
    return undefined
  }

  /** A line that only faults reach, such as a fallback to polling, may keep a timer for each node and connection. */
  private countAllowed(group: TimerGroup, usual: TimerCensus): number {
    const { role } = group
    const nodes = this.listOfRole(role).length
    const usages = this.baseline.usage.get(role) ?? []
    const perNode = 1 + Math.max(0, ...usages.map(({ standing }) => standing))
    const count = this.countIn(usual, group)
    return count === undefined ? nodes * perNode : Math.max(nodes, count)
  }

  private countIn(census: TimerCensus, { role, site }: TimerGroup): number | undefined {
    const group = census.get(role, site)
    return group && this.withSlowChains(group).count
  }

  /**
   * Counts the late timers too, if each node has at most one without faults, as a slow poll has. A line that sets one
   * for each item, such as an expiry, would keep most runs waiting.
   */
  private withSlowChains(group: TimerGroup): TimerGroup {
    const { role, site, count, slowCount, longestMs } = group
    if (slowCount === 0 || longestMs > JITTER_FACTOR * this.baseline.longestTimerMs) return group
    const isChain = (this.baseline.timers.get(role, site)?.slowCount ?? 0) <= this.listOfRole(role).length
    return isChain ? { ...group, count: count + slowCount } : group
  }

  /** The timeout of a request that has long been answered stays pending, but does nothing when it fires. */
  private keepsGoing(role: string, site: CallSite): boolean {
    const timers = this.listOfRole(role).flatMap((process) => process.listTimers())
    return this.state.firedSites?.has(site) === true || timers.some((timer) => timer.site === site && timer.repeats)
  }

  /** A node cannot know that a connection has died until TCP tells it, and may keep its timers for that long. */
  private listChecked(): readonly NodeProcess[] {
    const holders = this.world.kernels.connections.listHalfOpen().map(({ holder }) => holder)
    const excused = new Set(holders.map((id) => this.state.processes.get(id)?.role))
    return [...this.state.processes.values()].filter(({ role }) => !excused.has(role))
  }

  private listOfRole(role: string): readonly NodeProcess[] {
    return [...this.state.processes.values()].filter((process) => process.role.name === role)
  }

  private describe({ role, site, count }: TimerGroup, usual: number): Finding {
    const countOn = (process: NodeProcess): number => process.listTimers().filter((one) => one.site === site).length
    const [worst] = [...this.listOfRole(role)].sort((a, b) => countOn(b) - countOn(a))
    const frames = site.frame === undefined ? [] : [{ ...site.frame, file: worst!.program.place.real(site.frame.file) }]
    return {
      shape: `timers of ${role} pile up`,
      place: placeOf(role, frames),
      summary: `timers pile up on ${worst!.id}: ${role} keeps ${count} that were set at ${site.label}, and ${usual} without faults`,
      nodes: [worst!.id],
    }
  }
}
