import { COMMON_WORD, nameOf } from '../../../../nodes/distrisearch/client/operations.ts'
import { MOST_HITS } from '../../../../nodes/distrisearch/messages/schemas.ts'
import type { Millis } from '../../../../sim/machine/machine.ts'
import { resourceId } from '../../files/resource-id.ts'
import type { ShownHit } from '../../http/shown.ts'
import { documentIn, NoAnswer, type Told } from './https-client.ts'
import type { Person } from './person.ts'
import type { End, Scene } from './scene.ts'

/** The timeout for writes. A node keeps retrying a write that lacks a quorum. */
const WRITE_TIMEOUT_MS: Millis = 15_000

export const SEARCH = `GET /api/search?q=${COMMON_WORD}&limit=${MOST_HITS}`

export function placeOf(file: string): string {
  return `/api/files/${resourceId(nameOf(file))}`
}

/** Uploads a file in one request, or as a resumable upload in two parts, the way the page and `petrel client` do. */
export function upload(person: Person, file: string, isAnnounced: boolean): Promise<End> {
  const { scene, who } = person
  return scene.note(who, { action: 'upload', file, isNumbered: false }, (id) => {
    const bytes = scene.options.uploads.make(id, file)
    scene.files.add(file)
    const { path } = nameOf(file)
    if (isAnnounced) return uploadInParts(person, path, bytes)
    const request = `PUT /api/files?path=${encodeURIComponent(path)}&overwrite=true`
    return endOfChange(() => person.askAsKnown({ request, body: bytes, withinMs: WRITE_TIMEOUT_MS }))
  })
}

async function uploadInParts(person: Person, path: string, bytes: Buffer): Promise<End> {
  const url = person.random.pick(person.scene.options.urls())
  const middle = person.random.integer(1, bytes.length - 1)
  let route: string
  try {
    const body = { path, sizeBytes: bytes.length }
    const begun = await person.askAsKnown({ request: 'POST /api/uploads', body }, url)
    if (begun.status !== 201) return ['fail', `status ${begun.status}`]
    route = `PUT /api/uploads/${documentIn<{ readonly upload: string }>(begun).upload}`
    const part = await person.askAsKnown({ request: `${route}?offset=0`, body: bytes.subarray(0, middle) }, url)
    if (part.status !== 200) return ['fail', `status ${part.status}`]
  } catch (error) {
    // The last part was never sent, so the upload definitely failed.
    return failed(error)
  }
  const rest = {
    request: `${route}?offset=${middle}&overwrite=true`,
    body: bytes.subarray(middle),
    withinMs: WRITE_TIMEOUT_MS,
  }
  return endOfChange(() => person.askAsKnown(rest, url))
}

export function remove(person: Person, file: string): Promise<End> {
  return person.scene.note(person.who, { action: 'delete', file, isNumbered: false }, () =>
    endOfChange(() => person.askAsKnown({ request: `DELETE ${placeOf(file)}`, withinMs: WRITE_TIMEOUT_MS })),
  )
}

/** Classifies a write's outcome. It is unknown after a lost response, and after any server error but 503. */
async function endOfChange(ask: () => Promise<Told>): Promise<End> {
  try {
    const { status, bytes } = await ask()
    if (status === 200) return ['ok', {}]
    const isUnknown = status >= 500 && status !== 503
    return [isUnknown ? 'info' : 'fail', `status ${status}: ${bytes.toString().trim()}`]
  } catch (error) {
    if (!(error instanceof NoAnswer)) throw error
    return [error.isHeard ? 'info' : 'fail', error.message]
  }
}

interface DownloadOptions {
  /** The node to use. Default: a random one. */
  readonly url?: string
  /** Called afterwards: whether the client was allowed to read the file throughout the request. */
  readonly isReadable?: () => boolean
}

export function download(person: Person, file: string, options: DownloadOptions = {}): Promise<End> {
  const { url, isReadable = () => true } = options
  return person.scene.note(person.who, { action: 'download', file }, async () => {
    try {
      const response = await person.askAsKnown({ request: `GET ${placeOf(file)}/download` }, url)
      return isReadable() ? downloaded(person.scene, response) : ['fail', 'its folder was changed meanwhile']
    } catch (error) {
      return failed(error)
    }
  })
}

function downloaded({ options: { uploads } }: Scene, { status, headers, bytes }: Told): End {
  if (status === 404) return ['ok', { upload: null, isWhole: true }]
  if (status !== 200) return ['fail', `status ${status}: ${bytes.toString().trim()}`]
  return ['ok', uploads.downloaded(bytes, (headers.get('etag') ?? '').replaceAll('"', ''))]
}

/** Searches for all files, as a client who may see them all. */
export function search(person: Person, url?: string): Promise<End> {
  return person.scene.note(person.who, { action: 'search', isThorough: true }, async () => {
    try {
      const response = await person.askAsKnown({ request: SEARCH }, url)
      if (response.status !== 200) return ['fail', `status ${response.status}: ${response.bytes.toString().trim()}`]
      return ['ok', found(person.scene, documentIn<Found>(response))]
    } catch (error) {
      return failed(error)
    }
  })
}

interface Found {
  readonly hits: readonly ShownHit[]
  readonly isWhole: boolean
}

function found(
  { options: { uploads } }: Scene,
  { hits, isWhole }: Found,
): { files: [string, number][]; isWhole: boolean } {
  const files = hits.map(({ node, path, sizeBytes }): [string, number] => {
    const file = `${node}/${path}`
    return [file, uploads.found(file, sizeBytes)]
  })
  // A full page of hits may be truncated.
  return { files, isWhole: isWhole && hits.length < MOST_HITS }
}

export function failed(error: unknown): End {
  if (error instanceof NoAnswer) return ['fail', error.message]
  throw error
}
