import type { NodeId } from '../../../sim/machine/machine.ts'
import { isDoubtful } from '../../dht/membership/doubt.ts'
import { isSettled } from '../../dht/membership/settle.ts'
import type { Member } from '../../dht/messages/member.ts'
import { close, type Recording, record } from '../../distributed-snapshot/chandy-lamport.ts'
import { OutputCommitContext } from '../../distributed-snapshot/output-commit.ts'
import type { Marker, Recorded } from '../messages/messages.ts'
import type { FileAnswer } from '../messages/requests.ts'
import { sectionsOfAllKeys } from '../search/sections.ts'
import type { SearchNode } from '../state/search-node.ts'
import type { CheckpointPart, Checkpoints, Requester, SearchContext, SearchNodeState } from '../state/state.ts'

/**
 * Takes a consistent snapshot of all members with Chandy and Lamport's algorithm. Each member records its items on the
 * first marker, and sends its own markers before any other message. It differs from the paper in three ways:
 *
 * - Messages in flight are not recorded. A sender keeps data until the receiver has it on disk, so an acknowledged
 *   write is never only in flight.
 * - Recording copies no data. Items are immutable, and their files are pinned.
 * - Clients relay no markers but can carry causality between nodes, so responses are held until all members have
 *   recorded. See `output-commit.ts`.
 *
 * Markers are not resent, so a broken stream or a crash fails the checkpoint. Members that are already down are treated
 * like clients, provided that the rest hold every acknowledged write.
 */
export function takeCheckpoint(node: SearchNode, asker: Requester): void {
  const { state, ctx, dht, rules } = node
  const { standing, history, identity } = state.storage
  // During a ring change, data may still be on a node that is no longer a member.
  if (standing !== 'member' || !isSettled(state.storage)) {
    respond(node, asker, { status: 503, message: 'the ring is changing: try again in a moment' })
    return
  }
  const everyone = { members: [...history.members.values()], sections: sectionsOfAllKeys(dht) }
  const members = everyone.members.filter((member) => member.id === identity.id || !isDoubtful(dht, member))
  if (!rules.holdAll(dht, everyone, new Set(members.map(({ id }) => id)))) {
    respond(node, asker, { status: 503, message: 'too many nodes are down: the others do not hold all files' })
    return
  }
  const checkpoint = state.nextId++
  state.checkpoints.begun.set(checkpoint, { asker, awaited: new Set(members.map(({ uri }) => uri)) })
  takePart(node, checkpoint, ctx.self, members)
}

/** Records this node's items and sends markers, which precede all its later messages to members. */
function takePart(node: SearchNode, checkpoint: number, initiator: NodeId, members: readonly Member[]): void {
  const { state, ctx, dht, options } = node
  const { recordings, known } = state.checkpoints
  const { items, history } = state.storage
  const others = members.filter(({ uri }) => uri !== ctx.self)
  const part: CheckpointPart = { members, sections: sectionsOfAllKeys(dht), items: new Map(items), files: null }
  known.add(checkpoint)
  record(
    recordings,
    checkpoint,
    initiator,
    part,
    others.map(({ uri }) => uri),
  )
  pinFiles(state)
  const ids = members.map(({ id }) => id)
  for (const { uri } of others) {
    ctx.send(uri, { type: 'Marker', checkpoint, initiator, view: history.view, members: ids })
  }
  ctx.setTimer({ type: 'markers', id: checkpoint }, options.markersWithinMs)
  if (others.length === 0) keepPart(node, checkpoint, recordings.get(checkpoint)!)
}

export function onMarker(node: SearchNode, from: NodeId, marker: Marker): void {
  const { checkpoint, initiator, view, members } = marker
  const { checkpoints, storage } = node.state
  if (!checkpoints.known.has(checkpoint)) {
    // In a different view, keys may have moved. Ignoring the marker makes the checkpoint fail.
    if (view !== storage.history.view || !members.includes(storage.identity.id)) return
    const all = [...storage.history.members.values()]
    takePart(
      node,
      checkpoint,
      initiator,
      all.filter(({ id }) => members.includes(id)),
    )
  }
  const recording = close(checkpoints.recordings, checkpoint, from)
  if (recording !== undefined) keepPart(node, checkpoint, recording)
}

/** Stores this node's part once all markers have arrived, which means that every member has recorded. */
function keepPart(node: SearchNode, checkpoint: number, recording: Recording<never, CheckpointPart>): void {
  const { state, ctx, options } = node
  const { recordings, parts } = state.checkpoints
  recordings.delete(checkpoint)
  parts.set(checkpoint, recording.held)
  ctx.setTimer({ type: 'checkpoint', id: checkpoint }, options.keepCheckpointsMs)
  sendHeldBack(state, ctx)
  if (recording.initiator === ctx.self) onRecorded(node, ctx.self, { type: 'Recorded', checkpoint })
  else ctx.send(recording.initiator, { type: 'Recorded', checkpoint })
}

export function onRecorded(node: SearchNode, from: NodeId, { checkpoint }: Recorded): void {
  const { state, ctx } = node
  const begun = state.checkpoints.begun.get(checkpoint)
  if (begun === undefined) return
  begun.awaited.delete(from)
  if (begun.awaited.size > 0) return
  state.checkpoints.begun.delete(checkpoint)
  state.tally.checkpoints++
  ctx.note('has taken a checkpoint', { checkpoint })
  respond(node, begun.asker, { status: 200, checkpoint })
}

/** Aborts a checkpoint whose markers or confirmations have not all arrived in time. */
export function giveUpRecording(node: SearchNode, checkpoint: number): void {
  const { state, ctx } = node
  const { recordings, begun } = state.checkpoints
  if (recordings.delete(checkpoint)) {
    sendHeldBack(state, ctx)
    pinFiles(state)
  }
  const asker = begun.get(checkpoint)?.asker
  begun.delete(checkpoint)
  const message = 'a node did not answer, or the ring has changed: no checkpoint was taken; try again'
  if (asker !== undefined) respond(node, asker, { status: 503, message })
}

/** Discards a checkpoint that is no longer being read. */
export function forgetCheckpoint({ state }: SearchNode, checkpoint: number): void {
  state.checkpoints.parts.delete(checkpoint)
  pinFiles(state)
}

function pinFiles({ checkpoints, storage }: SearchNodeState): void {
  storage.files.arePinned = checkpoints.recordings.size + checkpoints.parts.size > 0
}

/** Wraps a handler's context to hold back messages to non-members while a checkpoint is being recorded. */
export function committing(state: SearchNodeState, ctx: SearchContext): SearchContext {
  const { checkpoints, tally } = state
  if (checkpoints.recordings.size === 0) return ctx
  return new OutputCommitContext(ctx, (to, message) => {
    if (to === ctx.self || !isOutsider(checkpoints, to)) return false
    checkpoints.unsaid.push({ to, message })
    tally.keptBack++
    return true
  })
}

function isOutsider({ recordings }: Checkpoints, to: NodeId): boolean {
  return [...recordings.values()].some(({ held }) => held.members.every(({ uri }) => uri !== to))
}

function sendHeldBack({ checkpoints }: SearchNodeState, ctx: SearchContext): void {
  if (checkpoints.recordings.size > 0) return
  for (const { to, message } of checkpoints.unsaid.splice(0)) ctx.send(to, message)
}

function respond({ ctx }: SearchNode, asker: Requester, answer: FileAnswer): void {
  ctx.send(asker.node, { type: 'Answer', id: asker.id, answer })
}
