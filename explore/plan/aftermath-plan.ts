import type { Fault, FaultKind } from '../../sim/faults/faults.ts'
import type { Millis, Random } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'
import { toMicros } from '../faults/draft.ts'
import { withoutSpared } from '../faults/fault-menu.ts'
import type { RunPlan } from '../result.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { subjectOf } from '../scenario/topology.ts'
import { drawAftermath } from '../strategies/aftermath.ts'
import { dropOperatorCommands } from './operator-commands.ts'
import { sampleTraffic } from './sample-traffic.ts'
import { EVENT_SOURCES, type EventSource, type Occurrence, removeNumbers, type ScoutedRun, scoutRun } from './scout.ts'

/** How often each event occurs in the sample runs. */
type EventCounts = Readonly<Record<EventSource, Map<string, number>>>

/**
 * The number of sample runs, which is enough to tell rare events from routine ones. Their seeds are fixed, so that all
 * workers and shards plan alike.
 */
const SAMPLE_RUNS = 16
/**
 * The weight of each source of events. A note marks a step that its author thinks important, and each message counts
 * twice: when sent and when received.
 */
const SOURCE_WEIGHTS: Readonly<Record<EventSource, number>> = { note: 4, send: 1, receive: 1 }
/** The interruption and the return of the role take about this many timeouts, which must fit into the fault phase. */
const TIMEOUTS_PER_AFTERMATH = 10
/**
 * The shortest timeout that is assumed, as for servers without timers. It covers a few round trips on the default
 * network.
 */
const MIN_TIMEOUT_MS = 50

const sampledCounts = new WeakMap<Scenario, Map<string, EventCounts>>()

/** Repeats a seed's default plan up to a rare event, and replaces the later faults with those of `drawAftermath`. */
export function planAftermath(
  scenario: Scenario,
  seed: number,
  planDefault: (seed: number) => RunPlan,
  nemesis: readonly FaultKind[] | undefined,
): RunPlan {
  const plan = planDefault(seed)
  const { settings, calmAtMs } = plan
  const random = independentStream(seed, 'aftermath')
  const run = scoutRun(scenario, plan)
  const counts = countSampleEvents(scenario, JSON.stringify([settings, nemesis]), planDefault)
  const event = pickRareEvent(run, counts, random)
  if (event === undefined) return plan

  const subject = withoutSpared({ ...subjectOf(scenario, seed, settings), calmAtMs, nemesis })
  const { leads } = subject.menu
  const elections = leads === undefined ? [] : (run.events.note.get(removeNumbers(leads)) ?? [])
  const earlierLeaders = elections.filter(({ atMs }) => atMs <= event.atMs).length
  const timeoutMs = estimateTimeoutMs(scenario, plan)
  const firstId = Math.max(0, ...plan.faults.map(({ id }) => id)) + 1
  const drawn = drawAftermath(random, subject, { ...event, timeoutMs, earlierLeaders })
  const added = drawn.map((fault, index) => ({ ...fault, id: firstId + index }) as Fault)
  const earlier = run.faults
    .filter(({ atMs }) => atMs <= event.atMs)
    .map((fault) => endBy(fault, event.atMs + timeoutMs))
  const faults = [...earlier, ...adjustAddedFaults(scenario, plan, added)]
  return { ...dropOperatorCommands(scenario, plan, run.history, event.atMs), faults }
}

function countSampleEvents(scenario: Scenario, cacheKey: string, planDefault: (seed: number) => RunPlan): EventCounts {
  const cache = sampledCounts.get(scenario) ?? new Map<string, EventCounts>()
  sampledCounts.set(scenario, cache)
  const cached = cache.get(cacheKey)
  if (cached !== undefined) return cached
  const counts: EventCounts = { note: new Map(), send: new Map(), receive: new Map() }
  for (let seed = 1; seed <= SAMPLE_RUNS; seed++) {
    const { events } = scoutRun(scenario, planDefault(seed))
    for (const source of EVENT_SOURCES)
      for (const [name, { length }] of events[source])
        counts[source].set(name, (counts[source].get(name) ?? 0) + length)
  }
  cache.set(cacheKey, counts)
  return counts
}

/** Picks a kind of event in inverse proportion to its frequency, and then one of its occurrences. */
function pickRareEvent({ events }: ScoutedRun, counts: EventCounts, random: Random): Occurrence | undefined {
  const kinds = EVENT_SOURCES.flatMap((source) =>
    [...events[source]].map(([name, occurrences]) => {
      const frequency = (counts[source].get(name) ?? 0) + occurrences.length
      return { occurrences, weight: SOURCE_WEIGHTS[source] / frequency }
    }),
  )
  let remaining = random.float() * kinds.reduce((sum, { weight }) => sum + weight, 0)
  for (const { occurrences, weight } of kinds) {
    remaining -= weight
    if (remaining <= 0) return random.pick(occurrences)
  }
  return undefined
}

/** About how long the servers take to give up on one of them. */
export function estimateTimeoutMs(scenario: Scenario, { settings, calmAtMs }: RunPlan): Millis {
  const { timeoutsMs } = sampleTraffic(scenario, settings)
  const fittingMs = timeoutsMs.filter((ms) => ms <= calmAtMs / TIMEOUTS_PER_AFTERMATH)
  return Math.round(Math.max(MIN_TIMEOUT_MS, ...fittingMs))
}

/** Shortens a temporary fault, so that the other nodes can move on while one is paused. */
function endBy(fault: Fault, endMs: Millis): Fault {
  if (fault.forGood === true) return fault
  const maxMs = toMicros(endMs - fault.atMs)
  if ('forMs' in fault) return { ...fault, forMs: Math.min(fault.forMs, maxMs) }
  if (!('restartAfterMs' in fault) || fault.restartAfterMs === undefined) return fault
  return { ...fault, restartAfterMs: Math.min(fault.restartAfterMs, maxMs) }
}

/** Lets `adjustPlan` change or remove the added faults. Whatever it adds itself is already in the default plan. */
function adjustAddedFaults(scenario: Scenario, plan: RunPlan, added: readonly Fault[]): readonly Fault[] {
  const adjusted = scenario.adjustPlan?.({ ...plan, faults: added }, plan.seed).faults ?? added
  return adjusted.filter(({ id, kind }) => added.some((fault) => fault.id === id && fault.kind === kind))
}
