import { pipeline } from 'node:stream/promises'
import type { FileVersion } from '../../../nodes/distrisearch/files/version.ts'
import type { HttpAnswer, HttpExchange } from '../../../runtime/http/routes.ts'
import { type ByteRange, rangeOf } from '../files/byte-range.ts'
import type { Desk } from '../files/desk.ts'
import { openFile } from '../files/file-reader.ts'
import { refusal, refused } from './answers.ts'
import { attachment } from './disposition.ts'
import { LAST_TIME_MS } from './shown.ts'
import { consistencyOf } from './request-options.ts'
import type { WantedFile } from './wanted-file.ts'

/** Streams a file, or a range of it, from its replicas. */
export async function download(
  desk: Desk,
  { name, accepts }: WantedFile,
  exchange: HttpExchange,
): Promise<HttpAnswer | undefined> {
  const { request, response } = exchange
  let plan: Plan = { status: 200, range: null }
  const opened = await openFile(
    desk,
    name,
    (file) => {
      plan = planFor(file, exchange)
      return request.method === 'HEAD' || !accepts(file) ? null : plan.range
    },
    consistencyOf(exchange.query['consistency']),
  )
  if ('status' in opened) return refusal(opened)
  const { file, bytes } = opened
  if (!accepts(file)) return refused(404, 'there is no such file')
  response.writeHead(plan.status, headersFor(file, plan))
  await pipeline(bytes, response)
  return undefined
}

interface Plan {
  readonly status: 200 | 206 | 304 | 416
  readonly range: ByteRange | null
}

function planFor({ content }: FileVersion, { request: { headers } }: HttpExchange): Plan {
  const { hash, sizeBytes } = content!
  const tag = `"${hash}"`
  const isKnown = headers['if-none-match']?.split(',').some((one) => one.trim().replace(/^W\//, '') === tag)
  if (isKnown === true) return { status: 304, range: null }
  // Send the whole file if the client's partial copy is of another version.
  const isSame = headers['if-range'] === undefined || headers['if-range'] === tag
  const range = isSame ? rangeOf(headers.range, sizeBytes) : 'all'
  if (range === null) return { status: 416, range }
  return range === 'all' ? { status: 200, range: { first: 0, last: sizeBytes - 1 } } : { status: 206, range }
}

/** Always serves the file as an attachment, so that a browser cannot run it in this node's origin. */
function headersFor({ path, content }: FileVersion, { status, range }: Plan): Record<string, string | number> {
  const { hash, modifiedMs, sizeBytes } = content!
  const shared = { etag: `"${hash}"`, 'accept-ranges': 'bytes', 'cache-control': 'private, no-cache' }
  if (status === 304) return shared
  if (range === null) return { ...shared, 'content-range': `bytes */${sizeBytes}`, 'content-length': 0 }
  const { first, last } = range
  return {
    ...shared,
    'content-type': 'application/octet-stream',
    'content-disposition': attachment(path),
    'content-length': last - first + 1,
    'x-content-type-options': 'nosniff',
    'content-security-policy': "default-src 'none'; sandbox",
    ...(Math.abs(modifiedMs) < LAST_TIME_MS ? { 'last-modified': new Date(modifiedMs).toUTCString() } : {}),
    ...(status === 206 ? { 'content-range': `bytes ${first}-${last}/${sizeBytes}` } : {}),
  }
}
