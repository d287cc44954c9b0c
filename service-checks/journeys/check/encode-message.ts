import type { Message, Part } from '../format/journey.ts'
import { encodedFields } from '../format/leaves.ts'
import { signatureHeaders } from '../format/signature.ts'

type Headers = Readonly<Record<string, string>>

/** Where and how the requests of a journey are sent. */
export interface Destination {
  readonly baseUrl: string
  /** Those of the journey. */
  readonly headers?: Headers | undefined
  /** The time of the service's clock. */
  readonly nowMs: number
}

export interface EncodedMessage {
  readonly target: string
  readonly headers: Headers
  readonly body: string | Buffer | undefined
}

const BOUNDARY = 'petrel-journey-boundary'

function multipartBody(parts: readonly Part[]): Buffer {
  const quoted = (text: string): string => `"${text.replaceAll(/["\r\n]/g, encodeURIComponent)}"`
  const chunks = parts.flatMap(({ name, filename, type, text = '', base64 }) => {
    const disposition = `form-data; name=${quoted(name)}${filename === undefined ? '' : `; filename=${quoted(filename)}`}`
    const head = `--${BOUNDARY}\r\nContent-Disposition: ${disposition}\r\n${type ? `Content-Type: ${type}\r\n` : ''}\r\n`
    return [
      Buffer.from(head),
      base64 === undefined ? Buffer.from(text) : Buffer.from(base64, 'base64'),
      Buffer.from('\r\n'),
    ]
  })
  return Buffer.concat([...chunks, Buffer.from(`--${BOUNDARY}--\r\n`)])
}

function bodyOf({ json, form, multipart, text, base64 }: Message): { body?: string | Buffer; type?: string } {
  if (json !== undefined) return { body: JSON.stringify(json), type: 'application/json' }
  if (form !== undefined) return { body: encodedFields(form), type: 'application/x-www-form-urlencoded' }
  if (multipart !== undefined)
    return { body: multipartBody(multipart), type: `multipart/form-data; boundary=${BOUNDARY}` }
  if (base64 !== undefined) return { body: Buffer.from(base64, 'base64') }
  // As bytes, so that fetch adds no type of its own.
  return text === undefined ? {} : { body: Buffer.from(text) }
}

/** An `Origin` or a `Referer` that is only a path means the host to which the request is addressed. */
function withOwnOrigin(headers: Headers, baseUrl: string): Headers {
  const { host, origin, referer } = headers
  const own = host === undefined ? new URL(baseUrl).origin : `http://${host}`
  return {
    ...headers,
    ...(origin?.startsWith('/') === true && { origin: own }),
    ...(referer?.startsWith('/') === true && { referer: own + referer }),
  }
}

export function inLowerCase(headers: Headers = {}): Headers {
  return Object.fromEntries(Object.entries(headers).map(([name, value]) => [name.toLowerCase(), value]))
}

/** The references of the message have been filled in. */
export function encodeMessage(destination: Destination, message: Message): EncodedMessage {
  const { method, path, query, cookies, basicAuth, signature } = message
  const { body, type } = method === 'GET' || method === 'HEAD' ? {} : bodyOf(message)
  const cookie = Object.entries(cookies ?? {}).map(([name, value]) => `${name}=${value}`)
  const credentials = basicAuth && Buffer.from(`${basicAuth.user}:${basicAuth.password}`).toString('base64')
  const headers = withOwnOrigin(
    {
      ...(type !== undefined && { 'content-type': type }),
      ...(cookie.length > 0 && { cookie: cookie.join('; ') }),
      ...(credentials !== undefined && { authorization: `Basic ${credentials}` }),
      ...inLowerCase(destination.headers),
      ...inLowerCase(message.headers),
    },
    destination.baseUrl,
  )
  const signed =
    signature && signatureHeaders(signature, { headers, body: Buffer.from(body ?? ''), timeMs: destination.nowMs })
  return {
    target: query === undefined ? path : `${path}?${encodedFields(query)}`,
    headers: { ...headers, ...inLowerCase(signed) },
    body,
  }
}
