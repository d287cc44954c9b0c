import { type FaultKind, type Moment, NOTED } from '../../../sim/faults/faults.ts'
import { extended } from '../../../sim/machine/records.ts'
import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import { type Aim, Draft, type PlanSubject, toMicros } from '../../faults/draft.ts'
import { DRAW } from '../../faults/draw-faults.ts'
import { offeredKinds } from '../../faults/fault-menu.ts'
import { moments } from '../moments.ts'
import type { Strategy } from '../strategy.ts'
import { BACKDROPS } from './backdrop.ts'
import { permanentLoss } from './loss.ts'
import { type Pair, PAIRS } from './pair.ts'

const AIM: Aim = { gathered: 0, favourites: false, intensities: [1] }
/** The number of fault pairs per run. Most runs have few, because many keep the system from making progress. */
const EPISODES = [5, 5, 5, 14] as const
/** Roughly long enough for a failover and some work after it. */
const LASTS_MS = [350, 500, 700] as const
/** Maximum delays after an election, from immediately to when the leader has work in progress. */
const AFTER_MS = [40, 300, 600] as const
/** The latest occurrence of a note that can trigger a pair. */
const MAX_OCCURRENCES = 6
/** Candidates for the number of additional random faults. */
const OTHERS = [0, 3, 8] as const
const ONE_LOST = 0.6

/**
 * Injects faults that matter only in combination, and that independent draws would rarely put on one node at the same
 * time. Pairs strike new leaders, at trigger notes and at random times. Falls back to `moments` if the fault model
 * allows no pair.
 */
export const pairs: Strategy = {
  about: 'faults that matter only together: a slow disk and a power loss, or a partition and a slow clock',
  faults: (random, subject) => {
    const offered = allowed(PAIRS, subject)
    if (offered.length === 0) return moments.faults(random, subject)
    const kinds = offeredKinds(subject)
    // The draft has no permanent losses, so that any server can be chosen for the one at the end.
    const draft = new Draft(
      random,
      extended(subject, { menu: extended(subject.menu, { lostForGood: 0 }) }),
      new Set(kinds),
      AIM,
    )
    for (let left = random.pick(OTHERS); left > 0; left--) DRAW[random.pick(kinds)](draft)
    drawEpisodes(draft, offered)
    for (const { share, faults } of allowed(BACKDROPS, subject))
      if (random.chance(share)) draft.entries.push(...faults(draft))
    const mayLose = (subject.menu.lostForGood ?? (draft.servers.length - 1) >> 1) > 0
    return mayLose && random.chance(ONE_LOST) ? [...draft.entries, ...permanentLoss(draft)] : draft.entries
  },
}

/** Most pairs need several servers, and runs would be too similar if the fault model allowed only a few pairs. */
export function suitsPairs(subject: PlanSubject): boolean {
  const { nodes, menu } = subject
  const servers = nodes.filter(({ role }) => role === (menu.quorumRole ?? nodes[0]?.role))
  return servers.length > 1 && 2 * allowed(PAIRS, subject).length > PAIRS.length
}

function allowed<Part extends Pick<Pair, 'needs'>>(parts: readonly Part[], subject: PlanSubject): readonly Part[] {
  const kinds: readonly FaultKind[] = offeredKinds(subject)
  return parts.filter(({ needs }) => needs.every((kind) => kinds.includes(kind)))
}

function drawEpisodes(draft: Draft, offered: readonly Pair[]): void {
  const { random, subject } = draft
  const { leads, moments: notes = [] } = subject.menu
  const strike = (node: NodeId, atMs: Millis, when?: Moment): void => {
    const forMs = toMicros(random.pick(LASTS_MS) * (0.7 + 0.6 * random.float()))
    for (const fault of random.pick(offered).faults({ draft, random, node, atMs, forMs }))
      if (fault.atMs < subject.calmAtMs) draft.entries.push(when === undefined ? fault : extended(fault, { when }))
  }
  let leaders = 0
  for (let left = random.pick(EPISODES); left > 0; left--) {
    if (leads !== undefined && random.chance(0.85)) {
      if (random.chance(0.3)) strike(NOTED, draft.at(), { note: leads })
      else strike(NOTED, toMicros(random.pick(AFTER_MS) * random.float()), { note: leads, occurrence: ++leaders })
    } else if (notes.length > 0 && random.chance(0.5))
      strike(NOTED, 0, { note: random.pick(notes), occurrence: random.integer(1, MAX_OCCURRENCES) })
    else strike(draft.anyone(), draft.at())
  }
}
