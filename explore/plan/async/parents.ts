/** The first generation: short runs that make the nodes recover, so that their recovery can be observed. */
import type { Fault } from '../../../sim/faults/faults.ts'
import type { Random } from '../../../sim/machine/machine.ts'
import { CONNECTED_MS, SHORT_OUTAGE_MS, strike } from './aimed-actions.ts'
import { type Aimer, interleave, SLACK_MS, type Target } from './aimer.ts'
import { type Move, PURPOSES } from './moves.ts'
import { drawTimes, type Sketch } from './sketch.ts'

export type Parent = (quiet: Sketch, random: Random) => Sketch

/** A recovery may need an action to start it, as a probe or a connection on demand does. */
const ACTIONS_AFTER_FAULT = 3
/** Enough failures in a row to open a circuit breaker, and to reach its probe. */
const ACTIONS_IN_OUTAGE = 8

/** The first few cover each way to recover once, because only those are observed. */
export function listParents(aimer: Aimer): readonly Parent[] {
  const list = (moves: readonly Move[]): readonly Target[] =>
    byRecurrence(moves.flatMap((move) => aimer.listTargets(move)))
  const restarts = distinct(list(PURPOSES.restart), ({ kind }) => kind.aim.role)
  const failures = distinct(list(PURPOSES.fail), ({ kind }) => kind)
  const outages = distinct(list(PURPOSES.away), ({ kind }) => kind.aim.role)
  const hasWrites = restarts.length > 0 && aimer.survey.kinds.some(({ aim }) => aim.type === 'write')
  const withoutFaults: Parent = (quiet) => quiet
  return [
    ...listReconnections(aimer),
    ...interleave([
      restarts.map((target) => interrupt(aimer, target, 'late')),
      outages.map((target) => takeAway(aimer, target)),
      failures.map((target, index) => interrupt(aimer, target, index % 2 === 0 ? 'early' : 'late')),
      hasWrites ? [withoutFaults] : [],
    ]),
  ]
}

/** Resets the standing connections before any action, when the state of each client is known to be the initial one. */
function listReconnections(aimer: Aimer): readonly Parent[] {
  const atMs = aimer.acting.readyMs + CONNECTED_MS
  const { kinds } = aimer.survey
  const standing = kinds.filter(({ carrier }) => carrier !== undefined && carrier !== 'http')
  const listEnds = (isClient: boolean): readonly string[] => {
    const roles = new Set(
      standing.map(({ aim, isFromClient }) => (isFromClient === isClient ? aim.role : aim.peerRole)),
    )
    return aimer.subject.nodes.filter(({ role }) => roles.has(role)).map(({ id }) => id)
  }
  const from = listEnds(true)
  const reset: Fault = { id: 0, kind: 'stream-reset', atMs, from, to: listEnds(false) }
  return from.length > 0 && aimer.allowsFault(reset) ? [(quiet) => quiet.cutAfter(-1).add([reset], atMs)] : []
}

function interrupt(aimer: Aimer, target: Target, when: 'early' | 'late'): Parent {
  return (quiet, random) => {
    const { sketch, atMs } = strike(aimer, quiet, target, { forMs: SLACK_MS, when }, random)
    return sketch.actAt(drawTimes(random, ACTIONS_AFTER_FAULT, atMs + SLACK_MS, SHORT_OUTAGE_MS))
  }
}

function takeAway(aimer: Aimer, target: Target): Parent {
  const forMs = aimer.boundMs(aimer.survey.outagesMs[0] ?? SHORT_OUTAGE_MS)
  return (quiet, random) => {
    const { sketch, atMs } = strike(aimer, quiet, target, { forMs, when: 'early' }, random)
    return sketch.actAt([...drawTimes(random, ACTIONS_IN_OUTAGE, atMs, forMs), atMs + forMs + SHORT_OUTAGE_MS / 2])
  }
}

/** Kinds that recur with actions come first, because a fault at the start finds nothing to recover. */
function byRecurrence(targets: readonly Target[]): readonly Target[] {
  const recurs = ({ kind }: Target): boolean => kind.actions.length > 0 && kind.aim.type !== 'connect'
  return [...targets.filter(recurs), ...targets.filter((target) => !recurs(target))]
}

function distinct<Item>(items: readonly Item[], toKey: (item: Item) => unknown): readonly Item[] {
  const keys = items.map(toKey)
  return items.filter((_, index) => keys.indexOf(keys[index]) === index)
}
