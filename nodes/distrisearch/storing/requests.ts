import type { Answer, KeyRequest } from '../../dht/messages/requests.ts'
import { merkleDigest } from '../../merkle/merkle.ts'
import { EVERYWHERE } from '../../merkle/tree.ts'
import { claimsIn, encodeClaim, openClaimsAfter } from '../files/claim.ts'
import { abandonedKey, pieceKey } from '../files/piece.ts'
import {
  encodeVersion,
  fileKey,
  type FileVersion,
  isOfSystem,
  latestOf,
  sha256Of,
  versionsIn,
} from '../files/version.ts'
import type { CheckpointRequest, FileAnswer, FileRequest, Search, StoreFile } from '../messages/requests.ts'
import { askStorage, type SearchNode } from '../state/search-node.ts'
import { publish } from '../roster/events.ts'
import { healthOf } from '../roster/health.ts'
import { nodeNameAt, shownNodes } from '../roster/holdings.ts'
import type { Requester, Task } from '../state/state.ts'
import { readItem } from '../../dht/state/long-values.ts'
import { positionOf } from '../../dht/state/items.ts'
import { valuesOf, NOTHING } from '../../versions/siblings.ts'

/** Handles a file request. Files and chunks are DHT keys, so a write is acknowledged once a quorum has it. */
export function beginRequest(
  node: SearchNode,
  asker: Requester,
  request: Exclude<FileRequest, Search | CheckpointRequest>,
): void {
  switch (request.type) {
    case 'STORE PIECE':
      storePiece(node, asker, request)
      break
    case 'DROP PIECES':
      forget(
        node,
        request.hashes.map((hash) => pieceKey(request.upload, hash)),
      )
      respond(node, asker, { status: 200 })
      break
    case 'FETCH PIECE': {
      // Chunks never change, so any copy is the right one.
      const key = pieceKey(request.upload, request.hash)
      askStorage(node, { kind: 'read', asker, request }, { type: 'GET LIVE', key })
      break
    }
    case 'STORE FILE': {
      const { upload, content } = request.file
      const hasPieces = content !== null && content.pieces.length > 0
      if (hasPieces) askStorage(node, { kind: 'admit', asker, request }, { type: 'GET', key: abandonedKey(upload) })
      else beginFile(node, asker, request)
      break
    }
    case 'STORE CLAIM': {
      // An empty context keeps the versions and the other claims.
      const write: KeyRequest = {
        type: 'PUT',
        key: fileKey(request),
        value: encodeClaim(request.claim),
        context: [],
        mayUseReserve: true,
      }
      askStorage(node, { kind: 'write', asker, replaced: [] }, write)
      break
    }
    case 'FIND CLAIMS':
      read(node, asker, request, fileKey(request))
      break
    case 'FIND FILE':
      findFile(node, asker, request)
      break
    case 'FIND COPIES':
      askStorage(node, { kind: 'copies', asker }, { type: 'COPIES', key: fileKey(request) })
      break
    case 'NODES':
      respond(node, asker, { status: 200, nodes: shownNodes(node) })
      break
    case 'MERKLE ROOT':
      respond(node, asker, { status: 200, root: merkleRoot(node) })
      break
    case 'HEALTH':
      respond(node, asker, { status: 200, health: healthOf(node) })
      break
  }
}

function findFile(
  node: SearchNode,
  asker: Requester,
  request: Extract<FileRequest, { readonly type: 'FIND FILE' }>,
): void {
  const { consistency } = request
  const key = fileKey(request)
  const type = consistency === 'strong' ? 'COPIES' : consistency === 'eventual' ? 'GET LIVE' : 'GET'
  const local =
    consistency === 'eventual' ? latestOf(valuesOf(readItem(node.dht, positionOf(key)) ?? NOTHING)) : undefined
  if (local !== undefined) showFile(node, asker, local)
  else askStorage(node, { kind: 'read', asker, request }, { type, key })
}

/** A strong read succeeds only if every replica has answered with the same version. */
function showUnanimous(node: SearchNode, asker: Requester, { copies = [] }: Answer): void {
  const latest = latestOf(copies.flatMap(({ values }) => values ?? []))
  const behind = copies.filter(
    ({ isReplica, values }) => isReplica && (values === null || latestOf(values)?.upload !== latest?.upload),
  )
  const names = behind.map(({ uri }) => nodeNameAt(node, uri)).join(', ')
  if (behind.length === 0) showFile(node, asker, latest)
  else
    respond(node, asker, {
      status: 503,
      message: `strong consistency needs every replica; unreachable or behind: ${names}`,
    })
}

/** Reads the current versions first, since they determine the new revision and any conflict. */
function beginFile(node: SearchNode, asker: Requester, request: StoreFile): void {
  if (node.rules.readsFirst) read(node, asker, request, fileKey(request.file))
  else storeFile(node, asker, request, { status: 404 })
}

/** Rejects a file whose upload was marked as abandoned, because its chunks may already be deleted. */
export function onAdmitted(node: SearchNode, asker: Requester, request: StoreFile, { status }: Answer): void {
  if (status === 404) beginFile(node, asker, request)
  else if (status === 200) respond(node, asker, { status: 409, message: TOO_LATE })
  else respond(node, asker, { status: 503, message: 'too few nodes answer to say whether its pieces are there' })
}

const TOO_LATE =
  'nothing of this upload came for so long that its pieces were removed: upload the file under a new name'

function read(node: SearchNode, asker: Requester, request: FileRequest, key: string): void {
  askStorage(node, { kind: 'read', asker, request }, { type: 'GET', key })
}

function storePiece(
  node: SearchNode,
  asker: Requester,
  { upload, hash, bytes }: Extract<FileRequest, { readonly type: 'STORE PIECE' }>,
): void {
  if (sha256Of(bytes) !== hash) {
    respond(node, asker, { status: 400, message: 'the hash is not that of the bytes' })
    return
  }
  const request: KeyRequest = { type: 'PUT', key: pieceKey(upload, hash), value: bytes, isImmutable: true }
  askStorage(node, { kind: 'write', asker, replaced: [] }, request)
  if (!node.rules.awaitsPieces) respond(node, asker, { status: 200 })
}

export function onRead(node: SearchNode, asker: Requester, request: FileRequest, answer: Answer): void {
  const { status, message, values = [], bytes = [] } = answer
  const isRead = status === 200 || status === 404
  if (request.type === 'STORE FILE' && isRead) storeFile(node, asker, request, answer)
  else if (request.type === 'FIND CLAIMS' && isRead) respond(node, asker, { status: 200, ...writersIn(values) })
  else if (request.type === 'FIND FILE' && status === 404) showFile(node, asker, undefined)
  else if (status !== 200) respond(node, asker, { status, ...(message === undefined ? {} : { message }) })
  else if (answer.copies !== undefined) showUnanimous(node, asker, answer)
  else if (request.type !== 'FIND FILE') respond(node, asker, { status, bytes: bytes[0]! })
  else showFile(node, asker, latestOf(values))
}

function writersIn(values: readonly string[]): Pick<FileAnswer, 'file' | 'claims'> {
  const file = latestOf(values)
  return { ...(file !== undefined && { file }), claims: claimsIn(values) }
}

/**
 * Writes a version that replaces only those just read. Concurrent writes become siblings, and all nodes pick the same
 * winner. A late or duplicated request therefore never undoes a later one.
 */
function storeFile(
  node: SearchNode,
  asker: Requester,
  { file, follows }: StoreFile,
  { values = [], context = [] }: Answer,
): void {
  const last = latestOf(values)
  const version: FileVersion = { ...file, revision: node.rules.revisionOf(file.revision, last, node.ctx) }
  const isRepeated = last?.upload === version.upload
  // Two versions can share a revision only if they were written concurrently.
  const isOutdated = last !== undefined && last.revision >= version.revision
  const followsAnother = follows !== undefined && follows !== (last?.upload ?? null)
  const isClaimedByOther = openClaimsAfter(version, claimsIn(values)).length > 0
  if (!isRepeated && (isOutdated || followsAnother || isClaimedByOther)) {
    respond(node, asker, { status: 409, message: 'another write of this file came first', ...writersIn(values) })
    return
  }
  const replaced = versionsIn(values).filter(({ upload }) => upload !== version.upload)
  // A repeated write must not remove a later claim, which its writer has yet to see.
  const covered = isClaimedByOther ? [] : context
  const write = { type: 'PUT', key: fileKey(file), value: encodeVersion(version), context: covered } as const
  // Users must be able to log in and to delete files when the ring is full.
  const isVital = version.content === null || isOfSystem(version)
  const request: KeyRequest = isVital ? { ...write, mayUseReserve: true } : write
  askStorage(node, { kind: 'write', asker, file: version, replaced }, request)
}

/** Responds to a write. Once a quorum has the new version, the replaced versions' chunks are deleted. */
export function onWritten(
  node: SearchNode,
  { asker, file, replaced }: Extract<Task, { readonly kind: 'write' }>,
  { status, message }: Answer,
): void {
  const mayTakeEffect = status === 503
  respond(node, asker, {
    status,
    ...(message === undefined ? {} : { message }),
    ...(mayTakeEffect && { mayTakeEffect }),
  })
  if (status !== 200) return
  if (file !== undefined && !isOfSystem(file)) {
    const { path, content } = file
    publish(node, { type: content === null ? 'file_deleted' : 'file_indexed', node: file.node, path }, true)
  }
  forget(
    node,
    replaced.flatMap(({ upload, content }) => (content?.pieces ?? []).map((hash) => pieceKey(upload, hash))),
  )
}

/** Deletes keys one after another. */
export function forget(node: SearchNode, [key, ...keys]: readonly string[]): void {
  if (key !== undefined) askStorage(node, { kind: 'forget', keys }, { type: 'DELETE', key })
}

/** Responds with the nodes that hold the latest version, or none if that is a tombstone. */
export function onCopies(node: SearchNode, asker: Requester, { status, message, copies = [] }: Answer): void {
  const held = copies.map(({ name, uri, values }) => ({ name, uri, version: latestOf(values ?? []) }))
  const latest = latestOf(copies.flatMap(({ values }) => values ?? []))
  const isThere = latest !== undefined && latest.content !== null
  const holders = held.filter(({ version }) => isThere && version?.upload === latest.upload)
  const names = holders.map(({ uri }) => nodeNameAt(node, uri))
  respond(node, asker, { status, ...(message === undefined ? {} : { message }), copies: names })
}

function merkleRoot({ state }: SearchNode): string {
  return merkleDigest({ tree: state.storage.index.all, spans: [EVERYWHERE] }, '')
}

function showFile(node: SearchNode, asker: Requester, file: FileVersion | undefined): void {
  if (file === undefined || file.content === null)
    respond(node, asker, { status: 404, message: 'there is no such file' })
  else respond(node, asker, { status: 200, file })
}

function respond({ ctx }: SearchNode, asker: Requester, answer: FileAnswer): void {
  ctx.send(asker.node, { type: 'Answer', id: asker.id, answer })
}
