/** The requests of a tab, apart from the API that has made them. */
import type { Head } from '../../../nodejs/builtins/http/fetch/exchange.ts'

export type HeaderPairs = readonly (readonly [name: string, value: string])[]

export interface TabRequest {
  readonly url: URL
  readonly method: string
  /** The names are in lower case. */
  readonly headers: HeaderPairs
  readonly body: Uint8Array | undefined
  readonly credentials: 'omit' | 'same-origin' | 'include'
  readonly redirect: 'follow' | 'error' | 'manual'
  readonly cache: string
  /** Whether the browser sends it even if the page ends first. */
  readonly keepalive: boolean
  /** The options of `fetch` with these names. */
  readonly mode?: string
  readonly referrer?: string
  readonly referrerPolicy?: string
  /** Set by `sendBeacon`, which gives the page no result and cannot have a timeout. */
  readonly isBeacon?: boolean
  /** What the browser itself needs the response for. A request that a script makes has none. */
  readonly destination?: 'document' | 'script' | 'style'
  /** Set for a document that the user has opened or reloaded, whose request comes from no page. */
  readonly isOpenedByUser?: boolean
  /** Set for a document to which a link or a form leads. */
  readonly isUsersChoice?: boolean
  /** The addresses that have redirected to this one. */
  readonly redirectedFrom?: readonly URL[]
}

export const REQUEST_DEFAULTS = {
  method: 'GET',
  headers: [],
  body: undefined,
  credentials: 'same-origin',
  redirect: 'follow',
  cache: 'default',
  keepalive: false,
} as const satisfies Omit<TabRequest, 'url'>

/** The head of the last response in a chain of redirects. */
export interface FinalHead extends Head {
  readonly url: URL
  /** The method after all redirects. */
  readonly method: string
  readonly isRedirected: boolean
}

/** Receives a response. No method is called during the call that sends the request. */
export interface ResponseListener<Start extends Head = FinalHead> {
  onHead(head: Start): void
  onData(part: Buffer): void
  onEnd(): void
  onError(error: Error): void
}

const ignore = (): void => {}
export const DEAF_LISTENER: ResponseListener<Head> = { onHead: ignore, onData: ignore, onEnd: ignore, onError: ignore }

export function joinListeners(...listeners: readonly ResponseListener<Head>[]): ResponseListener<Head> {
  return {
    onHead: (head) => listeners.forEach((one) => one.onHead(head)),
    onData: (part) => listeners.forEach((one) => one.onData(part)),
    onEnd: () => listeners.forEach((one) => one.onEnd()),
    onError: (error) => listeners.forEach((one) => one.onError(error)),
  }
}

/** Cancels a request. Its listener gets no further calls. */
export type Cancel = () => void

/** The "forbidden request headers" of the Fetch standard, which a browser drops silently. */
const FORBIDDEN_HEADER =
  /^(?:accept-(?:charset|encoding)|access-control-request-(?:headers|method)|connection|content-length|cookie2?|date|dnt|expect|host|keep-alive|origin|referer|set-cookie|te|trailer|transfer-encoding|upgrade|via|(?:proxy|sec)-.*)$/

export function isForbiddenHeader(name: string): boolean {
  return FORBIDDEN_HEADER.test(name)
}

export function listValues({ headers }: Head, name: string): readonly string[] {
  return headers.filter((_, index) => index % 2 === 1 && headers[index - 1]!.toLowerCase() === name)
}

export function withoutHeader<Start extends Head>(head: Start, name: string): Start {
  const isOther = (_: string, index: number): boolean => head.headers[index - (index % 2)]!.toLowerCase() !== name
  return { ...head, headers: head.headers.filter(isOther) }
}

export function requestHeader({ headers }: Pick<TabRequest, 'headers'>, name: string): string | undefined {
  return headers.find(([key]) => key === name)?.[1]
}
