import { MAY_TAKE_EFFECT } from '../../nodes/dht/messages/requests.ts'
import { clusterFetch, type Fetch } from '../../runtime/tls/node-fetch.ts'
import { fetchUntil } from '../cluster/deadline.ts'
import { checkedFetch } from '../cluster/other-cluster.ts'
import { ask, type HttpReply } from '../cluster/http-request.ts'
import { membersAt, reasonIn } from '../ring/ring-nodes.ts'
import type { OpenSystemClient } from '../ring/system.ts'
import type { Shown } from '../cluster/system/shown.ts'

/** Far longer than a node's default REQUEST_TIMEOUT, whose error is more informative. */
const RESPONSE_TIMEOUT_MS = 60_000
/** The server errors after which a write is certain to have had no effect. */
const WITHOUT_EFFECT: ReadonlySet<number> = new Set([503, 507])

interface KeyRequest {
  readonly type: 'GET' | 'PUT' | 'DELETE'
  readonly key: string
  readonly value?: string
}

/** Reads and writes keys through the HTTP API of the first member that responds. */
export const dhtClient: OpenSystemClient = {
  help: 'get KEY, set KEY VALUE, delete KEY',
  workOf: (words) => {
    const request = parseWords(words)
    if (request === undefined) return undefined
    return (urls, keyFile, cluster, deadline) => {
      const usesTls = keyFile !== undefined && urls.some((url) => url.startsWith('https:'))
      const fetchFrom = checkedFetch(usesTls ? clusterFetch(keyFile) : fetch, cluster, keyFile)
      return send(fetchUntil(fetchFrom, deadline), urls, request)
    }
  },
}

function parseWords([action, key, value, ...rest]: readonly string[]): KeyRequest | undefined {
  if (key === undefined || rest.length > 0) return undefined
  if (value !== undefined) return action === 'set' ? { type: 'PUT', key, value } : undefined
  if (action === 'get') return { type: 'GET', key }
  return action === 'delete' ? { type: 'DELETE', key } : undefined
}

/** A request is sent only once, because a repeated write could replace a later one. */
async function send(fetchFrom: Fetch, urls: readonly string[], request: KeyRequest): Promise<Shown> {
  for (const url of urls) {
    if ((await membersAt(fetchFrom, url)) === undefined) continue
    const reply = await ask(fetchFrom, url, '/', request, RESPONSE_TIMEOUT_MS)
    if (reply?.status === 200)
      return request.type === 'GET' ? showValue(reply) : { outcome: 'yes', text: 'ok', document: {} }
    const reason = reply === undefined ? `${url} did not answer` : reasonIn(reply)
    if (reply?.status === 404) return { outcome: 'no', text: reason, document: { reason } }
    const mayTakeEffect =
      request.type !== 'GET' && (reply === undefined || (reply.status >= 500 && !WITHOUT_EFFECT.has(reply.status)))
    if (!mayTakeEffect) return notDone(reason)
    const text = reason.endsWith(MAY_TAKE_EFFECT) ? reason : `${reason}; ${MAY_TAKE_EFFECT}`
    return { outcome: 'unknown', text, document: { reason } }
  }
  return notDone(`no member of the ring is responding at ${urls.join(', ')}`)
}

function notDone(reason: string): Shown {
  return { outcome: 'failed', text: `not done: ${reason}`, document: { reason } }
}

function showValue({ body }: HttpReply): Shown {
  const document = body as { readonly value: string; readonly values: readonly string[] }
  const shown: Shown = { outcome: 'yes', text: document.value, document }
  if (document.values.length === 1) return shown
  return { ...shown, warning: `The key has ${document.values.length} concurrent values. --json shows them all.` }
}
