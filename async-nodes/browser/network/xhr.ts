/** `XMLHttpRequest`, without synchronous requests and documents. */
import { nodeGlobals } from '../../../nodejs/host/dom-environment.ts'
import { adopt } from '../../../nodejs/host/realm/adopt.ts'
import { fatal } from '../../io/host.ts'
import { defineHandlers, ProgressEvent } from '../events.ts'
import { readBody, whenRead } from './bodies.ts'
import { withBody } from './fetch.ts'
import { type Cancel, type FinalHead, isForbiddenHeader, listValues, REQUEST_DEFAULTS } from './messages.ts'
import type { TabNetwork } from './network.ts'
import { decodeDocument } from '../../../sim/encoding/text.ts'

const States = { UNSENT: 0, OPENED: 1, HEADERS_RECEIVED: 2, LOADING: 3, DONE: 4 } as const
const PROGRESS_EVENTS = ['loadstart', 'progress', 'abort', 'error', 'load', 'timeout', 'loadend']
const RESPONSE_TYPES = new Set(['', 'arraybuffer', 'blob', 'document', 'json', 'text'])
const TOKEN = /^[\w!#$%&'*+.^`|~-]+$/
const NORMALIZED_METHOD = /^(?:delete|get|head|options|post|put)$/i
const FORBIDDEN_METHOD = /^(?:connect|trace|track)$/i
const NO_SYNCHRONOUS_REQUEST =
  "Simulated tabs do not support a synchronous XMLHttpRequest. Make it asynchronous, or replace its module with the role's modules option."
const NO_DOCUMENT =
  "Simulated tabs do not support the responseType 'document'. Ask for text, and parse it with a page's DOMParser."

/** One call of `send`, until it has ended. */
interface Attempt {
  readonly startMs: number
  /** Undefined once the upload has ended, or if there is none. */
  uploadBytes: number | undefined
  cancel?: Cancel
  cancelTimeout?: Cancel | undefined
}

export class XMLHttpRequestEventTarget extends nodeGlobals.EventTarget {
  static {
    defineHandlers(this.prototype, PROGRESS_EVENTS)
  }
}

export class XMLHttpRequestUpload extends XMLHttpRequestEventTarget {}

export function createXhrClass(network: TabNetwork): unknown {
  return class XMLHttpRequest extends BaseRequest {
    constructor() {
      super(network)
    }
  }
}

class BaseRequest extends XMLHttpRequestEventTarget {
  readonly upload = new XMLHttpRequestUpload()
  readonly #network: TabNetwork
  #state: number = States.UNSENT
  #target: { readonly method: string; readonly url: URL } | undefined
  #headers = new Headers()
  #attempt: Attempt | undefined
  #head: FinalHead | undefined
  #parts: Buffer[] = []
  #parsed: unknown
  #responseType = ''
  #mimeType: string | undefined
  #timeoutMs = 0
  #withCredentials = false

  static {
    Object.assign(this, States)
    Object.assign(this.prototype, States)
    defineHandlers(this.prototype, ['readystatechange'])
    Object.defineProperty(this.prototype, Symbol.toStringTag, { value: 'XMLHttpRequest', configurable: true })
  }

  constructor(network: TabNetwork) {
    super()
    this.#network = network
  }

  get readyState(): number {
    return this.#state
  }

  get status(): number {
    return this.#head?.status ?? 0
  }

  get statusText(): string {
    return this.#head?.words ?? ''
  }

  get responseURL(): string {
    return this.#head?.url.href.replace(/#.*/, '') ?? ''
  }

  get timeout(): number {
    return this.#timeoutMs
  }

  set timeout(ms: number) {
    this.#timeoutMs = Math.max(0, Math.trunc(Number(ms)) || 0)
    this.#armTimeout()
  }

  get withCredentials(): boolean {
    return this.#withCredentials
  }

  set withCredentials(value: boolean) {
    if (this.#state > States.OPENED || this.#attempt !== undefined)
      throw this.#invalidState('The request has been sent.')
    this.#withCredentials = Boolean(value)
  }

  get responseType(): string {
    return this.#responseType
  }

  set responseType(type: string) {
    if (!RESPONSE_TYPES.has(type)) return
    if (this.#state >= States.LOADING) throw this.#invalidState('The response is being loaded.')
    this.#responseType = type
  }

  get responseText(): string {
    if (!this.#isText)
      throw this.#invalidState("The value is only accessible if the object's 'responseType' is '' or 'text'.")
    const types = [this.#mimeType, this.getResponseHeader('content-type')]
    return decodeDocument(Buffer.concat(this.#parts), ...types.map(charsetOf))
  }

  get responseXML(): null {
    if (this.#responseType !== '' && this.#responseType !== 'document')
      throw this.#invalidState("The value is only accessible if the object's 'responseType' is '' or 'document'.")
    return null
  }

  get response(): unknown {
    if (this.#isText) return this.responseText
    if (this.#state !== States.DONE || this.#head === undefined) return null
    this.#parsed ??= this.#parse(Buffer.concat(this.#parts))
    return this.#parsed
  }

  open(givenMethod: unknown, address: unknown, ...rest: unknown[]): void {
    const method = String(givenMethod)
    const url = this.#network.resolve(address)
    if (!TOKEN.test(method)) throw this.#exception(`'${method}' is not a valid HTTP method.`, 'SyntaxError')
    if (FORBIDDEN_METHOD.test(method)) throw this.#exception(`'${method}' is unsupported.`, 'SecurityError')
    if (url === undefined) throw this.#exception('Invalid URL', 'SyntaxError')
    if (rest.length > 0 && !rest[0]) throw fatal('ERR_PETREL_NOT_SIMULATED', NO_SYNCHRONOUS_REQUEST)
    this.#stop()
    this.#forgetResponse()
    this.#target = { method: NORMALIZED_METHOD.test(method) ? method.toUpperCase() : method, url }
    this.#headers = new Headers()
    if (this.#state !== States.OPENED) this.#reach(States.OPENED)
  }

  setRequestHeader(name: string, value: string): void {
    this.#mustBeOpened()
    try {
      this.#headers.append(name, value)
    } catch {
      throw this.#exception(`'${name}: ${value}' is not a valid HTTP header.`, 'SyntaxError')
    }
  }

  overrideMimeType(type: string): void {
    if (this.#state >= States.LOADING) throw this.#invalidState('The response is being loaded.')
    this.#mimeType = String(type)
  }

  getResponseHeader(name: string): string | null {
    const values = this.#head === undefined ? [] : listValues(this.#head, String(name).toLowerCase())
    return values.length === 0 ? null : values.join(', ')
  }

  getAllResponseHeaders(): string {
    const names = this.#head?.headers.filter((_, index) => index % 2 === 0).map((name) => name.toLowerCase())
    return [...new Set(names)]
      .sort()
      .map((name) => `${name}: ${this.getResponseHeader(name)}\r\n`)
      .join('')
  }

  send(data?: unknown): void {
    this.#mustBeOpened()
    const { method, url } = this.#target!
    this.#network.announce(method, url)
    const body = readBody(method === 'GET' || method === 'HEAD' ? null : data)
    const uploadBytes = 'bytes' in body ? body.bytes?.length : 0
    const attempt: Attempt = { startMs: this.#network.host.elapsedMs, uploadBytes }
    this.#attempt = attempt
    progress(this, 'loadstart', 0, 0)
    if (attempt.uploadBytes !== undefined) progress(this.upload, 'loadstart', 0, attempt.uploadBytes)
    if (this.#attempt !== attempt) return
    this.#armTimeout()
    if (typeof data === 'string' || data instanceof URLSearchParams) correctCharset(this.#headers)
    const headers = [...this.#headers].filter(([name]) => !isForbiddenHeader(name))
    const credentials = this.#withCredentials ? 'include' : 'same-origin'
    void whenRead(body, (read) => {
      if (this.#attempt !== attempt) return
      attempt.uploadBytes = read.bytes?.length
      attempt.cancel = this.#network.send(withBody({ ...REQUEST_DEFAULTS, url, method, headers, credentials }, read), {
        onHead: (head) => this.#receiveHead(attempt, head),
        onData: (part) => this.#receiveData(attempt, part),
        onEnd: () => this.#complete(attempt),
        onError: () => this.#fail('error'),
      })
    })
  }

  abort(): void {
    if (this.#attempt !== undefined) this.#fail('abort')
    if (this.#state !== States.DONE) return
    this.#state = States.UNSENT
    this.#forgetResponse()
  }

  get #isText(): boolean {
    return this.#responseType === '' || this.#responseType === 'text'
  }

  get #contentType(): string {
    return this.#mimeType ?? (this.getResponseHeader('content-type') || 'text/xml')
  }

  #parse(bytes: Buffer): unknown {
    if (this.#responseType === 'arraybuffer') return new Uint8Array(bytes).buffer
    if (this.#responseType === 'blob')
      return new Blob([new Uint8Array(bytes)], { type: this.#contentType.split(';')[0]! })
    if (this.#responseType === 'document') throw fatal('ERR_PETREL_NOT_SIMULATED', NO_DOCUMENT)
    try {
      return adopt(JSON.parse(new TextDecoder().decode(bytes)))
    } catch {
      return null
    }
  }

  #receiveHead(attempt: Attempt, head: FinalHead): void {
    const { uploadBytes } = attempt
    attempt.uploadBytes = undefined
    if (uploadBytes !== undefined)
      for (const type of ['progress', 'load', 'loadend']) progress(this.upload, type, uploadBytes, uploadBytes)
    if (this.#attempt !== attempt) return
    this.#head = head
    this.#reach(States.HEADERS_RECEIVED)
  }

  #receiveData(attempt: Attempt, part: Buffer): void {
    if (this.#attempt !== attempt || part.length === 0) return
    this.#parts.push(part)
    this.#reach(States.LOADING)
    if (this.#attempt === attempt) this.#reportDownload('progress')
  }

  #complete(attempt: Attempt): void {
    if (this.#attempt !== attempt) return
    attempt.cancelTimeout?.()
    this.#attempt = undefined
    this.#reach(States.DONE)
    if (this.#state === States.DONE) this.#reportDownload('load', 'loadend')
  }

  #fail(type: 'abort' | 'error' | 'timeout'): void {
    // Chromium tells the upload too, even if the request has no body.
    const isUploading = this.#head === undefined
    this.#stop()
    this.#forgetResponse()
    this.#reach(States.DONE)
    for (const target of isUploading ? [this.upload, this] : [this])
      for (const name of [type, 'loadend']) progress(target, name, 0, 0)
  }

  #reportDownload(...types: readonly string[]): void {
    const loaded = this.#parts.reduce((sum, { length }) => sum + length, 0)
    const total = Number(this.getResponseHeader('content-length') ?? 0)
    for (const type of types) progress(this, type, loaded, total)
  }

  #armTimeout(): void {
    const attempt = this.#attempt
    if (attempt === undefined) return
    const { program, elapsedMs } = this.#network.host
    const leftMs = Math.max(0, attempt.startMs + this.#timeoutMs - elapsedMs)
    attempt.cancelTimeout?.()
    // This is a timeout of the application, which outages must outlast, and not one of the browser.
    const timer = this.#timeoutMs > 0 ? setTimeout(() => this.#fail('timeout'), leftMs) : undefined
    attempt.cancelTimeout = () => (program.hasEnded ? undefined : clearTimeout(timer))
  }

  #stop(): void {
    this.#attempt?.cancel?.()
    this.#attempt?.cancelTimeout?.()
    this.#attempt = undefined
  }

  #forgetResponse(): void {
    this.#head = undefined
    this.#parts = []
    this.#parsed = undefined
  }

  #mustBeOpened(): void {
    if (this.#state !== States.OPENED || this.#attempt !== undefined)
      throw this.#invalidState("The object's state must be OPENED.")
  }

  #invalidState(message: string): Error {
    return this.#exception(message, 'InvalidStateError')
  }

  #exception(message: string, name: string): Error {
    return this.#network.setup.createException(message, name)
  }

  #reach(state: number): void {
    this.#state = state
    this.dispatchEvent(new Event('readystatechange'))
  }
}

function progress(target: EventTarget, type: string, loaded: number, total: number): void {
  target.dispatchEvent(new ProgressEvent(type, { loaded, total, lengthComputable: total > 0 }))
}

/** A text is always sent as UTF-8, so the browser corrects the charset that the page has named. */
function correctCharset(headers: Headers): void {
  const type = headers.get('content-type')
  if (type !== null) headers.set('content-type', type.replace(/(?<=;\s*charset="?)[\w-]+/i, 'UTF-8'))
}

function charsetOf(contentType: string | null | undefined): string | undefined {
  return /;\s*charset="?([\w-]+)/i.exec(contentType ?? '')?.[1]
}
