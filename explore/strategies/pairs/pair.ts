import type { FaultKind } from '../../../sim/faults/faults.ts'
import type { Millis, NodeId, Random } from '../../../sim/machine/machine.ts'
import { type Draft, sample, toMicros, type Unnumbered } from '../../faults/draft.ts'

/** Whom a pair of faults hits, and when. */
export interface Episode {
  readonly draft: Draft
  readonly random: Random
  readonly node: NodeId
  readonly atMs: Millis
  readonly forMs: Millis
}

/** Faults of which each is harmless, or is noticed and mended, unless the other comes while it lasts. */
export interface Pair {
  readonly needs: readonly FaultKind[]
  readonly faults: (episode: Episode) => readonly Unnumbered[]
}

const BACK_AFTER_MS = [2, 10, 60] as const
/** Time for a message and its answer. */
const UNDER_WAY_MS = 30

export const PAIRS: readonly Pair[] = [
  { needs: ['clog'], faults: heldApart },
  { needs: ['partition', 'clock-drift'], faults: cutOffWithSlowClock },
  { needs: ['partition', 'pause'], faults: cutOffAsleep },
  { needs: ['partition'], faults: cutOffWithAnother },
  { needs: ['slow-sync', 'power-loss'], faults: darkWhileSyncing },
  { needs: ['slow-sync', 'power-loss'], faults: allDarkWhileSyncing },
  { needs: ['disk-error', 'power-loss'], faults: darkAfterError },
  { needs: ['disk-full', 'kill'], faults: killedWhileFull },
  { needs: ['delay', 'kill'], faults: answeredInNextLife },
  { needs: ['duplication', 'loss', 'kill'], faults: killedAmongEchoes },
  { needs: ['slow-sync', 'kill'], faults: killedWhileOthersAreSlow },
  { needs: ['clock-skew', 'kill'], faults: backAtAnotherTime },
  { needs: ['one-way-partition', 'kill'], faults: killedUnheard },
  { needs: ['delay', 'pause'], faults: heardWhileAsleep },
]

/** Nothing passes between a server and the others while clients still reach it; then all arrives, long out of date. */
function heldApart({ draft: { servers }, node, atMs, forMs }: Episode): readonly Unnumbered[] {
  return [
    { kind: 'clog', from: [node], to: servers, atMs, forMs },
    { kind: 'clog', from: servers, to: [node], atMs, forMs },
  ]
}

/** The others have given it up before it has noticed anything itself. */
function cutOffWithSlowClock(episode: Episode): readonly Unnumbered[] {
  const { node, atMs, forMs } = episode
  return [cut(episode, []), { kind: 'clock-drift', node, rate: 0.5, atMs, forMs }]
}

/**
 * It falls asleep with all in order, as the answers under way still reach it. Mostly it sleeps until another has taken
 * over. It wakes to the requests of clients, not knowing that it slept, and nobody can tell it.
 */
function cutOffAsleep(episode: Episode): readonly Unnumbered[] {
  const { random, node, atMs, forMs } = episode
  const asleepMs = toMicros(forMs * (0.6 + 1.4 * random.float()))
  return [
    cut({ ...episode, atMs: toMicros(atMs + UNDER_WAY_MS), forMs: toMicros(asleepMs + 0.4 * forMs) }, []),
    { kind: 'pause', node, atMs, forMs: asleepMs, timersLast: true },
  ]
}

/** A minority goes its own way with some of the clients. */
function cutOffWithAnother(episode: Episode): readonly Unnumbered[] {
  const { draft, random } = episode
  const clients = sample(random, draft.others, random.integer(1, Math.max(1, draft.others.length - 1)))
  return [cut(episode, [...sample(random, draft.servers, random.integer(0, 1)), ...clients], draft.others)]
}

/** It goes on talking while nothing becomes durable. */
function darkWhileSyncing(episode: Episode): readonly Unnumbered[] {
  const { random, node, atMs, forMs } = episode
  const windowMs = toMicros(forMs * random.pick([0.2, 0.5, 1]))
  return [
    { kind: 'slow-sync', node, byMs: windowMs, atMs, forMs: windowMs },
    crash('power-loss', episode, node, atMs + windowMs),
  ]
}

/** The same of all, each in its own time: some write what they do about those that failed before them. */
function allDarkWhileSyncing(episode: Episode): readonly Unnumbered[] {
  const { draft, random, atMs, forMs } = episode
  const byMs = random.pick([30, 100])
  return draft.servers.flatMap((node) => [
    { kind: 'slow-sync', node, byMs, atMs, forMs },
    crash('power-loss', episode, node, atMs + forMs * random.float()),
  ])
}

/** What a failed write or sync has left in the page cache looks as good as the rest, until the power fails. */
function darkAfterError(episode: Episode): readonly Unnumbered[] {
  const { random, node, atMs, forMs } = episode
  const probability = random.pick([0.2, 0.6])
  return [
    { kind: 'disk-error', node, probability, restartAfterMs: 10, atMs, forMs: toMicros(forMs / 3) },
    crash('power-loss', episode, node, atMs + forMs * (0.2 + 0.4 * random.float())),
  ]
}

/** It must recover from whatever a refused write has left half done. */
function killedWhileFull(episode: Episode): readonly Unnumbered[] {
  const { random, node, atMs, forMs } = episode
  return [
    { kind: 'disk-full', node, atMs, forMs: toMicros(forMs / 3) },
    crash('kill', episode, node, atMs + forMs * (0.2 + 0.4 * random.float())),
  ]
}

/** Answers reach a process that never asked. */
function answeredInNextLife(episode: Episode): readonly Unnumbered[] {
  const { draft, node, atMs, forMs } = episode
  const delay = { shape: 'uniform', minMs: 0, maxMs: 2_000 } as const
  return [
    { kind: 'delay', probability: 0.8, delay, from: draft.servers, to: [node], atMs, forMs: toMicros(forMs / 3) },
    crash('kill', episode, node, atMs + forMs / 3),
  ]
}

/** While the others settle who takes over, some are heard twice and some not at all. */
function killedAmongEchoes(episode: Episode): readonly Unnumbered[] {
  const { draft, node, atMs, forMs } = episode
  const among = { from: draft.servers, to: draft.servers, atMs, forMs }
  return [
    { kind: 'duplication', probability: 0.8, ...among },
    { kind: 'loss', probability: 0.4, ...among },
    crash('kill', episode, node, atMs),
  ]
}

/** Taking over lasts long enough for clients to come in between. */
function killedWhileOthersAreSlow(episode: Episode): readonly Unnumbered[] {
  const { draft, random, atMs, forMs } = episode
  const byMs = random.pick([30, 80])
  return [
    ...draft.servers.map((node) => ({ kind: 'slow-sync', node, byMs, atMs, forMs }) as const),
    crash('kill', episode, episode.node, atMs),
  ]
}

/** What it finds on its disk seems to be from the future, or long past. */
function backAtAnotherTime(episode: Episode): readonly Unnumbered[] {
  const { random, node, atMs, forMs } = episode
  return [
    { kind: 'clock-skew', node, byMs: random.pick([-60_000, 60_000]), atMs, forMs: toMicros(4 * forMs) },
    crash('kill', episode, node, atMs),
  ]
}

/** It does what clients ask, they don't hear so, and ask again when it has forgotten them. */
function killedUnheard(episode: Episode): readonly Unnumbered[] {
  const { draft, node, atMs, forMs } = episode
  const unheard = {
    kind: 'one-way-partition',
    from: [node],
    to: draft.others,
    atMs,
    forMs: toMicros(forMs / 4),
  } as const
  return [...(draft.others.length === 0 ? [] : [unheard]), crash('kill', episode, node, atMs + unheard.forMs)]
}

/** What it has said to anyone arrives when others have long taken its place. */
function heardWhileAsleep({ node, atMs, forMs }: Episode): readonly Unnumbered[] {
  const delay = { shape: 'uniform', minMs: 0, maxMs: 2_000 } as const
  const halfMs = toMicros(forMs / 2)
  return [
    { kind: 'delay', probability: 0.5, delay, from: [node], atMs, forMs: halfMs },
    { kind: 'pause', node, atMs: toMicros(atMs + halfMs), forMs: halfMs },
  ]
}

/** The node and those `along` on one side; the other servers, and those `beyond`, on the other. */
function cut(
  { draft, node, atMs, forMs }: Episode,
  along: readonly NodeId[],
  beyond: readonly NodeId[] = [],
): Unnumbered {
  const side = [...new Set([node, ...along])]
  return {
    kind: 'partition',
    groups: [side, [...draft.servers, ...beyond].filter((id) => !side.includes(id))],
    atMs,
    forMs,
  }
}

function crash(kind: 'kill' | 'power-loss', { random }: Episode, node: NodeId, atMs: Millis): Unnumbered {
  return {
    kind,
    node,
    atMs: toMicros(atMs),
    restartAfterMs: toMicros(random.pick(BACK_AFTER_MS) * (0.5 + random.float())),
  }
}
