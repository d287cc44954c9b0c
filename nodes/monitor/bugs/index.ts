import type { Rules } from '../state/monitor.ts'
import { startAgain } from '../watching.ts'
import { type Bug, type BugOption, findBug } from '../../planted-bug.ts'
import { monitor, type MonitorConfiguration } from '../monitor.ts'

export type MonitorBug = Bug<Rules>

/** Bugs from real systems and flaws in the monitor's original design, sorted by id. */
export const monitorBugs: readonly MonitorBug[] = [
  {
    id: 'W01',
    about: 'A leader ignores other monitors that claim to lead',
    violates: 'one monitor leads',
    rarity: 'common',
    rules: { heedsLeaders: ({ standing }) => standing !== 'leading' },
  },
  {
    id: 'W02',
    about: 'A leader from an earlier epoch is ignored instead of being told to step down',
    violates: 'one monitor leads',
    rarity: 'common',
    rules: { tellOutdated: () => {} },
  },
  {
    id: 'W04',
    about: 'A monitor follows any leader, even one from an earlier epoch',
    violates: 'no monitor goes back to an earlier epoch',
    rarity: 'common',
    rules: { isCurrent: () => true },
  },
  {
    id: 'W05',
    about: "A suspected node is replaced on the monitor's host without confirming that it has stopped",
    violates: 'no node lives twice',
    rarity: 'common',
    rules: { endSuspect: ({ ctx }, { node }) => ctx.send(ctx.self, { type: 'StartProcess', name: node }) },
  },
  {
    id: 'as-published-answer',
    about: 'After a reply to its election message, a monitor waits for the new leader without a timeout',
    violates: 'one monitor leads',
    rarity: 'rare',
    rules: { awaitLeader: ({ ctx }) => ctx.cancelTimer('election') },
  },
  {
    id: 'as-published-health',
    about: 'A separate thread answers health checks, even while the node hangs',
    violates: 'every node is up again',
    rarity: 'common',
    rules: {},
  },
  {
    id: 'as-published-limit',
    about: 'A crashing node is restarted without limit',
    violates: 'no node is restarted for ever',
    rarity: 'common',
    rules: { mayRevive: () => true },
  },
  {
    id: 'as-published-memory',
    about: 'Restart counts are kept only in memory',
    violates: 'no node is restarted for ever',
    rarity: 'common',
    rules: { saveTallies: () => {} },
  },
  {
    id: 'as-published-start',
    about: 'A suspected node is started without being stopped first, which has no effect if it hangs',
    violates: 'every node is up again',
    rarity: 'common',
    rules: { endSuspect: startAgain },
  },
]

/** This bug is in the watched node, not in the monitor. */
export const HEALTH_BUG = 'as-published-health'

export interface MonitorConfigurationWithBug extends MonitorConfiguration, BugOption {}

/** Creates a monitor. Monitors elect a leader, which health-checks the watched nodes and restarts those that fail. */
export function monitorWithBug({ bug, ...configuration }: MonitorConfigurationWithBug): ReturnType<typeof monitor> {
  return monitor(configuration, findBug(monitorBugs, bug)?.rules)
}
