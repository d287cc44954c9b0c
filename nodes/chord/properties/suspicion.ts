import { always, type AlwaysProperty } from '../../../checks/property.ts'
import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import { areConnected } from '../../failure-detection/ground-truth.ts'
import { nodeState } from './node-state.ts'
import { defaultChordOptions } from '../state/chord.ts'

/** The time after which requests sent to a node before it recovered or joined have all timed out. */
const DRAIN_MS = 3_000
/** The number of false suspicions tolerated, since background loss very rarely drops every attempt of a request. */
const MAX_MISTAKES = 1

interface Memory {
  readonly dropped: Map<NodeId, number>
  readonly lastOutsideMs: Map<NodeId, Millis>
  mistakes: number
}

/** Live neighbours are not dropped. That dead ones are dropped is checked by "the ring becomes ideal". */
export const liveNeighboursStay: AlwaysProperty<Memory> = always(
  'live neighbours are not dropped',
  (view, memory: Memory, changed) => {
    const state = nodeState(changed)
    if (state?.phase !== 'member') memory.lastOutsideMs.set(changed.id, view.nowMs)
    const before = memory.dropped.get(changed.id) ?? 0
    if (state === undefined || state.counts.dropped === before) return undefined
    memory.dropped.set(changed.id, state.counts.dropped)
    if (state.lastDropped === null || (view.truth?.recoveryMs() ?? 0) < DRAIN_MS) return undefined
    const peer = view.node(state.lastDropped)
    if (peer === undefined || nodeState(peer)?.phase !== 'member' || !areConnected(view, changed.id, peer.id))
      return undefined
    if (view.nowMs - (memory.lastOutsideMs.get(peer.id) ?? 0) < DRAIN_MS) return undefined
    // On a network slower than the timeout, no node can tell a live peer from a dead one.
    if (view.truth!.maxRoundTripMs() > defaultChordOptions.timeoutMs) return undefined
    return ++memory.mistakes > MAX_MISTAKES
      ? `${changed.id} dropped the live ${peer.id}: ${memory.mistakes} live members were dropped after the faults had ended`
      : undefined
  },
  () => ({ dropped: new Map(), lastOutsideMs: new Map(), mistakes: 0 }),
)
