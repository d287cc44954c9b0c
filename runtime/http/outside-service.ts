/** Makes the real requests of a machine to an outside service. Its secrets never enter the machine. */
import { pickHeaders } from '../../nodes/system/http/headers.ts'
import type { HttpMessage, HttpRequest, HttpResponse } from '../../nodes/system/http/messages.ts'
import { type Outside, RESPONSE_TOO_LARGE, withOutsideDefaults } from '../../nodes/system/http/outside-part.ts'
import type { Tagged } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { PeerService } from '../host/services.ts'
import { addGauges } from '../host/metrics.ts'
import type { Registry } from 'prom-client'

const MASK = '[secret]'
/** A shorter value would be masked in ordinary text. */
const MIN_MASKED_LENGTH = 8

export class OutsideService implements PeerService {
  private readonly name: string
  /** The number of calls by their status, or by the code of their error. */
  private readonly results = new Map<string, number>()
  private readonly outside: Required<Outside>
  private readonly secretHeaders: Readonly<Record<string, string>>
  private readonly masked: readonly string[]
  private readonly calls = new Set<AbortController>()
  private deliver: ((message: Tagged) => boolean) | undefined

  /** Throws a `UsageError` if the URL is unusable, or if the variable of a secret is not set. */
  constructor(name: string, outside: Outside, variables: NodeJS.ProcessEnv = process.env) {
    this.name = name
    this.outside = withOutsideDefaults({ ...outside, url: checkedUrl(name, outside.url) })
    const secrets = Object.entries(this.outside.secrets)
    this.secretHeaders = Object.fromEntries(
      secrets.map(([header, variable]) => [header, readSecret(name, variable, variables)]),
    )
    // A service may quote a token without its scheme, such as `Bearer`.
    const texts = Object.values(this.secretHeaders).flatMap((value) => [value, value.slice(value.indexOf(' ') + 1)])
    this.masked = texts.filter(({ length }) => length >= MIN_MASKED_LENGTH)
  }

  async start(deliver: (message: Tagged) => boolean): Promise<void> {
    this.deliver = deliver
  }

  receive(message: Tagged): void {
    const { id, request } = message as Extract<HttpMessage, { readonly type: 'http/request' }>
    const answer = (reply: Extract<HttpMessage, { readonly type: 'http/response' | 'http/error' }>): void => {
      const result = reply.type === 'http/error' ? reply.code : String(reply.response.status)
      this.results.set(result, (this.results.get(result) ?? 0) + 1)
      this.deliver!(reply)
    }
    this.fetch(request).then(
      (response) => answer({ type: 'http/response', id, response }),
      (error: Error) => answer({ type: 'http/error', id, code: codeOf(error) }),
    )
  }

  addMetrics(registry: Registry): Promise<void> {
    const metric = `petrel_outside_${this.name.replaceAll('-', '_')}_calls`
    return addGauges(registry, {
      [metric]: [`Calls to ${this.name}, by status or error`, () => this.results, 'result'],
    })
  }

  async stop(): Promise<void> {
    for (const call of this.calls) call.abort()
  }

  private async fetch({ method, path, headers: own = {}, body }: HttpRequest): Promise<HttpResponse> {
    const { url, timeoutMs, responseHeaders, maxResponseBytes } = this.outside
    const headers = new Headers(own)
    for (const [header, value] of Object.entries(this.secretHeaders)) headers.set(header, value)
    const call = new AbortController()
    this.calls.add(call)
    // The machine has its own timer. This one only frees the connection.
    const signal = AbortSignal.any([call.signal, AbortSignal.timeout(Math.ceil(2 * timeoutMs))])
    try {
      // A redirect would take the secrets to another address.
      const response = await fetch(url + path, { method, headers, body: body || null, redirect: 'manual', signal })
      const text = await readText(response, maxResponseBytes)
      const seen = Object.entries(pickHeaders(Object.fromEntries(response.headers), responseHeaders))
      const maskedHeaders = Object.fromEntries(seen.map(([name, value]) => [name, this.mask(value)]))
      return { status: response.status, headers: maskedHeaders, body: this.mask(text) }
    } finally {
      this.calls.delete(call)
    }
  }

  private mask(text: string): string {
    return this.masked.reduce((rest, secret) => rest.replaceAll(secret, MASK), text)
  }
}

export function checkedUrl(name: string, text: string): string {
  const url = URL.parse(text)
  const isPlain = url !== null && `${url.username}${url.password}${url.search}${url.hash}` === ''
  if (isPlain && /^https?:$/.test(url.protocol)) return url.href.replace(/\/$/, '')
  throw new UsageError(
    'bad-configuration',
    `The URL of the outside service ${name} must begin with http:// or https://, and have no password or query. Give credentials as its secrets.`,
  )
}

function readSecret(name: string, variable: string, variables: NodeJS.ProcessEnv): string {
  const value = variables[variable]?.trim() ?? ''
  if (/^[\x20-\x7e]+$/.test(value)) return value
  const problem = value === '' ? 'is not set' : 'has a character that a header cannot carry'
  throw new UsageError('no-secret', `The environment variable ${variable} ${problem}. It is a secret of ${name}.`)
}

async function readText({ body }: Response, maxBytes: number): Promise<string> {
  const chunks: Uint8Array[] = []
  let bytes = 0
  for await (const chunk of body ?? []) {
    bytes += chunk.length
    if (bytes > maxBytes) throw new Error('the response is too large', { cause: { code: RESPONSE_TOO_LARGE } })
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString()
}

/** An error's message can quote a header, so only its code reaches the machine. */
function codeOf({ cause, name }: Error): string {
  const { code } = (cause ?? {}) as { readonly code?: unknown }
  return typeof code === 'string' ? code : name
}
