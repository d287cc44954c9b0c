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
    try {
      const from = this.after.at(-1)!
      const [ring, items, events] = await Promise.all([
        this.ask('ring'),
        this.ask(`items?limit=100&cut=120${from === '' ? '' : `&after=${from}`}`),
        this.ask('events'),
      ])
      this.heardAt = new Date().toLocaleTimeString()
      this.show(ring as Ring, items as Items, events as ShownEvent[])
    } catch {
      const since = this.heardAt === '' ? '' : ` The data below is from ${this.heardAt}.`
      this.tell('silent', `This node does not answer.${since}`)
    }
  }

  async ask(path: string, posted: object = {}): Promise<unknown> {
    const response = await this.window.fetch(`/${path}`, { signal: AbortSignal.timeout(10_000), ...posted })
    if (response.status !== 200) throw new Error(`status ${response.status}`)
    return response.json()
  }

  /** Shows a key's ring position and each node's copy of it. Polling does not refresh the result. */
  async find(key: string): Promise<void> {
    this.element('found').hidden = false
    try {
      const answer = await this.ask('copies', { method: 'POST', body: JSON.stringify({ key }) })
      const { position, copies } = answer as { readonly position: string; readonly copies: readonly ShownCopy[] }
      this.sought = position
      this.element('place').replaceChildren(
        this.make('code', key),
        this.make('span', ' is at position '),
        this.make('code', position),
      )
      this.element('copies').replaceChildren(...copies.map((copy) => this.copyRow(copy)))
    } catch {
      this.sought = ''
      this.element('place').textContent = 'The lookup failed on this node. Try again.'
      this.element('copies').replaceChildren()
    }
    await this.look()
  }

  forget(): void {
    this.sought = ''
    this.element('found').hidden = true
  }

  copyRow({ name, uri, isReplica, values }: ShownCopy): PageElement {
    const has = values === null ? 'no answer' : values.length === 0 ? 'nothing' : ''
    const shown = (values ?? []).map((value) => this.make('div', value))
    return this.row(name, this.link(uri), isReplica ? 'replica' : 'fallback', this.make('div', has, ...shown))
  }

  // Rendering

  show({ members, held }: Ring, items: Items, events: readonly ShownEvent[]): void {
    const self = members.find(({ isSelf }) => isSelf)
    const silent = members.filter(({ isSuspected }) => isSuspected).length
    const silence = silent === 0 ? '' : ` ${silent} of them ${silent === 1 ? 'is' : 'are'} not responding.`
    if (self === undefined) this.tell('silent', `This node is not a member of a ring.${silence}`)
    else this.tell(silent === 0 ? 'well' : 'silent', `${self.name} at ${self.uri}. Nodes: ${members.length}.${silence}`)
    if (self !== undefined) this.page.title = `${self.name} · ring`
    this.draw('ring', [members, held, this.sought], () => this.drawing.drawRing(this.page, members, held, this.sought))
    const count = held.reduce((sum, one) => sum + one, 0)
    this.element('count').textContent =
      `Stored on this node: ${count.toLocaleString()} ${count === 1 ? 'item' : 'items'}`
    this.draw('members', members, () => this.memberRows(members))
    this.draw('items', items, () => items.items.map((item) => this.itemRow(item)))
    this.draw('events', events, () => [...events].reverse().map((event) => this.eventRow(event)))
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

  memberRows(members: readonly ShownMember[]): readonly PageElement[] {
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
        ['fill', this.drawing.colourOf(place)],
      ] as const)
        circle.setAttribute(attribute, value)
      dot.append(circle)
      const share = `${(100 * shares[place]!).toFixed(1)} %`
      const how = isSelf ? 'this node' : isSuspected ? 'not responding' : 'up'
      return this.row(dot, name, this.link(uri), String(tokens.length), share, how)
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
    return this.row(new Date(timestamp).toLocaleString(), type, name, uri, String(tokens.length))
  }

  tell(how: string, sentence: string): void {
    const state = this.element('state')
    if (state.textContent !== sentence) state.textContent = sentence
    state.className = how
  }
}
