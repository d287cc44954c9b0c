/** The request for a tab's next document. The current page keeps running until the response has arrived. */
import { type Cancel, listValues, type TabRequest } from '../network/messages.ts'
import type { StoredResponse } from '../network/cache.ts'
import type { TabNetwork } from '../network/network.ts'
import type { FormBody } from './form-data.ts'
import { createRequest, isOutage, type Resource, type Resources, textOf, typeOf } from './resources.ts'

/** A page's wish for another document. */
export interface Navigation {
  readonly url: URL
  readonly cause: 'link' | 'form' | 'script' | 'reload'
  /** The body of a form that is sent with POST. Its files can be read only with a promise. */
  readonly post?: Promise<FormBody>
  /** Whether it takes the place of the current entry of the history. */
  readonly replaces?: boolean
  /** Whether the document is for another tab or a frame. */
  readonly isElsewhere?: boolean
}

/** What the network has given a tab to show. */
export interface ServedDocument {
  /** The address after all redirects. */
  readonly url: URL
  /** Undefined if the connection has failed. The document is then empty. */
  readonly status: number | undefined
  readonly html: string
  /** Whether the connection has failed, or the status is 429 or 500 and above. */
  readonly isOutage: boolean
  /** Whether it is the outcome of a POST, so that a GET of its address may not exist. */
  readonly isPosted: boolean
  /** The value of its `Refresh` header. */
  readonly refresh?: string | undefined
}

/** Where a navigation has led. Without a document, the tab shows the role's own file. */
export interface Arrival {
  readonly url: URL
  readonly document: ServedDocument | undefined
  /** Undefined if the user has opened the address. */
  readonly navigation?: Navigation
}

/** The answer of the host of a page that is a file, which serves that file at every address. */
export const OWN_FILE: StoredResponse = {
  head: { status: 200, words: 'OK', headers: ['content-type', 'text/html'] },
  body: Buffer.alloc(0),
}

const STATUSES_WITHOUT_DOCUMENT = new Set([204, 205])
const HTML_TYPES = new Set(['text/html', 'application/xhtml+xml'])
/** Chromium downloads what it cannot show, which includes CSV. */
const SHOWN_AS_TEXT = /^text\/(?!csv$)|^application\/(?:.+\+)?(?:json|xml|javascript)$/

export class DocumentLoader {
  private readonly network: TabNetwork
  private readonly resources: Resources
  private pending: { readonly navigation: Navigation; cancel?: Cancel } | undefined
  private readonly waiting: (() => void)[] = []

  constructor(resources: Resources) {
    this.network = resources.network
    this.resources = resources
  }

  /** The navigation whose document has not been shown yet. */
  get navigation(): Navigation | undefined {
    return this.pending?.navigation
  }

  /** Resolves if the pending navigation leaves the page in place, as a download does. Otherwise the page ends first. */
  whenStaying(): Promise<void> {
    return new Promise((resolve) => void this.waiting.push(resolve))
  }

  /** Loads an address that the user has opened or reloaded. */
  open(url: URL): Promise<ServedDocument> {
    const request = { ...createRequest(url, 'document'), cache: 'no-cache', isOpenedByUser: true }
    this.network.announce('GET', url)
    return new Promise((resolve) => {
      this.resources.fetch(request, (resource) => resolve(toDocument(url, 'GET', resource)))
    })
  }

  /** Replaces any pending navigation. Its request leaves after the current task, so only the last of a task is sent. */
  navigate(navigation: Navigation, arrive: (arrival: Arrival) => void): void {
    const { network } = this
    const { url, post } = navigation
    this.pending?.cancel?.()
    const pending: NonNullable<DocumentLoader['pending']> = { navigation }
    this.pending = pending
    const method = post === undefined ? 'GET' : 'POST'
    network.announce(method, url)
    const receive = (resource: Resource | undefined): void => {
      if (resource !== undefined && !isShown(resource)) return this.stay()
      const document = toDocument(url, method, resource)
      const isOwnFile = resource?.head.headers === OWN_FILE.head.headers
      arrive({ url: document.url, document: isOwnFile ? undefined : document })
    }
    void toRequest(navigation).then((request) =>
      network.host.program.defer(() => {
        if (this.pending === pending) pending.cancel = this.resources.fetch(request, receive)
      }),
    )
  }

  /** Sends the request of a form whose response belongs in another tab or a frame, which nobody looks at. */
  sendElsewhere(navigation: Navigation): void {
    this.network.announce(navigation.post === undefined ? 'GET' : 'POST', navigation.url)
    void toRequest(navigation).then((request) => this.resources.fetch(request, () => {}))
  }

  private stay(): void {
    this.pending = undefined
    for (const resolve of this.waiting.splice(0)) resolve()
  }
}

async function toRequest({ url, post, cause }: Navigation): Promise<TabRequest> {
  const cache = cause === 'reload' ? 'no-cache' : 'default'
  const request = { ...createRequest(url, 'document'), cache, isUsersChoice: cause === 'link' || cause === 'form' }
  if (post === undefined) return request
  const { type, bytes } = await post
  return { ...request, method: 'POST', headers: [...request.headers, ['content-type', type]], body: bytes }
}

function isShown(resource: Resource): boolean {
  const { head } = resource
  if (head.status >= 400) return true
  const isAttachment = listValues(head, 'content-disposition').some((value) => /^\s*attachment/i.test(value))
  if (isAttachment || STATUSES_WITHOUT_DOCUMENT.has(head.status)) return false
  const type = typeOf(resource)
  return type === undefined || type.type === 'image' || HTML_TYPES.has(type.essence) || SHOWN_AS_TEXT.test(type.essence)
}

function toDocument(requested: URL, method: string, resource: Resource | undefined): ServedDocument {
  if (resource === undefined)
    return { url: requested, status: undefined, html: '', isOutage: true, isPosted: method === 'POST' }
  const url = new URL(resource.head.url)
  // A redirect keeps the fragment, unless it has one of its own.
  if (url.hash === '' && requested.hash !== '') url.hash = requested.hash
  const isPosted = resource.head.method === 'POST'
  const [refresh] = listValues(resource.head, 'refresh')
  return { url, status: resource.head.status, html: toHtml(resource), isOutage: isOutage(resource), isPosted, refresh }
}

function toHtml(resource: Resource): string {
  const type = typeOf(resource)?.essence ?? 'text/html'
  if (HTML_TYPES.has(type)) return textOf(resource)
  if (!SHOWN_AS_TEXT.test(type)) return ''
  return `<pre>${textOf(resource).replaceAll('&', '&amp;').replaceAll('<', '&lt;')}</pre>`
}
