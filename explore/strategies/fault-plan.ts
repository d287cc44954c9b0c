import type { Fault } from '../../sim/faults/faults.ts'
import { extended } from '../../sim/machine/records.ts'
import { independentStream } from '../../sim/random/random.ts'
import type { Millis, Random } from '../../sim/machine/machine.ts'
import { type PlanSubject, toMicros, type Unnumbered } from '../faults/draft.ts'
import { offeredKinds, applyFaultModel, withoutSpared } from '../faults/fault-menu.ts'
import { causesPermanentLoss, drawMembers, keepingNewMembers } from '../faults/draw-members.ts'
import { withDatabaseFaults } from '../faults/draw-database-faults.ts'
import { drawFailedSync } from '../faults/draw-failed-sync.ts'
import { withKindsOfFileDamage } from '../faults/draw-file-damage.ts'
import { drawFragmentLoss } from '../faults/draw-fragment-loss.ts'
import { drawProgramFaults } from '../faults/draw-program-faults.ts'
import { drawRollout } from '../faults/draw-rollout.ts'
import { drawSmallDisks } from '../faults/draw-small-disks.ts'
import { strategyOf } from './index.ts'
import type { IngredientName, StrategyName } from './names.ts'
import type { Strategy } from './strategy.ts'

export type { PlanSubject } from '../faults/draft.ts'

/** What a strategy chose for one run. */
export interface DrawnFaults {
  /** Sorted by `atMs`, which for a triggered fault is its delay. */
  readonly faults: readonly Fault[]
  readonly anyOrder: boolean
}

/**
 * Generates the faults of a run from its seed. Permanent damage is limited to the expendable servers, by default a
 * minority.
 */
export function drawFaults(
  seed: number,
  all: PlanSubject,
  strategy: StrategyName | IngredientName = 'default',
): DrawnFaults {
  const subject = withoutSpared(all)
  const chosen = strategyOf(strategy, independentStream(seed, 'strategy'), subject)
  const anyOrder = chosen.anyOrder === true
  const others = offeredKinds(subject).length === 0 ? [] : drawOthers(seed, subject, chosen)
  // Off by default in simulation, where clients request membership changes themselves if the topology allows it.
  const changesMembers = subject.nemesis?.includes('members') ?? strategy === 'cycles'
  const losesServers = others.some(causesPermanentLoss)
  const members = changesMembers ? drawMembers(independentStream(seed, 'members'), subject, losesServers) : []
  const entries = [
    ...keepingNewMembers(others, members, subject),
    ...members,
    ...drawProgramFaults(seed, subject, others),
  ]
  // The other strategies aim their faults, which further crashes would disturb.
  const failedSync = strategy === 'default' ? drawFailedSync(seed, subject, others) : []
  const lasting = [...drawFragmentLoss(seed, subject), ...drawSmallDisks(seed, subject)]
  const rollout = drawRollout(seed, subject, others)
  const drawn = [...withDatabaseFaults(entries, seed, subject), ...failedSync, ...lasting, ...rollout]
  const faults = drawn.map(numbered)
  return { faults: faults.sort((a, b) => a.atMs - b.atMs), anyOrder }
}

/** Generates only the faults of the given strategy, within the fault model. */
export function drawFaultsWith(strategy: Strategy, seed: number, subject: PlanSubject): readonly Fault[] {
  return drawOthers(seed, withoutSpared(subject), strategy)
    .map(numbered)
    .sort((a, b) => a.atMs - b.atMs)
}

function drawOthers(seed: number, subject: PlanSubject, chosen: Strategy): readonly Unnumbered[] {
  const drawn = withKindsOfFileDamage(chosen.faults(independentStream(seed, 'faults'), subject), seed, subject)
  const lasting =
    chosen.keepsTime === true ? drawn : stretched(drawn, subject.calmAtMs, independentStream(seed, 'outages'))
  return withRandomResumeOrder(applyFaultModel(lasting, subject), independentStream(seed, 'wakings'))
}

/** Half of the pauses resume with messages first, which exposes code that relies on a timer to end a lease. */
function withRandomResumeOrder(entries: readonly Unnumbered[], random: Random): readonly Unnumbered[] {
  return entries.map((entry) =>
    entry.kind === 'pause' && random.chance(0.5) ? extended(entry, { timersLast: true }) : entry,
  )
}

/** The usual maximum outage, and the fraction of a long fault phase to which it may be stretched. */
const DRAWN_MS = 3000
const SHARE_OF_FAULT_PHASE = 0.1

/**
 * Stretches outages in a long fault phase by a log-uniform factor, up to hours or days. Fault phases under a minute are
 * unaffected.
 */
function stretched(entries: readonly Unnumbered[], faultPhaseMs: Millis, random: Random): readonly Unnumbered[] {
  let doublings = 0
  for (let ms = 2 * DRAWN_MS; ms <= faultPhaseMs * SHARE_OF_FAULT_PHASE; ms *= 2) doublings++
  if (doublings === 0) return entries
  return entries.map((entry) => {
    let times = 1
    for (let left = random.integer(0, doublings); left > 0; left--) times *= 2
    if (entry.forGood === true) return entry
    if ('forMs' in entry) return { ...entry, forMs: toMicros(entry.forMs * times) }
    if ('restartAfterMs' in entry && entry.restartAfterMs !== undefined)
      return { ...entry, restartAfterMs: toMicros(entry.restartAfterMs * times) }
    return entry
  })
}

/** Assigns the id in place, which is safe because no other plan shares the entry. */
function numbered(entry: Unnumbered & { id?: number }, index: number): Fault {
  entry.id = index + 1
  return entry as Fault
}
