/** Fetches what the browser itself asks for: documents, scripts and style sheets. */
import { MIMEType } from 'node:util'
import { type Cancel, type FinalHead, listValues, REQUEST_DEFAULTS, type TabRequest } from '../network/messages.ts'
import type { TabNetwork } from '../network/network.ts'
import { decodeDocument } from '../../../sim/encoding/text.ts'

export interface Resource {
  readonly head: FinalHead
  readonly body: Buffer
}

type Destination = NonNullable<TabRequest['destination']>

/** Chromium's values, without the types of images. */
const ACCEPTED: Readonly<Record<Destination, string>> = {
  document: 'text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8',
  script: '*/*',
  style: 'text/css,*/*;q=0.1',
}
const TOO_MANY_REQUESTS = 429

export function createRequest(url: URL, destination: Destination): TabRequest {
  return { ...REQUEST_DEFAULTS, url, destination, credentials: 'include', headers: [['accept', ACCEPTED[destination]]] }
}

export class Resources {
  readonly network: TabNetwork
  private readonly pending = new Set<{ readonly sinceMs: number }>()

  constructor(network: TabNetwork) {
    this.network = network
  }

  /** How long the oldest request that has not ended has taken. */
  get waitedMs(): number {
    const [oldest] = this.pending
    return oldest === undefined ? 0 : this.network.host.elapsedMs - oldest.sinceMs
  }

  /** Calls back with the whole response, or with undefined if its connection has failed. */
  fetch(request: TabRequest, done: (resource: Resource | undefined) => void): Cancel {
    const wait = { sinceMs: this.network.host.elapsedMs }
    const parts: Buffer[] = []
    let head: FinalHead
    const end = (resource: Resource | undefined): void => {
      this.pending.delete(wait)
      done(resource)
    }
    this.pending.add(wait)
    const cancel = this.network.send(request, {
      onHead: (received) => void (head = received),
      onData: (part) => void parts.push(part),
      onEnd: () => end({ head, body: Buffer.concat(parts) }),
      onError: () => end(undefined),
    })
    return () => {
      this.pending.delete(wait)
      cancel()
    }
  }
}

/** Whether the same request may well succeed later, so that a user would reload the page. */
export function isOutage(resource: Resource | undefined): boolean {
  return resource === undefined || resource.head.status >= 500 || resource.head.status === TOO_MANY_REQUESTS
}

/** Undefined if the response has no valid `content-type`. */
export function typeOf({ head }: Resource): MIMEType | undefined {
  try {
    return new MIMEType(listValues(head, 'content-type').at(-1) ?? '')
  } catch {
    return undefined
  }
}

export function textOf(resource: Resource): string {
  return decodeDocument(resource.body, typeOf(resource)?.params.get('charset') ?? undefined)
}
