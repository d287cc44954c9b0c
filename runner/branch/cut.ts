import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { NodeLog } from './follow.ts'
import { numbered, Passages, type Survey } from './survey.ts'

/** A consistent cut: a position in each node's events such that no message is received before it is sent. */
export interface Cut {
  /** The number of events before the cut, per node. */
  readonly places: ReadonlyMap<NodeId, number>
  /** The number of events added to make the cut causally consistent. */
  readonly added: number
  /** The number of messages received before the cut that are missing from their sender's recording. */
  readonly withoutSend: number
  /** The latest wall-clock time of any event before the cut, in milliseconds since the epoch. */
  readonly wallClock: Millis
}

/** Links the event that received a message to the event that sent it. */
interface Source {
  readonly place: number
  readonly sender: NodeId
  /** The index of the sending event, or undefined if it is not in the recording. */
  readonly senderPlace: number | undefined
}

/**
 * Extends the first events of a replay with their causes, so that no message is received before the cut and sent after
 * it (K. M. Chandy and L. Lamport, "Distributed snapshots", 1985). This is needed because replay order follows wall
 * clocks, which differ between hosts.
 */
export function consistentCut(survey: Survey, firstEvents: number): Cut {
  const places = new Map<NodeId, number>([...survey.logs.keys()].map((self) => [self, 0]))
  for (const self of survey.order.slice(0, firstEvents)) places.set(self, places.get(self)! + 1)
  const sources = sourcesOf(survey)
  const looked = new Map<NodeId, number>()
  let withoutSend = 0
  const open = [...places.keys()]
  for (let self = open.pop(); self !== undefined; self = open.pop()) {
    const ofNode = sources.get(self)!
    let next = looked.get(self) ?? 0
    for (; next < ofNode.length && ofNode[next]!.place < places.get(self)!; next++) {
      const { sender, senderPlace } = ofNode[next]!
      if (senderPlace === undefined) withoutSend++
      else if (senderPlace >= places.get(sender)!) {
        places.set(sender, senderPlace + 1)
        open.push(sender)
      }
    }
    looked.set(self, next)
  }
  const before = [...places].map(([self, count]) => survey.logs.get(self)!.wallClocks[count - 1] ?? 0)
  const total = [...places.values()].reduce((sum, count) => sum + count, 0)
  return { places, added: total - firstEvents, withoutSend, wallClock: Math.max(...before) }
}

/** Returns, for each node, the sources of the messages that it received from recorded nodes, in order. */
function sourcesOf({ logs }: Survey): ReadonlyMap<NodeId, readonly Source[]> {
  const sent = new Map([...logs].map(([self, log]) => [self, new Passages(log.sent)]))
  const sourcesOfNode = (self: NodeId, { heard }: NodeLog): readonly Source[] =>
    numbered(heard).flatMap(({ passage: { place, peer, key, transport }, nth }) => {
      const sendIndices = sent.get(peer)?.places(self, key)
      if (sendIndices === undefined) return []
      // A datagram can be duplicated, so only the first send with this content is known to be a cause.
      const senderPlace = transport === 'datagram' && peer !== self ? sendIndices[0] : sendIndices[nth]
      return [{ place, sender: peer, senderPlace }]
    })
  return new Map([...logs].map(([self, log]) => [self, sourcesOfNode(self, log)]))
}
