import type { Page, PageElement } from '../../../reports/timeline/dom.ts'

/* This class runs in the browser. Its source is embedded in the page, so it cannot use imported values. */

/** The parts of `window` that the page uses. */
export interface PageWindow {
  fetch(path: string, options: object): Promise<{ readonly status: number; json(): Promise<unknown> }>
  setTimeout(work: () => void, delayMs: number): unknown
}

interface ServerRow {
  readonly server: string
  readonly status: Readonly<Record<string, string | number | null>> | null
}

/** The body of an API response. */
interface ApiDocument {
  readonly outcome?: 'yes' | 'no' | 'failed' | 'unknown'
  readonly error?: string
  readonly value?: string | null
  /** The value that a write has found. */
  readonly previous?: string | null
  readonly servers?: readonly ServerRow[]
}

/** Polls the servers' status and sends the user's commands. */
export class DictionaryPage {
  readonly page: Page
  readonly window: PageWindow
  readonly path: string
  /** The local time of the last successful poll. */
  heardAt = ''
  servers: readonly ServerRow[] = []
  asked = 0

  constructor(page: Page, window: PageWindow, path: string) {
    this.page = page
    this.window = window
    this.path = path
    this.on('get', () => this.ask('get', 'GET', undefined))
    this.on('set', () => this.ask('set', 'PUT', { value: this.input('value') }))
    this.on('add', () => this.ask('add', 'PUT', { value: this.input('value'), expected: null }))
    this.on('cas', () => this.ask('cas', 'PUT', { value: this.input('value'), expected: this.input('expected') }))
    this.on('delete', () => this.ask('delete', 'DELETE', undefined))
    this.onEnter('key', 'get')
    this.onEnter('value', 'set')
    this.onEnter('expected', 'cas')
    void this.look()
  }

  element(id: string): PageElement {
    return this.page.getElementById(id)!
  }

  input(id: string): string {
    return this.element(id).value
  }

  on(id: string, work: () => void): void {
    this.element(id).addEventListener('click', work)
  }

  onEnter(id: string, button: string): void {
    this.element(id).addEventListener('keydown', ({ key }) => {
      if (key === 'Enter') (this.element(button) as PageElement & { click(): void }).click()
    })
  }

  make(tag: string, text: string, className = ''): PageElement {
    const element = this.page.createElement(tag)
    // Never use innerHTML: keys and values are untrusted.
    element.textContent = text
    element.className = className
    return element
  }

  // Server status

  /** Fetches the status and schedules the next poll. */
  async look(): Promise<void> {
    try {
      const response = await this.window.fetch('/api/status', { signal: AbortSignal.timeout(5000) })
      const { servers, error } = (await response.json()) as ApiDocument
      if (servers !== undefined) this.show(servers)
      else this.showStale(`${response.status >= 500 ? 'answers, but cannot serve' : 'refuses'} the request: ${error}`)
    } catch {
      this.showStale('does not answer')
    }
    this.window.setTimeout(() => void this.look(), 1000)
  }

  /** Keeps the last numbers, but no longer claims to know the roles. */
  showStale(failure: string): void {
    const since = this.heardAt === '' ? '' : ` The data below is from ${this.heardAt}.`
    this.tellState('unknown', `This page's own server ${failure}.${since}`)
    this.element('servers').replaceChildren(...this.servers.map((server) => this.rowOf(server, false)))
  }

  show(servers: readonly ServerRow[]): void {
    this.heardAt = new Date().toLocaleTimeString()
    this.servers = servers
    const leaders = servers.filter(({ status }) => status?.['role'] === 'leader')
    const leader = leaders.sort((a, b) => Number(b.status!['term']) - Number(a.status!['term']))[0]
    const heard = servers.filter(({ status }) => status !== null).length
    if (2 * heard <= servers.length)
      this.tellState('failed', `Only ${heard} of ${servers.length} servers respond, which is not a quorum.`)
    else if (leader === undefined) this.tellState('unknown', 'There is currently no leader.')
    else this.tellState('yes', `${leader.server} leads in term ${leader.status!['term']}.`)
    this.element('servers').replaceChildren(...servers.map((server) => this.rowOf(server, true)))
  }

  rowOf({ server, status }: ServerRow, isCurrent: boolean): PageElement {
    const className = status === null ? 'silent' : String(status['role'])
    const role = status === null ? 'does not answer' : String(status['role'])
    const numbers = ['term', 'lastIndex', 'commitIndex', 'lastApplied'].map((name) => String(status?.[name] ?? ''))
    const words = [isCurrent ? role : 'unknown', ...numbers]
    const row = this.make('tr', '', isCurrent ? className : 'waiting')
    row.append(this.make('th', server), ...words.map((word) => this.make('td', word)))
    return row
  }

  tellState(outcome: string, sentence: string): void {
    const state = this.element('state')
    state.textContent = sentence
    state.className = outcome
  }

  // Commands

  async ask(word: string, method: string, body: object | undefined): Promise<void> {
    const key = this.input('key')
    const texts = [
      key,
      ...(word === 'cas' ? [this.input('expected')] : []),
      ...(method === 'PUT' ? [this.input('value')] : []),
    ]
    const command = [word, ...texts.map((text) => this.quoted(text))].join(' ')
    const row = this.make('li', '')
    const answer = this.make('output', 'asked…', 'waiting')
    row.append(this.make('code', command), answer)
    ;(this.element('asked') as PageElement & { prepend(child: PageElement): void }).prepend(row)
    this.element('none').hidden = true
    const { outcome, sentence } = await this.answerTo(method, key, body)
    answer.textContent = sentence
    answer.className = outcome
    this.element('latest').textContent = sentence
  }

  /** Quotes a text that could not otherwise be seen, or told from the next one. */
  quoted(text: string): string {
    return /^[^\s"]+$/.test(text) ? text : JSON.stringify(text)
  }

  async answerTo(
    method: string,
    key: string,
    body: object | undefined,
  ): Promise<{ outcome: string; sentence: string }> {
    // The store allows the empty key, so the page can still read and delete it. In a form, it is a forgotten field.
    if (key === '' && method === 'PUT') return { outcome: 'failed', sentence: 'not sent: enter a key first' }
    const query = encodeURIComponent(key)
    const options = body === undefined ? { method } : { method, body: JSON.stringify(body) }
    try {
      const response = await this.window.fetch(`${this.path}?key=${query}`, options)
      const document = (await response.json()) as ApiDocument
      return this.read(method, response.status, document)
    } catch {
      return this.withoutAnswer(method, 'no answer came')
    }
  }

  read(method: string, status: number, document: ApiDocument): { outcome: string; sentence: string } {
    const { outcome, error = '', value, previous } = document
    if (method === 'DELETE' && previous === null) return { outcome: 'no', sentence: 'there was nothing to delete' }
    if (value === '') return { outcome: 'yes', sentence: '(the value is empty)' }
    if (outcome === 'yes') return { outcome, sentence: method === 'GET' ? String(value) : 'ok' }
    if (outcome !== undefined) return { outcome, sentence: error }
    // The error comes from the HTTP layer, not from the dictionary.
    return status >= 500 ? this.withoutAnswer(method, error) : { outcome: 'failed', sentence: error }
  }

  withoutAnswer(method: string, reason: string): { outcome: string; sentence: string } {
    return method === 'GET'
      ? { outcome: 'failed', sentence: `not read: ${reason}` }
      : { outcome: 'unknown', sentence: `${reason}: the request may have taken effect, or may still do so` }
  }
}
