import type { Drawing } from './drawing.ts'
import type { PageElement, RingDocument, RingWindow, ShownCopy, ShownEvent, ShownItem, ShownMember } from './dom.ts'

/* This class runs in the browser. Its source is embedded in the page, so it cannot use imported values. */

interface Ring {
  readonly members: readonly ShownMember[]
  readonly held: readonly number[]
}

interface Items {
  readonly items: readonly ShownItem[]
  readonly next: string | null
}

interface Copies {
  readonly position: string
  readonly copies: readonly ShownCopy[]
}

/** The body of a response, or what the node did instead of sending it, worded to follow "This node". */
type Reply<Body> = { readonly body: Body } | { readonly failure: string }

/** Polls a node and shows its view of the ring, its items and the membership history. */
export class RingPage {
  readonly page: RingDocument
  readonly window: RingWindow
  readonly drawing: Drawing
  /** The cursors of the item pages visited so far. The last one is the current page. */
  readonly after: string[] = ['']
  next: string | null = null
  /** False if the browser came through a proxy or a published port, and so may not reach the nodes' own URLs. */
  isDirect = false
  heardAt = ''
  /** The ring position of the searched key, or ''. */
  sought = ''
  /** Numbers the searches, so that a search ends when another begins or its panel is closed. */
  searches = 0
  readonly lookUpEveryMs = 2000
  /** The members and their colours at the last successful poll. */
  members: readonly ShownMember[] = []
  colours: readonly string[] = []
  /** The JSON last rendered in each element. Unchanged data is not redrawn, which preserves the user's selection. */
  readonly shown = new Map<string, string>()

  constructor(page: RingDocument, window: RingWindow, drawing: Drawing) {
    this.page = page
    this.window = window
    this.drawing = drawing
    this.element('next').addEventListener('click', () => this.turn(() => this.after.push(this.next!)))
    this.element('first').addEventListener('click', () => this.turn(() => this.after.splice(1)))
    this.element('search').addEventListener('submit', (event) => {
      event.preventDefault()
      void this.find(this.element('key').value)
    })
    this.element('close').addEventListener('click', () => this.turn(() => this.forget()))
    void this.live()
  }

  element(id: string): PageElement {
    return this.page.getElementById(id)!
  }

  make(tag: string, text: string, ...children: readonly PageElement[]): PageElement {
    const element = this.page.createElement(tag)
    // Never use innerHTML: keys, values and names are untrusted.
    element.textContent = text
    element.append(...children)
    return element
  }

  row(...cells: readonly (string | PageElement)[]): PageElement {
    return this.make(
      'tr',
      '',
      ...cells.map((cell) => (typeof cell === 'string' ? this.make('td', cell) : this.make('td', '', cell))),
    )
  }

  turn(go: () => void): void {
    go()
    void this.look()
  }

  // Polling

  async live(): Promise<void> {
    if (!this.page.hidden) await this.look()
    this.window.setTimeout(() => void this.live(), 1000)
  }

  async look(): Promise<void> {
    const from = this.after.at(-1)!
    const [ring, items, events] = await Promise.all([
      this.ask<Ring>('ring'),
      this.ask<Items>(`items?limit=100&cut=120${from === '' ? '' : `&after=${from}`}`),
      this.ask<readonly ShownEvent[]>('events'),
    ])
    if ('failure' in ring) this.showStale(ring.failure)
    else if ('failure' in items) this.showStale(items.failure)
    else if ('failure' in events) this.showStale(events.failure)
    else this.show(ring.body, items.body, events.body)
  }

  /** Sends a request, and tells a node that refuses it from one that cannot be reached. */
  async ask<Body>(path: string, posted: object = {}): Promise<Reply<Body>> {
    try {
      const response = await this.window.fetch(`/${path}`, { signal: AbortSignal.timeout(10_000), ...posted })
      const body = await response.json()
      if (response.status === 200) return { body: body as Body }
      const { error = `status ${response.status}` } = body as { readonly error?: string }
      return { failure: `${response.status >= 500 ? 'answers, but cannot serve' : 'refuses'} the request: ${error}` }
    } catch {
      return { failure: 'does not answer' }
    }
  }

  // Finding a key

  /** Shows a key's ring position and each node's copy of it, and keeps them up to date until the search ends. */
  async find(key: string): Promise<void> {
    this.forget()
    const search = this.searches
    const called = key === '' ? this.make('span', 'The empty key') : this.make('code', key)
    this.element('found').hidden = false
    this.element('copies-box').hidden = true
    this.element('place').replaceChildren(called)
    this.tellLookup('', 'Asking the nodes…')
    let foundAt = ''
    while (search === this.searches) {
      const reply = await this.ask<Copies>('copies', { method: 'POST', body: JSON.stringify({ key }) })
      if (search !== this.searches) return
      if ('body' in reply) {
        foundAt = new Date().toLocaleTimeString()
        this.showCopies(called, reply.body)
        this.tellLookup('', `As of ${foundAt}.`)
      } else {
        const since = foundAt === '' ? '' : ` The copies above are from ${foundAt}.`
        this.tellLookup('silent', `This node ${reply.failure}.${since}`)
      }
      await this.nextLookup()
    }
  }

  /** A hidden tab makes no requests. */
  async nextLookup(): Promise<void> {
    do await new Promise<void>((resolve) => void this.window.setTimeout(resolve, this.lookUpEveryMs))
    while (this.page.hidden)
  }

  showCopies(called: PageElement, { position, copies }: Copies): void {
    this.element('copies-box').hidden = false
    this.draw('copies', copies, () => copies.map((copy, place) => this.copyRow(copy, place === 0)))
    if (this.sought === position) return
    this.sought = position
    this.element('place').replaceChildren(called, this.make('span', ' is at position '), this.make('code', position))
    void this.look()
  }

  tellLookup(how: '' | 'silent', sentence: string): void {
    this.element('looked').textContent = sentence
    this.element('looked').className = how
    this.element('found').className = how === 'silent' ? 'stale' : ''
  }

  forget(): void {
    this.searches++
    this.sought = ''
    this.element('found').hidden = true
  }

  /** The owner of a key is the first of its replicas. */
  copyRow({ name, uri, isReplica, values }: ShownCopy, isFirst: boolean): PageElement {
    const has = values === null ? 'no answer' : values.length === 0 ? 'nothing' : ''
    const shown = (values ?? []).map((value) => this.make('div', value))
    const role = isFirst ? 'owner' : isReplica ? 'replica' : 'fallback'
    const row = this.row(name, this.link(uri), role, this.make('div', has, ...shown))
    if (values === null) row.className = 'silent'
    return row
  }

  // Rendering

  /** Keeps the last data, but no longer claims to know which nodes are up. */
  showStale(failure: string): void {
    const since = this.heardAt === '' ? '' : ` The data below is from ${this.heardAt}.`
    this.tell('silent', `This node ${failure}.${since}`)
    this.element('main').className = 'stale'
    this.drawMembers(false)
  }

  show({ members, held }: Ring, items: Items, events: readonly ShownEvent[]): void {
    this.heardAt = new Date().toLocaleTimeString()
    this.element('main').className = ''
    this.members = members
    this.colours = this.drawing.coloursOf(members, events)
    const self = members.find(({ isSelf }) => isSelf)
    const silent = members.filter(({ isSuspected }) => isSuspected).length
    const silence = silent === 0 ? '' : ` ${silent} of them ${silent === 1 ? 'is' : 'are'} not responding.`
    if (self === undefined) this.tell('silent', `This node is not a member of a ring.${silence}`)
    else this.tell(silent === 0 ? 'well' : 'silent', `${self.name} at ${self.uri}. Nodes: ${members.length}.${silence}`)
    if (self !== undefined) this.page.title = `${self.name} · ring`
    const drawn = [members, this.colours, held, this.sought] as const
    this.draw('ring', drawn, () => this.drawing.drawRing(this.page, ...drawn))
    const count = held.reduce((sum, one) => sum + one, 0)
    this.element('count').textContent =
      `Stored on this node: ${count.toLocaleString()} ${count === 1 ? 'item' : 'items'}`
    this.drawMembers(true)
    this.draw('items', items, () => items.items.map((item) => this.itemRow(item)))
    this.draw('events', events, () => [...events].reverse().map((event) => this.eventRow(event)))
    this.element('changes').textContent = `Membership changes: ${events.length.toLocaleString()}, newest first`
    this.next = items.next
    this.element('next').hidden = items.next === null
    this.element('first').hidden = this.after.length === 1
    this.element('none').hidden = items.items.length > 0
  }

  draw(id: string, data: unknown, children: () => readonly PageElement[]): void {
    const text = JSON.stringify(data)
    if (this.shown.get(id) === text) return
    this.shown.set(id, text)
    this.element(id).replaceChildren(...children())
  }

  drawMembers(isCurrent: boolean): void {
    this.draw('members', [this.members, this.colours, isCurrent], () => this.memberRows(this.members, isCurrent))
  }

  memberRows(members: readonly ShownMember[], isCurrent: boolean): readonly PageElement[] {
    const shares = this.drawing.sharesOf(members)
    const spell = (url: string): string => url.replace('//localhost', '//127.0.0.1').replace(/:80$/, '')
    this.isDirect = members.some(({ uri }) => spell(uri) === spell(this.window.location.origin))
    return members.map(({ name, uri, tokens, isSelf, isSuspected }, place) => {
      const dot = this.page.createElementNS('http://www.w3.org/2000/svg', 'svg')
      dot.setAttribute('viewBox', '0 0 10 10')
      const circle = this.page.createElementNS('http://www.w3.org/2000/svg', 'circle')
      for (const [attribute, value] of [
        ['cx', '5'],
        ['cy', '5'],
        ['r', '5'],
        ['fill', this.colours[place]!],
      ] as const)
        circle.setAttribute(attribute, value)
      dot.append(circle)
      const share = `${(100 * shares[place]!).toFixed(1)}\u00a0%`
      const how = isSelf ? 'this node' : isSuspected ? 'not responding' : 'up'
      const row = this.row(dot, name, isCurrent ? how : 'unknown', this.link(uri), share, String(tokens.length))
      if (isCurrent && isSuspected) row.className = 'silent'
      return row
    })
  }

  /** Links to another node's page. Anything but an http:// URL is shown as plain text. */
  link(uri: string): PageElement {
    if (!this.isDirect || !uri.startsWith('http://')) return this.make('span', uri)
    const link = this.make('a', uri)
    link.setAttribute('href', `${uri}/ui`)
    return link
  }

  itemRow({ key, values, position, isStray }: ShownItem): PageElement {
    const shown = values.map((value) => this.make('div', value))
    const cells = [this.make('code', key), this.make('div', '', ...shown), this.make('code', position)]
    return this.row(...cells, isStray ? 'to be handed over' : '')
  }

  eventRow({ timestamp, type, name, uri, tokens }: ShownEvent): PageElement {
    return this.row(new Date(timestamp).toLocaleString(), type, name, this.make('span', uri), String(tokens.length))
  }

  tell(how: string, sentence: string): void {
    const state = this.element('state')
    if (state.textContent !== sentence) state.textContent = sentence
    state.className = how
  }
}
