import { Agent, fetch } from 'undici'
import type { Millis } from '../../../../sim/machine/machine.ts'

export interface Asked {
  /** The method and path, such as `GET /api/nodes`. */
  readonly request: string
  readonly token?: string | undefined
  /** Bytes are sent unchanged, anything else as JSON. */
  readonly body?: Uint8Array | object | undefined
  readonly withinMs?: Millis
  /** Set to false for responses that may never end, such as event streams. */
  readonly readsBody?: boolean
}

export interface Told {
  readonly status: number
  readonly headers: { readonly get: (name: string) => string | null }
  readonly bytes: Buffer
}

/** A request got no complete response. */
export class NoAnswer extends Error {
  /** False if the request definitely did not reach a node. */
  readonly isHeard: boolean

  constructor(reason: string, isHeard: boolean) {
    super(reason)
    this.isHeard = isHeard
  }
}

const DEFAULT_TIMEOUT_MS: Millis = 5_000

/** An HTTPS client that trusts the cluster's certificate authority. */
export class HttpsClient {
  private readonly agent: Agent
  private readonly signal: AbortSignal

  constructor(authority: string, signal: AbortSignal) {
    this.agent = new Agent({ connect: { ca: authority } })
    this.signal = signal
  }

  async ask(
    url: string,
    { request, token, body, withinMs = DEFAULT_TIMEOUT_MS, readsBody = true }: Asked,
  ): Promise<Told> {
    const [method = 'GET', path = '/'] = request.split(' ')
    const over = new AbortController()
    const timer = setTimeout(() => over.abort(new Error('no answer in time')), withinMs)
    try {
      const response = await fetch(`${url}${path}`, {
        method,
        dispatcher: this.agent,
        signal: AbortSignal.any([this.signal, over.signal]),
        headers: token === undefined ? {} : { authorization: `Bearer ${token}` },
        ...(body === undefined ? {} : { body: body instanceof Uint8Array ? body : JSON.stringify(body) }),
      })
      const { status, headers } = response
      if (readsBody) return { status, headers, bytes: Buffer.from(await response.arrayBuffer()) }
      await response.body?.cancel()
      return { status, headers, bytes: Buffer.alloc(0) }
    } catch (error) {
      const { cause, message } = error as Error & { readonly cause?: NodeJS.ErrnoException }
      throw new NoAnswer(cause?.message ?? message, cause?.code !== 'ECONNREFUSED')
    } finally {
      clearTimeout(timer)
    }
  }

  close(): Promise<void> {
    return this.agent.destroy()
  }
}

export function documentIn<Document>({ bytes }: Told): Document {
  return JSON.parse(bytes.toString()) as Document
}
