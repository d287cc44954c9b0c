import type { AlwaysProperty } from '../../../checks/property.ts'
import type { Millis } from '../../../sim/machine/machine.ts'
import { isDoubtful } from '../../dht/membership/doubt.ts'
import { othersOf } from '../../dht/membership/membership.ts'
import type { Member } from '../../dht/messages/member.ts'
import { detectorOf } from '../../dht/properties/suspicion.ts'
import { defaultDhtOptions, type Dht } from '../../dht/state/dht.ts'
import { followsModel, type Step } from '../../node-model.ts'
import { isExpectedToAnswer } from '../search/slow-members.ts'
import type { SearchNode } from '../state/search-node.ts'
import type { Gathering, Part, Requester, SearchNodeState } from '../state/state.ts'
import { searchState } from './search-state.ts'

/** Copies of the circuit breaker's constants, so that a change to the implementation does not change the check. */
const MAX_FAILURES = 3
const OPEN_FOR_WAITS = 20

/** Consecutive requests that a member did not answer in time. */
interface Streak {
  failures: number
  /** When the breaker opened or the latest trial request began. */
  sinceMs: Millis
  isOnTrial: boolean
}

const BREAKER_PROPERTY = 'searches skip exactly the members that keep failing'

interface Model {
  readonly pending: Map<Part, Gathering>
  readonly streaks: Map<string, Streak>
  /** The sub-requests of each search's counting round, by the requester, which both rounds share. */
  readonly countingParts: WeakMap<Requester, readonly Part[]>
}

/**
 * Derives from the replies that were delivered which members a search must skip and which it must use.
 *
 * @param minWaitMs the shortest `lookAgainMs` that the scenario configures
 */
export function breakersFollowAnswers(suspectAfterMs: Millis, minWaitMs: Millis): AlwaysProperty {
  const options = { ...defaultDhtOptions, suspectAfterMs }
  return followsModel(BREAKER_PROPERTY, {
    implementationRule: true,
    stateOf: searchState,
    initial: (): Model => ({ pending: new Map(), streaks: new Map(), countingParts: new WeakMap() }),
    check: (model, step) => {
      const { id, state, truth } = step
      const nowMs = truth.clockMs(id)
      if (model.pending.size + state.searches.size === 0 && state.storage.gossipedMs !== nowMs) {
        recordUnseenTrials(model, state, nowMs)
        return undefined
      }
      const dht = detectorOf(state.storage, options, nowMs)
      const mustSkip = (member: Member): boolean => {
        const streak = openStreak(model, member)
        return isDoubtful(dht, member) || (streak !== undefined && nowMs - streak.sinceMs < OPEN_FOR_WAITS * minWaitMs)
      }
      recordOutcomes(model, step, nowMs)
      const needless = recordRequests(model, state, dht, mustSkip)
      if (needless !== undefined)
        return `${id} sent a search to the failing ${needless.uri}, although a healthy replica was available`
      recordUnseenTrials(model, state, nowMs)
      // Pass a copy of the counters, because asking the node's code which members it would skip increments them.
      const node = {
        state: { ...state, tally: { ...state.tally } },
        dht,
        ctx: { now: nowMs },
        options: { lookAgainMs: minWaitMs },
      } as SearchNode
      const wrong = othersOf(state.storage).find((member) => isExpectedToAnswer(node, member) === mustSkip(member))
      if (wrong === undefined) return undefined
      const failures = model.streaks.get(wrong.id)?.failures ?? 0
      return `${id} wrongly ${mustSkip(wrong) ? 'uses' : 'skips'} ${wrong.uri} in searches, after ${failures} consecutive failures`
    },
  })
}

function openStreak({ streaks }: Model, { id }: Member): Streak | undefined {
  const streak = streaks.get(id)
  return streak !== undefined && streak.failures >= MAX_FAILURES ? streak : undefined
}

/** A round of a search can send a trial request and end in the same event. Only the node's circuits then show that trial. */
function recordUnseenTrials(model: Model, { circuits }: SearchNodeState, nowMs: Millis): void {
  for (const [member, streak] of model.streaks) {
    const circuit = circuits.get(member)
    if (circuit?.state === 'HALF_OPEN' && circuit.sinceMs === nowMs)
      Object.assign(streak, { sinceMs: nowMs, isOnTrial: true })
  }
}

function recordOutcomes({ pending, streaks }: Model, { state, truth }: Step<SearchNodeState>, nowMs: Millis): void {
  const received = truth.received()
  for (const [part, search] of pending) {
    const { member, outcome } = part
    if (outcome !== 'awaited' || !state.searches.has(search.id)) pending.delete(part)
    if (outcome === 'awaited') continue
    const replyType = received?.from === member.uri ? received.message?.type : undefined
    if (replyType === 'Seen') streaks.delete(member.id)
    // Counts are neither a success nor a failure, because the member may be too slow only at scoring.
    if (replyType === 'Seen' || replyType === 'Counted') continue
    const streak = streaks.get(member.id) ?? { failures: 0, sinceMs: nowMs, isOnTrial: false }
    streaks.set(member.id, streak)
    if (++streak.failures === MAX_FAILURES || streak.isOnTrial) streak.sinceMs = nowMs
    streak.isOnTrial = false
  }
}

/** The second round goes to the members that have replied in the first, whatever their streaks. */
function hasCounted({ countingParts }: Model, { round, asker }: Gathering, { id }: Member): boolean {
  const parts = round?.kind === 'scoring' ? (countingParts.get(asker) ?? []) : []
  return parts.some(({ member, counts }) => member.id === id && counts !== undefined)
}

/** Returns a member that was asked although it had to be skipped and another could have answered. */
function recordRequests(
  model: Model,
  state: SearchNodeState,
  dht: Dht,
  mustSkip: (member: Member) => boolean,
): Member | undefined {
  const isHealthy = (member: Member): boolean =>
    !state.storage.history.gone.has(member.id) && !isDoubtful(dht, member) && openStreak(model, member) === undefined
  for (const search of state.searches.values()) {
    if (search.round?.kind === 'counting') model.countingParts.set(search.asker, search.parts)
    const hasSpare = (section: number): boolean =>
      search.sections[section]!.members.some(
        (member) => isHealthy(member) && !search.parts.some((part) => part.member.id === member.id),
      )
    const sent = search.parts.filter((part) => part.outcome === 'awaited' && !model.pending.has(part))
    const needless = sent.find(
      ({ member, sections }) => mustSkip(member) && sections.some(hasSpare) && !hasCounted(model, search, member),
    )
    if (needless !== undefined) return needless.member
    for (const part of sent) {
      model.pending.set(part, search)
      const streak = openStreak(model, part.member)
      if (streak !== undefined) Object.assign(streak, { sinceMs: dht.ctx.now, isOnTrial: true })
    }
  }
  return undefined
}
