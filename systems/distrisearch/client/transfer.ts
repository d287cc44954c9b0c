import { open, rm, stat } from 'node:fs/promises'
import { createWriteStream } from 'node:fs'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import type { ReadableStream } from 'node:stream/web'
import { sha256OfFile } from '../files/reading.ts'
import { resourceId } from '../files/resource-id.ts'
import { UPLOADS } from '../files/uploads.ts'
import { NAME_IS_TAKEN } from '../http/request-options.ts'
import type { ShownFile } from '../http/shown.ts'
import { type NodeClient, NotDone } from './node-client.ts'

const MAX_ATTEMPTS = 5
/** The answers to a part that would be the same if it were sent again. */
const FINAL_STATUSES: ReadonlySet<number | undefined> = new Set([400, 401, 403, 412, 413])

export interface UploadOptions {
  readonly consistency?: string | undefined
  /** Whether a different file at the path is replaced. */
  readonly overwrite?: boolean
}

/** Uploads a file in chunks. After a failure, it resumes from the offset that the node has received. */
export async function upload(
  client: NodeClient,
  localPath: string,
  path: string,
  { consistency = '', overwrite = false }: UploadOptions = {},
): Promise<ShownFile> {
  const { size: sizeBytes, mtime } = await stat(localPath)
  const sha256 = await sha256OfFile(localPath)
  if (!overwrite) await refuseTakenName(client, path, sha256)
  const body = JSON.stringify({ path, sizeBytes, sha256, modified: mtime.toISOString() })
  const begun = await client.json<{ upload: string; pieceBytes: number }>('/api/uploads', {
    method: 'POST',
    body,
    isPreparation: true,
  })
  const route = `/api/uploads/${begun.upload}`
  const file = await open(localPath)
  try {
    for (let [offset, tries] = [0, 1]; ;) {
      const chunk = Buffer.alloc(Math.min(begun.pieceBytes, sizeBytes - offset))
      const { bytesRead } = await file.read(chunk, 0, chunk.length, offset)
      if (bytesRead < chunk.length) throw new NotDone(`${localPath} was truncated during the upload`)
      try {
        const answer = await client.json<Partial<ShownFile> & { received: number }>(
          `${route}?offset=${offset}&consistency=${consistency}&overwrite=${overwrite}`,
          {
            method: 'PUT',
            body: chunk,
            isPreparation: offset + chunk.length < sizeBytes,
          },
        )
        if (answer.id !== undefined) return answer as ShownFile
        offset = answer.received
        tries = 1
      } catch (error) {
        if (!(error instanceof NotDone) || FINAL_STATUSES.has(error.status) || tries++ === MAX_ATTEMPTS) throw error
        offset = (await client.json<{ received: number }>(route)).received
      }
    }
  } finally {
    await file.close()
  }
}

/** Avoids sending a large file in vain. The node checks again when it stores the file. */
async function refuseTakenName(client: NodeClient, path: string, sha256: string): Promise<void> {
  try {
    const { hash } = await client.json<ShownFile>(`/api/files/${resourceId({ node: UPLOADS, path })}`)
    if (hash !== sha256) throw new NotDone(NAME_IS_TAKEN)
  } catch (error) {
    const isFree = error instanceof NotDone && error.status === 404
    if (!isFree) throw error
  }
}

/** Downloads a file to `target` without overwriting. `-` means standard output. */
export async function download(client: NodeClient, id: string, target: string, consistency = ''): Promise<void> {
  const { body } = await client.response(`/api/files/${id}/download?consistency=${consistency}`)
  const bytes = Readable.fromWeb(body as ReadableStream)
  if (target === '-') {
    await pipeline(bytes, process.stdout, { end: false })
    return
  }
  try {
    await pipeline(bytes, createWriteStream(target, { flags: 'wx' }))
  } catch (error) {
    // Do not leave a partial file.
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') await rm(target, { force: true })
    throw new NotDone(`could not download to ${target} (${(error as Error).message})`)
  }
}
