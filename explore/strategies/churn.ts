import { NOTED } from '../../sim/faults/faults.ts'
import { extended } from '../../sim/machine/records.ts'
import type { Millis, NodeId, Random } from '../../sim/machine/machine.ts'
import { Draft, sample, toMicros, type Unnumbered } from '../faults/draft.ts'
import { DRAW } from '../faults/draw-faults.ts'
import { offeredKinds } from '../faults/fault-menu.ts'
import { moments } from './moments.ts'
import type { Strategy } from './strategy.ts'

/** Maximum delays from an election to the next fault, from immediately to when the leader has work in progress. */
const AFTER_MS = [5, 40, 150, 400, 800] as const
/** Fault durations, from about one failover time to several. */
const LASTS_MS = [150, 400, 400, 900, 2000] as const
const RESTART_AFTER_MS = [2, 20, 100, 500] as const
/** The numbers of faults triggered by elections, and of faults at random times that disturb a stable leader. */
const WAITING_PATTERNS = 14
const TIMED_PATTERNS = 6
/** The probability of a permanent partial partition, and the number of attempts to hit an expendable leader with it. */
const PERMANENT_CUT_CHANCE = 0.3
const CUTS = 3
/** The probability that expendable servers lose their disks while a leader fails. */
const DISKS_LOST = 0.2
/** Candidates for the number of additional random faults. */
const OTHERS = [0, 5, 15, 45] as const

/**
 * Isolates, crashes, pauses or slows each leader in turn. Replicated systems tend to break during leader changes, and
 * randomly timed faults cause few, because most hit a system that is already down. Falls back to `moments` if the fault
 * model has no `leads` note.
 */
export const churn: Strategy = {
  about: 'isolates, crashes or pauses successive leaders, and adds a few other faults',
  faults: (random, subject) => {
    const { leads } = subject.menu
    const kinds = offeredKinds(subject)
    const patterns = FAULT_PATTERNS.filter(({ kind }) => kinds.some((offered) => offered === kind))
    if (leads === undefined || patterns.length === 0) return moments.faults(random, subject)
    const draft = new Draft(random, subject, new Set(kinds), { gathered: 0.3, favourites: true, intensities: [1] })
    const others = random.pick(OTHERS)
    for (let drawn = 0; drawn < others; drawn++) DRAW[random.pick(kinds)](draft)
    const chosen = sample(random, patterns, random.integer(1, 4))
    const afterMs = random.pick(AFTER_MS)
    const strike = (atMs: Millis, occurrence: { readonly occurrence?: number }): void => {
      const leaderFault = random.pick(chosen).draw(draft, random)
      const spares = 'node' in leaderFault ? { spares: [...draft.untrusted] } : {}
      draft.entries.push(extended(leaderFault, { atMs, when: { note: leads, ...occurrence, ...spares } }))
    }
    if (random.chance(PERMANENT_CUT_CHANCE)) draft.entries.push(...permanentCuts(draft, random))
    const times = Array.from({ length: TIMED_PATTERNS }, () => draft.at())
    for (const atMs of times) strike(atMs, {})
    if (random.chance(DISKS_LOST)) draft.entries.push(...lostDisks(draft, random.pick(times), random))
    for (let occurrence = 1; occurrence <= WAITING_PATTERNS; occurrence++)
      strike(toMicros(afterMs * random.float()), { occurrence })
    return draft.entries
  },
}

/** A fault that temporarily disables the leader. */
interface FaultPattern {
  readonly kind: Unnumbered['kind']
  readonly draw: (draft: Draft, random: Random) => Unnumbered
}

/** Partitions are listed several times, because they are the most common fault and the most often mishandled. */
const FAULT_PATTERNS: readonly FaultPattern[] = [
  ...Array.from({ length: 5 }, () => ({ kind: 'partition' as const, draw: cut })),
  {
    kind: 'one-way-partition',
    draw: (draft, random) => ({
      kind: 'one-way-partition',
      ...(random.chance(0.6) ? { from: [NOTED], to: draft.servers } : { from: draft.servers, to: [NOTED] }),
      ...lasting(random),
    }),
  },
  { kind: 'kill', draw: (_draft, random) => ({ kind: 'kill', node: NOTED, ...restarting(random) }) },
  { kind: 'power-loss', draw: (_draft, random) => ({ kind: 'power-loss', node: NOTED, ...restarting(random) }) },
  {
    kind: 'crash-in-output',
    draw: (_draft, random) => ({
      kind: 'crash-in-output',
      node: NOTED,
      power: random.chance(0.6),
      writing: random.chance(0.5),
      ...restarting(random),
    }),
  },
  { kind: 'pause', draw: (_draft, random) => ({ kind: 'pause', node: NOTED, ...lasting(random) }) },
  {
    kind: 'clog',
    draw: (_draft, random) => ({
      kind: 'clog',
      ...(random.chance(0.5) ? { from: [NOTED] } : { to: [NOTED] }),
      ...lasting(random),
    }),
  },
  {
    kind: 'loss',
    draw: (_draft, random) => ({ kind: 'loss', probability: 0.9, from: [NOTED], ...lasting(random) }),
  },
  {
    kind: 'slow-sync',
    draw: (_draft, random) => ({ kind: 'slow-sync', node: NOTED, byMs: random.pick([30, 150]), ...lasting(random) }),
  },
]

/** Isolates the leader, possibly with a few servers and with clients that keep sending to it. */
function cut(draft: Draft, random: Random): Unnumbered {
  const { servers, others } = draft
  const few = sample(random, servers, random.pick([0, 0, 1, (servers.length - 1) >> 1]))
  const clients = sample(random, others, random.integer(0, others.length))
  const rest = (ids: readonly NodeId[], taken: readonly NodeId[]): NodeId[] => ids.filter((id) => !taken.includes(id))
  const groups = [
    [NOTED, ...few, ...clients],
    [...rest(servers, few), ...(random.chance(0.5) ? rest(others, clients) : [])],
  ]
  return { kind: 'partition', groups, ...lasting(random) }
}

/**
 * Permanently cuts some links of an expendable leader, possibly in one direction. This comes late in the fault phase,
 * when other faults are unlikely to depose it.
 */
function permanentCuts(draft: Draft, random: Random): readonly Unnumbered[] {
  const { servers, expendable, subject } = draft
  const { leads: note, partialCutsForGood } = subject.menu
  if (expendable.length === 0 || note === undefined || partialCutsForGood !== true) return []
  const offered = offeredKinds(subject)
  const spares = servers.filter((id) => !expendable.includes(id))
  const some = sample(random, servers, random.integer(2, servers.length))
  const [from, to] = random.chance(0.5) ? [some, [NOTED]] : [[NOTED], some]
  const shape = random.pick(['partition', 'one-way-partition', 'one-way-partition'] as const)
  if (!offered.includes(shape)) return []
  return Array.from({ length: CUTS }, (): Unnumbered => {
    const waiting = {
      atMs: draft.within((0.5 + random.float() / 2) * subject.calmAtMs),
      forMs: subject.calmAtMs,
      forGood: true,
      when: { note, spares },
    }
    return shape === 'partition'
      ? { kind: shape, groups: [[NOTED], some], ...waiting }
      : { kind: shape, from, to, ...waiting }
  })
}

/** Restarts the expendable servers with empty disks while a leader fails, as if their hosts had been replaced. */
function lostDisks(draft: Draft, aboutMs: Millis, random: Random): readonly Unnumbered[] {
  const { menu, nodes } = draft.subject
  const kinds = offeredKinds(draft.subject)
  return draft.expendable.flatMap((node): Unnumbered[] => {
    const role = nodes.find(({ id }) => id === node)!.role
    if (menu.emptyDiskRoles?.includes(role) !== true || !kinds.includes('kill') || draft.untrusted.has(node)) return []
    return [
      { kind: 'kill', node, disk: 'empty', ...restarting(random), atMs: draft.within(aboutMs + 20 * random.float()) },
    ]
  })
}

function lasting(random: Random): { readonly atMs: Millis; readonly forMs: Millis } {
  return { atMs: 0, forMs: toMicros(random.pick(LASTS_MS) * (0.5 + random.float())) }
}

function restarting(random: Random): { readonly atMs: Millis; readonly restartAfterMs: Millis } {
  return { atMs: 0, restartAfterMs: toMicros(random.pick(RESTART_AFTER_MS) * (0.5 + random.float())) }
}
