import { setTimeout } from 'node:timers/promises'
import { clusterFetch, type Fetch, isCertificateError } from '../../../runtime/tls/node-fetch.ts'
import type { KnownCluster } from '../../../runtime/net/known-cluster.ts'
import { checkedFetch } from '../../cluster/other-cluster.ts'
import { NODE_HEADER, searchAccess } from '../access/operator.ts'
import { fetchUntil } from '../../cluster/deadline.ts'

/** How long to wait for a node before trying the next. */
const CONNECT_MS = 2_000
/** If all nodes are slow, the wait doubles until it exceeds this. */
const MAX_CONNECT_MS = 30_000
/** The server errors after which a write has certainly had no effect. */
const NO_EFFECT: ReadonlySet<number> = new Set([503, 507])

interface RequestOptions extends RequestInit {
  /** True for a request that changes no file or account although it is not a GET, such as the start of an upload. */
  readonly isPreparation?: boolean
}

/** An HTTP client that picks the first responsive node and keeps using it until a request fails. */
export class NodeClient {
  /** The cluster key, which only operators have. */
  readonly keyFile: string | undefined
  readonly deadline: AbortSignal | undefined
  /** Set once a write has succeeded or has an unknown outcome. */
  mayHaveWritten = false
  /** The URL that the node from `find` has in its cluster. */
  nodeUrl: string | undefined
  private readonly urls: readonly string[]
  private readonly fetch: Fetch
  private url: string | undefined

  constructor(urls: readonly string[], keyFile?: string, cluster?: KnownCluster, deadline?: AbortSignal) {
    this.deadline = deadline
    this.urls = urls
    this.keyFile = keyFile
    this.fetch = fetchUntil(checkedFetch(keyFile === undefined ? fetch : clusterFetch(keyFile), cluster), deadline)
  }

  /** Returns the parsed response. Throws {@link NotDone} with the node's error message. */
  async json<Document>(path: string, options: RequestOptions = {}): Promise<Document> {
    const response = await this.response(path, options)
    return (await response.json()) as Document
  }

  async response(path: string, options: RequestOptions = {}): Promise<Response> {
    const url = await this.find()
    this.deadline?.throwIfAborted()
    const isWrite = (options.method ?? 'GET') !== 'GET' && options.isPreparation !== true
    let response: Response
    try {
      response = await this.fetch(`${url}${path}`, {
        ...options,
        headers: { ...(options.headers as Record<string, string> | undefined), ...(await this.credentials()) },
      })
    } catch (error) {
      this.url = undefined
      this.mayHaveWritten ||= isWrite
      throw new NotDone(`${url} did not answer (${reasonOf(error)})`, isWrite ? 'unknown' : 'failed')
    }
    const mayHaveEffect = isWrite && (response.ok || (response.status >= 500 && !NO_EFFECT.has(response.status)))
    this.mayHaveWritten ||= mayHaveEffect
    if (response.ok) return response
    // Wait out a rate limit, except for logins, where it is reported.
    if (response.status === 429 && !path.startsWith('/api/auth/')) {
      await setTimeout(1_000 * Number(response.headers.get('retry-after')), undefined, { signal: this.deadline })
      return this.response(path, options)
    }
    const { error = `status ${response.status}` } = (await response.json().catch(() => ({}))) as { error?: string }
    if (mayHaveEffect) throw new NotDone(error, 'unknown', response.status)
    throw new NotDone(error, response.status === 404 ? 'no' : 'failed', response.status)
  }

  /** `PETREL_TOKEN` takes precedence over the cluster key. */
  private async credentials(): Promise<Readonly<Record<string, string>>> {
    const token = process.env['PETREL_TOKEN']
    if (token !== undefined && token !== '') return { authorization: `Bearer ${token}` }
    return this.keyFile === undefined ? {} : searchAccess.headers(this.keyFile)
  }

  /** Returns the URL of a responsive node. */
  async find(connectMs = CONNECT_MS): Promise<string> {
    if (this.url !== undefined) return this.url
    // Loads the HTTP client and issues its certificate, which must not count against the first node's timeout.
    const empty = await this.fetch('data:,')
    // undici throws an uncaught error if the deadline aborts a data: URL whose body is unread.
    await empty.arrayBuffer()
    let isAnySlow = false
    for (const url of this.urls) {
      try {
        const { ok, headers } = await this.fetch(`${url}/api/auth/session`, { signal: AbortSignal.timeout(connectMs) })
        this.nodeUrl = headers.get(NODE_HEADER) ?? undefined
        if (ok) return (this.url = url)
      } catch (error) {
        if (isCertificateError(error))
          throw new NotDone(`${url} has a certificate that this client does not trust (${reasonOf(error)})`)
        isAnySlow ||= (error as Error).name === 'TimeoutError'
      }
    }
    if (isAnySlow && connectMs < MAX_CONNECT_MS) return this.find(2 * connectMs)
    throw new NotDone(`no node is responding at ${this.urls.join(', ') || 'any known address'}`)
  }
}

/** A request failed, has an unknown outcome, or got a negative answer. */
export class NotDone extends Error {
  readonly outcome: 'no' | 'failed' | 'unknown'
  /** The HTTP status, if a node has answered. */
  readonly status: number | undefined

  constructor(reason: string, outcome: NotDone['outcome'] = 'failed', status?: number) {
    super(reason)
    this.outcome = outcome
    this.status = status
  }
}

function reasonOf(error: unknown): string {
  const { cause, message } = error as Error & { readonly cause?: { readonly message?: string } }
  return cause?.message ?? message
}
