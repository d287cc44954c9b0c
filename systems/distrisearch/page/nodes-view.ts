import type { EventSource, PageElement } from './dom.ts'
import type { HitList } from './hit-list.ts'
import type { SearchView } from './search-view.ts'
import type { PageTools } from './tools.ts'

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
  readonly mostNews = 5
  nodes: ReadonlyMap<string, ShownNode> = new Map()
  events: EventSource | undefined = undefined
  timer: number | undefined = undefined
  isLooking = false
  isHeard = true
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

  watch(): void {
    this.rest()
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
    try {
      const nodes = (await this.tools.ask('/api/nodes')) as readonly ShownNode[]
      this.isHeard = true
      this.show(nodes)
    } catch {
      this.isHeard = false
      const sentence = 'This node is not responding. Retrying…'
      if (this.tools.tell('state', sentence)) this.tools.announce(sentence)
      this.tools.element('state').className = 'failed'
    }
    this.isLooking = false
    if (this.events === undefined) return
    this.timer = this.tools.window.setTimeout(() => void this.look(), this.isHeard ? this.everyMs : 1000)
  }

  show(nodes: readonly ShownNode[]): void {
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
    const text = JSON.stringify(nodes)
    if (text === this.shown) return
    this.shown = text
    this.tools.element('nodes').replaceChildren(...nodes.map((node) => this.rowOf(node)))
  }

  /** Describes the changes since the last poll. */
  changesOf(nodes: readonly ShownNode[]): readonly string[] {
    const urls = new Set(nodes.map(({ url }) => url))
    const gone = [...this.nodes.values()].filter(({ url }) => !urls.has(url))
    const changed = nodes.flatMap(({ name, url, status, isCoordinator }) => {
      const before = this.nodes.get(url)
      const called = this.tools.isolated(name)
      if (before === undefined) return [`${called} has joined.`]
      return [
        ...(status === 'DOWN' && before.status !== 'DOWN'
          ? [`${called} is down: its files have one replica fewer.`]
          : []),
        ...(status === 'HEALTHY' && before.status === 'DOWN' ? [`${called} is back.`] : []),
        ...(isCoordinator && !before.isCoordinator ? [`${called} coordinates now.`] : []),
      ]
    })
    return [...gone.map(({ name }) => `${this.tools.isolated(name)} has left.`), ...changed]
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

  rowOf({ name, url, role, status, isCoordinator, files, bytes }: ShownNode): PageElement {
    const { tools } = this
    const called = tools.make('th', '', this.linkTo(url, role, name))
    called.setAttribute('scope', 'row')
    if (isCoordinator) called.append(tools.make('span', 'badge', 'coordinator'))
    const state = tools.make('td', status === 'HEALTHY' ? 'well' : 'failed', status.toLowerCase())
    const held = [files.toLocaleString('en'), tools.size(bytes)].map((text) => tools.make('td', 'number', text))
    return tools.make('tr', '', called, state, ...held)
  }

  /**
   * Links to another node's page, which is useful if this node fails. Workers serve no page. A browser that came through
   * a gateway, a proxy or a published port may not reach the nodes' own URLs.
   */
  linkTo(url: string, role: string, name: string): PageElement {
    const words = this.tools.name(name)
    const spell = (own: string): string => own.replace('//localhost', '//127.0.0.1').replace(/:443$/, '')
    const isDirect = [...this.nodes.keys()].some((own) => spell(own) === spell(this.tools.window.location.origin))
    if (!isDirect || role === 'WORKER' || !/^https?:\/\//.test(url)) return words
    const link = this.tools.make('a', '', words)
    link.setAttribute('href', url)
    return link
  }
}
