import { hashSchema, uploadSchema, versionSchema } from '../../../nodes/distrisearch/files/version-schema.ts'
import type { FileVersion } from '../../../nodes/distrisearch/files/version.ts'
import type { HttpAnswer, HttpExchange, ServedRoute } from '../../../runtime/http/routes.ts'
import { writeClaimed } from '../files/claimed-write.ts'
import type { Desk } from '../files/desk.ts'
import { insist, patience } from '../files/patience.ts'
import { found, refusal, refused, shownFailure } from './answers.ts'
import type { Records } from '../access/records.ts'
import { isRestorable } from '../access/records.ts'
import type { Reindexer } from '../agent/reindexer.ts'
import { auditAs } from '../access/audit.ts'
import { extractionOf } from '../files/upload-id.ts'
import { EXTRACTOR_VERSION } from '../extraction/extracted-text.ts'

export const CHECKPOINT_RIGHT = 'internal:checkpoints'

/** Long enough for the ring to finish a membership change or to notice a dead node. */
const TIMEOUT_MS = 20_000
/** Fits a file's extracted text and its list of chunks. */
const MAX_VERSION_BYTES = 16 << 20
const MAX_PIECE_BYTES = 8 << 20

/** Administrator routes for taking a point-in-time checkpoint and restoring files from it. */
export function checkpointRoutes(desk: Desk, records: Records, reindexer: Reindexer): readonly ServedRoute[] {
  const right = CHECKPOINT_RIGHT
  const piece = ':upload/:hash'
  return [
    { method: 'POST', path: '/api/checkpoints', right, serve: () => take(desk, records).catch(shownFailure) },
    { method: 'GET', path: '/api/checkpoints/:checkpoint/files', right, serve: (exchange) => list(desk, exchange) },
    {
      method: 'GET',
      path: `/api/checkpoints/:checkpoint/pieces/${piece}`,
      right,
      serve: (exchange) => fetchPiece(desk, exchange),
    },
    {
      method: 'PUT',
      path: `/api/restored/pieces/${piece}`,
      right,
      body: 'bytes',
      mostBodyBytes: MAX_PIECE_BYTES,
      serve: (exchange) => restorePiece(desk, exchange),
    },
    {
      method: 'POST',
      path: '/api/restored/files',
      right,
      body: versionSchema,
      mostBodyBytes: MAX_VERSION_BYTES,
      serve: (exchange) => restoreFile(desk, reindexer, exchange).catch(shownFailure),
    },
  ]
}

async function take(desk: Desk, records: Records): Promise<HttpAnswer> {
  const cluster = await records.clusterId()
  const answer = await insist(desk, { type: 'TAKE CHECKPOINT' }, patience(TIMEOUT_MS))
  return answer.status === 200 ? found({ checkpoint: answer.checkpoint, cluster }, 201) : refusal(answer)
}

function numberOf({ parameters }: HttpExchange): number {
  const text = parameters['checkpoint']!
  return /^\d{1,16}$/.test(text) ? Number(text) : Number.NaN
}

async function list(desk: Desk, exchange: HttpExchange): Promise<HttpAnswer> {
  const checkpoint = numberOf(exchange)
  const { after = '' } = exchange.query
  if (!Number.isSafeInteger(checkpoint)) return refused(404, 'there is no such checkpoint')
  if (!/^([0-9a-f]{40})?$/.test(after)) return refused(400, '"after" must be the "next" value of the previous response')
  const answer = await insist(desk, { type: 'CHECKPOINT FILES', checkpoint, after }, patience(TIMEOUT_MS))
  const { status, files, next } = answer
  return status === 200 ? found({ files, ...(next === undefined ? {} : { next }) }) : refusal(answer)
}

async function fetchPiece(desk: Desk, exchange: HttpExchange): Promise<HttpAnswer> {
  const checkpoint = numberOf(exchange)
  const name = pieceOf(exchange)
  if (!Number.isSafeInteger(checkpoint) || name === undefined) return refused(404, 'there is no such chunk')
  const answer = await insist(desk, { type: 'CHECKPOINT PIECE', checkpoint, ...name }, patience(TIMEOUT_MS))
  return answer.bytes === undefined ? refusal(answer) : found(answer.bytes)
}

function pieceOf({ parameters }: HttpExchange): { readonly upload: string; readonly hash: string } | undefined {
  const upload = uploadSchema.safeParse(parameters['upload'])
  const hash = hashSchema.safeParse(parameters['hash'])
  return upload.success && hash.success ? { upload: upload.data, hash: hash.data } : undefined
}

async function restorePiece(desk: Desk, exchange: HttpExchange): Promise<HttpAnswer> {
  const name = pieceOf(exchange)
  if (name === undefined) return refused(400, 'the path must contain an upload id and the SHA-256 of the chunk')
  const bytes = exchange.body as Uint8Array
  const answer = await insist(desk, { type: 'STORE PIECE', ...name, bytes }, patience(TIMEOUT_MS))
  return answer.status === 200 ? found({}) : refusal(answer)
}

/**
 * The revision in a checkpoint may come from another cluster, so it decides nothing. An existing file is kept unless
 * `overwrite=true`, and a deleted one stays deleted unless `undelete=true`.
 */
async function restoreFile(
  desk: Desk,
  reindexer: Reindexer,
  { body, query, response }: HttpExchange,
): Promise<HttpAnswer> {
  const saved = body as FileVersion
  auditAs(response, `${saved.node}/${saved.path}`)
  if (!isRestorable(saved)) return found({ isRestored: false })
  let isRestored = false
  let isDeleted = false
  const next = (latest: FileVersion | undefined): FileVersion | undefined => {
    if (latest === undefined) return saved
    isRestored = latest.content?.hash === saved.content?.hash
    isDeleted = latest.content === null
    const mayReplace = query[isDeleted ? 'undelete' : 'overwrite'] === 'true'
    return mayReplace && !isRestored ? saved : undefined
  }
  const result = await writeClaimed(desk, saved, next, patience(TIMEOUT_MS))
  if (result === 'declined') return found(isRestored ? { isRestored } : { isRestored, isDeleted })
  if (result === 'overtaken') return found({ isRestored: false, isDeleted: false })
  if (extractionOf(saved.upload).version < EXTRACTOR_VERSION) reindexer.request()
  return found({ isRestored: true })
}
