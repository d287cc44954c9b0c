import type { PlannedOperation, Scenario } from '../explore/scenario/scenario.ts'
import { MAX_ACTION_SEED } from '../explore/scenario/survey.ts'
import { UsageError } from '../sim/validation/usage-error.ts'
import { ARRIVAL, type Layout, type PlannedAction } from './layout.ts'

/** The share of the run in which actions start. A later action often repairs a failure, so most end with the faults. */
const ACTIVE_SHARES = [0.3, 0.55, 0.55, 0.8] as const
/** Actions conflict only if they are closer together than a round trip, so most runs have them in bursts. */
const BURST_COUNTS = [0, 1, 3, 8] as const
const BURST_WIDTHS_MS = [10, 50, 300] as const
/** The newcomer arrives after the last action. */
const ARRIVAL_SHARE = 0.9
/** Most actions on a page, such as typing a word and saving it, end within this time. */
const PAGE_ACTION_MS = 400

export function createWorkload(layout: Layout): Scenario['workload'] {
  const workload: Scenario['workload'] = (client, count, random, settings, choose) => {
    const clients = layout.listClients(settings)
    if (clients.length === 0) throw new UsageError('bad-option', 'A scenario without actions cannot have clients.')
    const { role } = clients[client % clients.length]!
    const names = Object.keys(role.actions!)
    // One kind of action can mask the bugs of another, as deletions hide lost insertions.
    const unused =
      names.length > 2 ? choose(`unused action of ${role.name}`, [undefined, undefined, ...names]) : undefined
    const offered = names.filter((name) => name !== unused)
    const activeMs = settings.durationMs * choose('last action', ACTIVE_SHARES)
    const bursts = choose('bursts', BURST_COUNTS)
    const widthMs = Math.min(choose('burst width', BURST_WIDTHS_MS), activeMs / 4)
    // Pages often act as soon as they have loaded, while their tabs are still electing a leader.
    const actsAtLoad = role.browser !== undefined && choose('actions at load', [false, true])
    const drawTimeMs = (): number => {
      if (bursts === 0) return random.float() * activeMs
      const burstAtMs = ((random.integer(1, bursts) - (actsAtLoad ? 1 : 0.5)) / bursts) * activeMs
      return burstAtMs + random.float() * widthMs
    }
    const timesMs = Array.from({ length: count }, () => Math.floor(drawTimeMs())).sort((a, b) => a - b)
    const planned = (role.page === undefined ? timesMs : spreadOut(timesMs)).map(
      (atMs): Pick<PlannedOperation, 'atMs' | 'input'> => {
        const input: PlannedAction = {
          role: role.name,
          action: random.pick(offered),
          seed: random.integer(1, MAX_ACTION_SEED),
        }
        return { atMs, input }
      },
    )
    // Half of the runs have no newcomer, because its arrival can repair a divergence.
    const hasNewcomer = layout.newcomerRole !== undefined && client === 0 && choose('newcomer', [true, false])
    return hasNewcomer ? [...planned, { atMs: settings.durationMs * ARRIVAL_SHARE, input: ARRIVAL }] : planned
  }
  return Object.assign(workload, { hasGeneratedTimes: true })
}

/** The actions of a page wait for each other. If they were due together, a fault could not be aimed at one of them. */
function spreadOut(timesMs: readonly number[]): readonly number[] {
  let freeMs = 0
  return timesMs.map((atMs) => {
    const startMs = Math.max(atMs, freeMs)
    freeMs = startMs + PAGE_ACTION_MS
    return startMs
  })
}
