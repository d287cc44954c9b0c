import { FILE_RENAMED, type Moment, NOTED } from '../../sim/faults/faults.ts'
import { extended } from '../../sim/machine/records.ts'
import type { Millis, NodeId, Random } from '../../sim/machine/machine.ts'
import { Draft, sample, toMicros, type Unnumbered } from '../faults/draft.ts'
import { DRAW } from '../faults/draw-faults.ts'
import { offeredKinds } from '../faults/fault-menu.ts'
import { moments } from './moments.ts'
import type { Strategy } from './strategy.ts'

const CRASHES = ['power-loss', 'power-loss', 'kill', 'crash-in-output', 'crash-in-recovery'] as const
/** Maximum delays after the trigger, from while its writes are still in progress to somewhat later. */
const AFTER_MS = [1, 5, 20, 100] as const
/** The fraction of crashes triggered by a file rename, which is rare and often implemented incorrectly. */
const AT_A_RENAME = 0.3
/** Only this many of a run's first renames can trigger a crash. */
const MAX_RENAMES = 30
const RESTART_AFTER_MS = [1, 5, 30, 200] as const
/** Every nth occurrence of a note triggers a crash. */
const STRIDES = [1, 2, 3, 5] as const
const STRIKES = [5, 10, 20] as const
/** The probability of crashing all servers, as in a site outage, instead of the one that wrote the note. */
const ALL_AT_ONCE = 0.2
/** The probability that an expendable server restarts with an empty disk. */
const DISK_LOST = 0.15
const OTHERS = [0, 5, 15, 40] as const

/**
 * Crashes one or all servers during writes, possibly on slow disks, and restarts them immediately. This exposes data
 * that was acknowledged before it was durable. Falls back to `moments` if the fault model lists no trigger notes.
 */
export const crashes: Strategy = {
  about: 'crashes or cuts power to one or all nodes during writes, with immediate restarts',
  faults: (random, subject) => {
    const names = subject.menu.moments ?? []
    const kinds = offeredKinds(subject)
    const crash = CRASHES.filter((kind) => kinds.includes(kind))
    if (names.length === 0 || crash.length === 0) return moments.faults(random, subject)
    const draft = new Draft(random, subject, new Set(kinds), { gathered: 0.3, favourites: true, intensities: [1] })
    const others = random.pick(OTHERS)
    for (let drawn = 0; drawn < others; drawn++) DRAW[random.pick(kinds)](draft)
    if (kinds.includes('slow-sync') && random.chance(0.5)) draft.entries.push(...slowDisks(draft, random))
    const focus = random.chance(0.3) ? sample(random, names, 2) : names
    const chosen = sample(random, crash, random.integer(1, 2))
    const next = successive(focus, random)
    const strikes = random.pick(STRIKES)
    for (let strike = 0; strike < strikes; strike++) {
      const moment = random.chance(AT_A_RENAME)
        ? { note: FILE_RENAMED, occurrence: random.integer(1, MAX_RENAMES) }
        : next()
      draft.entries.push(...crashAt(draft, moment, random.pick(chosen), random))
    }
    return draft.entries
  },
}

/** Returns a generator of triggers on successive occurrences of these notes, at a fixed stride. */
function successive(names: readonly string[], random: Random): () => Moment {
  const next = new Map(names.map((note) => [note, random.integer(1, 2)]))
  const stride = random.pick(STRIDES)
  return () => {
    const note = random.pick(names)
    const occurrence = next.get(note)!
    next.set(note, occurrence + stride)
    return { note, occurrence }
  }
}

function slowDisks({ servers, subject }: Draft, random: Random): readonly Unnumbered[] {
  const byMs = random.pick([10, 40, 120])
  return servers.map((node) => ({ kind: 'slow-sync', node, atMs: 0, forMs: subject.calmAtMs, byMs }))
}

function crashAt(draft: Draft, when: Moment, kind: (typeof CRASHES)[number], random: Random): readonly Unnumbered[] {
  const atMs = toMicros(random.pick(AFTER_MS) * random.float())
  const spares = [...draft.untrusted]
  if (!random.chance(ALL_AT_ONCE)) {
    const crash = crashOf(NOTED, atMs, kind, extended(when, { spares }), random)
    return [random.chance(DISK_LOST) ? withoutDisk(draft, crash, when) : crash]
  }
  return draft.servers
    .filter((id) => !draft.untrusted.has(id))
    .map((id) => crashOf(id, toMicros(atMs + random.float()), kind, when, random))
}

/** Restricts a crash to expendable servers and wipes the disk on restart. */
function withoutDisk(draft: Draft, crash: Unnumbered, when: Moment): Unnumbered {
  const { servers, expendable, untrusted, subject } = draft
  const role = subject.nodes.find(({ id }) => id === servers[0])?.role
  if (role === undefined || subject.menu.emptyDiskRoles?.includes(role) !== true) return crash
  const spares = servers.filter((id) => !expendable.includes(id) || untrusted.has(id))
  return extended(crash, { disk: 'empty', when: extended(when, { spares }) }) as Unnumbered
}

function crashOf(node: NodeId, atMs: Millis, kind: (typeof CRASHES)[number], when: Moment, random: Random): Unnumbered {
  const restartAfterMs = toMicros(random.pick(RESTART_AFTER_MS) * (0.5 + random.float()))
  const common = { node, atMs, when, restartAfterMs }
  switch (kind) {
    case 'power-loss':
    case 'kill':
      return { kind, ...common }
    case 'crash-in-output':
      return { kind, ...common, power: random.chance(0.7), writing: random.chance(0.5) }
    case 'crash-in-recovery':
      return { kind, ...common, power: random.chance(0.7), times: random.integer(1, 3) }
  }
}
