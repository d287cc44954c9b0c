/** Reads the requests to one API from a HAR file, as browsers and proxies export it. */
import { meaningOf } from '../../../sim/secrets/policy.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { LIMITS } from '../format/journey.ts'
import type { HeaderList } from '../format/response-values.ts'
import type { Exchange } from './exchange.ts'
import { isRecord } from '../../../sim/machine/records.ts'

export type SkipReason = 'asset' | 'other host' | 'no response' | 'preflight' | 'large body' | 'missing body'

export interface HarContents {
  readonly host: string
  readonly exchanges: readonly Exchange[]
  readonly skipped: readonly SkipReason[]
  /** True if no entry has a cookie, a token or a key, as in a sanitized export. */
  readonly lacksCredentials: boolean
  /** True if the export has left out what the successful writes returned, so that new ids cannot become references. */
  readonly lacksResponseBodies: boolean
  /** True if a form was sent, and an HTML page has no content. Its hidden fields then cannot become references. */
  readonly lacksPages: boolean
}

interface Entry {
  readonly host: string
  readonly exchange: Exchange
  readonly skip: SkipReason | undefined
  /** True if the file has no body for the response, and does not show that it was empty. */
  readonly lacksContent: boolean
}

/** Gives the body that a HAR file has in a file of its own. Undefined if there is no such file. */
type AttachmentReader = (name: string) => Uint8Array | undefined

type Fields = Readonly<Record<string, unknown>>

const ASSET_TYPE = /^(?:image|font|video|audio)\/|css|javascript|wasm/
const ASSET_PATH = /\.(?:[cm]?js|css|map|png|jpe?g|gif|svg|ico|webp|avif|woff2?|ttf|webmanifest)$/i
const ASSET_RESOURCES = new Set(['script', 'stylesheet', 'image', 'font', 'media', 'manifest'])
/** Such a token accompanies a cookie, and stays in an export that omits the cookie. */
const CSRF_HEADER = /[cx]srf|verification/
const FORM_BOUNDARY = 'petrel-har-boundary'

function fieldsOf(value: unknown): Fields {
  return isRecord(value) ? value : {}
}

function textOf(value: unknown): string {
  return typeof value === 'string' ? value : ''
}

function listOf(value: unknown): Fields[] {
  return Array.isArray(value) ? value.map(fieldsOf) : []
}

function writes({ exchange: { method } }: Entry): boolean {
  return method !== 'GET' && method !== 'HEAD'
}

function isFormType([name, value]: HeaderList[number]): boolean {
  return name === 'content-type' && /form-(?:data|urlencoded)/.test(value)
}

function isPageWithoutContent({ exchange: { status, responseHeaders }, lacksContent }: Entry): boolean {
  const isPage = responseHeaders.some(([name, value]) => name === 'content-type' && value.includes('html'))
  return status === 200 && isPage && lacksContent
}

function hasCredential({ exchange: { target, headers, responseHeaders } }: Entry): boolean {
  const query = new URLSearchParams(/\?.*/s.exec(target)?.[0])
  return (
    headers.some(([name]) => meaningOf(name) !== undefined && !CSRF_HEADER.test(name)) ||
    responseHeaders.some(([name]) => name === 'set-cookie' || name === 'authorization') ||
    [...query.keys()].some((name) => meaningOf(name)?.isCertain === true)
  )
}

/** The header decides if there is one, because a browser gives a size of 0 to content that it has discarded. */
function isKnownToBeEmpty({ method, responseHeaders }: Exchange, content: Fields): boolean {
  if (method === 'HEAD') return true
  const length = responseHeaders.find(([name]) => name === 'content-length')?.[1]
  if (length !== undefined) return Number(length) === 0
  return content['size'] === 0 || (content['text'] === '' && !(Number(content['size']) > 0))
}

/** `wantedHost` has the port too, unless that is the default of its protocol. */
export function parseHar(
  text: string,
  name: string,
  wantedHost?: string,
  readAttachment: AttachmentReader = () => undefined,
): HarContents {
  const fail = (problem: string): never => {
    throw new UsageError('bad-har', `${name} ${problem}`)
  }
  let data: unknown
  try {
    data = JSON.parse(text)
  } catch {
    // The parser's message quotes the file, which holds credentials.
    fail('is not JSON. If the export was interrupted, save it again.')
  }
  const listed = fieldsOf(fieldsOf(data)['log'])['entries']
  if (!Array.isArray(listed))
    fail(
      'is not a HAR file: it has no log.entries. To record a collection, run it against petrel record -- node server.js.',
    )
  const entries = listOf(listed).flatMap((entry, index) => {
    const { method, url } = fieldsOf(entry['request'])
    if (!/^[a-z-]+$/i.test(textOf(method)) || !URL.canParse(textOf(url)))
      fail(`has no valid method and URL in entry ${index + 1}.`)
    return /^https?:$/.test(new URL(textOf(url)).protocol) ? entryOf(entry, readAttachment) : []
  })
  const usable = entries.filter(({ skip }) => skip === undefined)
  if (!usable.some(writes) && entries.some(({ skip }) => skip === 'missing body'))
    fail('lacks the bodies of its requests that write. Export it with content, and keep any attached files next to it.')
  const host = wantedHost ?? chooseHost(usable, fail)
  const own = usable.filter((entry) => entry.host === host)
  if (own.length === 0)
    fail(`has no API requests to ${host}. Its hosts are: ${[...new Set(entries.map((one) => one.host))].join(', ')}.`)
  const answers = own.filter((entry) => writes(entry) && [200, 201].includes(entry.exchange.status))
  return {
    host,
    exchanges: own.map(({ exchange }) => exchange).sort((a, b) => a.startedMs - b.startedMs),
    skipped: entries.flatMap((entry) => (entry.host === host ? (entry.skip ?? []) : 'other host')),
    lacksCredentials: !own.some(hasCredential),
    lacksResponseBodies:
      answers.some(({ lacksContent }) => lacksContent) && answers.every(({ exchange }) => exchange.responseText === ''),
    lacksPages: own.some(isPageWithoutContent) && own.some(({ exchange }) => exchange.headers.some(isFormType)),
  }
}

/** Analytics services get writes too, so a host is chosen only if it is the one local host or the only one. */
function chooseHost(entries: readonly Entry[], fail: (problem: string) => never): string {
  const hosts = [...Map.groupBy(entries.filter(writes), ({ host }) => host)]
  if (hosts.length === 0) fail('has no completed request that writes, such as a POST, so there is nothing to check.')
  const local = hosts.filter(([host]) => /^(?:(?:.+\.)?localhost|127\.[\d.]+|\[::1\])(?::\d+)?$/.test(host))
  const candidates = local.length > 0 ? local : hosts
  if (candidates.length === 1) return candidates[0]![0]
  const counts = candidates.map(([host, { length }]) => `${host} (${length})`)
  return fail(`has writes to several hosts: ${counts.join(', ')}. Choose one with --host.`)
}

function headersOf(message: Fields, cookieHeader: 'cookie' | 'set-cookie'): HeaderList {
  const headers = listOf(message['headers']).flatMap(({ name, value }) =>
    // Firefox joins Set-Cookie headers with line breaks.
    textOf(value)
      .split('\n')
      .map((line) => [textOf(name).toLowerCase(), line] as const),
  )
  if (headers.some(([name]) => name === cookieHeader)) return headers
  const cookies = listOf(message['cookies']).map(({ name, value }) => `${textOf(name)}=${textOf(value)}`)
  return [...headers, ...cookies.map((cookie) => [cookieHeader, cookie] as const)]
}

function bytesOf({ text, encoding, _file: file }: Fields, readAttachment: AttachmentReader): Buffer {
  const attached = textOf(file) === '' ? undefined : readAttachment(textOf(file))
  return attached === undefined
    ? Buffer.from(textOf(text), encoding === 'base64' ? 'base64' : 'utf8')
    : Buffer.from(attached)
}

/** A form may be given only as `params`. */
function bodyOf(
  postData: Fields,
  headers: HeaderList,
  readAttachment: AttachmentReader,
): { body: Buffer; type: string } {
  const type = headers.find(([name]) => name === 'content-type')?.[1] ?? textOf(postData['mimeType'])
  const parameters = listOf(postData['params'])
  const body = bytesOf(postData, readAttachment)
  if (body.length > 0 || parameters.length === 0) return { body, type }
  if (!type.startsWith('multipart/')) {
    const pairs = parameters.map(({ name, value }): [string, string] => [textOf(name), textOf(value)])
    return { body: Buffer.from(String(new URLSearchParams(pairs))), type }
  }
  const parts = parameters.map(({ name, value, fileName, contentType }) => {
    const fileType = textOf(contentType) || 'application/octet-stream'
    const file = textOf(fileName) === '' ? '' : `; filename="${textOf(fileName)}"\r\nContent-Type: ${fileType}`
    return `--${FORM_BOUNDARY}\r\nContent-Disposition: form-data; name="${textOf(name)}"${file}\r\n\r\n${textOf(value)}\r\n`
  })
  const form = Buffer.from(`${parts.join('')}--${FORM_BOUNDARY}--\r\n`)
  return { body: form, type: `multipart/form-data; boundary=${FORM_BOUNDARY}` }
}

function entryOf(entry: Fields, readAttachment: AttachmentReader): Entry {
  const [request, response] = [fieldsOf(entry['request']), fieldsOf(entry['response'])]
  const url = new URL(textOf(request['url']))
  const content = fieldsOf(response['content'])
  const sentHeaders = headersOf(request, 'cookie')
  const { body, type } = bodyOf(fieldsOf(request['postData']), sentHeaders, readAttachment)
  const otherHeaders = [...sentHeaders.filter(([name]) => name !== 'content-type'), ['host', url.host] as const]
  const status = Number.isInteger(response['status']) ? (response['status'] as number) : 0
  const exchange: Exchange = {
    startedMs: Date.parse(textOf(entry['startedDateTime'])) || 0,
    method: textOf(request['method']).toUpperCase(),
    target: url.pathname + url.search,
    headers: type === '' ? otherHeaders : [...otherHeaders, ['content-type', type]],
    body,
    // A replay has no cache, so it gets the whole response.
    status: status === 304 ? 200 : status,
    responseHeaders: headersOf(response, 'set-cookie'),
    responseText: bytesOf(content, readAttachment).toString(),
  }
  const isAsset =
    ASSET_RESOURCES.has(textOf(entry['_resourceType'])) ||
    ASSET_TYPE.test(textOf(content['mimeType'])) ||
    ASSET_PATH.test(url.pathname)
  // For a form with a file, Chrome gives a size of 0.
  const sizes = [request['bodySize'], sentHeaders.find(([name]) => name === 'content-length')?.[1]]
  const isBodyMissing = body.length === 0 && (type.startsWith('multipart/') || sizes.some((size) => Number(size) > 0))
  const reasons: readonly (readonly [SkipReason, boolean])[] = [
    ['asset', exchange.method === 'GET' && isAsset],
    ['preflight', exchange.method === 'OPTIONS'],
    ['no response', status < 200 || status > 599],
    ['large body', body.length > LIMITS.bodyBytes],
    ['missing body', isBodyMissing],
  ]
  const lacksContent = exchange.responseText === '' && !isKnownToBeEmpty(exchange, content)
  return { host: url.host, exchange, skip: reasons.find(([, applies]) => applies)?.[0], lacksContent }
}
