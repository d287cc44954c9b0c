import type { NodeId } from '../../../sim/machine/machine.ts'
import { isDoubtful } from '../../dht/membership/doubt.ts'
import type { Member } from '../../dht/messages/member.ts'
import { fitting, positionOf } from '../../dht/state/items.ts'
import { readValues } from '../../dht/state/value-file.ts'
import { comparePositions, type Position } from '../../ring/ring.ts'
import { NOTHING, type Siblings, valuesOf } from '../../versions/siblings.ts'
import { pieceKey } from '../files/piece.ts'
import { fileKey, type FileVersion, isFileKey, isLater, latestOf } from '../files/version.ts'
import type { PartRead, ReadPart } from '../messages/messages.ts'
import type { FileAnswer, ReadCheckpoint } from '../messages/requests.ts'
import { coverOf } from '../search/choose-members.ts'
import { isWithin } from '../search/sections.ts'
import type { SearchNode } from '../state/search-node.ts'
import type { CheckpointPart, Reading, Requester, Section } from '../state/state.ts'

type PieceRequest = Extract<ReadCheckpoint, { readonly type: 'CHECKPOINT PIECE' }>

/** The maximum number of files per member in one reply. */
const MAX_FILES = 100

/**
 * Reads from a checkpoint. A member may have missed writes, so file lists are merged from a quorum. Chunks are
 * immutable, so replicas are tried one at a time.
 */
export function readCheckpoint(node: SearchNode, asker: Requester, request: ReadCheckpoint): void {
  const { state, ctx, dht } = node
  const { parts, readings } = state.checkpoints
  const part = parts.get(request.checkpoint)
  if (part === undefined) {
    const message = 'this node took no part in that checkpoint, or keeps it no longer: take another one'
    ctx.send(asker.node, { type: 'Answer', id: asker.id, answer: { status: 503, message } })
    return
  }
  const left = part.members.filter((member) => mayHold(part, member.id, request))
  // Try this node first and suspected members last.
  const rankOf = (member: Member): number => (member.uri === ctx.self ? 0 : isDoubtful(dht, member) ? 2 : 1)
  left.sort((one, other) => rankOf(one) - rankOf(other))
  const reading: Reading = { id: state.nextId++, asker, request, part, answers: new Map(), left }
  readings.set(reading.id, reading)
  if (request.type === 'CHECKPOINT PIECE') askNext(node, reading)
  else while (readings.has(reading.id) && left.length > 0) askNext(node, reading)
}

function mayHold(part: CheckpointPart, member: string, request: ReadCheckpoint): boolean {
  return request.type === 'CHECKPOINT FILES' || sectionOf(part, request).members.some(({ id }) => id === member)
}

function askNext(node: SearchNode, reading: Reading): void {
  const { ctx, dht } = node
  const { id, request, left } = reading
  const member = left.shift()
  if (member === undefined) {
    conclude(node, reading, lacksPiece(node, reading) ? NO_PIECE : TOO_FEW)
    return
  }
  ctx.setTimer({ type: 'reading', id }, dht.options.requestTimeoutMs)
  if (member.uri === ctx.self) handleReply(node, reading, member.id, ownPart(node, request))
  else ctx.send(member.uri, { type: 'ReadPart', id, request })
}

const NO_PIECE: FileAnswer = { status: 404, message: 'the checkpoint has no such piece' }
const TOO_FEW: FileAnswer = { status: 503, message: 'too few of the nodes that keep this checkpoint answer' }

/** Whether enough replicas have replied to be sure that the chunk does not exist. */
function lacksPiece({ dht }: SearchNode, { request, part, answers }: Reading): boolean {
  return (
    request.type === 'CHECKPOINT PIECE' && coverOf(dht, true)(sectionOf(part, request).homes, new Set(answers.keys()))
  )
}

function sectionOf({ sections }: CheckpointPart, { upload, hash }: PieceRequest): Section {
  const position = positionOf(pieceKey(upload, hash))
  return sections.find(({ arc }) => isWithin(position, arc))!
}

export function onReadPart(node: SearchNode, from: NodeId, { id, request }: ReadPart): void {
  node.ctx.send(from, { type: 'PartRead', id, answer: ownPart(node, request) })
}

export function onPartRead(node: SearchNode, from: NodeId, { id, answer }: PartRead): void {
  const reading = node.state.checkpoints.readings.get(id)
  const member = reading?.part.members.find(({ uri }) => uri === from)
  if (reading !== undefined && member !== undefined) handleReply(node, reading, member.id, answer)
}

/** Handles a timeout by trying the next member, if any. */
export function onReadingTimer(node: SearchNode, id: number): void {
  const reading = node.state.checkpoints.readings.get(id)
  if (reading !== undefined) askNext(node, reading)
}

function handleReply(node: SearchNode, reading: Reading, member: string, answer: FileAnswer): void {
  const { request, part, answers } = reading
  // A member that cannot read its part counts as down.
  if (answer.status !== 503) answers.set(member, answer)
  if (request.type === 'CHECKPOINT PIECE') {
    if (answer.status === 200) conclude(node, reading, answer)
    else askNext(node, reading)
    return
  }
  if (node.rules.holdAll(node.dht, part, new Set(answers.keys())))
    conclude(node, reading, merged([...answers.values()]))
}

function conclude({ state, ctx }: SearchNode, { id, asker }: Reading, answer: FileAnswer): void {
  state.checkpoints.readings.delete(id)
  ctx.cancelTimer({ type: 'reading', id })
  ctx.send(asker.node, { type: 'Answer', id: asker.id, answer })
}

/** Merges pages, keeping each file's latest version, up to the position that all pages cover. */
function merged(answers: readonly FileAnswer[]): FileAnswer {
  const [next] = answers.flatMap((answer) => answer.next ?? []).sort(comparePositions)
  const latest = new Map<Position, FileVersion>()
  for (const file of answers.flatMap(({ files = [] }) => files)) {
    const position = positionOf(fileKey(file))
    const known = latest.get(position)
    if (next !== undefined && position > next) continue
    if (known === undefined || isLater(file, known)) latest.set(position, file)
  }
  const files = [...latest.values()].filter(({ content }) => content !== null)
  return { status: 200, files, ...(next === undefined ? {} : { next }) }
}

/** Reads from this node's part of a checkpoint. */
function ownPart(node: SearchNode, request: ReadCheckpoint): FileAnswer {
  const { state, ctx, options } = node
  const { checkpoint } = request
  const part = state.checkpoints.parts.get(checkpoint)
  if (part === undefined) return { status: 503, message: 'this node keeps that checkpoint no longer' }
  ctx.setTimer({ type: 'checkpoint', id: checkpoint }, options.keepCheckpointsMs)
  if (request.type === 'CHECKPOINT FILES') return filesAfter(node, part, request.after)
  const siblings = readAt(node, part, positionOf(pieceKey(request.upload, request.hash)))
  if (siblings === undefined) return DAMAGED
  const bytes = valuesOf(siblings).find((value) => value instanceof Uint8Array)
  return bytes === undefined ? NO_PIECE : { status: 200, bytes }
}

function filesAfter(node: SearchNode, part: CheckpointPart, after: Position | ''): FileAnswer {
  const { items, members } = part
  const positions = (part.files ??= [...items].flatMap(([at, { key }]) => (isFileKey(key) ? [at] : [])).sort())
  const first = positions.findIndex((position) => position > after)
  if (first < 0) return { status: 200, files: [] }
  const some = positions.slice(first, first + MAX_FILES).map((position) => items.get(position)!)
  // The members' replies are merged, so each gets a share of the size limit.
  const fit = fitting(some, node.dht.options.maxBytesPerMessage / members.length)
  const files: FileVersion[] = []
  for (const { key } of fit) {
    const siblings = readAt(node, part, positionOf(key))
    if (siblings === undefined) return DAMAGED
    const version = latestOf(valuesOf(siblings))
    if (version !== undefined) files.push(version)
  }
  const next = positions[first + fit.length - 1]!
  return { status: 200, files, ...(next === positions.at(-1) ? {} : { next }) }
}

const DAMAGED: FileAnswer = { status: 503, message: 'this node has lost a value of the checkpoint' }

/** Returns undefined if the item is corrupt. */
function readAt({ dht }: SearchNode, { items }: CheckpointPart, position: Position): Siblings | undefined {
  const item = items.get(position)
  if (item === undefined) return NOTHING
  return item.isLost ? undefined : readValues(dht.ctx.disk, item.siblings, dht.rules.isIntact)
}
