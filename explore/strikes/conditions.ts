/** What is decided about a run of strikes before it begins. */
import type { Fault } from '../../sim/faults/faults.ts'
import type { Millis, Random } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'
import { type PlanSubject, sample, toMicros, type Unnumbered } from '../faults/draft.ts'
import { drawMembers } from '../faults/draw-members.ts'
import { drawSmallDisks } from '../faults/draw-small-disks.ts'
import { applyFaultModel, offeredKinds } from '../faults/fault-menu.ts'
import { serversOf } from '../strategies/messages.ts'

/**
 * When servers crash permanently. A cluster that has lost all that it can afford no longer hides a server that is
 * stuck, but it also stands still during each strike. Repeated entries are picked more often.
 */
const LOSSES = ['never', 'never', 'at strikes', 'early'] as const
/** An early loss comes within this share of the fault phase. */
const EARLY_SHARE = 0.1
/** A change of members has the rarest steps of most clusters, and few workloads ask for many. */
const CHANCE_OF_MEMBER_CHANGES = 0.8
/** When the operator leaves, as shares of the fault phase. A later command often repairs what a strike has broken. */
const OPERATOR_LEAVES_AT = [0.15, 0.25, 0.4, 0.7, 1] as const

/** Disks fill up only while most writes succeed, which the faults of the first pass seldom allow. */
const CHANCE_OF_SMALL_DISKS = 0.75

export interface Conditions {
  readonly faults: readonly Fault[]
  /** How many servers may crash permanently, including those in `faults`. */
  readonly maxLost: number
  readonly operatorLeavesAtMs: Millis
}

/** `drawn` are the faults of the seed's default run, of which only those are kept that are no outage. */
export function drawConditions(seed: number, subject: PlanSubject, drawn: readonly Fault[]): Conditions {
  const { menu, nemesis, calmAtMs } = subject
  const random = independentStream(seed, 'conditions')
  const losses = random.pick(LOSSES)
  const minority = (serversOf(subject).length - 1) >> 1
  const maxLost = losses === 'never' ? 0 : (menu.lostForGood ?? minority)
  const earlyLosses = losses === 'early' ? drawEarlyLosses(random, subject, maxLost) : []

  const operatorLeavesAtMs = toMicros(random.pick(OPERATOR_LEAVES_AT) * calmAtMs)
  const allowsChanges = (nemesis ?? menu.kinds)?.includes('members') ?? true
  const changesMembers = allowsChanges && random.chance(CHANCE_OF_MEMBER_CHANGES)
  const changes = changesMembers ? drawMembers(random, { ...subject, calmAtMs: operatorLeavesAtMs }, maxLost > 0) : []

  const smallDisks = drawSmallDisks(seed, subject, CHANCE_OF_SMALL_DISKS)
  const kept = drawn.filter(({ kind }) => kind === 'fragment-loss' || kind === 'spawn')
  const unnumbered = [...smallDisks, ...kept, ...earlyLosses, ...changes]
  const faults = unnumbered.map((fault, index) => ({ ...fault, id: index + 1 }) as Fault)
  return { faults, maxLost, operatorLeavesAtMs }
}

function drawEarlyLosses(random: Random, subject: PlanSubject, count: number): readonly Unnumbered[] {
  const kind = offeredKinds(subject).find((offered) => offered === 'kill' || offered === 'power-loss')
  if (kind === undefined) return []
  const losses = sample(random, serversOf(subject), count).map((node): Unnumbered => {
    const atMs = toMicros(random.float() * EARLY_SHARE * subject.calmAtMs)
    return { kind, node, atMs, forGood: true }
  })
  return applyFaultModel(losses, subject)
}
