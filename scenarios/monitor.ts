import type {
  NodeSpec,
  PlannedOperation,
  Scenario,
  ScenarioInput,
  Settings,
  Topology,
} from '../explore/scenario/scenario.ts'
import { HEALTH_BUG, monitorBugs, monitorWithBug } from '../nodes/monitor/bugs/index.ts'
import type { MonitorConfiguration } from '../nodes/monitor/monitor.ts'
import { neverBack, neverTwice, noRestartLoop } from '../nodes/monitor/properties/invariants.ts'
import { allRevived, oneLeader } from '../nodes/monitor/properties/liveness.ts'
import { COMPUTER_ROLE } from '../nodes/monitor/properties/looking.ts'
import { monitorMoments, monitorSightings } from '../nodes/monitor/properties/sightings.ts'
import { computer } from '../nodes/monitor/trial/computer.ts'
import { trialProtocol, type TroubleInput } from '../nodes/monitor/trial/messages.ts'
import { troublemaker, type TroubleOperation } from '../nodes/monitor/trial/troublemaker.ts'
import { watchedWorker } from '../nodes/monitor/trial/worker.ts'
import type { NodeId, Random } from '../sim/machine/machine.ts'
import { type BugOption, describeBugs } from '../nodes/planted-bug.ts'
import { electionsFollowSilence, type Policy, restartsFollowPings } from '../nodes/monitor/properties/decisions.ts'
import { healthyProcessesStay, uptimeIsTrue } from '../nodes/monitor/properties/processes.ts'

/**
 * All nodes must be back within the 8.8 s recovery phase. The worst case is that all monitors are down: one restarts by
 * itself after 2.5 s, and each leader waits up to 1.6 s more for a node that has restarted often.
 */
const CALM_AT = 0.45
const MONITORS = ['m1', 'm2', 'm3']
/** At most a twentieth of the production values. */
const TIMES = {
  heartbeatMs: 50,
  leaderTimeoutMs: 250,
  answerTimeoutMs: 60,
  checkIntervalMs: 200,
  pingTimeoutMs: 80,
  settledAfterMs: 2_000,
}
const BACKOFF_MS = [100, 1_600] as const
const MAX_REVIVALS = 6
const POLICY: Policy = { ...TIMES, backoffMs: BACKOFF_MS, maxRevivals: MAX_REVIVALS, maxFailedAttempts: 3 }
/** Longer than the other monitors need to restart it. */
const STARTS_AFTER_MS = 2_500

const workersOf = ({ nodes }: Settings): readonly NodeId[] =>
  Array.from({ length: nodes }, (_, place) => `w${place + 1}`)

interface FaultLimits {
  /** Monitors that restart by themselves if no other monitor restarts them. */
  readonly startAlone: readonly NodeId[]
  /** Monitors that may hang. */
  readonly hang: readonly NodeId[]
  /** The number of hosts that may be lost permanently. */
  readonly lostForGood: number
}

/**
 * At least one monitor must keep working, because only another monitor can restart a hung one. So a run has either one
 * hung monitor and one lost host, or two lost hosts. If only the first monitor restarts by itself, everything depends
 * on it, and its host must come back.
 */
function faultLimits(choose: ScenarioInput['choose']): FaultLimits {
  const startAlone = choose('monitors that start alone', [MONITORS, MONITORS.slice(0, 1)])
  const hang = choose('monitor that hangs', [...MONITORS.map((id) => [id]), []])
  if (startAlone.length === MONITORS.length) return { startAlone, hang, lostForGood: hang.length === 0 ? 2 : 1 }
  return { startAlone, hang: hang.filter((id) => !startAlone.includes(id)), lostForGood: 0 }
}

function workload(
  _client: number,
  count: number,
  random: Random,
  settings: Settings,
  choose: ScenarioInput['choose'],
): readonly Omit<PlannedOperation, 'id' | 'client'>[] {
  const spacingMs = (settings.durationMs * CALM_AT) / count
  const workers = workersOf(settings)
  const { hang } = faultLimits(choose)
  return Array.from({ length: count }, (_, place) => {
    const action = random.pick(['hang', 'hang', 'break', 'mend'] as const)
    // Only workers can be broken permanently: the host of a broken monitor would restart it forever.
    const node = random.pick(action === 'hang' ? [...workers, ...hang] : workers)
    const input: TroubleInput = { action, node }
    return { atMs: Math.round(1_000 * spacingMs * (place + random.float())) / 1_000, input: { ...input } }
  })
}

function topology({ settings, operations, choose, timeoutFactor = 1 }: ScenarioInput): Topology {
  const workers = workersOf(settings)
  const { startAlone, lostForGood } = faultLimits(choose)
  const times = Object.entries(TIMES).map(([name, ms]) => [name, timeoutFactor * ms])
  const configuration: MonitorConfiguration & BugOption = {
    monitors: MONITORS,
    nodes: [...workers, ...MONITORS].map((node) => ({ node, supervisor: node })),
    ...(Object.fromEntries(times) as typeof TIMES),
    backoffMs: [timeoutFactor * BACKOFF_MS[0], timeoutFactor * BACKOFF_MS[1]],
    maxRevivals: MAX_REVIVALS,
    bug: settings.bug,
  }
  const answersWhileHanging = settings.bug === HEALTH_BUG
  return {
    protocol: trialProtocol,
    faults: { lostForGood },
    nodes: [
      ...workers.map((id): NodeSpec => ({
        id,
        role: COMPUTER_ROLE,
        machine: () => computer({ machine: watchedWorker, answersWhileHanging }),
      })),
      ...MONITORS.map((id): NodeSpec => ({
        id,
        role: COMPUTER_ROLE,
        machine: () =>
          computer({
            machine: () => monitorWithBug(configuration),
            ...(startAlone.includes(id) ? { startsAfterMs: timeoutFactor * STARTS_AFTER_MS } : {}),
            answersWhileHanging,
          }),
      })),
      ...Array.from({ length: settings.clients }, (_, place): NodeSpec => {
        const own = operations.filter(({ client }) => client === place) as unknown as readonly TroubleOperation[]
        return { id: `c${place + 1}`, role: 'client', machine: () => troublemaker(own, timeoutFactor * 100) }
      }),
    ],
  }
}

/** Three monitors that elect a leader, which revives the nodes of a pipeline and the other monitors. */
export const monitor: Scenario = {
  name: 'monitor',
  about: 'Monitors that elect a leader (Bully algorithm) and restart nodes that crash or hang',
  defaults: { nodes: 4, clients: 1, operations: 12, durationMs: 16_000 },
  network: { latencyMs: [1, 10], loss: 0.01, duplication: 0.01 },
  calmAt: CALM_AT,
  bugs: describeBugs(monitorBugs),
  workload,
  topology,
  faults: {
    quorumRole: COMPUTER_ROLE,
    // An unreachable node cannot be restarted.
    cutsForGood: false,
    without: ['spawn', 'members'],
    moments: monitorMoments,
  },
  properties: () => [
    neverTwice,
    neverBack,
    noRestartLoop({ maxRevivals: MAX_REVIVALS, settledAfterMs: TIMES.settledAfterMs }),
    restartsFollowPings(POLICY),
    electionsFollowSilence(POLICY),
    healthyProcessesStay(POLICY),
    uptimeIsTrue,
    allRevived(MAX_REVIVALS),
    oneLeader,
    ...monitorSightings,
  ],
  evidence: 0.5,
}
