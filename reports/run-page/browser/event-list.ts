import type { PageElement, PageEvent, Surface } from '../../timeline/dom.ts'
import { paintDiagram } from './diagram.ts'
import type { RunView } from './run-view.ts'

/** The event list with its space-time diagram. Only visible rows are rendered. */
export class EventList {
  readonly page: RunView
  readonly box: PageElement
  readonly surface: Surface
  readonly rowHeight = 18
  readonly timeWidth = 52
  readonly minWordsWidth = 170
  /** The line under the pointer; −1 for none. */
  hovered = -1
  /** The x coordinate of each node in the diagram. */
  places: ReadonlyMap<number, number> = new Map()
  columnWidth = 0

  constructor(page: RunView) {
    this.page = page
    this.box = page.element('events')
    this.surface = page.element('diagram') as Surface
    this.box.addEventListener('scroll', () => page.draw())
    this.box.addEventListener('click', (event) => {
      const index = this.indexUnder(event)
      if (index >= 0) page.goToRow(index)
    })
    this.box.addEventListener('pointermove', (event) => this.hover(this.indexUnder(event)))
    this.box.addEventListener('pointerleave', () => this.hover(-1))
  }

  get width(): number {
    return this.places.size * this.columnWidth
  }

  /** The height of all rows. Browsers limit elements to a few million pixels, so scrolling is scaled for long lists. */
  get contentHeight(): number {
    return this.page.rows.length * this.rowHeight
  }

  get tallHeight(): number {
    return Math.min(this.contentHeight, 8_000_000)
  }

  /** The scroll offset in content pixels. */
  get top(): number {
    const room = this.tallHeight - this.box.clientHeight
    const hidden = this.contentHeight - this.box.clientHeight
    return room <= 0 ? 0 : Math.min(1, this.box.scrollTop / room) * hidden
  }

  indexUnder({ clientY }: PageEvent): number {
    const { top } = this.box.getBoundingClientRect()
    const index = Math.floor((clientY - top + this.top) / this.rowHeight)
    return index < this.page.rows.length ? index : -1
  }

  hover(index: number): void {
    if (index === this.hovered) return
    this.hovered = index
    this.page.draw()
  }

  /** Scrolls a row into view. */
  bring(index: number): void {
    const height = this.box.clientHeight
    const place = index * this.rowHeight
    const { top } = this
    if (place >= top && place + this.rowHeight <= top + height) return
    const wanted = place < top ? place - this.rowHeight * 2 : place + this.rowHeight * 3 - height
    const hidden = Math.max(1, this.contentHeight - height)
    this.box.scrollTop = (Math.max(0, wanted) / hidden) * (this.tallHeight - height)
  }

  /** Divides the available width among the visible nodes. */
  layOut(): void {
    const { page } = this
    const nodes = page.columns
    const room = Math.max(120, page.element('chart').clientWidth * 0.46 - this.timeWidth)
    this.columnWidth = Math.max(26, Math.min(68, room / Math.max(1, nodes.length)))
    this.places = new Map(nodes.map((node, index) => [node, (index + 0.5) * this.columnWidth]))
    page.element('chart').setAttribute('style', `--width: ${this.timeWidth + this.width + this.minWordsWidth}px`)
    page.element('tall').style['height'] = `${this.tallHeight}px`
  }

  draw(): void {
    this.layOut()
    const { page, box, rowHeight, top } = this
    const { rows, model } = page
    const first = Math.max(0, Math.floor(top / rowHeight))
    const last = Math.min(rows.length - 1, Math.floor((top + box.clientHeight) / rowHeight))
    const offset = top - first * rowHeight
    const cone = this.hovered >= 0 ? this.hovered : page.showsCone ? page.row : -1
    const hasCone = cone >= 0 && cone < rows.length
    if (hasCone) model.markCone(rows.at(cone).events.at(-1)!, rows.at(first).events[0]!, rows.at(last).events.at(-1)!)
    const lines: PageElement[] = []
    for (let index = first; index <= last; index++)
      lines.push(this.line(index, (index - first) * rowHeight - offset, hasCone))
    page.element('lines').replaceChildren(...lines)
    box.setAttribute('aria-activedescendant', `line-${page.row}`)
    this.drawHeads()
    this.drawDiagram(first, last, offset)
  }

  line(index: number, top: number, hasCone: boolean): PageElement {
    const { page, timeWidth, width } = this
    const { rows, model } = page
    const { events, words, violated, exception } = rows.at(index)
    const line = page.make('div', '', 'line')
    line.id = `line-${index}`
    line.setAttribute('role', 'option')
    line.setAttribute('aria-selected', String(index === page.row))
    line.setAttribute('aria-setsize', String(rows.length))
    line.setAttribute('aria-posinset', String(index + 1))
    const isFar = hasCone && !events.some((event) => model.cone[event] !== 0)
    const isMatch = !page.search.isEmpty && events.some((event) => page.search.finds(event))
    line.className = `line${isFar ? ' far' : ''}${violated ? ' violated' : ''}${isMatch ? ' match' : ''}`
    line.style['top'] = `${top}px`
    const time = page.make('span', (model.atMs(events[0]!) / 1000).toFixed(3), 'time')
    time.style['width'] = `${timeWidth}px`
    const said = page.make('span', words, 'words')
    said.style['marginLeft'] = `${width}px`
    said.title = words
    const isCause = events.some((event) => model.data.causeEvents.includes(event))
    const marks = [isCause && '⇐ cause', violated && '⇐ violation', exception && `(${exception})`].filter(Boolean)
    line.append(time, said)
    if (marks.length > 0) line.append(page.make('b', marks.join(' '), isCause || violated ? 'flag' : 'flag exception'))
    return line
  }

  /** Draws the column headings with each node's role at the selected event. */
  drawHeads(): void {
    const { page, timeWidth, columnWidth } = this
    const heads = [...this.places].map(([node, place]) => {
      const name = page.model.node(node)
      const role = page.model.roleAt(node, page.cursor)
      const head = page.make('button', name, 'head')
      head.title = `${name}${role === undefined || role[3] === '' ? '' : `: ${role[3]}`}. Click to hide it.`
      head.style['left'] = `${timeWidth + place - columnWidth / 2}px`
      head.style['width'] = `${columnWidth}px`
      head.append(page.make('small', (role?.[3] ?? '').replace(/, [a-z]+ /, ' ')))
      head.addEventListener('click', () => page.hideNode(node, true))
      return head
    })
    page.element('heads').replaceChildren(...heads)
  }

  drawDiagram(first: number, last: number, offset: number): void {
    const { page, surface, rowHeight, width, places, columnWidth, box } = this
    const height = box.clientHeight
    const pen = page.penOf(surface, width, height)
    surface.style['width'] = `${width}px`
    surface.style['height'] = `${height}px`
    surface.style['left'] = `${this.timeWidth}px`
    const { rows, model, row: selected, colour } = page
    if (rows.length === 0) return
    const scene = { model, rows, first, last, offset, rowHeight, width, height, places, columnWidth, selected, colour }
    paintDiagram(pen, scene)
  }
}
