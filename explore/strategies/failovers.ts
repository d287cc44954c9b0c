import { NOTED } from '../../sim/faults/faults.ts'
import { sendOf } from '../../sim/faults/moments.ts'
import type { Millis, NodeId, Random } from '../../sim/machine/machine.ts'
import { type PlanSubject, toMicros, type Unnumbered } from '../faults/draft.ts'
import { offeredKinds } from '../faults/fault-menu.ts'
import type { Traffic, TrafficType } from '../faults/traffic.ts'
import { serversOf } from './messages.ts'
import type { Strategy } from './strategy.ts'

/** How long a leader goes unheard, in timeouts: just long enough for one election, or for a retry too. */
const SILENCE_TIMEOUTS = [1.2, 2] as const
/** How long the servers then have to recover, in timeouts. */
const RESPITE_TIMEOUTS = [0.5, 1.5] as const
/** A leader that hears of an election steps down, which ends the overlap of two leaders. So most runs keep it unaware. */
const CHANCE_OF_UNAWARE_LEADER = 0.85
/** The loss rate of a starved message type. It is below 1, so that the step sometimes completes and shows its damage. */
const STARVED_LOSS = 0.9
/** The delay of rare messages, in timeouts. It outlasts a restart, and seldom the election that they belong to. */
const LATE_TIMEOUTS = [0.25, 0.5] as const
/** The chance of a kill for each rare message sent. Some senders must survive to act on what the others forgot. */
const KILL_CHANCES = [0.3, 0.5] as const
/** Most runs restart the senders of a broadcast, because more servers act on it than on a reply. */
const CHANCE_OF_BROADCAST = 0.6
/** A starved step shows its flaw in about a tenth as many runs as a forgotten promise needs, so it gets fewer. */
const CHANCE_OF_STARVING = 0.3
/** The sends that can trigger a kill. A run of three servers with ten elections has about this many of one type. */
const MAX_TRIGGERING_SENDS = 80
/** The limit keeps a plan small if the timeout is a tiny part of the fault phase. */
const MAX_EPISODES = 40
/** A quick restart takes less than one round trip on the default network. */
const QUICK_RESTART_MS = 3

interface FailoverAim {
  readonly random: Random
  readonly subject: PlanSubject
  readonly servers: readonly NodeId[]
  readonly routineTypes: readonly string[]
  readonly rareTypes: readonly string[]
  readonly rareBroadcasts: readonly string[]
  readonly timeoutMs: Millis
}

/** The message types that servers exchange only when something has gone wrong, such as votes. */
export function listRareTypes({ types }: Traffic): readonly TrafficType[] {
  return types.filter(({ isBetweenServers, isRoutine }) => isBetweenServers && !isRoutine)
}

/** Forces one failover after another, and disturbs the messages that only a failover needs. */
export function failovers(traffic: Traffic, timeoutMs: Millis): Strategy {
  const routineTypes = traffic.types.filter((type) => type.isBetweenServers && type.isRoutine).map(({ name }) => name)
  const rare = listRareTypes(traffic)
  const rareTypes = rare.map(({ name }) => name)
  const rareBroadcasts = rare.filter(({ isBroadcast }) => isBroadcast).map(({ name }) => name)
  return {
    about: 'repeated failovers, in which a step is lost or its sender restarts',
    keepsTime: true,
    faults: (random, subject) => {
      const aim = { random, subject, servers: serversOf(subject), routineTypes, rareTypes, rareBroadcasts, timeoutMs }
      const disturb = random.chance(CHANCE_OF_STARVING) ? starveOneStep : restartSenders
      const offered: readonly string[] = offeredKinds(subject)
      return [...silenceLeaders(aim), ...disturb(aim)].filter(({ kind }) => offered.includes(kind))
    },
  }
}

/** Drops only a leader's routine messages, so that it can still help a restarted server to recover. */
function silenceLeaders(aim: FailoverAim): readonly Unnumbered[] {
  const { random, subject, servers, routineTypes, rareTypes, timeoutMs } = aim
  const { leads } = subject.menu
  const respiteMs = random.pick(RESPITE_TIMEOUTS) * timeoutMs
  const isUnaware = random.chance(CHANCE_OF_UNAWARE_LEADER)
  const reachesNobody = random.chance(0.5)
  return drawEpisodes(aim, random.pick(SILENCE_TIMEOUTS) * timeoutMs, respiteMs).flatMap(({ atMs, forMs }) => {
    const leader = leads === undefined ? random.pick(servers) : NOTED
    const loss = { kind: 'loss', probability: 1, atMs, ...(leads !== undefined && { when: { note: leads } }) } as const
    const followers = reachesNobody ? servers : [random.pick(servers)]
    const silence = { ...loss, forMs, from: [leader], to: followers, select: { types: routineTypes } }
    const deafness = { ...loss, forMs: toMicros(forMs + respiteMs), to: [leader], select: { types: rareTypes } }
    return [...(routineTypes.length > 0 ? [silence] : []), ...(isUnaware ? [deafness] : [])]
  })
}

/** Leaves failovers half done, while one server after another is down and misses them. */
function starveOneStep(aim: FailoverAim): readonly Unnumbered[] {
  const { random, subject, servers, rareTypes, timeoutMs } = aim
  const select = { types: [random.pick(rareTypes)] }
  const absences = drawEpisodes(aim, timeoutMs, timeoutMs / 2).map(({ atMs, forMs }): Unnumbered => ({
    kind: 'kill',
    node: random.pick(servers),
    atMs,
    restartAfterMs: forMs,
  }))
  return [{ kind: 'loss', atMs: 0, forMs: subject.calmAtMs, probability: STARVED_LOSS, select }, ...absences]
}

/** Restarts a server while its promise is still in flight, which shows whether it remembers the promise. */
function restartSenders(aim: FailoverAim): readonly Unnumbered[] {
  const { random, subject, servers, rareTypes, rareBroadcasts, timeoutMs } = aim
  const maxMs = Math.min(random.pick(LATE_TIMEOUTS) * timeoutMs, subject.menu.bounds?.outageMs ?? Infinity)
  const delay = { shape: 'uniform', minMs: maxMs / 2, maxMs } as const
  const faults: Unnumbered[] = [
    { kind: 'delay', atMs: 0, forMs: subject.calmAtMs, probability: 1, delay, select: { types: rareTypes } },
  ]
  const aimsAtBroadcast = rareBroadcasts.length > 0 && random.chance(CHANCE_OF_BROADCAST)
  const note = sendOf(random.pick(aimsAtBroadcast ? rareBroadcasts : rareTypes))
  const killChance = random.pick(KILL_CHANCES)
  const spares = subject.nodes.map(({ id }) => id).filter((id) => !servers.includes(id))
  for (let occurrence = 1; occurrence <= MAX_TRIGGERING_SENDS; occurrence++) {
    if (!random.chance(killChance)) continue
    const when = { note, occurrence, spares }
    faults.push({ kind: 'kill', node: NOTED, atMs: 1, restartAfterMs: QUICK_RESTART_MS, when })
  }
  return faults
}

interface Episode {
  readonly atMs: Millis
  readonly forMs: Millis
}

/** Fills the fault phase with episodes. Their lengths vary by a quarter, so that they drift against the timers. */
function drawEpisodes({ random, subject }: FailoverAim, meanMs: Millis, gapMs: Millis): readonly Episode[] {
  const episodes: Episode[] = []
  let atMs = random.float() * meanMs
  while (atMs < subject.calmAtMs && episodes.length < MAX_EPISODES) {
    const forMs = meanMs * (0.75 + random.float() / 2)
    episodes.push({ atMs: toMicros(atMs), forMs: toMicros(forMs) })
    atMs += forMs + gapMs
  }
  return episodes
}
