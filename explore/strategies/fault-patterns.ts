import { type Moment, NOTED } from '../../sim/faults/faults.ts'
import type { Millis, NodeId, Random } from '../../sim/machine/machine.ts'
import { type Draft, sample, toMicros, type Unnumbered } from '../faults/draft.ts'
import { DRAW, type DrawnKind } from '../faults/draw-faults.ts'

/** The context for drawing a pattern. All its faults begin and end within `span`. */
export interface Stage {
  readonly draft: Draft
  readonly random: Random
  readonly kinds: readonly DrawnKind[]
  readonly span: { readonly fromMs: Millis; readonly untilMs: Millis; readonly isLast: boolean }
}

/** A combination of faults, and the kinds that it requires. */
export interface FaultPattern {
  readonly needs: readonly DrawnKind[]
  /** The minimum duration for the pattern to have an effect. */
  readonly leastMs?: Millis
  readonly faults: (stage: Stage) => readonly Unnumbered[]
}

/** The probability that a fault on one server targets the leader. */
const AT_THE_LEADER = 0.7
const SLOW_SYNC_MS = [30, 150] as const
/** Typical restart delays, from immediately to after a failover. */
const RESTART_AFTER_MS = [20, 200, 1_000] as const
/** Servers that crash together do not all do so in the same millisecond. */
const SPREAD_MS = [0, 3, 30] as const
const ALL_SERVERS_CHANCE = 0.6
const MAX_OTHERS = 3

const PAUSED_LEADER: FaultPattern = { needs: ['partition', 'pause'], leastMs: 2_200, faults: isolatedAndPaused }
const LEADER_BACK_LAST: FaultPattern = {
  needs: ['power-loss', 'slow-sync'],
  leastMs: 2_400,
  faults: powerLossWithLeaderLast,
}

/**
 * The two most important tests for a system with a leader: it is deposed without noticing, or it alone has stored
 * acknowledged writes. A run fits only three or four patterns, so each of these opens the given share of runs.
 */
export const OPENINGS: readonly { readonly blow: FaultPattern; readonly share: number }[] = [
  { blow: PAUSED_LEADER, share: 0.9 },
  { blow: LEADER_BACK_LAST, share: 0.5 },
]

/** The most effective patterns are listed twice. */
export const FAULT_PATTERNS: readonly FaultPattern[] = [
  { needs: ['partition'], faults: cutOff },
  { needs: ['partition'], faults: cutOff },
  PAUSED_LEADER,
  PAUSED_LEADER,
  { needs: ['partition'], faults: apart },
  { needs: ['one-way-partition'], faults: oneWay },
  { needs: ['kill'], faults: killed },
  { needs: ['kill'], faults: killed },
  { needs: ['power-loss', 'slow-sync'], faults: powerLossOnSlowDisks },
  { needs: ['power-loss', 'slow-sync'], faults: powerLossOnSlowDisks },
  LEADER_BACK_LAST,
  { needs: ['pause'], faults: paused },
  { needs: [], faults: anyFaults },
]

/** Isolates a server together with a few other servers and clients. */
function cutOff(stage: Stage): readonly Unnumbered[] {
  const { draft, random } = stage
  const { servers, others } = draft
  const target = oneServer(stage)
  const few = sample(random, servers, random.pick([0, 0, 1, (servers.length - 1) >> 1]))
  const clients = sample(random, others, random.integer(0, others.length))
  const groups = [
    [target.node, ...without(few, [target.node]), ...clients],
    // Clients in no group reach both sides, and can carry information between them.
    [...without(servers, [target.node, ...few]), ...(random.chance(0.5) ? without(others, clients) : [])],
  ]
  return [{ kind: 'partition', groups, ...lasting(stage), ...target.when }]
}

/** Pauses and isolates a server. It resumes with stale state while clients can still reach it. */
function isolatedAndPaused(stage: Stage): readonly Unnumbered[] {
  const { servers } = stage.draft
  const target = oneServer(stage, 1)
  const groups = [[target.node], without(servers, [target.node])]
  const { fromMs, untilMs } = stage.span
  const forMs = toMicros((untilMs - fromMs) * (0.65 + 0.15 * stage.random.float()))
  return [
    { kind: 'partition', groups, ...lasting(stage), ...target.when },
    { kind: 'pause', node: target.node, atMs: fromMs, forMs, ...target.when },
  ]
}

/** Partitions the cluster into two sides of random sizes. */
function apart(stage: Stage): readonly Unnumbered[] {
  return [{ kind: 'partition', groups: stage.draft.sides(), ...lasting(stage) }]
}

/** Blocks a server's incoming or outgoing traffic with other servers. */
function oneWay(stage: Stage): readonly Unnumbered[] {
  const { servers } = stage.draft
  const { node, when } = oneServer(stage)
  const [from, to] = stage.random.chance(0.6) ? [[node], servers] : [servers, [node]]
  return [{ kind: 'one-way-partition', from, to, ...lasting(stage), ...when }]
}

/** Kills one, several or all servers. */
function killed(stage: Stage): readonly Unnumbered[] {
  const { draft, random, span } = stage
  if (random.chance(0.5)) {
    const { node, when } = oneServer(stage)
    return [{ kind: 'kill', node, atMs: span.fromMs, ...restarting(stage, span.fromMs), ...when }]
  }
  return together('kill', stage, sample(random, draft.servers, random.integer(2, draft.servers.length)), span.fromMs)
}

/**
 * Slows the disks so that much data is unsynced, then cuts power to most or all servers. The leader often keeps a fast
 * disk: if it does not wait for its followers' syncs, it acknowledges writes that only it has stored.
 */
function powerLossOnSlowDisks(stage: Stage): readonly Unnumbered[] {
  const { draft, random, span } = stage
  const { servers } = draft
  const few = (servers.length >> 1) + 1
  const victims = sample(
    random,
    servers,
    random.chance(ALL_SERVERS_CHANCE) ? servers.length : random.integer(few, servers.length),
  )
  const byMs = random.pick(SLOW_SYNC_MS)
  const { leads } = draft.subject.menu
  const sparing = leads !== undefined && random.chance(AT_THE_LEADER) ? { note: leads } : undefined
  const slow = victims.map((node): Unnumbered => {
    const unlessItLeads = sparing && { when: { ...sparing, spares: [node] } }
    return { kind: 'slow-sync', node, byMs, ...lasting(stage), ...unlessItLeads }
  })
  const atMs = span.fromMs + (span.untilMs - span.fromMs) * (0.3 + 0.4 * random.float())
  return [...slow, ...together('power-loss', stage, victims, atMs)]
}

/**
 * Cuts power while recent writes are durable only on the leader, and restarts the leader last. The others elect a new
 * one first, so any write that they acknowledged without syncing is lost.
 */
function powerLossWithLeaderLast(stage: Stage): readonly Unnumbered[] {
  const { draft, random, span } = stage
  const { leads } = draft.subject.menu
  if (leads === undefined) return powerLossOnSlowDisks(stage)
  const lastsMs = span.untilMs - span.fromMs
  const darkAfterMs = toMicros(lastsMs * (0.05 + 0.1 * random.float()))
  const atMs = toMicros(span.fromMs + darkAfterMs)
  const others = draft.servers.flatMap((node): Unnumbered[] => {
    const when = { note: leads, spares: [node] }
    return [
      // Slow the disk so that no new sync completes before the power loss.
      { kind: 'slow-sync', node, byMs: toMicros(lastsMs), atMs: span.fromMs, forMs: darkAfterMs, when },
      { kind: 'power-loss', node, atMs, restartAfterMs: RESTART_AFTER_MS[0], when },
    ]
  })
  const restartAfterMs = toMicros(span.untilMs - atMs)
  return [...others, { kind: 'power-loss', node: NOTED, atMs, restartAfterMs, when: { note: leads } }]
}

function together(
  kind: 'kill' | 'power-loss',
  stage: Stage,
  nodes: readonly NodeId[],
  aboutMs: Millis,
): readonly Unnumbered[] {
  const { random, span } = stage
  const spreadMs = random.pick(SPREAD_MS)
  return nodes.map((node) => {
    const atMs = toMicros(Math.min(aboutMs + spreadMs * random.float(), span.untilMs))
    return { kind, node, atMs, ...restarting(stage, atMs) }
  })
}

function paused(stage: Stage): readonly Unnumbered[] {
  const { draft, random } = stage
  if (random.chance(0.6)) {
    const { node, when } = oneServer(stage)
    return [{ kind: 'pause', node, ...lasting(stage), ...when }]
  }
  const nodes = sample(random, draft.servers, random.integer(1, draft.servers.length))
  return nodes.map((node) => ({ kind: 'pause', node, ...lasting(stage) }))
}

/** A few faults of random kinds, fitted into the span. Permanent faults are kept only in the last span. */
export function anyFaults({ draft, random, kinds, span }: Stage): readonly Unnumbered[] {
  const before = draft.entries.length
  const count = random.integer(1, MAX_OTHERS)
  for (let drawn = 0; drawn < count; drawn++) DRAW[random.pick(kinds)](draft)
  const lastsMs = span.untilMs - span.fromMs
  return draft.entries
    .splice(before)
    .filter(({ forGood }) => forGood !== true || span.isLast)
    .map((entry) => {
      const atMs = toMicros(span.fromMs + (0.5 * lastsMs * entry.atMs) / draft.subject.calmAtMs)
      const maxMs = toMicros(span.untilMs - atMs)
      if ('forMs' in entry && entry.forGood !== true) return { ...entry, atMs, forMs: Math.min(entry.forMs, maxMs) }
      if ('restartAfterMs' in entry && entry.restartAfterMs !== undefined)
        return { ...entry, atMs, restartAfterMs: Math.min(entry.restartAfterMs, maxMs) }
      return { ...entry, atMs }
    })
}

/** Targets the current leader, if the system has one, or a random server. */
function oneServer(
  { draft, random }: Stage,
  atTheLeader = AT_THE_LEADER,
): { readonly node: NodeId; readonly when?: { readonly when: Moment } } {
  const { leads } = draft.subject.menu
  if (leads === undefined || !random.chance(atTheLeader)) return { node: random.pick(draft.servers) }
  return { node: NOTED, when: { when: { note: leads } } }
}

function lasting({ span: { fromMs, untilMs } }: Stage): { readonly atMs: Millis; readonly forMs: Millis } {
  return { atMs: fromMs, forMs: toMicros(untilMs - fromMs) }
}

function restarting({ random, span }: Stage, atMs: Millis): { readonly restartAfterMs: Millis } {
  const afterMs = random.pick(RESTART_AFTER_MS) * (0.5 + random.float())
  return { restartAfterMs: toMicros(Math.min(afterMs, span.untilMs - atMs)) }
}

function without(ids: readonly NodeId[], taken: readonly NodeId[]): NodeId[] {
  return ids.filter((id) => !taken.includes(id))
}
