import { ownersAt } from '../../ring/ring.ts'
import { isTombstone } from '../../versions/siblings.ts'
import type { Answer } from '../../dht/messages/requests.ts'
import { isSettled } from '../../dht/membership/settle.ts'
import { abandonedKey, uploadOfPiece } from '../files/piece.ts'
import type { FileAnswer } from '../messages/requests.ts'
import { MOST_HITS } from '../messages/schemas.ts'
import { beginSearch } from '../search/gather.ts'
import { askStorage, type SearchNode } from '../state/search-node.ts'
import { forget } from './requests.ts'

/**
 * Chunks are stored before their file, so an abandoned upload leaves orphans. A chunk's first replica deletes it in
 * three steps, so that an active upload never silently loses one:
 *
 * 1. If no new chunk has arrived for a long time and the upload has no file, it is marked as abandoned.
 * 2. Its file is now rejected. A write admitted just before gets `collectAfterMs` to complete.
 * 3. If there is still no file, the chunks are deleted. The mark stays, since the upload id could reappear.
 *
 * The times are not persisted, so a restart only delays the cleanup.
 */

/** Limits the uploads per query, because a truncated result could hide that one of them has a file. */
const MAX_AT_ONCE = 100
/** The number of checks per expiry period. */
const CHECKS_PER_PERIOD = 4

export function tendUploads(node: SearchNode): void {
  const { state, ctx, options } = node
  ctx.setTimer('uploads', options.forgetUploadsAfterMs / CHECKS_PER_PERIOD)
  const { storage, uploads } = state
  if (storage.standing !== 'member' || !isSettled(storage)) return
  const held = piecesOfUploads(node)
  for (const upload of uploads.keys()) if (!held.has(upload)) uploads.delete(upload)
  for (const [upload, { length: pieces }] of held) {
    const known = uploads.get(upload)
    // A new chunk means that the upload is still active.
    if (known === undefined || (known.pieces < pieces && known.markedMs === null)) {
      uploads.set(upload, { pieces, sinceMs: ctx.now, markedMs: null })
    }
  }
  askForUsage(node)
}

function askForUsage(node: SearchNode): void {
  const { state, ctx, options, dht } = node
  const due = state.uploads
    .entries()
    .filter(([, { sinceMs, markedMs }]) =>
      markedMs === null
        ? ctx.now - sinceMs >= options.forgetUploadsAfterMs
        : ctx.now - markedMs >= dht.options.collectAfterMs,
    )
  const asked = Array.from(due.take(MAX_AT_ONCE), ([upload]) => upload)
  state.usage = { id: state.nextId++, uploads: asked }
  if (asked.length === 0) return
  const search = { type: 'SEARCH', words: '', uploads: asked, limit: MOST_HITS, isThorough: true } as const
  beginSearch(node, { node: ctx.self, id: state.usage.id }, search)
}

/** Returns the keys of the chunks whose first replica is this node, by upload id. */
function piecesOfUploads({ state }: SearchNode): ReadonlyMap<string, readonly string[]> {
  const { items, history, identity } = state.storage
  const found = new Map<string, string[]>()
  for (const [position, { key, siblings }] of items) {
    const upload = uploadOfPiece(key)
    if (upload === undefined || isTombstone(siblings)) continue
    if (ownersAt(history.ring, position, 1)[0] !== identity.id) continue
    const keys = found.get(upload)
    if (keys === undefined) found.set(upload, [key])
    else keys.push(key)
  }
  return found
}

/** Handles the query for which uploads have a file. An incomplete result is ignored, and the query repeated later. */
export function onUsage(node: SearchNode, id: number, { status, hits = [], isWhole }: FileAnswer): void {
  const { state, ctx, dht } = node
  const { usage, uploads } = state
  if (usage?.id !== id || status !== 200 || isWhole !== true || hits.length >= MOST_HITS) return
  const used = new Set(hits.map(({ upload }) => upload))
  let held: ReadonlyMap<string, readonly string[]> | undefined
  for (const upload of usage.uploads) {
    const known = uploads.get(upload)
    if (known === undefined) continue
    if (used.has(upload)) {
      uploads.set(upload, { ...known, sinceMs: ctx.now, markedMs: null })
      if (known.markedMs !== null)
        askStorage(node, { kind: 'forget', keys: [] }, { type: 'DELETE', key: abandonedKey(upload) })
    } else if (known.markedMs === null) {
      askStorage(
        node,
        { kind: 'mark', upload },
        { type: 'PUT', key: abandonedKey(upload), value: '', mayUseReserve: true },
      )
    } else if (ctx.now - known.markedMs >= dht.options.collectAfterMs) {
      // The age is checked again here, because the upload may have been marked after the query began.
      state.tally.abandoned++
      ctx.note('removes an upload without a file', { upload })
      held ??= piecesOfUploads(node)
      forget(node, held.get(upload) ?? [])
    }
  }
  // Almost all uploads have their file, and an abandoned one must not wait behind them for days.
  if (used.size > 0 && usage.uploads.length === MAX_AT_ONCE) askForUsage(node)
}

/** Starts the grace period once a quorum has stored the mark. */
export function onMarked({ state, ctx }: SearchNode, upload: string, { status }: Answer): void {
  const known = state.uploads.get(upload)
  if (status === 200 && known !== undefined) state.uploads.set(upload, { ...known, markedMs: ctx.now })
}
