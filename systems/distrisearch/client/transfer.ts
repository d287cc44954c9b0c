import { open, rm, stat } from 'node:fs/promises'
import { createWriteStream } from 'node:fs'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import type { ReadableStream } from 'node:stream/web'
import { CONSISTENCY_HEADER } from '../http/request-options.ts'
import type { ShownFile } from '../http/shown.ts'
import { type NodeClient, NotDone } from './node-client.ts'

const MAX_ATTEMPTS = 5

/** Uploads a file in chunks. After a failure, it resumes from the offset that the node has received. */
export async function upload(
  client: NodeClient,
  localPath: string,
  path: string,
  consistency = '',
): Promise<ShownFile> {
  const { size: sizeBytes, mtime } = await stat(localPath)
  const body = JSON.stringify({ path, sizeBytes, modified: mtime.toISOString() })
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
          `${route}?offset=${offset}&consistency=${consistency}`,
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
        if (!(error instanceof NotDone) || tries++ === MAX_ATTEMPTS) throw error
        offset = (await client.json<{ received: number }>(route)).received
      }
    }
  } finally {
    await file.close()
  }
}

/** Downloads a file to `target` without overwriting. `-` means standard output. `isUnconfirmed`: it had no quorum. */
export async function download(
  client: NodeClient,
  id: string,
  target: string,
  consistency = '',
): Promise<{ readonly isUnconfirmed: boolean }> {
  const { body, headers } = await client.response(`/api/files/${id}/download?consistency=${consistency}`)
  const isUnconfirmed = headers.get(CONSISTENCY_HEADER) === 'eventual'
  const bytes = Readable.fromWeb(body as ReadableStream)
  if (target === '-') {
    await pipeline(bytes, process.stdout, { end: false })
    return { isUnconfirmed }
  }
  try {
    await pipeline(bytes, createWriteStream(target, { flags: 'wx' }))
  } catch (error) {
    // Do not leave a partial file.
    if ((error as NodeJS.ErrnoException).code !== 'EEXIST') await rm(target, { force: true })
    throw new NotDone(`could not download to ${target} (${(error as Error).message})`)
  }
  return { isUnconfirmed }
}
