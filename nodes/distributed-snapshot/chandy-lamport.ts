import type { NodeId } from '../../sim/machine/machine.ts'

/**
 * A consistent global snapshot of running nodes, by Chandy and Lamport ("Distributed snapshots", TOCS 3:1, 1985). The
 * initiator records its state and sends a marker on every channel. Every other node does the same when it receives its
 * first marker. Each node then records the messages on each incoming channel until that channel's marker arrives. These
 * are the messages that were in flight in the snapshot.
 *
 * Channels must be reliable and FIFO. If one breaks, the snapshot never completes and must be started again.
 */
export interface Recording<Item, Held = readonly Item[]> {
  readonly initiator: NodeId
  /** The node's recorded state. */
  readonly held: Held
  /** The messages that were in flight to this node. */
  readonly onTheWay: Item[]
  /** The incoming channels whose marker has not arrived yet. */
  readonly open: Set<NodeId>
}

/** The recordings in progress, by snapshot id. */
export type Recordings<Item, Held = readonly Item[]> = Map<number, Recording<Item, Held>>

/** Starts recording. The caller must send a marker on every channel before any other message. */
export function record<Item, Held>(
  recordings: Recordings<Item, Held>,
  snapshot: number,
  initiator: NodeId,
  held: Held,
  others: readonly NodeId[],
): void {
  recordings.set(snapshot, { initiator, held, onTheWay: [], open: new Set(others) })
}

/** Adds a received message to every snapshot that is still waiting for that channel's marker. */
export function overhear<Item>(recordings: Recordings<Item>, from: NodeId, item: Item): void {
  for (const { open, onTheWay } of recordings.values()) if (open.has(from)) onTheWay.push(item)
}

/** Handles a marker. Returns the finished recording once all channels have delivered theirs. */
export function close<Item, Held>(
  recordings: Recordings<Item, Held>,
  snapshot: number,
  from: NodeId,
): Recording<Item, Held> | undefined {
  const recording = recordings.get(snapshot)
  if (recording === undefined || !recording.open.delete(from) || recording.open.size > 0) return undefined
  recordings.delete(snapshot)
  return recording
}
