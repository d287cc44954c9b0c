import { type Moment, NOTED } from '../../sim/faults/faults.ts'
import { extended } from '../../sim/machine/records.ts'
import type { NodeId, Random } from '../../sim/machine/machine.ts'
import { type Aim, Draft, type PlanSubject, sample, toMicros, type Unnumbered } from '../faults/draft.ts'
import { DRAW } from '../faults/draw-faults.ts'
import { offeredKinds } from '../faults/fault-menu.ts'
import type { Strategy } from './strategy.ts'

/** Candidates for the numbers of kinds and of faults in a run. The mean fault count matches `uniform`. */
const KINDS = [3, 8, 27, 27] as const
const DRAWS = [5, 15, 45, 100] as const
const AIMS: readonly Aim[] = [
  { gathered: 0, favourites: false, intensities: [1] },
  { gathered: 0.6, favourites: true, intensities: [1] },
]

/**
 * Each run picks one value from each list. `WAITING` is the fraction of faults that a trace note triggers, and `AIMED`
 * is the fraction of the rest that target the node which last wrote a note.
 */
const WAITING = [0, 0.1, 0.3] as const
const AIMED = [0.2, 0.5, 0.8] as const
/** The mean number of faults triggered by each occurrence of a note. */
const FAULTS_PER_TRIGGER = [1, 1, 2, 3] as const
/** Maximum delays after the trigger. */
const DELAYS_MS = [0, 2, 10, 40, 150, 400, 1000] as const
/** The probability that a triggered fault targets the node that wrote the note. */
const AT_THE_NODE = 0.6

/** These never get a trigger: disk damage must stay on its expendable node, and `spawn` has no target. */
const TIMED = new Set(['bit-rot', 'lost-sync', 'misdirected-write', 'spawn'])

/**
 * Swarm testing in which many faults are triggered by trace notes, such as a won election or a snapshot, and hit that
 * node or another. Randomly timed faults mostly hit an idle system, while the vulnerable window around such steps lasts
 * a few milliseconds.
 */
export const moments: Strategy = {
  about: 'swarm testing with faults timed at trace notes, such as elections, recovery and snapshots',
  faults: (random, subject) => {
    const { draft, single } = drawFew(random, subject)
    const { moments: names = [], leads } = subject.menu
    if (names.length === 0) return draft.entries
    const [waiting, aiming] = [random.pick(WAITING), random.pick(AIMED)]
    const focus = Array.from({ length: random.integer(1, 3) }, () => random.pick(names))
    if (leads !== undefined && random.chance(0.7)) focus.push(leads)
    const next = successive(focus, random)
    for (const index of sample(random, single, single.length)) {
      const entry = draft.entries[index]!
      if (TIMED.has(entry.kind) || entry.forGood === true) continue
      if (random.chance(waiting)) draft.entries[index] = atMoment(draft, entry, next(), random)
      else if (random.chance(aiming)) draft.entries[index] = aimed(draft, entry, { note: random.pick(focus) }, random)
    }
    return draft.entries
  },
}

/**
 * Draws a random number of kinds and faults. `single` lists the indexes of those that are not part of a burst, since
 * bursts must stay together.
 */
function drawFew(random: Random, subject: PlanSubject): { readonly draft: Draft; readonly single: readonly number[] } {
  const kinds = sample(random, offeredKinds(subject), random.pick(KINDS))
  const draft = new Draft(random, subject, new Set(kinds), random.pick(AIMS))
  const single: number[] = []
  const draws = random.pick(DRAWS)
  for (let drawn = 0; drawn < draws; drawn++) {
    const before = draft.entries.length
    DRAW[random.pick(kinds)](draft)
    if (draft.entries.length === before + 1) single.push(before)
  }
  return { draft, single }
}

/**
 * Generates triggers on consecutive occurrences, so that a fault at one election causes the next, where another fault
 * waits. An arbitrary late occurrence would rarely be reached.
 */
function successive(focus: readonly string[], random: Random): () => Moment {
  const chosen = focus.map((note) => ({ note, occurrence: 1 }))
  const advances = 1 / random.pick(FAULTS_PER_TRIGGER)
  return () => {
    const { note, occurrence } = random.pick(chosen)
    for (const one of chosen) if (one.note === note && random.chance(advances)) one.occurrence = occurrence + 1
    return { note, occurrence }
  }
}

function atMoment(draft: Draft, entry: Unnumbered, moment: Moment, random: Random): Unnumbered {
  const waiting = extended(entry, { atMs: toMicros(random.pick(DELAYS_MS) * random.float()), when: moment })
  return random.chance(AT_THE_NODE) ? aimed(draft, waiting, moment, random) : waiting
}

/** Retargets a fault at the node that writes the note. */
function aimed(draft: Draft, plain: Unnumbered, moment: Moment, random: Random): Unnumbered {
  const { servers, others } = draft
  if ('node' in plain) {
    if (!servers.includes(plain.node)) return plain
    // The target can be any server, so never replace its disk, and never restart one whose disk is damaged.
    const { disk: _disk, ...rest } = plain as typeof plain & { readonly disk?: unknown }
    return extended(rest, { node: NOTED, when: extended(moment, { spares: [...draft.untrusted] }) }) as Unnumbered
  }
  const entry = extended(plain, { when: moment })
  switch (entry.kind) {
    case 'partition':
      return extended(entry, { groups: sides(entry.groups, servers, others, random) })
    case 'one-way-partition':
      return random.chance(0.5)
        ? extended(entry, { from: [NOTED], to: [...servers, ...others] })
        : extended(entry, { from: [...servers, ...others], to: [NOTED] })
    case 'spawn':
    case 'lost-message':
    case 'doubled-message':
    case 'slow-message':
    case 'corrupted-message':
      return entry
    default: {
      const { from: _from, to: _to, ...rest } = entry
      const side = random.chance(0.5) ? { from: [NOTED] } : { to: [NOTED] }
      return extended(rest, side) as Unnumbered
    }
  }
}

/** Isolates the note's writer with some clients, or substitutes it for a node in the first group. */
function sides(
  groups: readonly (readonly NodeId[])[],
  servers: readonly NodeId[],
  others: readonly NodeId[],
  random: Random,
): readonly (readonly NodeId[])[] {
  if (random.chance(0.5)) {
    const [first, ...rest] = groups
    return [[NOTED, ...(first ?? []).slice(1)], ...rest]
  }
  const along = sample(random, others, random.integer(0, others.length))
  return [
    [NOTED, ...along],
    [...servers, ...others.filter((id) => !along.includes(id))],
  ]
}
