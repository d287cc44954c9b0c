import { nodeGlobals } from '../../../host/dom-environment.ts'
import { adopt } from '../../../host/realm/adopt.ts'
import type { Head } from './exchange.ts'
import type { HeldAnswer } from './held-answer.ts'

const { Response, Headers } = nodeGlobals

/** The headers of a fetched response are immutable. */
const IMMUTABLE = Object.fromEntries(['append', 'delete', 'set'].map((name) => [name, { value: refuse }]))

function refuse(): never {
  throw new TypeError('immutable')
}

/**
 * The response of the fast path. Node's `Response` is built on web streams and costs more than simulating the whole
 * request. This class reads the body itself and delegates everything else to a lazily created `Response`.
 */
class FetchedResponse {
  readonly #url: string
  readonly #head: Head
  readonly #answer: HeldAnswer | undefined
  #headers: Headers | undefined
  #isUsed = false
  #asNode: Response | undefined

  /** `answer` is undefined if there is no body, or if `asNode` holds it. */
  constructor(url: string, head: Head, answer: HeldAnswer | undefined, asNode?: Response) {
    this.#url = url
    this.#head = head
    this.#answer = answer
    this.#asNode = asNode
  }

  get type(): string {
    return 'basic'
  }

  get url(): string {
    return this.#url
  }

  get redirected(): boolean {
    return false
  }

  get status(): number {
    return this.#head.status
  }

  get ok(): boolean {
    return this.status >= 200 && this.status <= 299
  }

  get statusText(): string {
    return this.#head.words
  }

  get headers(): Headers {
    this.#headers ??= Object.defineProperties(new Headers(pairsOf(this.#head.headers)), IMMUTABLE)
    return this.#headers
  }

  get bodyUsed(): boolean {
    return this.#isUsed || this.#asNode?.bodyUsed === true
  }

  async text(): Promise<string> {
    const bytes = await this.#read()
    return bytes === undefined ? await this.node.text() : bytes.toString().replace(/^\uFEFF/, '')
  }

  async json(): Promise<unknown> {
    const bytes = await this.#read()
    return bytes === undefined ? await this.node.json() : adopt(JSON.parse(bytes.toString().replace(/^\uFEFF/, '')))
  }

  async arrayBuffer(): Promise<ArrayBuffer> {
    const bytes = await this.#read()
    return bytes === undefined ? await this.node.arrayBuffer() : new Uint8Array(bytes).buffer
  }

  clone(): Response {
    return responseOf(this.#url, this.#head, undefined, this.node.clone())
  }

  /** Returns undefined if Node's `Response` must handle the read, because it owns the body or there is none to read. */
  async #read(): Promise<Buffer | undefined> {
    if (this.#isUsed || this.#asNode !== undefined || this.#answer === undefined) return undefined
    this.#isUsed = true
    return await this.#answer.read()
  }

  /** An equivalent native `Response`, created on first use. */
  get node(): Response {
    if (this.#asNode === undefined) {
      const { status, statusText, headers } = this
      const body = this.#isUsed ? '' : (this.#answer?.stream() ?? null)
      this.#asNode = new Response(body, { status, statusText, headers })
      if (this.#isUsed) void this.#asNode.text()
    }
    return this.#asNode
  }
}

type Function = (...items: unknown[]) => unknown

/** Delegates all other members that `Response` has in this version of Node. */
for (const [name, { value, get }] of Object.entries(Object.getOwnPropertyDescriptors(Response.prototype))) {
  if (Object.hasOwn(FetchedResponse.prototype, name)) continue
  const own: PropertyDescriptor =
    get === undefined
      ? {
          value(this: FetchedResponse, ...items: unknown[]): unknown {
            return Reflect.apply(value as Function, this.node, items)
          },
          writable: true,
        }
      : {
          get(this: FetchedResponse): unknown {
            return Reflect.get(this.node, name)
          },
        }
  Object.defineProperty(FetchedResponse.prototype, name, { ...own, configurable: true })
}
// Inherit `constructor` from `Response.prototype`, where it is replaced while a program runs.
Reflect.deleteProperty(FetchedResponse.prototype, 'constructor')
Object.setPrototypeOf(FetchedResponse.prototype, Response.prototype)

export const FETCHED_RESPONSE_PROTOTYPE: object = FetchedResponse.prototype

/** `answer` is undefined if there is no body. */
export function responseOf(url: string, head: Head, answer: HeldAnswer | undefined, asNode?: Response): Response {
  return new FetchedResponse(url, head, answer, asNode) as unknown as Response
}

function pairsOf(headers: readonly string[]): [string, string][] {
  const pairs: [string, string][] = []
  for (let index = 0; index < headers.length; index += 2)
    pairs.push([headers[index]!.toLowerCase(), headers[index + 1]!])
  return pairs
}
