/** What the page has asked its servers, and what they have answered. */
import type { Head } from '../../../nodejs/builtins/http/fetch/exchange.ts'
import { httpStep } from '../../../sim/protocols/http-steps.ts'
import { listValues, requestHeader, type ResponseListener, type TabRequest } from '../../browser/network/messages.ts'
import { libraries } from '../libraries.ts'
import { countMarker, MARKER } from './values.ts'

/** `steps` lasts from the first step until the reload. The requests of a role's `start` are apart. */
export type Phase = 'start' | 'steps' | 'reload' | 'reads'

export interface PageRequest {
  readonly request: TabRequest
  /** The index of the step during which it was sent, or -1 before the first. */
  readonly step: number
  readonly phase: Phase
  /** What a fault is aimed at, such as `POST /notes/:id`. */
  readonly wireName: string
  /** The same with what else tells requests apart: the keys of its query, or its GraphQL operation. */
  readonly route: string
  /** The route without the keys of its query. One piece of code usually sends all its variants. */
  readonly resource: string
  /** The server action of Next.js that it calls. All actions of a screen have one address. */
  readonly action: string | undefined
  readonly isWrite: boolean
  readonly body: string
  /** Undefined until the head of a response has come. */
  status: number | undefined
  /** The body of its response, if that is text. */
  answer: string
  isPending: boolean
}

interface Operation {
  readonly name: string
  readonly isWrite: boolean
}

/** A longer response is kept only in part, since each run that is compared stays in memory. */
const MAX_ANSWER_BYTES = 1_000_000
const TEXT_TYPE = /^text\/|json|xml|^$/
/** What Next.js and SvelteKit add to the queries of their own requests. */
const FRAMEWORK_KEY = /^(?:_rsc$|x-sveltekit-)/
const FIRST_ERROR_STATUS = 400

export function hasSucceeded({ status }: PageRequest): boolean {
  return status !== undefined && status < FIRST_ERROR_STATUS
}

/** Whether the page's own code has sent it and gets its response. */
export function isFromScript({ request }: PageRequest): boolean {
  return request.destination === undefined && request.isBeacon !== true && !isChannel(request)
}

/** Socket.IO carries its messages over HTTP until it has a WebSocket. Like those, they are no requests of a step. */
function isChannel({ url }: TabRequest): boolean {
  return url.searchParams.has('EIO')
}

export function carriesData({ request }: PageRequest): boolean {
  return (request.destination === undefined || request.destination === 'document') && !isChannel(request)
}

/** Whether a typed marker is in the body or in the address. */
export function hasSent({ request, body }: PageRequest, marker: string): boolean {
  return countMarker(body, marker) > 0 || countMarker(request.url.href, marker) > 0
}

export function isRepeatOf(first: PageRequest, later: PageRequest): boolean {
  return (
    later.route === first.route && later.action === first.action && later.request.url.href === first.request.url.href
  )
}

export function createRecord(request: TabRequest, step: number, phase: Phase): PageRequest {
  const { method, url } = request
  const body = request.body === undefined ? '' : Buffer.from(request.body).toString()
  const { key, effect } = httpStep(method, url.pathname)
  const operation = findOperation(body)
  const path = key.replaceAll(/[^/ ]+/g, (part) => (MARKER.test(part) ? ':id' : part))
  const keys = [...new Set(url.searchParams.keys())].filter((name) => !FRAMEWORK_KEY.test(name))
  const query = keys.length === 0 ? '' : `?${keys.join('&')}`
  const named = operation === undefined ? '' : ` (${operation.name})`
  return {
    request,
    step,
    phase,
    wireName: key,
    route: path + query + named,
    resource: path + named,
    action: requestHeader(request, 'next-action'),
    isWrite: operation?.isWrite ?? (effect !== 'read' && !isChannel(request)),
    body,
    status: undefined,
    answer: '',
    isPending: true,
  }
}

/** Fills in a record as its response arrives. `onProgress` is called before the page learns of each part. */
export function recordResponse(record: PageRequest, onProgress: (isFirst: boolean) => void): ResponseListener<Head> {
  const parts: Buffer[] = []
  let roomBytes = 0
  const end = (): void => {
    if (!record.isPending) return
    record.answer = Buffer.concat(parts).toString()
    record.isPending = false
    onProgress(false)
  }
  return {
    onHead(head) {
      const [type = ''] = listValues(head, 'content-type')
      onProgress(true)
      record.status = head.status
      // A stream of events has no end to wait for.
      if (type.startsWith('text/event-stream')) record.isPending = false
      else if (TEXT_TYPE.test(type) && record.request.destination !== 'script') roomBytes = MAX_ANSWER_BYTES
    },
    onData(part) {
      if (roomBytes > 0) parts.push(part)
      roomBytes -= part.length
    },
    onEnd: end,
    onError: end,
  }
}

/** The GraphQL operation in a body, which says whether a POST only reads. */
function findOperation(body: string): Operation | undefined {
  if (!body.startsWith('{') || !body.includes('"query"')) return undefined
  try {
    const { query, operationName } = JSON.parse(body) as { query: string; operationName?: string }
    const operations = libraries()
      .parseGraphql(query)
      .definitions.filter(({ operation }) => operation !== undefined)
    const chosen = operations.find(({ name }) => name?.value === operationName) ?? operations[0]!
    const [field] = chosen.selectionSet.selections
    const name = chosen.name?.value ?? field?.name?.value ?? chosen.operation!
    return { name, isWrite: chosen.operation === 'mutation' }
  } catch {
    // Any other body can have a field named "query".
    return undefined
  }
}
