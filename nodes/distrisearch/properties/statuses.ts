import type { AlwaysProperty } from '../../../checks/property.ts'
import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import { detectorOf, isAlive, SPREAD_MS } from '../../dht/properties/suspicion.ts'
import { defaultDhtOptions } from '../../dht/state/dht.ts'
import { lastingMistake, type Mistakes } from '../../failure-detection/ground-truth.ts'
import { followsModel } from '../../node-model.ts'
import { type Arrivals, type Memory, silenceMs } from '../../phi-accrual/phi-accrual.ts'
import { statusOf } from '../roster/status.ts'
import type { SearchNode } from '../state/search-node.ts'
import { searchState } from './search-state.ts'

/** Copies of the implementation's constants, so that changing those does not change the check. */
const DOWN_AFTER_TIMEOUTS = 3
const PHI_THRESHOLD = 8
const PHI_MEMORY: Memory = { gaps: 100, leastDeviationMs: defaultDhtOptions.gossipEveryMs / 10 }

/** Checks the node statuses that the coordinator publishes. */
export function statusProperties(suspectAfterMs: Millis): readonly AlwaysProperty[] {
  return [matchesTruth(suspectAfterMs), matchesSilence(suspectAfterMs)]
}

/** A member whose heartbeats have been irregular may be silent for longer than the fixed timeout. */
function downAfterMs(arrivals: Arrivals | undefined, suspectAfterMs: Millis): Millis {
  const learnedMs = arrivals === undefined ? 0 : silenceMs(arrivals, PHI_THRESHOLD, PHI_MEMORY)
  return Math.max(DOWN_AFTER_TIMEOUTS * suspectAfterMs, learnedMs)
}

function matchesTruth(suspectAfterMs: Millis): AlwaysProperty {
  return followsModel('the roster shows live nodes as healthy and dead nodes as down', {
    stateOf: searchState,
    initial: (): { coordinator: NodeId; mistakes: Mistakes } => ({ coordinator: '', mistakes: new Map() }),
    check: (model, { id, state, view, truth }) => {
      const received = truth.recoveryMs() < 0 ? undefined : truth.received()
      if (received?.message?.type !== 'Roster') return undefined
      if (received.from !== model.coordinator) model.mistakes.clear()
      model.coordinator = received.from
      const coordinator = searchState(view.node(received.from)!)
      let allowedMs = downAfterMs(undefined, suspectAfterMs)
      const mistakes = [...state.storage.history.members.values()].flatMap((member) => {
        const status = state.roster.services.get(member.uri)?.status
        const lives = isAlive(view, received.from, member, (node) => searchState(node)?.storage)
        if (lives === true && status !== 'HEALTHY')
          return `${id} does not show ${member.uri} as healthy, although it is up and reachable`
        if (lives !== false || status === undefined || status === 'DOWN') return []
        allowedMs = Math.max(allowedMs, downAfterMs(coordinator?.arrivals.get(member.id), suspectAfterMs))
        return `${id} does not show ${member.uri} as down, although it is down or cut off`
      })
      return lastingMistake(model.mistakes, mistakes, view.nowMs, allowedMs + SPREAD_MS)
    },
  })
}

/** Relies on the heartbeat times, which the DHT's suspicion properties check. */
function matchesSilence(suspectAfterMs: Millis): AlwaysProperty {
  const options = { ...defaultDhtOptions, suspectAfterMs }
  return followsModel("a node's status matches the length of its silence", {
    implementationRule: true,
    stateOf: searchState,
    initial: () => undefined,
    check: (_model, { id, state, truth }) => {
      const { history, heartbeats, identity, gossipedMs } = state.storage
      if (state.control.server?.role !== 'leader' || gossipedMs !== truth.clockMs(id)) return undefined
      const dht = detectorOf(state.storage, options, gossipedMs)
      const node = { state, dht, ctx: { now: gossipedMs } } as SearchNode
      const members = [...history.members.values()]
      for (const { id: member, uri } of members) {
        // After a disk is lost, two members briefly share an address.
        if (members.some((other) => other.uri === uri && other.id !== member)) continue
        const silentMs = member === identity.id ? 0 : gossipedMs - (heartbeats.heardMs.get(member) ?? -Infinity)
        const isDown = silentMs > downAfterMs(state.arrivals.get(member), suspectAfterMs)
        const expected = isDown ? 'DOWN' : silentMs > suspectAfterMs ? 'DEGRADED' : 'HEALTHY'
        const status = statusOf(node, uri)
        if (status !== expected)
          return `${id} rates ${uri} as ${status} after ${Math.round(silentMs)} ms of silence; expected ${expected}`
      }
      return undefined
    },
  })
}
