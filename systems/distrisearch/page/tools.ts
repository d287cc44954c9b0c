import type { PageDocument, PageElement, PageWindow } from './dom.ts'

/*
 * The classes in this folder run in the browser. Their source is embedded in the page, so they cannot use imported
 * values.
 */

/**
 * Why a request failed. `unavailable` means that the node answered, but that it or its cluster could not do the work.
 * `refused` means that the request itself was at fault, and `slow` that its answer is still awaited.
 */
export type FailureKind = 'login ended' | 'refused' | 'slow' | 'unavailable' | 'unreachable'

/** A failed request, with the node's error message. The status is 0 if there was no response. */
export interface Refusal extends Error {
  readonly status: number
  readonly kind: FailureKind
  /** Whether a write may have been carried out despite the failure. */
  readonly mayHaveEffect: boolean
}

interface RequestOptions {
  readonly method?: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: string
}

/** Helpers for building elements, formatting text and calling the node's API. */
export class PageTools {
  readonly page: PageDocument
  readonly window: PageWindow
  /** Called whenever a node does not accept the login of a request. */
  onLoginRejected: () => void = () => undefined

  constructor(page: PageDocument, window: PageWindow) {
    this.page = page
    this.window = window
  }

  element(id: string): PageElement {
    return this.page.getElementById(id)!
  }

  /** Strings become text nodes, never markup, because names and snippets are untrusted. */
  make(tag: string, className: string, ...children: readonly (PageElement | string)[]): PageElement {
    const element = this.page.createElement(tag)
    if (className !== '') element.className = className
    element.append(...children)
    return element
  }

  button(className: string, words: string, work: () => void): PageElement {
    const button = this.make('button', className, words)
    button.setAttribute('type', 'button')
    button.addEventListener('click', work)
    return button
  }

  /** Isolates a user-supplied name, so that right-to-left text cannot reorder its surroundings. */
  name(text: string): PageElement {
    return this.make('bdi', '', text)
  }

  /** Like `name`, for plain-text contexts such as titles and labels. */
  isolated(text: string): string {
    return `\u2068${text}\u2069`
  }

  count(number: number, one: string): string {
    return `${number.toLocaleString('en')} ${one}${number === 1 ? '' : 's'}`
  }

  size(bytes: number): string {
    const units = ['kB', 'MB', 'GB', 'TB', 'PB']
    if (bytes < 1000) return this.count(bytes, 'byte')
    let [value, unit] = [bytes / 1000, 0]
    while (value >= 999.5 && unit < units.length - 1) [value, unit] = [value / 1000, unit + 1]
    return `${value < 9.95 ? value.toFixed(1).replace('.0', '') : Math.round(value)} ${units[unit]}`
  }

  time(text: string): PageElement {
    const time = new Date(text)
    const element = this.make('time', '', time.toLocaleDateString('en', { dateStyle: 'medium' }))
    element.setAttribute('datetime', text)
    element.title = time.toLocaleString('en')
    return element
  }

  /** Announces a message to screen readers. */
  announce(sentence: string): void {
    const announced = this.element('announced')
    // A repeated message must differ to be announced again.
    announced.textContent = announced.textContent === sentence ? `${sentence}\u00a0` : sentence
  }

  /** Shows or hides an element. If that hides the focus, it moves to the search field. */
  show(id: string, isShown: boolean): void {
    const element = this.element(id)
    const hadFocus = element.contains(this.page.activeElement)
    element.hidden = !isShown
    if (hadFocus && !isShown) this.element('words').focus()
  }

  /** Sets an element's text only if it changed, so that screen readers do not repeat it. Returns whether it changed. */
  tell(id: string, sentence: string): boolean {
    const element = this.element(id)
    element.hidden = sentence === ''
    if (element.textContent === sentence) return false
    element.textContent = sentence
    return true
  }

  /** Shows a message at the bottom of the window, where it is seen however far the page is scrolled. */
  notify(className: string, sentence: string): void {
    this.element('notice-text').className = className
    this.tell('notice-text', sentence)
    this.show('notice', sentence !== '')
  }

  // Requests

  /** Returns the parsed response. Throws a {@link Refusal} on failure. */
  async ask(path: string, options: RequestOptions = {}): Promise<unknown> {
    let answer: { readonly status: number; readonly body: unknown; readonly waitSeconds: number }
    try {
      const response = await this.window.fetch(path, { signal: AbortSignal.timeout(40_000), ...options })
      const waitSeconds = Number(response.headers.get('retry-after') ?? '0')
      const body = options.method === 'HEAD' ? {} : await response.json()
      answer = { status: response.status, body, waitSeconds }
    } catch {
      throw this.refusal(0, 'this node is not responding')
    }
    // Wait out a rate limit, except for logins, where it is reported.
    if (answer.status === 429 && !path.startsWith('/api/auth/')) {
      await this.pause(1_000 * answer.waitSeconds)
      return this.ask(path, options)
    }
    return this.taken(path, answer.status, answer.body)
  }

  /** Returns the body of a successful response, and throws a {@link Refusal} for any other. */
  taken(path: string, status: number, body: unknown): unknown {
    if (status >= 200 && status < 300) return body
    const { error = `the node answered with ${status}` } = body as { readonly error?: string }
    // A login attempt gets 401 for a wrong password or link, which says nothing about the current login.
    if (status !== 401 || path === '/api/auth/login') throw this.refusal(status, error)
    this.onLoginRejected()
    throw this.refusal(status, 'your login has ended', 'login ended')
  }

  refusal(status: number, sentence: string, kind: FailureKind = this.kindOf(status)): Refusal {
    const mayHaveEffect = [0, 500, 502, 504].includes(status)
    return Object.assign(new Error(sentence), { status, kind, mayHaveEffect })
  }

  kindOf(status: number): FailureKind {
    // Only a proxy sends 502, when it cannot reach the node.
    if (status === 0 || status === 502) return 'unreachable'
    return status >= 500 ? 'unavailable' : 'refused'
  }

  /** Says in the header why the page cannot be kept up to date. `node` is the name of the page's own node. */
  showOutage({ kind, message }: Refusal, node = 'This node'): void {
    const sentences: Record<FailureKind, string> = {
      'login ended': 'Checking your login…',
      refused: `${node} refuses this page's requests: ${message}. Retrying…`,
      slow: `${node} is slow to answer. Waiting…`,
      unavailable: `${node} responds, but cannot serve requests: ${message}. Retrying…`,
      unreachable: `${node} is not responding. Retrying…`,
    }
    if (this.tell('state', sentences[kind])) this.announce(sentences[kind])
    this.element('state').className = 'failed'
  }

  /**
   * Runs work that reads or replaces the login, one tab at a time. A look at the login during a change of password would
   * otherwise find the old cookie, and delete the new one.
   */
  withLoginLock<Result>(work: () => Promise<Result>): Promise<Result> {
    const { locks } = this.window.navigator
    return locks === undefined ? work() : locks.request('login', work)
  }

  pause(delayMs: number): Promise<void> {
    return new Promise((resolve) => {
      this.window.setTimeout(resolve, delayMs)
    })
  }

  /** Computes a file's resource id. Must match `resourceId` on the server. */
  fileId(node: string, path: string): string {
    const bytes = new TextEncoder().encode(`${node.length}:${node}${path}`)
    const letters = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''))
    return letters.replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')
  }
}
