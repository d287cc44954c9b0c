import type { Random } from '../../sim/machine/machine.ts'
import { type Aim, Draft, type PlanSubject } from '../faults/draft.ts'
import { DRAW, DRAWN_KINDS } from '../faults/draw-faults.ts'
import { offeredKinds } from '../faults/fault-menu.ts'
import type { Strategy } from './strategy.ts'

/** The fraction of runs without faults, which reveal bugs that need none. */
const NO_FAULTS = 0.03
/** Candidates for the fraction of kinds that a run enables. Few kinds avoid masking, and many find combinations. */
const KIND_SHARES = [0.1, 0.25, 0.5, 0.8] as const
const AIM: Aim = { gathered: 0.6, favourites: true, intensities: [2, 4, 8, 12] }

/** Draws faults from a random subset of the allowed kinds. Returns undefined for a run without faults. */
export function drawSwarm(random: Random, subject: PlanSubject, aim: Aim = AIM): Draft | undefined {
  const offered = offeredKinds(subject)
  const share = random.pick(KIND_SHARES)
  const drawn = DRAWN_KINDS.filter((kind) => random.chance(share) && offered.includes(kind))
  if (random.chance(NO_FAULTS) && subject.nemesis === undefined) return undefined
  const kinds = drawn.length > 0 ? drawn : [random.pick(offered)]
  const draft = new Draft(random, subject, new Set(kinds), aim)
  for (const kind of kinds) {
    const count = random.integer(1, draft.intensity)
    for (let entry = 0; entry < count; entry++) DRAW[kind](draft)
  }
  return draft
}

/**
 * Each run has its own subset of kinds and its own intensity, as kinds mask each other (swarm testing: Groce, Zhang,
 * Eide, Chen and Regehr, ISSTA 2012), and its faults gather around a few moments and a few nodes.
 */
export const swarm: Strategy = {
  about: 'picks fault kinds and an intensity for each run, concentrated on a few times and nodes',
  faults: (random, subject) => drawSwarm(random, subject)?.entries ?? [],
}
