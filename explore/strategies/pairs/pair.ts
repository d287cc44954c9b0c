import type { FaultKind } from '../../../sim/faults/faults.ts'
import type { Millis, NodeId, Random } from '../../../sim/machine/machine.ts'
import { type Draft, sample, toMicros, type Unnumbered } from '../../faults/draft.ts'

/** The target and timing of a fault pair. */
export interface Episode {
  readonly draft: Draft
  readonly random: Random
  readonly node: NodeId
  readonly atMs: Millis
  readonly forMs: Millis
}

/** Faults that a system handles individually, but may not when they overlap. */
export interface Pair {
  readonly needs: readonly FaultKind[]
  readonly faults: (episode: Episode) => readonly Unnumbered[]
}

const RESTART_AFTER_MS = [2, 10, 60] as const
/** Enough time for a round trip. */
const ROUND_TRIP_MS = 30

export const PAIRS: readonly Pair[] = [
  { needs: ['clog'], faults: heldApart },
  { needs: ['partition', 'clock-drift'], faults: cutOffWithSlowClock },
  { needs: ['partition', 'pause'], faults: isolatedAndPaused },
  { needs: ['partition'], faults: cutOffWithAnother },
  { needs: ['slow-sync', 'power-loss'], faults: powerLossDuringSync },
  { needs: ['slow-sync', 'power-loss'], faults: clusterPowerLossDuringSync },
  { needs: ['disk-error', 'power-loss'], faults: powerLossAfterError },
  { needs: ['disk-full', 'kill'], faults: killedWhileFull },
  { needs: ['delay', 'kill'], faults: repliesAfterRestart },
  { needs: ['duplication', 'loss', 'kill'], faults: killedWithDuplication },
  { needs: ['slow-sync', 'kill'], faults: killedWhileOthersAreSlow },
  { needs: ['clock-skew', 'kill'], faults: restartWithClockSkew },
  { needs: ['one-way-partition', 'kill'], faults: killedAfterLostReplies },
  { needs: ['delay', 'pause'], faults: delayedThenPaused },
]

/** Holds all traffic between a server and its peers, then delivers it late. Clients are unaffected. */
function heldApart({ draft: { servers }, node, atMs, forMs }: Episode): readonly Unnumbered[] {
  return [
    { kind: 'clog', from: [node], to: servers, atMs, forMs },
    { kind: 'clog', from: servers, to: [node], atMs, forMs },
  ]
}

/** The peers time the server out before its own slow clock lets it notice. */
function cutOffWithSlowClock(episode: Episode): readonly Unnumbered[] {
  const { node, atMs, forMs } = episode
  return [cut(episode, []), { kind: 'clock-drift', node, rate: 0.5, atMs, forMs }]
}

/**
 * Pauses a server just before isolating it, so that in-flight replies still reach it. It usually resumes after a
 * failover, and handles client requests with stale state that no peer can correct.
 */
function isolatedAndPaused(episode: Episode): readonly Unnumbered[] {
  const { random, node, atMs, forMs } = episode
  const asleepMs = toMicros(forMs * (0.6 + 1.4 * random.float()))
  return [
    cut({ ...episode, atMs: toMicros(atMs + ROUND_TRIP_MS), forMs: toMicros(asleepMs + 0.4 * forMs) }, []),
    { kind: 'pause', node, atMs, forMs: asleepMs, timersLast: true },
  ]
}

/** Isolates one or two servers with some of the clients. */
function cutOffWithAnother(episode: Episode): readonly Unnumbered[] {
  const { draft, random } = episode
  const clients = sample(random, draft.others, random.integer(1, Math.max(1, draft.others.length - 1)))
  return [cut(episode, [...sample(random, draft.servers, random.integer(0, 1)), ...clients], draft.others)]
}

/** The node keeps communicating while its sync stalls, and then loses power. */
function powerLossDuringSync(episode: Episode): readonly Unnumbered[] {
  const { random, node, atMs, forMs } = episode
  const windowMs = toMicros(forMs * random.pick([0.2, 0.5, 1]))
  return [
    { kind: 'slow-sync', node, byMs: windowMs, atMs, forMs: windowMs },
    crash('power-loss', episode, node, atMs + windowMs),
  ]
}

/** All servers lose power at different times during slow syncs, some while reacting to the earlier failures. */
function clusterPowerLossDuringSync(episode: Episode): readonly Unnumbered[] {
  const { draft, random, atMs, forMs } = episode
  const byMs = random.pick([30, 100])
  return draft.servers.flatMap((node) => [
    { kind: 'slow-sync', node, byMs, atMs, forMs },
    crash('power-loss', episode, node, atMs + forMs * random.float()),
  ])
}

/** After a failed write or sync, the page cache hides the missing data until a power loss exposes it. */
function powerLossAfterError(episode: Episode): readonly Unnumbered[] {
  const { random, node, atMs, forMs } = episode
  const probability = random.pick([0.2, 0.6])
  return [
    { kind: 'disk-error', node, probability, restartAfterMs: 10, atMs, forMs: toMicros(forMs / 3) },
    crash('power-loss', episode, node, atMs + forMs * (0.2 + 0.4 * random.float())),
  ]
}

/** The node must recover from whatever a failed write left half done. */
function killedWhileFull(episode: Episode): readonly Unnumbered[] {
  const { random, node, atMs, forMs } = episode
  return [
    { kind: 'disk-full', node, atMs, forMs: toMicros(forMs / 3) },
    crash('kill', episode, node, atMs + forMs * (0.2 + 0.4 * random.float())),
  ]
}

/** Delayed replies reach a restarted process that did not send the requests. */
function repliesAfterRestart(episode: Episode): readonly Unnumbered[] {
  const { draft, node, atMs, forMs } = episode
  const delay = { shape: 'uniform', minMs: 0, maxMs: 2_000 } as const
  return [
    { kind: 'delay', probability: 0.8, delay, from: draft.servers, to: [node], atMs, forMs: toMicros(forMs / 3) },
    crash('kill', episode, node, atMs + forMs / 3),
  ]
}

/** Duplicates and loses messages during a failover. */
function killedWithDuplication(episode: Episode): readonly Unnumbered[] {
  const { draft, node, atMs, forMs } = episode
  const among = { from: draft.servers, to: draft.servers, atMs, forMs }
  return [
    { kind: 'duplication', probability: 0.8, ...among },
    { kind: 'loss', probability: 0.4, ...among },
    crash('kill', episode, node, atMs),
  ]
}

/** Slows a failover enough for client requests to arrive during it. */
function killedWhileOthersAreSlow(episode: Episode): readonly Unnumbered[] {
  const { draft, random, atMs, forMs } = episode
  const byMs = random.pick([30, 80])
  return [
    ...draft.servers.map((node) => ({ kind: 'slow-sync', node, byMs, atMs, forMs }) as const),
    crash('kill', episode, episode.node, atMs),
  ]
}

/** After the restart, timestamps on disk seem to be in the future or long past. */
function restartWithClockSkew(episode: Episode): readonly Unnumbered[] {
  const { random, node, atMs, forMs } = episode
  return [
    { kind: 'clock-skew', node, byMs: random.pick([-60_000, 60_000]), atMs, forMs: toMicros(4 * forMs) },
    crash('kill', episode, node, atMs),
  ]
}

/** Loses the replies to clients, whose retries then reach a restarted server. */
function killedAfterLostReplies(episode: Episode): readonly Unnumbered[] {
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

/** The node's messages arrive long after another node has taken over. */
function delayedThenPaused({ node, atMs, forMs }: Episode): readonly Unnumbered[] {
  const delay = { shape: 'uniform', minMs: 0, maxMs: 2_000 } as const
  const halfMs = toMicros(forMs / 2)
  return [
    { kind: 'delay', probability: 0.5, delay, from: [node], atMs, forMs: halfMs },
    { kind: 'pause', node, atMs: toMicros(atMs + halfMs), forMs: halfMs },
  ]
}

/** Partitions the node and those in `along` from the other servers and those in `beyond`. */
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
    restartAfterMs: toMicros(random.pick(RESTART_AFTER_MS) * (0.5 + random.float())),
  }
}
