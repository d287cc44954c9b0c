import type { NodeId } from '../../sim/machine/machine.ts'
import type { RecordedIncarnation } from '../../runtime/recording/read-recording.ts'
import {
  replayIncarnations,
  type RecordingDivergence,
  type ReplayRecordingOptions,
} from '../../runtime/recording/replay/replay-recording.ts'
import { Follower, type NodeLog, type Passage } from './follow.ts'

/** An index of the events and messages of all recorded nodes. */
export interface Survey {
  readonly logs: ReadonlyMap<NodeId, NodeLog>
  /** The node of each event, in replay order. */
  readonly order: readonly NodeId[]
  /** Set if the replay stopped because it differed from the recording. */
  readonly divergence: RecordingDivergence | undefined
}

export function surveyOf(
  incarnations: readonly RecordedIncarnation[],
  codeOf: ReplayRecordingOptions['codeOf'],
): Survey {
  const followers = new Map(incarnations.map(({ self }) => [self, new Follower(self)]))
  const order: NodeId[] = []
  const { divergence } = replayIncarnations(incarnations, {
    codeOf,
    onEvent: (replayed, _number, node, incarnation) => {
      if (replayed.divergence !== undefined) return
      order.push(replayed.self)
      followers.get(replayed.self)!.follow(replayed, node, incarnation)
    },
  })
  return { logs: new Map([...followers].map(([self, { log }]) => [self, log])), order, divergence }
}

/** Looks up the event indices of one node's messages by peer and content. */
export class Passages {
  private readonly byPeer = new Map<NodeId, Map<number, number[]>>()

  constructor(passages: readonly Passage[]) {
    for (const { peer, key, place } of passages) {
      const ofPeer = this.byPeer.get(peer) ?? new Map<number, number[]>()
      this.byPeer.set(peer, ofPeer)
      const places = ofPeer.get(key)
      if (places === undefined) ofPeer.set(key, [place])
      else places.push(place)
    }
  }

  places(peer: NodeId, key: number): readonly number[] {
    return this.byPeer.get(peer)?.get(key) ?? []
  }
}

/** Numbers the messages that have the same peer and content, from 0. */
export function numbered(passages: readonly Passage[]): readonly { readonly passage: Passage; readonly nth: number }[] {
  const seen = new Map<NodeId, Map<number, number>>()
  return passages.map((passage) => {
    const ofPeer = seen.get(passage.peer) ?? new Map<number, number>()
    seen.set(passage.peer, ofPeer)
    const nth = ofPeer.get(passage.key) ?? 0
    ofPeer.set(passage.key, nth + 1)
    return { passage, nth }
  })
}
