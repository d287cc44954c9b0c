/** A request with its response as it was captured, and its conversion to the fields of a journey. */
import { isUtf8 } from 'node:buffer'
import type { Fixtures, FormFields, JourneyRequest, Message, Part } from '../format/journey.ts'
import { type Leaf, parseJson } from '../format/leaves.ts'
import { HEADER_NAME } from '../format/read.ts'
import { hasGraphqlErrors, type HeaderList, responseValues } from '../format/response-values.ts'
import { graphqlOperationOf, isDeclaredRead, redirectOf } from '../format/routes.ts'

/**
 * Headers are as they arrived, in order and with their names in lower case. Bodies are not compressed.
 * Between the exchanges of a recording, an unchanged row is the same object, and an unchanged table the same array.
 */
export interface Exchange {
  /** By the real clock. */
  readonly startedMs: number
  /** What `Date.now()` gave the service, if a test had replaced the clock. */
  readonly fakedMs?: number | undefined
  /** True if a process of the recorded command sent it. Any other client may be a person with real credentials. */
  readonly isFromSuite?: boolean | undefined
  readonly method: string
  /** The path with its query. */
  readonly target: string
  readonly headers: HeaderList
  readonly body: Uint8Array
  readonly status: number
  readonly responseHeaders: HeaderList
  readonly responseText: string
  /** The pattern that the framework matched, such as `/:id/lines`. It may lack the prefix of its router. */
  readonly pattern?: string | undefined
  /** The rows before the request, if something other than the previous requests has written them. */
  readonly fixtures?: Fixtures | undefined
  /** The rows before the request, whoever has written them. Undefined if it overlapped another request. */
  readonly rowsBefore?: Fixtures | undefined
  readonly changedRows?: boolean | undefined
  /** The messages that the service sent by SMTP from the start of this request to that of the next, with their headers. */
  readonly mails?: readonly string[] | undefined
}

/** An exchange in the form of a journey, still with its recorded values. */
export interface Draft extends Pick<Exchange, 'startedMs' | 'pattern' | 'fixtures'> {
  readonly request: JourneyRequest
  readonly values: ReadonlyMap<string, Leaf>
}

/** These describe the connection or the client, or have a field of their own. */
const DROPPED_HEADER =
  /^(?:host|connection|keep-alive|te|upgrade.*|expect|content-(?:length|encoding)|transfer-encoding|accept-(?:encoding|language)|user-agent|sec-.*|postman-token|cache-control|pragma|priority|dnt|if-none-match|if-modified-since|cookie|proxy-.*|traceparent|tracestate|baggage|sentry-trace)$/
/** JavaScript would round such a number. */
const LONG_NUMBER = /[:,[]\s*-?\d{16,}/
const JSON_TYPE = /^application\/json(?:; ?charset=utf-8)?$/i

export async function draftOf(exchange: Exchange): Promise<Draft> {
  const { startedMs, pattern, fixtures, method, target, headers, status, responseHeaders, responseText } = exchange
  const [path = '/', search = ''] = target.split('#')[0]!.split(/\?(.*)/s)
  const type = headers.find(([name]) => name === 'content-type')?.[1] ?? ''
  const body = await bodyOf(exchange.body, type)
  const basicAuth = basicAuthOf(headers)
  const redirect = redirectOf(status, responseHeaders.find(([name]) => name === 'location')?.[1])
  const host = headers.find(([name]) => name === 'host')?.[1]
  const isImplied = ([name, value]: HeaderList[number]): boolean => {
    if (name === 'accept') return value.includes('*/*') && !value.includes('html') && !value.includes('json')
    // A service may redirect back to the page of a form.
    if (name === 'referer') return redirect === undefined || method === 'GET'
    if (name === 'authorization') return basicAuth !== undefined
    if (name === 'content-type')
      return body.form !== undefined || body.multipart !== undefined || ('json' in body && JSON_TYPE.test(value))
    // A service that closes connections itself would otherwise break the next request.
    return DROPPED_HEADER.test(name) && !(name === 'connection' && value === 'close')
  }
  const kept = headers.filter((header) => HEADER_NAME.test(header[0]) && !isImplied(header))
  const message: Message = {
    method,
    path,
    query: search === '' ? undefined : fieldsOf(search),
    headers: objectOf(
      kept.map(([name, value]) => [name, portableValue(name, value, host).replaceAll(/[\r\n\0]/g, ' ')]),
    ),
    cookies: cookiesOf(headers),
    basicAuth,
    ...body,
  }
  const hasErrors = graphqlOperationOf(message) !== undefined && hasGraphqlErrors(responseText)
  // What changes during a read is often the work of a job, or happens only now and then, as a renewed session does.
  const changedRows = (exchange.changedRows === true && !isDeclaredRead(message)) || undefined
  const request = { ...message, status, redirect, hasErrors: hasErrors || undefined, changedRows }
  return { startedMs, pattern, fixtures, request, values: responseValues(responseHeaders, responseText) }
}

/** The value of a header without what is particular to one browser, or to the address at which the service ran. */
function portableValue(name: string, value: string, host: string | undefined): string {
  if (name === 'accept' && value.startsWith('text/html,application/xhtml+xml')) return 'text/html,*/*;q=0.8'
  const url = (name === 'origin' || name === 'referer') && URL.canParse(value) ? new URL(value) : undefined
  return url !== undefined && url.host === host ? url.pathname + url.search : value
}

function objectOf(entries: HeaderList): Record<string, string> | undefined {
  return entries.length === 0 ? undefined : Object.fromEntries(entries)
}

function fieldsOf(encoded: string): FormFields {
  const lists = new Map<string, string[]>()
  for (const [name, value] of new URLSearchParams(encoded)) {
    if (!lists.has(name)) lists.set(name, [])
    lists.get(name)!.push(value)
  }
  return Object.fromEntries(Array.from(lists, ([name, values]) => [name, values.length === 1 ? values[0]! : values]))
}

function cookiesOf(headers: HeaderList): Message['cookies'] {
  const pairs = headers.flatMap(([name, value]) => (name === 'cookie' ? value.split(';') : []))
  const cookies = pairs.flatMap((pair) => {
    const [name = '', value] = pair.trim().split(/=(.*)/s)
    // Tests often send a whole Set-Cookie header back.
    const isAttribute = /^(?:path|domain|expires|max-age|samesite)$/i.test(name)
    return value === undefined || isAttribute ? [] : [[name, value] as const]
  })
  return objectOf(cookies)
}

function basicAuthOf(headers: HeaderList): Message['basicAuth'] {
  const encoded = /^Basic (\S+)$/i.exec(headers.find(([name]) => name === 'authorization')?.[1] ?? '')?.[1]
  const [user = '', password] = Buffer.from(encoded ?? '', 'base64')
    .toString()
    .split(/:(.*)/s)
  return password === undefined ? undefined : { user, password }
}

function contentOf(bytes: Uint8Array): Pick<Part, 'text' | 'base64'> {
  const buffer = Buffer.from(bytes)
  return isUtf8(buffer) && !buffer.includes(0) ? { text: buffer.toString() } : { base64: buffer.toString('base64') }
}

async function bodyOf(bytes: Uint8Array, type: string): Promise<Omit<Message, 'method' | 'path'>> {
  if (bytes.length === 0) return {}
  const multipart = /^multipart\/form-data/i.test(type) ? await partsOf(bytes, type) : undefined
  if (multipart !== undefined) return { multipart }
  const content = contentOf(bytes)
  if (content.text === undefined) return content
  if (/x-www-form-urlencoded/i.test(type)) return { form: fieldsOf(content.text) }
  const json = /json/i.test(type) && !LONG_NUMBER.test(content.text) ? parseJson(content.text) : undefined
  return json === undefined ? content : { json }
}

/** Undefined if the body is malformed, as a test may intend. */
async function partsOf(bytes: Uint8Array, type: string): Promise<Part[] | undefined> {
  let form: FormData
  try {
    form = await new Response(Buffer.from(bytes), { headers: { 'content-type': type } }).formData()
  } catch {
    return undefined
  }
  const parts: Part[] = []
  for (const [name, value] of form) {
    if (typeof value === 'string') parts.push({ name, text: value })
    else
      parts.push({ name, filename: value.name, type: value.type, ...contentOf(Buffer.from(await value.arrayBuffer())) })
  }
  return parts
}
