import { type Random, type RunPlan, NOTED } from 'petrel'
import {
  CLIENTS,
  FAULT_PHASE_MS,
  lateRequests,
  type ScriptedFault,
  withFaults,
  withLongWorkload,
  withWorkload,
} from '../harness.ts'
import { blackouts } from './faults.ts'

/**
 * A run that random faults almost never produce. Scripts know nothing of a solution's messages: they choose a leader by
 * slowing the clocks of the other servers. If another server wins anyway, the run is merely less demanding.
 */
export type Script = (plan: RunPlan, random: Random) => RunPlan

function sized(plan: RunPlan, nodes: number): RunPlan {
  return { ...plan, settings: { ...plan.settings, nodes } }
}

function slowClock(node: string, untilMs = FAULT_PHASE_MS): ScriptedFault {
  return { kind: 'clock-drift', node, atMs: 0, forMs: untilMs, rate: 0.1 }
}

function cut(
  some: readonly string[],
  others: readonly string[],
  atMs: number,
  untilMs = FAULT_PHASE_MS,
): ScriptedFault {
  return { kind: 'partition', groups: [some, others], atMs, forMs: untilMs - atMs }
}

function oneWriter(_random: Random, client: number): 'append' | 'get' {
  return client === 0 ? 'append' : 'get'
}

function election(occurrence: number): { note: string; occurrence: number } {
  return { note: 'became leader', occurrence }
}

/**
 * n1 replicates a long suffix to n2 alone, is deposed and truncated by n3, and is elected again. It then reaches only
 * n4. If it still counts what n2 acknowledged in the first term, it commits entries that n3 goes on to overwrite.
 */
export const reelectedLeader: Script = (plan, random) => {
  const splitMs = random.pick([700, 1_000])
  const [deposedMs, returnMs, releaseMs, lastMs] = [1_900, 2_500, 3_700, 4_000]
  const heldResponses: ScriptedFault = {
    kind: 'clog',
    from: ['n2'],
    to: ['n1'],
    atMs: splitMs,
    forMs: releaseMs - splitMs,
  }
  return withFaults(sized(plan, 5), [
    ...['n2', 'n4', 'n5'].map((node) => slowClock(node)),
    slowClock('n3', splitMs - 200),
    // The first timers are set before the clocks slow down, so at first only n1 may reach a majority.
    { kind: 'partition', groups: [['n2'], ['n3'], ['n4'], ['n5']], atMs: 0, forMs: splitMs },
    { kind: 'duplication', from: CLIENTS, atMs: splitMs, forMs: deposedMs - splitMs, probability: 0.9 },
    ...(random.chance(0.5) ? [heldResponses] : []),
    cut(['n1', 'c1'], ['n3', 'n4', 'n5'], splitMs, deposedMs),
    cut(['n2', 'c2', 'c3'], ['n3', 'n4', 'n5'], splitMs, returnMs),
    {
      kind: 'one-way-partition',
      from: ['n1', 'n3', 'n4', 'n5'],
      to: ['n2'],
      atMs: deposedMs,
      forMs: lastMs - deposedMs,
    },
    cut(['n3'], ['n1', 'n4', 'n5'], returnMs, lastMs),
    { ...cut(['n1'], ['n5'], 0, 1_500), when: election(3) },
    cut(['n1', 'n4'], ['n2', 'n3', 'n5'], lastMs),
  ])
}

/**
 * n1 is cut off just after it commits a write, before n2 learns of the commit. n2 is elected by n3, whose log is
 * behind. Reads then arrive, and n3 confirms the new leader by rejecting its entries, before anything is committed.
 */
export const readBeforeFirstCommit: Script = (plan, random) => {
  const when = { note: 'append completed', occurrence: random.integer(2, 4) }
  return withFaults(withWorkload(sized(plan, 3), random, 24, oneWriter, ['x']), [
    slowClock('n2', 900),
    slowClock('n3'),
    cut(['n1'], ['n3'], 0),
    { kind: 'slow-link', from: ['n1'], to: ['n2'], atMs: 0, forMs: FAULT_PHASE_MS, factor: 6 },
    { ...cut(['n1'], ['n2'], 0), when },
    { kind: 'clog', from: ['n3'], to: ['n2'], atMs: 0, forMs: random.pick([100, 400, 800]), when: election(2) },
  ])
}

/** The leader's clock almost stops, so its last acknowledged heartbeat still looks recent after it has been deposed. */
export const frozenLeader: Script = (plan, random) => {
  const when = { note: 'became leader' }
  const atMs = random.integer(1_000, 2_000)
  return withFaults(withWorkload(sized(plan, 3), random, 24, oneWriter, ['x']), [
    { kind: 'clock-drift', node: NOTED, when, atMs, forMs: 2_000, rate: 0.03 },
    { ...cut([NOTED], CLIENTS, atMs, atMs + 1_000), when },
    { ...cut([NOTED], ['n1', 'n2', 'n3'], atMs + 100), when },
  ])
}

/** No server falls far behind in a long run, because the handout allows repairing one entry per heartbeat. */
function longRun(faults: (random: Random) => ScriptedFault[]): Script {
  return (plan, random) =>
    withFaults(
      withLongWorkload(sized(plan, 3), random, 130, () => 'append'),
      faults(random),
    )
}

export const longRunWithBlackouts: Script = longRun((random) =>
  blackouts(random, ['n1', 'n2', 'n3']).filter(({ kind, atMs }) => kind === 'power-loss' && atMs > 3_000),
)
export const longRunWithLateRequests: Script = longRun(() => lateRequests(1_500))
