import type { Page, PageElement, PageWindow, Pen, Surface } from '../../timeline/dom.ts'
import { eventCard } from './event-card.ts'
import { EventList } from './event-list.ts'
import { Filters } from './filters.ts'
import { NodeTable } from './node-table.ts'
import type { RunModel } from './run-model.ts'
import { before } from './halving.ts'
import { EventRows, StoryRows } from './rows.ts'
import type { Rows } from './rows.ts'
import type { RunView } from './run-view.ts'
import { Search } from './search.ts'
import { Strip } from './strip.ts'
import { tellWhy } from './why.ts'
import { ActivityView } from './activity-view.ts'

/*
 * The code in this folder runs in the browser: the source of its functions and classes is embedded in the page. It may
 * refer only to other embedded code, including that from `reports/timeline`.
 */

/** The HTML report of a run. All panels show the event at the cursor. */
export class RunPage implements RunView {
  readonly page: Page
  readonly window: PageWindow
  readonly model: RunModel
  readonly list: EventList
  readonly strip: Strip
  readonly table: NodeTable
  readonly filters: Filters
  readonly activity: ActivityView | undefined
  showsActivity = false
  rows: Rows
  /** The selected event and its row. */
  cursor: number
  row = 0
  /** True if only what led to the failure is listed. */
  isStory: boolean
  showsCone = false
  search: Search
  /** Whether the user has gone to a match of the current search. */
  hasJumped = false
  isWaiting = false
  readonly colours = new Map<string, string>()
  readonly colour: (name: string) => string

  constructor(page: Page, window: PageWindow, model: RunModel) {
    this.page = page
    this.window = window
    this.model = model
    this.isStory = model.data.story.length > 0
    this.cursor = model.data.end
    this.colour = (name) => this.colourOf(name)
    this.search = new Search(model, '')
    this.filters = new Filters(this)
    this.rows = new StoryRows(model, () => true, this.cursor)
    tellWhy(this)
    this.list = new EventList(this)
    this.strip = new Strip(this)
    this.table = new NodeTable(this)
    this.activity = model.data.activity && new ActivityView(this, model.data.activity.rows)
    this.readAddress()
    this.controls()
    this.listRows()
    this.showActivity(this.activity !== undefined && !window.location.hash.includes('ev='))
    // Selecting a step scrolls a narrow page past the cause.
    window.scrollTo(0, 0)
  }

  /** Switches between what programs did and the simulator's events. */
  showActivity(isShown: boolean): void {
    this.showsActivity = isShown
    this.element('body').className = isShown ? 'activity' : ''
    this.element('show-activity').setAttribute('aria-pressed', String(isShown))
    this.element('show-events').setAttribute('aria-pressed', String(!isShown))
    if (!isShown) return this.seek(this.cursor)
    this.window.history.replaceState(null, '', '#')
    this.activity!.draw()
  }

  /** Nodes that have a column, in their order. */
  get columns(): readonly number[] {
    return this.filters.columns
  }

  isHidden(node: number): boolean {
    return this.filters.hidden.has(node)
  }

  element(id: string): PageElement {
    return this.page.getElementById(id)!
  }

  make(tag: string, text: string, className = ''): PageElement {
    const element = this.page.createElement(tag)
    element.textContent = text
    if (className !== '') element.className = className
    return element
  }

  /** A button that jumps to an event. */
  link(event: number, words: string): PageElement {
    const link = this.make('button', words, 'link')
    link.addEventListener('click', () => this.jumpTo(event))
    return link
  }

  controls(): void {
    const { page, window } = this
    this.element('story').addEventListener('click', () => this.showStory(true))
    this.element('all').addEventListener('click', () => this.showStory(false))
    this.element('views').hidden = this.activity === undefined
    this.element('show-activity').addEventListener('click', () => this.showActivity(true))
    this.element('show-events').addEventListener('click', () => {
      this.cursor = this.activity!.selected?.event ?? this.cursor
      this.showActivity(false)
      this.showStory(false)
    })
    this.element('copy').addEventListener('click', () => this.copy(this.model.data.replay))
    this.element('story').hidden = this.model.data.story.length === 0
    const field = this.element('search')
    field.addEventListener('input', () => {
      this.find(field.value)
      this.writeAddress()
      this.draw()
    })
    window.addEventListener('resize', () => {
      if (!this.showsActivity) this.table.draw()
      this.draw()
    })
    window.addEventListener('hashchange', () => {
      this.readAddress()
      this.listRows()
      this.showActivity(this.showsActivity && !window.location.hash.includes('ev='))
    })
    window.matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => {
      this.colours.clear()
      this.draw()
    })
    page.documentElement.setAttribute('data-ready', 'yes')
  }

  showStory(isStory: boolean): void {
    this.isStory = isStory && this.model.data.story.length > 0
    this.listRows()
    this.seek(this.cursor)
  }

  /** Rebuilds the rows after a filter has changed. */
  listRows(): void {
    const { model, filters, cursor } = this
    const isShown = (event: number): boolean => filters.isShown(event)
    this.rows = this.isStory ? new StoryRows(model, isShown, cursor) : new EventRows(model, isShown, cursor)
    filters.tellHidden()
    this.element('story').setAttribute('aria-pressed', String(this.isStory))
    this.element('all').setAttribute('aria-pressed', String(!this.isStory))
    this.element('story').textContent = `Causal chain (${model.data.story.length})`
    this.element('all').textContent = `All events (${model.length.toLocaleString('en')})`
    this.row = this.rows.indexOf(this.cursor)
  }

  hideNode(node: number, isHidden: boolean): void {
    this.filters.hideNode(node, isHidden)
    this.refresh()
  }

  refresh(): void {
    this.listRows()
    this.seek(this.cursor)
  }

  find(query: string): void {
    this.search = new Search(this.model, query)
    this.hasJumped = false
    this.element('search').value = query
    const found = this.search.isEmpty ? '' : `${this.search.count().toLocaleString('en')} found`
    this.element('matches').textContent = found
  }

  /** Jumps to the next search match or, without a query, to the next event that led to the failure. */
  goToNext(by: 1 | -1): void {
    const { model, search, cursor } = this
    if (search.isEmpty) {
      const steps = model.data.story.map(({ events }) => events.at(-1)!)
      const next = by === 1 ? steps.find((event) => event > cursor) : before(steps, cursor)
      if (next !== undefined) this.seek(next)
      return
    }
    const first = this.hasJumped ? 0 : search.namedEvent
    this.hasJumped = true
    if (first > 0) return this.seek(first)
    // Wrap around at the end.
    for (let steps = 1; steps <= model.length; steps++) {
      const event = 1 + ((cursor - 1 + by * steps + model.length) % model.length)
      if (!search.finds(event)) continue
      if (this.isStory && !model.data.story.some(({ events }) => events.includes(event))) this.showStory(false)
      this.seek(event)
      return
    }
  }

  goToRow(index: number): void {
    if (this.rows.length === 0) return
    const row = this.rows.at(Math.max(0, Math.min(this.rows.length - 1, index)))
    this.seek(row.events.at(-1)!)
  }

  jumpTo(event: number): void {
    this.seek(event)
    if (!this.showsActivity) this.element('events').scrollIntoView({ block: 'nearest' })
  }

  /** Selects an event and updates all panels. */
  seek(event: number): void {
    if (this.showsActivity && this.activity!.selectEvent(event)) return
    this.cursor = Math.max(1, Math.min(this.model.length, event))
    if (this.showsActivity) return this.showActivity(false)
    this.row = this.rows.indexOf(this.cursor)
    const isListed = this.rows.length > 0 && this.rows.at(this.row).events.includes(this.cursor)
    if (!isListed || this.rows.extra > 0) this.listRows()
    this.list.layOut()
    this.list.bring(this.row)
    this.element('card').replaceChildren(...eventCard(this))
    this.table.draw()
    const { words } = this.rows.length === 0 ? { words: '' } : this.rows.at(this.row)
    this.element('said').textContent = `Event ${this.cursor}: ${words}`
    this.writeAddress()
    this.draw()
  }

  /** Stores the view in the URL so that it can be shared: `#ev=405&hide=n3&all=1&q=lost`. */
  writeAddress(): void {
    const { cursor, isStory, model } = this
    const { query } = this.search
    const parts = [
      ['ev', String(cursor)],
      ...this.filters.address(),
      ...(isStory || model.data.story.length === 0 ? [] : [['all', '1']]),
      ...(query === '' ? [] : [['q', query]]),
    ]
    const hash = `#${parts.map(([name, value]) => `${name}=${encodeURIComponent(value!)}`).join('&')}`
    this.window.history.replaceState(null, '', hash)
  }

  readAddress(): void {
    const fields = new URLSearchParams(this.window.location.hash.slice(1))
    const event = Number(fields.get('ev'))
    if (Number.isInteger(event) && event > 0) this.cursor = Math.min(event, this.model.length)
    if (fields.get('all') === '1') this.isStory = false
    this.filters.read(fields)
    this.find(fields.get('q') ?? '')
  }

  copy(text: string): void {
    const field = this.make('textarea', text)
    this.element('said').textContent = `Copied: ${text}`
    this.element('body').append(field)
    field.value = text
    field.select()
    this.page.execCommand('copy')
    field.remove()
    this.element('notice').textContent = 'Copied'
    this.window.setTimeout(() => (this.element('notice').textContent = ''), 1500)
  }

  save(name: string, text: string): void {
    const link = this.make('a', '')
    link.setAttribute('href', URL.createObjectURL(new Blob([text])))
    link.setAttribute('download', name)
    link.click()
  }

  colourOf(name: string): string {
    let colour = this.colours.get(name)
    if (colour === undefined) {
      colour = this.window.getComputedStyle(this.page.documentElement).getPropertyValue(`--${name}`)
      this.colours.set(name, colour)
    }
    return colour
  }

  /** Sets the resolution of a canvas for the screen's pixel density and returns its context. */
  penOf(surface: Surface, width: number, height: number): Pen {
    const ratio = this.window.devicePixelRatio
    surface.width = Math.round(width * ratio)
    surface.height = Math.round(height * ratio)
    const pen = surface.getContext('2d')
    pen.setTransform(ratio, 0, 0, ratio, 0, 0)
    return pen
  }

  /** Schedules one redraw for the next animation frame. */
  draw(): void {
    if (this.isWaiting || this.showsActivity) return
    this.isWaiting = true
    this.window.requestAnimationFrame(() => {
      this.isWaiting = false
      this.list.draw()
      this.strip.draw()
    })
  }
}
