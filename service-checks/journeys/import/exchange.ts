/** A request with its response as it was captured, and its conversion to the fields of a journey. */
import { isUtf8 } from 'node:buffer'
import type { Fixtures, FormFields, JourneyRequest, Message, Part } from '../format/journey.ts'
import { encodedFields, type Leaf, parseJson } from '../format/leaves.ts'
import { mailValues } from '../format/mail-values.ts'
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
  /** True if it overlapped another request. */
  readonly isConcurrent?: boolean | undefined
  readonly recordedWith?: JourneyRequest['recordedWith']
  /** The messages that the service sent by SMTP from the start of this request to that of the next, with their headers. */
  readonly mails?: readonly string[] | undefined
  /** The keys that the service derived with scrypt or PBKDF2 for this request, in hexadecimal. */
  readonly derivedKeys?: readonly string[] | undefined
}

/** An exchange in the form of a journey, still with its recorded values. */
export interface Draft extends Pick<
  Exchange,
  'startedMs' | 'body' | 'pattern' | 'fixtures' | 'rowsBefore' | 'isFromSuite' | 'derivedKeys'
> {
  /** The time as the service saw it. */
  readonly clockMs: number
  readonly request: JourneyRequest
  /** Those of its response, and of the mails that followed it. */
  readonly values: ReadonlyMap<string, Leaf>
}

export const SIGNATURE_HEADER = /signature|hmac|(?:^|-)sig(?:-|$)/
/** These describe the connection, the browser or a trace, or have a field of their own. */
const DROPPED_HEADER =
  /^(?:connection|keep-alive|te|upgrade.*|expect|content-(?:length|encoding)|transfer-encoding|accept-encoding|sec-ch-.*|postman-token|priority|cookie|proxy-.*|traceparent|tracestate|baggage|sentry-trace)$/
/** A replay has no cache, so it asks for the whole response. */
const CACHE_HEADER = /^if-(?:none-match|modified-since)$/
/** Node.js keeps only the first of each of these, and joins any other header that is repeated. */
const SINGLE_HEADER =
  /^(?:authorization|content-type|from|host|if-(?:un)?modified-since|max-forwards|referer|user-agent)$/
/** JavaScript would round such a number. */
const LONG_NUMBER = /[:,[]\s*-?\d{16,}/
/** The types that a replay sends anyway. */
const IMPLIED_TYPES = { json: 'application/json', form: 'application/x-www-form-urlencoded' }

export async function draftOf(exchange: Exchange): Promise<Draft> {
  const { startedMs, fakedMs, method, target, headers, status, responseHeaders, responseText, mails = [] } = exchange
  const [path = '/', search = ''] = target.split('#')[0]!.split(/\?(.*)/s)
  const type = headers.find(([name]) => name === 'content-type')?.[1] ?? ''
  const isSigned = headers.some(([name]) => SIGNATURE_HEADER.test(name))
  const body = await bodyOf(exchange.body, type, isSigned)
  const basicAuth = basicAuthOf(headers)
  const redirect = redirectOf(status, responseHeaders.find(([name]) => name === 'location')?.[1])
  const isImplied = ([name, value]: HeaderList[number]): boolean => {
    if (name === 'accept') return value === '*/*'
    if (name === 'accept-language') return value === '*'
    if (name === 'authorization') return basicAuth !== undefined
    if (name === 'content-type')
      return 'multipart' in body || Object.entries(IMPLIED_TYPES).some(([kind, own]) => kind in body && value === own)
    if (CACHE_HEADER.test(name)) return method === 'GET' || method === 'HEAD'
    // A service that closes connections itself would otherwise break the next request.
    return DROPPED_HEADER.test(name) && !(name === 'connection' && value === 'close')
  }
  const message: Message = {
    method,
    path,
    query: search === '' ? undefined : fieldsOf(search),
    headers: headersOf(headers.filter((header) => HEADER_NAME.test(header[0]) && !isImplied(header))),
    cookies: cookiesOf(headers),
    basicAuth,
    ...body,
  }
  const hasErrors = graphqlOperationOf(message) !== undefined && hasGraphqlErrors(responseText)
  // What changes during a read is often the work of a job, or happens only now and then, as a renewed session does.
  const changedRows = (exchange.changedRows === true && !isDeclaredRead(message)) || undefined
  // A browser sends its reads in parallel all the time.
  const concurrent = (exchange.isConcurrent === true && !isDeclaredRead(message)) || undefined
  const { pattern, fixtures, rowsBefore, isFromSuite, recordedWith } = exchange
  return {
    startedMs,
    clockMs: fakedMs ?? startedMs,
    body: exchange.body,
    pattern,
    fixtures,
    rowsBefore,
    isFromSuite,
    derivedKeys: exchange.derivedKeys,
    request: { ...message, status, redirect, hasErrors: hasErrors || undefined, changedRows, concurrent, recordedWith },
    values: new Map([...responseValues(responseHeaders, responseText), ...(await mailValues(mails))]),
  }
}

function headersOf(list: HeaderList): Message['headers'] {
  const headers = new Map<string, string>()
  for (const [name, given] of list) {
    const [earlier, value] = [headers.get(name), given.replaceAll(/[\r\n\0]/g, ' ')]
    if (earlier === undefined) headers.set(name, value)
    else if (!SINGLE_HEADER.test(name)) headers.set(name, `${earlier}, ${value}`)
  }
  // As paths, these follow the host. A request then also suits a journey that was recorded at another port.
  const own = `http://${headers.get('host')}`
  if (headers.get('origin') === own) headers.set('origin', '/')
  if (headers.get('referer')?.startsWith(`${own}/`) === true)
    headers.set('referer', headers.get('referer')!.slice(own.length))
  return objectOf([...headers])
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

/** A body that `isSigned` is taken apart only if putting it together gives the same bytes. */
async function bodyOf(bytes: Uint8Array, type: string, isSigned: boolean): Promise<Omit<Message, 'method' | 'path'>> {
  if (bytes.length === 0) return {}
  const multipart = /^multipart\/form-data/i.test(type) && !isSigned ? await partsOf(bytes, type) : undefined
  if (multipart !== undefined) return { multipart }
  const content = contentOf(bytes)
  const { text } = content
  if (text === undefined) return content
  if (/x-www-form-urlencoded/i.test(type)) {
    const form = fieldsOf(text)
    return isSigned && encodedFields(form) !== text ? content : { form }
  }
  const json = /json/i.test(type) && !LONG_NUMBER.test(text) ? parseJson(text) : undefined
  return json === undefined || (isSigned && JSON.stringify(json) !== text) ? content : { json }
}

/** `FormData` forgets the type of a part that is no file, and gives one to a file that has none. */
function partTypesOf(bytes: Uint8Array, type: string): (string | undefined)[] {
  const boundary = /boundary="?([^";]+)/i.exec(type)?.[1]
  const parts = `\r\n${Buffer.from(bytes).toString('latin1')}`.split(`\r\n--${boundary}`).slice(1)
  return parts.map((part) => /^content-type: *(.+)$/im.exec(part.split('\r\n\r\n', 1)[0]!)?.[1])
}

/** Undefined if the body is malformed, as a test may intend. */
async function partsOf(bytes: Uint8Array, type: string): Promise<Part[] | undefined> {
  let form: FormData
  try {
    form = await new Response(Buffer.from(bytes), { headers: { 'content-type': type } }).formData()
  } catch {
    return undefined
  }
  const types = partTypesOf(bytes, type)
  const parts: Part[] = []
  for (const [name, value] of form) {
    const content = typeof value === 'string' ? { text: value } : contentOf(Buffer.from(await value.arrayBuffer()))
    parts.push({
      name,
      filename: typeof value === 'string' ? undefined : value.name,
      type: types[parts.length],
      ...content,
    })
  }
  return parts
}
