import type { AlwaysProperty } from '../../../checks/property.ts'
import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import { detectorOf, isAlive, SPREAD_MS } from '../../dht/properties/suspicion.ts'
import { defaultDhtOptions } from '../../dht/state/dht.ts'
import { lastingMistake, type Mistakes } from '../../failure-detection/ground-truth.ts'
import { followsModel } from '../../node-model.ts'
import { statusOf } from '../roster/status.ts'
import type { SearchNode } from '../state/search-node.ts'
import { searchState } from './search-state.ts'

/** A copy of the implementation's constant, so that changing that one does not change the check. */
const DOWN_AFTER_TIMEOUTS = 3

/** Checks the node statuses that the coordinator publishes. */
export function statusProperties(suspectAfterMs: Millis): readonly AlwaysProperty[] {
  return [matchesTruth(suspectAfterMs), matchesSilence(suspectAfterMs)]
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
      const mistakes = [...state.storage.history.members.values()].flatMap((member) => {
        const status = state.roster.services.get(member.uri)?.status
        const lives = isAlive(view, received.from, member, (node) => searchState(node)?.storage)
        if (lives === true && status !== 'HEALTHY')
          return `${id} does not show ${member.uri} as healthy, although it is up and reachable`
        return lives === false && status !== undefined && status !== 'DOWN'
          ? `${id} does not show ${member.uri} as down, although it is down or cut off`
          : []
      })
      return lastingMistake(model.mistakes, mistakes, view.nowMs, DOWN_AFTER_TIMEOUTS * suspectAfterMs + SPREAD_MS)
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
        const expected =
          silentMs > DOWN_AFTER_TIMEOUTS * suspectAfterMs ? 'DOWN' : silentMs > suspectAfterMs ? 'DEGRADED' : 'HEALTHY'
        const status = statusOf(node, uri)
        if (status !== expected)
          return `${id} rates ${uri} as ${status} after ${Math.round(silentMs)} ms of silence; expected ${expected}`
      }
      return undefined
    },
  })
}
