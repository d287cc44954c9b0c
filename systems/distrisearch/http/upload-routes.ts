import { z } from 'zod'
import { hashSchema } from '../../../nodes/distrisearch/files/version-schema.ts'
import type { HttpAnswer, HttpExchange, ServedRoute } from '../../../runtime/http/routes.ts'
import { MOST_FILE_BYTES, PIECE_BYTES } from '../files/file-store.ts'
import { hangUpSignal } from '../../../runtime/http/hang-up.ts'
import { pathProblem } from '../files/resource-id.ts'
import { type Progress, type Uploads, UPLOADS } from '../files/uploads.ts'
import { found, refused, shownFailure } from './answers.ts'
import { shownFile } from './shown.ts'
import { auditAs } from '../access/audit.ts'
import { writeOptionsOf } from './request-options.ts'

/** Idle connections are closed after this time. The bytes received so far are kept. */
const IDLE_TIMEOUT_MS = 60_000
/** The part size suggested to clients. It balances the number of requests against the cost of a retry. */
const REQUEST_BYTES = 8 * PIECE_BYTES

const sha256Schema = z.string().toLowerCase().pipe(hashSchema).optional()

const announcement = z.strictObject({
  path: z.string(),
  sizeBytes: z.int().min(0).max(MOST_FILE_BYTES),
  modified: z.iso.datetime({ offset: true }).optional(),
  sha256: sha256Schema,
})

export function uploadRoutes(uploads: Uploads): readonly ServedRoute[] {
  const right = 'write:files'
  return [
    { method: 'POST', path: '/api/uploads', right, body: announcement, serve: (exchange) => begin(uploads, exchange) },
    { method: 'GET', path: '/api/uploads/:upload', right, serve: (exchange) => describeUpload(uploads, exchange) },
    { method: 'PUT', path: '/api/uploads/:upload', right, serve: (exchange) => continueUpload(uploads, exchange) },
    { method: 'PUT', path: '/api/files', right, serve: (exchange) => putWhole(uploads, exchange) },
  ]
}

async function begin(uploads: Uploads, { body, response }: HttpExchange): Promise<HttpAnswer> {
  const { path, sizeBytes, modified, sha256 } = body as z.infer<typeof announcement>
  auditAs(response, `${UPLOADS}/${path}`)
  const problem = pathProblem(path)
  if (problem !== undefined) return refused(400, problem)
  const modifiedMs = modified === undefined ? Date.now() : Date.parse(modified)
  const upload = await uploads.begin({ path, sizeBytes, modifiedMs, sha256 })
  return found({ upload, pieceBytes: REQUEST_BYTES, received: 0 }, 201)
}

async function describeUpload(uploads: Uploads, { parameters }: HttpExchange): Promise<HttpAnswer> {
  const upload = await uploads.find(parameters['upload']!)
  if (upload === undefined) return refused(404, 'there is no such upload, or it is complete')
  const { path, sizeBytes, received } = upload
  return found({ upload: parameters['upload'], path, sizeBytes, pieceBytes: REQUEST_BYTES, received })
}

async function continueUpload(uploads: Uploads, exchange: HttpExchange): Promise<HttpAnswer> {
  const offset = Number(exchange.query['offset'] ?? 'missing')
  if (!Number.isSafeInteger(offset) || offset < 0) return refused(400, '"offset" must be a non-negative integer')
  return take(uploads, exchange, parameterOf(exchange), offset)
}

function parameterOf({ parameters }: HttpExchange): string {
  return parameters['upload']!
}

/** Uploads a file in a single request. */
async function putWhole(uploads: Uploads, exchange: HttpExchange): Promise<HttpAnswer> {
  const { path = '' } = exchange.query
  const problem = pathProblem(path)
  if (problem !== undefined) return refused(400, problem)
  const sha256 = sha256Schema.safeParse(exchange.query['sha256'])
  if (!sha256.success) return refused(400, '"sha256" must be 64 hexadecimal digits')
  const upload = await uploads.begin({ path, sizeBytes: null, modifiedMs: Date.now(), sha256: sha256.data })
  try {
    return await take(uploads, exchange, upload, 0)
  } finally {
    await uploads.forget(upload)
  }
}

async function take(uploads: Uploads, exchange: HttpExchange, upload: string, offset: number): Promise<HttpAnswer> {
  const { request, response } = exchange
  const options = writeOptionsOf(exchange)
  if (typeof options === 'string') return refused(400, options)
  const known = await uploads.find(upload)
  if (known !== undefined) auditAs(response, `${UPLOADS}/${known.path}`)
  const { socket } = request
  const close = (): void => void socket.destroy()
  socket.setTimeout(IDLE_TIMEOUT_MS, close)
  // This also removes the listener, which would otherwise accumulate on a reused connection.
  request.once('end', () => socket.setTimeout(0, close))
  try {
    const progress = await uploads.take(upload, offset, request, { ...options, hungUp: hangUpSignal(response) })
    return shownProgress(progress, options.consistency === 'eventual')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOSPC') return refused(507, 'the disk of this node is full')
    return shownFailure(error)
  }
}

function shownProgress({ received, file, problem }: Progress, isPending: boolean): HttpAnswer {
  if (file === undefined) return found({ received })
  const stored = { received, ...shownFile(file), problem }
  return isPending ? found({ ...stored, revision: undefined }, 202) : found(stored)
}
