import type { EventSource, PageElement } from './dom.ts'
import type { HitList } from './hit-list.ts'
import type { SearchView } from './search-view.ts'
import type { PageTools, Refusal } from './tools.ts'

interface ShownNode {
  readonly name: string
  readonly url: string
  readonly role: string
  readonly status: 'HEALTHY' | 'DEGRADED' | 'DOWN'
  readonly isCoordinator: boolean
  readonly files: number
  readonly bytes: number
}

/** Shows the nodes' status, and updates the page on cluster events. */
export class NodesView {
  readonly tools: PageTools
  readonly search: SearchView
  readonly hits: HitList
  /** The polling interval for changes without an event, such as file counts and degraded nodes. */
  readonly everyMs = 5000
  /** A node that hangs gives no error for a long time, so the table counts as stale once a poll has taken this long. */
  readonly staleAfterMs = 8000
  readonly mostNews = 5
  nodes: ReadonlyMap<string, ShownNode> = new Map()
  /** The names by URL. A node that has just started lists the others by their URLs until it has learned their names. */
  readonly names = new Map<string, string>()
  /** The URLs of the nodes that have joined, but whose names are not known yet. */
  readonly joining = new Set<string>()
  events: EventSource | undefined = undefined
  timer: number | undefined = undefined
  isLooking = false
  isHeard = true
  /** The local time of the last successful poll. */
  heardAt = ''
  hasEnded = false
  shown = ''

  constructor(tools: PageTools, search: SearchView, hits: HitList) {
    this.tools = tools
    this.search = search
    this.hits = hits
    // Browsers limit connections per host, so a hidden tab closes its event stream.
    tools.page.addEventListener('visibilitychange', () => (tools.page.hidden ? this.rest() : this.watch()))
    if (!tools.page.hidden) this.watch()
  }

  rest(): void {
    this.events?.close()
    this.events = undefined
    this.tools.window.clearTimeout(this.timer)
  }

  /** Stops permanently, because a guest may not list the nodes. */
  end(): void {
    this.hasEnded = true
    this.rest()
  }

  watch(): void {
    this.rest()
    if (this.hasEnded) return
    const events = new this.tools.window.EventSource('/api/events')
    this.events = events
    const look = (): void => void this.look()
    events.addEventListener('open', () => {
      look()
      if (this.search.hasFailed) this.search.ask(0)
    })
    events.addEventListener('error', () => {
      look()
      // In any other state, the browser reconnects by itself.
      if (events.readyState === 2) this.tools.window.setTimeout(() => this.events === events && this.watch(), 2000)
    })
    for (const type of ['node_joined', 'node_left', 'leader_elected', 'replication_required']) {
      events.addEventListener(type, look)
    }
    events.addEventListener('file_indexed', () => this.search.refresh())
    events.addEventListener('file_deleted', ({ data }) => {
      this.hits.forget((JSON.parse(data) as { readonly id: string }).id)
      this.search.refresh()
    })
    look()
  }

  async look(): Promise<void> {
    if (this.isLooking) return
    this.isLooking = true
    this.tools.window.clearTimeout(this.timer)
    const staleTimer = this.tools.window.setTimeout(() => {
      // The reason of an earlier failure says more than this one.
      if (this.isHeard) this.showStale(this.tools.refusal(0, 'no answer yet', 'slow'))
    }, this.staleAfterMs)
    try {
      const nodes = (await this.tools.ask('/api/nodes')) as readonly ShownNode[]
      if (!this.isHeard && this.search.hasFailed) this.search.ask(0)
      this.isHeard = true
      this.show(nodes)
    } catch (error) {
      this.showStale(error as Refusal)
    }
    this.tools.window.clearTimeout(staleTimer)
    this.isLooking = false
    if (this.events === undefined) return
    this.timer = this.tools.window.setTimeout(() => void this.look(), this.isHeard ? this.everyMs : 1000)
  }

  /** Keeps the table, whose links lead to the other nodes, but no longer claims to know their states. */
  showStale(failure: Refusal): void {
    if (this.hasEnded) return
    this.isHeard = false
    const ownUrl = this.ownUrl()
    this.tools.showOutage(failure, ownUrl === undefined ? undefined : this.tools.isolated(this.nameAt(ownUrl)))
    if (this.nodes.size === 0) return
    const hasOtherPage = [...this.nodes.values()].some((node) => node.url !== ownUrl && this.hasReachablePage(node))
    const advice =
      ['slow', 'unreachable'].includes(failure.kind) && hasOtherPage ? ' Choose another node to open its page.' : ''
    this.tools.tell('stale', `The states are unknown, and the numbers are from ${this.heardAt}.${advice}`)
    this.showRows()
  }

  show(nodes: readonly ShownNode[]): void {
    this.heardAt = new Date().toLocaleTimeString('en')
    this.tools.tell('stale', '')
    for (const { url, name } of nodes) if (name !== url) this.names.set(url, name)
    const news = this.nodes.size === 0 ? [] : this.changesOf(nodes)
    this.nodes = new Map(nodes.map((node) => [node.url, node]))
    const away = nodes.filter(({ status }) => status !== 'HEALTHY').length
    const state = `${this.tools.count(nodes.length, 'node')}${away === 0 ? ', all healthy' : `, ${away} not healthy`}`
    this.tools.tell('state', state)
    this.tools.element('state').className = away === 0 ? 'well' : 'failed'
    if (news.length > 0) {
      this.tell(news)
      this.hits.refreshCopies()
    }
    this.showRows()
  }

  nameAt(url: string): string {
    return this.names.get(url) ?? url
  }

  showRows(): void {
    const nodes = [...this.nodes.values()]
    const text = JSON.stringify([nodes, this.isHeard])
    if (text === this.shown) return
    this.shown = text
    this.tools.element('nodes').replaceChildren(...nodes.map((node) => this.rowOf(node)))
  }

  /** Describes the changes since the last poll. */
  changesOf(nodes: readonly ShownNode[]): readonly string[] {
    const urls = new Set(nodes.map(({ url }) => url))
    const gone = [...this.nodes.values()].filter(({ url }) => !urls.has(url))
    const changed = nodes.flatMap(({ url, status, isCoordinator }) => {
      const before = this.nodes.get(url)
      const called = this.tools.isolated(this.nameAt(url))
      if (before === undefined) this.joining.add(url)
      if (this.names.has(url) && this.joining.delete(url)) return [`${called} has joined.`]
      if (before === undefined) return []
      return [
        ...(status === 'DOWN' && before.status !== 'DOWN'
          ? [`${called} is down: its files have one replica fewer.`]
          : []),
        ...(status === 'HEALTHY' && before.status === 'DOWN' ? [`${called} is back.`] : []),
        ...(isCoordinator && !before.isCoordinator ? [`${called} coordinates now.`] : []),
      ]
    })
    return [...gone.map(({ url }) => `${this.tools.isolated(this.nameAt(url))} has left.`), ...changed]
  }

  /** Adds messages to the top of the news list. */
  tell(news: readonly string[]): void {
    const list = this.tools.element('news') as PageElement & { readonly children: ArrayLike<PageElement> }
    const time = new Date().toLocaleTimeString('en', { timeStyle: 'short' })
    for (const sentence of news) {
      list.prepend(this.tools.make('li', '', this.tools.make('span', 'muted', `${time} `), sentence))
    }
    for (const old of Array.from(list.children).slice(this.mostNews)) old.remove()
  }

  rowOf(node: ShownNode): PageElement {
    const { tools } = this
    const { name, url, status, isCoordinator, files, bytes } = node
    const called = tools.make('th', '', this.linkTo(node))
    called.setAttribute('scope', 'row')
    if (isCoordinator && this.isHeard) called.append(tools.make('span', 'badge', 'coordinator'))
    const state = this.isHeard
      ? tools.make('td', status === 'HEALTHY' ? 'well' : 'failed', status.toLowerCase())
      : tools.make('td', 'muted', 'unknown')
    // A node's numbers arrive together with its name, and are listed as 0 until then.
    const numbers = name === url ? ['?', '?'] : [files.toLocaleString('en'), tools.size(bytes)]
    const held = numbers.map((text) => tools.make('td', 'number', text))
    return tools.make('tr', '', called, state, ...held)
  }

  /** The URL of the node that serves this page. Undefined behind a gateway, a proxy or a published port. */
  ownUrl(): string | undefined {
    const spell = (url: string): string => url.replace('//localhost', '//127.0.0.1').replace(/:443$/, '')
    return this.nodes.keys().find((url) => spell(url) === spell(this.tools.window.location.origin))
  }

  /** Workers serve no page. A browser that did not come directly to this node may not reach the nodes' own URLs. */
  hasReachablePage({ url, role }: ShownNode): boolean {
    return this.ownUrl() !== undefined && role !== 'WORKER' && /^https?:\/\//.test(url)
  }

  /** Links to another node's page, which is useful if this node fails. */
  linkTo(node: ShownNode): PageElement {
    const words = this.tools.name(this.nameAt(node.url))
    if (!this.hasReachablePage(node)) return words
    const link = this.tools.make('a', '', words)
    link.setAttribute('href', node.url)
    return link
  }
}
