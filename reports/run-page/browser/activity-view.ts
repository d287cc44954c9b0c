import type { PageElement } from '../../timeline/dom.ts'
import type { PageRow } from '../../activity/activity-data.ts'
import { indent } from './indent.ts'
import type { RunView } from './run-view.ts'

/** What Node.js programs did, as a sequence diagram with a lane for each service and database connection. */
export class ActivityView {
  readonly page: RunView
  readonly rows: readonly PageRow[]
  readonly expanded = new Set<PageRow>()
  readonly elements = new Map<PageRow, PageElement>()
  selected: PageRow | undefined
  lanes: readonly string[] = []

  constructor(page: RunView, rows: readonly PageRow[]) {
    this.page = page
    this.rows = rows
    const key = rows.filter(({ isKey }) => isKey)
    this.selected =
      key.find(({ mark }) => mark !== undefined) ??
      key.find(({ problem, details }) => problem !== undefined && details !== undefined) ??
      key.at(-1)
    page.element('filter').addEventListener('input', () => this.draw())
    page.element('unfold').addEventListener('input', () => this.draw())
  }

  /** The lanes of the sender and the receiver. */
  ends({ kind, node, to, lane }: PageRow): readonly string[] {
    const ends = to === undefined || kind === 'message' ? [lane ?? node, to] : [node, lane ?? to]
    return ends.filter((name) => name !== undefined)
  }

  draw(): void {
    const { page, rows } = this
    const query = page.element('filter').value.toLowerCase()
    const isShown = (row: PageRow): boolean =>
      this.expanded.has(row) ||
      (query === ''
        ? row.isKey || page.element('unfold').checked
        : [row.node, row.to, row.lane, row.title, row.preview, row.result, row.problem, row.details]
            .join(' ')
            .toLowerCase()
            .includes(query))
    const shown = new Set(rows.filter(isShown))
    this.lanes = this.lanesOf([...shown])
    const head = page.make('div', '', 'step heading')
    const names = page.make('span', '', 'lanes')
    names.append(
      ...this.lanes.map((name) => Object.assign(page.make('b', name.replace('#', '\u200b#')), { title: name })),
    )
    head.append(page.make('span', 'Time, s', 'time'), names)
    const lines = [head]
    const states = new Map<string | undefined, string>()
    let folded: PageRow[] = []
    this.elements.clear()
    for (const row of [...rows, undefined]) {
      if ((row === undefined || shown.has(row)) && folded.length > 0) {
        if (query === '' && folded.some(({ isRoutine }) => isRoutine !== true)) lines.push(this.fold(folded, states))
        folded = []
      }
      if (row === undefined) break
      const before = this.lanes.map((name) => states.get(name))
      this.advance(states, row)
      if (shown.has(row)) lines.push(this.line(row, this.lifelines(before, states)))
      else folded.push(row)
    }
    page.element('steps').setAttribute('style', `--lanes: ${this.lanes.length}`)
    page.element('steps').replaceChildren(...lines)
    page.element('shown').textContent = `${shown.size} of ${rows.length + page.model.data.activity!.omitted} steps`
    // A filter may hide the selected step, whose details must not stay beside other rows.
    this.select(shown.has(this.selected!) ? this.selected : [...shown][0])
  }

  /** Callers are placed to the left of what they call, and replicas next to each other. */
  lanesOf(rows: readonly PageRow[]): readonly string[] {
    const names = [...new Set(rows.flatMap((row) => this.ends(row)))]
    const calls = rows.filter(({ kind }) => kind === 'request' || kind === 'statement').map((row) => this.ends(row))
    const depth = (name: string): number =>
      Number(calls.some(([, to]) => to === name)) + Number(!calls.some(([from]) => from === name))
    const depths = new Map(names.map((name) => [name, depth(name)]))
    return names.sort((a, b) => depths.get(a)! - depths.get(b)! || a.localeCompare(b, 'en', { numeric: true }))
  }

  /** Updates each lane's state, a string of CSS class names, for the next row. */
  advance(states: Map<string | undefined, string>, { kind, type, node, lane, inTransaction }: PageRow): void {
    if (kind === 'process') states.set(node, type === 'crash' || type === 'exit' ? 'down' : '')
    if (lane === undefined) return
    const isOpen = inTransaction ?? states.get(lane)?.includes('open') === true
    states.set(lane, `${isOpen ? 'open' : ''} ${kind === 'wait' ? 'waiting' : ''}`)
  }

  lifelines(before: readonly (string | undefined)[], states: ReadonlyMap<string | undefined, string>): PageElement {
    const { page } = this
    const box = page.make('span', '', 'lanes')
    for (const [index, name] of this.lanes.entries()) {
      const lane = page.make('span', '', 'lane')
      lane.append(page.make('i', '', before[index]), page.make('i', '', states.get(name)))
      box.append(lane)
    }
    return box
  }

  fold(rows: readonly PageRow[], states: ReadonlyMap<string | undefined, string>): PageElement {
    const { page } = this
    const line = page.make('div', '', 'step fold')
    const steps = rows.length === 1 ? 'step' : 'steps'
    const button = page.make(
      'button',
      `${rows.length} ${rows[0]!.isSetup ? `${steps} of setup` : `more ${steps}`}`,
      'link',
    )
    button.addEventListener('click', () => {
      for (const row of rows) this.expanded.add(row)
      this.selected = rows[0]
      this.draw()
    })
    line.append(
      page.make('span', ''),
      this.lifelines(
        this.lanes.map((name) => states.get(name)),
        states,
      ),
      button,
    )
    return line
  }

  line(row: PageRow, lanes: PageElement): PageElement {
    const { page } = this
    const line = page.make('div', '', `step ${row.kind}${row.problem === undefined ? '' : ' bad'}`)
    const [from, to = from] = this.ends(row).map((name) => this.lanes.indexOf(name))
    if (from !== undefined) {
      const shape = from === to ? 'dot' : `arrow ${from < to! ? 'right' : 'left'}${row.isLost === true ? ' lost' : ''}`
      const mark = page.make('span', '', shape)
      mark.setAttribute('style', `--from: ${Math.min(from, to!)}; --span: ${Math.abs(to! - from)}`)
      lanes.append(mark)
    }
    lanes.setAttribute('role', 'img')
    lanes.setAttribute('aria-label', this.ends(row).join(' to '))
    const text = page.make('span', '', 'text')
    const parts = {
      mark: row.mark,
      title: row.title,
      preview: row.preview,
      result: row.result && `→ ${row.result}`,
      problem: row.problem,
      change: row.change && (row.change === 'extra' ? '[extra]' : '[differs]'),
      repeats: [row.repeats && `(${row.repeats} times)`, row.remark && `(${row.remark})`].filter(Boolean).join(' '),
    }
    for (const [name, part] of Object.entries(parts)) if (part) text.append(page.make('span', `${part} `, name))
    const source = row.source === undefined ? '' : `${row.source.file.split('/').at(-1)}:${row.source.line}`
    line.append(
      page.make('span', (row.atUs / 1e6).toFixed(3), 'time'),
      lanes,
      text,
      page.make('span', source, 'source'),
    )
    line.addEventListener('click', () => this.select(row))
    this.elements.set(row, line)
    return line
  }

  move(by: number): void {
    const shown = [...this.elements.keys()]
    this.select(shown[Math.max(0, Math.min(shown.length - 1, shown.indexOf(this.selected!) + by))])
  }

  /** Selects the step of an event, and unfolds it if necessary. Returns false if the event has no step. */
  selectEvent(event: number): boolean {
    const own = this.rows.filter((row) => row.event === event)
    const row = own.find(({ kind }) => kind === 'fault' || kind === 'operation') ?? own[0]
    if (row === undefined) return false
    this.selected = row
    if (!this.elements.has(row)) this.expanded.add(row)
    this.draw()
    return true
  }

  select(row: PageRow | undefined): void {
    const { page } = this
    if (row === undefined) return page.element('details').replaceChildren()
    this.selected = row
    const group = this.rows.filter((other) => other === row || (row.group !== undefined && other.group === row.group))
    for (const [other, element] of this.elements) {
      element.setAttribute('aria-current', String(other === row))
      element.setAttribute('data-related', String(group.includes(other)))
    }
    this.elements.get(row)?.scrollIntoView({ block: 'nearest' })
    page.element('said').textContent = this.elements.get(row)?.textContent ?? ''
    // A statement's own details say all that its lock wait would repeat.
    const sections = group.filter((one) => one.kind !== 'wait' && (one === row || one.details !== undefined))
    page.element('details').replaceChildren(...sections.map((one) => this.details(one)))
  }

  details(row: PageRow): PageElement {
    const { page } = this
    const section = page.make('section', '')
    const where = [this.ends(row).join(' → '), `${(row.atUs / 1e6).toFixed(6)} s`, `event #${row.event}`]
    const title = row.kind === 'statement' ? row.title.split(' ')[0]! : row.title
    section.append(page.make('h3', title), page.make('p', where.filter(Boolean).join(' · '), 'where'))
    if (row.problem !== undefined) section.append(page.make('p', row.problem, 'problem'))
    const block = (name: string, content: PageElement): void => {
      const box = page.make('details', '')
      box.open = !/headers$|^Script$|^Stack$/.test(name)
      box.append(page.make('summary', name), content)
      section.append(box)
    }
    for (const [name, text] of row.details ?? [])
      block(name, page.make('pre', name === 'Bytes' ? text : indent(text, 44)))
    const hasOwnResult = row.details === undefined || row.isWhole === true
    if (hasOwnResult && row.result !== undefined) block('Result', page.make('pre', indent(row.result, 44)))
    const stack = (row.stack ?? []).map(({ name, file, line }) => `${name} ${file}:${line}`.trim())
    if (stack.length > 1) block('Stack', page.make('pre', stack.join('\n')))
    if (row.source === undefined) return section
    const { file, line, firstLine, code } = row.source
    const margin = Math.min(...code.filter((text) => text.trim() !== '').map((text) => text.search(/\S/)))
    const listing = page.make('pre', '', 'code')
    for (const [index, text] of code.entries()) {
      const number = firstLine + index
      listing.append(
        page.make(number === line ? 'mark' : 'span', `${String(number).padStart(3)}  ${text.slice(margin)}`),
      )
    }
    block(`${file}:${line}`, listing)
    return section
  }
}
