import type { Remark } from '../check/remarks.ts'
import type { TimelineFile } from './data.ts'
import type { Page, PageElement, PageWindow, Surface } from './dom.ts'
import { lanesOf, pointsOf } from './lanes.ts'
import type { Lanes } from './lanes.ts'
import { paint } from './painting.ts'
import type { Scene } from './painting.ts'
import { Viewport } from './viewport.ts'

/*
 * This file runs in the browser: the source of its class is embedded in the page. It may refer only to other embedded
 * code.
 */

/** The view state and controls of the timeline page. */
export class TimelinePage {
  readonly page: Page
  readonly window: PageWindow
  readonly files: readonly TimelineFile[]
  readonly surface: Surface
  file: TimelineFile
  readonly viewport: Viewport
  points: Float64Array = new Float64Array()
  violation = 0
  /** Which of the orders that were tried is shown; -1 for none. */
  attempt = 0
  key = -1
  byTime = true
  selected = -1
  found: Uint8Array | undefined
  matches: readonly number[] = []
  isWaiting = false

  constructor(page: Page, window: PageWindow, files: readonly TimelineFile[]) {
    this.page = page
    this.window = window
    this.files = files
    this.surface = this.element('lanes') as Surface
    this.file = files.find(({ verdict }) => verdict === 'violated') ?? files[0]!
    this.viewport = new Viewport(this.surface, lanesOf(this.file, -1, true, []))
    this.controls()
    this.open(this.file)
  }

  get lanes(): Lanes {
    return this.viewport.lanes
  }

  /** The key that all operations in conflict have, or -1. */
  get conflictKey(): number {
    const keys = new Set(this.core.map((row) => this.file.operations.key[row]!))
    return keys.size === 1 && this.file.keys.length > 1 ? [...keys][0]! : -1
  }

  /** The operations in conflict. */
  get core(): readonly number[] {
    return this.file.violations[this.violation]?.core ?? []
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

  open(file: TimelineFile): void {
    this.file = file
    this.byTime = true
    this.element('conflict').hidden = file.violations.length === 0
    const name = this.element('name')
    name.textContent = `${file.name} as ${file.model}`
    const verdict = this.element('verdict')
    verdict.textContent = { ok: 'PASS', violated: 'FAIL', unknown: 'UNKNOWN' }[file.verdict] ?? file.verdict
    verdict.className = file.verdict
    this.element('about').textContent = file.about
    this.element('body').className = file.violations.length === 0 ? 'plain' : ''
    const chooser = this.element('key')
    chooser.hidden = file.keys.length < 2
    chooser.replaceChildren(
      ...['every key', ...file.keys.map((key) => `key ${key}`)].map((key, index) => {
        const option = this.make('option', key)
        option.setAttribute('value', String(index - 1))
        return option
      }),
    )
    this.show(0)
    this.element('remarks').replaceChildren(...file.remarks.map((remark) => this.remark(remark)))
  }

  /** Selects a violation and shows its operations. */
  show(violation: number): void {
    this.violation = violation
    this.attempt = 0
    this.selected = -1
    this.tellViolations()
    this.showKey(this.conflictKey)
    this.lookAtConflict()
  }

  /** Shows only the operations of a key, or all for -1. */
  showKey(key: number): void {
    this.key = key
    this.element('key').value = String(key)
    this.layOut()
    this.select(this.isShown(this.selected) ? this.selected : -1)
  }

  isShown(row: number): boolean {
    return (this.lanes.laneOf[row] ?? -1) >= 0
  }

  layOut(): void {
    this.viewport.lanes = lanesOf(this.file, this.key, this.byTime, this.core)
    this.tellLayout()
    this.search()
    this.markPoints()
  }

  /** Says what the axes mean, and how much the choice of a key hides. */
  tellLayout(): void {
    const { file, byTime } = this
    const unit = file.timed ? 'time in seconds' : 'event number, counted by the lines of the file'
    const across = byTime ? unit : `${unit}, not to scale`
    const shownCount = this.lanes.lanes.reduce((sum, { rows }) => sum + rows.length, 0)
    const [shown, all] = [shownCount, file.operations.words.length].map((number) => number.toLocaleString('en'))
    const hidden = shown === all ? '' : ` Only key ${file.keys[this.key]} is shown: ${shown} of ${all} operations.`
    this.element('axis').textContent = `Down: processes. Across: ${across}.${hidden}`
    this.element('scale').textContent = byTime ? 'Space evenly' : 'To scale'
  }

  markPoints(): void {
    const attempt = this.file.violations[this.violation]?.attempts[this.attempt]
    const orders = attempt === undefined ? this.file.orders : [attempt.order]
    this.points = pointsOf(orders, this.lanes)
    this.draw()
  }

  look(change: (viewport: Viewport) => void): void {
    change(this.viewport)
    this.draw()
  }

  lookAtConflict(): void {
    if (!this.core.every((row) => this.isShown(row))) this.showKey(this.conflictKey)
    this.look((viewport) => viewport.fit(this.core))
  }

  tellViolations(): void {
    const { violations } = this.file
    this.element('violations').replaceChildren(
      ...violations.map((violation, index) => {
        const button = this.make('button', `${violation.property}: ${violation.summary}`)
        button.setAttribute('aria-pressed', String(index === this.violation))
        button.addEventListener('click', () => this.show(index))
        return button
      }),
    )
    const violation = violations[this.violation]
    this.element('core').replaceChildren(
      ...(violation?.core ?? []).map((row, index) => {
        const { process, words, outcome } = this.file.operations
        const end = { ok: '', fail: ' (failed)', info: ' (outcome unknown)' }[outcome[row]!]
        const stuck = row === violation!.stuck ? '  (fits into no valid order)' : ''
        const what = `T${index + 1}  process ${this.file.processes[process[row]!]}: ${words[row]}${end}${stuck}`
        const button = this.make('button', what, stuck === '' ? '' : 'stuck')
        button.addEventListener('click', () => this.goTo(row))
        return button
      }),
    )
    this.element('because').replaceChildren(...(violation?.because ?? []).map((text) => this.sentence('li', text)))
    this.element('possibly').replaceChildren(...(violation?.remarks ?? []).map((remark) => this.remark(remark)))
    this.element('attempts').replaceChildren(
      ...(violation?.attempts ?? []).map((attempt, index) => {
        const button = this.make('button', `${attempt.order.length} in order, then the state is ${attempt.state}`)
        button.setAttribute('aria-pressed', String(index === this.attempt))
        button.addEventListener('click', () => {
          this.attempt = this.attempt === index ? -1 : index
          this.tellViolations()
          this.markPoints()
        })
        return button
      }),
    )
    this.element('attempts-part').hidden = (violation?.attempts ?? []).length === 0
  }

  remark({ title, text }: Remark): PageElement {
    const element = this.make('div', '', 'remark')
    element.append(this.make('h2', title.toLowerCase()), this.sentence('p', text))
    return element
  }

  /** Renders a text in which T1, T2 and so on lead to their operations. */
  sentence(tag: string, text: string): PageElement {
    const element = this.make(tag, '')
    const rows = new Map([...this.labels()].map(([row, label]) => [label, row]))
    for (const part of text.split(/\b(T\d+)\b/)) {
      const row = rows.get(part)
      const piece = row === undefined ? this.make('span', part) : this.make('button', part, 'link')
      if (row !== undefined) piece.addEventListener('click', () => this.goTo(row))
      element.append(piece)
    }
    return element
  }

  /** Selects a row and scrolls it into view. If another key is chosen, the row's own key replaces it. */
  goTo(row: number): void {
    if (!this.isShown(row)) {
      this.showKey(this.file.operations.key[row]!)
      this.viewport.fit(this.core.includes(row) ? this.core : [])
    }
    this.element('field').scrollIntoView({ block: 'nearest' })
    this.viewport.bring(row)
    this.select(row)
  }

  /** Pass -1 to clear the selection. */
  select(row: number): void {
    this.selected = row
    this.tellSelected()
    this.draw()
  }

  tellSelected(): void {
    this.element('selected').textContent =
      this.selected === -1 ? 'Nothing is selected: click a bar, or use the arrow keys.' : this.wordsOf(this.selected)
  }

  wordsOf(row: number): string {
    const { process, key, from, to, fromEvent, toEvent, outcome, words } = this.file.operations
    const label = this.labels().get(row)
    const seconds = (ms: number | null) => (ms === null ? 'never' : `${(ms / 1000).toFixed(6)} s`)
    const parts = [
      `${label === undefined ? '' : `${label}, `}process ${this.file.processes[process[row]!]}: ${words[row]}`,
      outcome[row] === 'ok' ? 'ok' : outcome[row] === 'fail' ? 'failed' : 'the outcome is unknown',
      ...(key[row] === -1 ? [] : [`key ${this.file.keys[key[row]!]}`]),
      ...(this.file.timed ? [`from ${seconds(from[row]!)} to ${seconds(to[row]!)}`] : []),
      ...(fromEvent[row] === 0 ? [] : [`lines ${fromEvent[row]} to ${toEvent[row] === 0 ? 'never' : toEvent[row]}`]),
    ]
    return parts.join(' · ')
  }

  labels(): ReadonlyMap<number, string> {
    return new Map(this.core.map((row, index) => [row, `T${index + 1}`]))
  }

  search(): void {
    const wanted = this.element('search').value.trim().toLowerCase()
    const { words, process } = this.file.operations
    this.found = wanted === '' ? undefined : new Uint8Array(words.length)
    this.matches = []
    if (this.found !== undefined) {
      const names = this.file.processes.map((name) => name.toLowerCase() === wanted)
      const fits = (text: string, row: number) => names[process[row]!]! || text.toLowerCase().includes(wanted)
      this.matches = words.flatMap((text, row) => (fits(text, row) ? [row] : []))
      for (const row of this.matches) this.found[row] = 1
    }
    const hiddenCount = this.matches.filter((row) => !this.isShown(row)).length
    const hidden = hiddenCount === 0 ? '' : `, ${hiddenCount.toLocaleString('en')} under other keys (Enter goes there)`
    const found = `${this.matches.length.toLocaleString('en')} found${hidden}`
    this.element('matches').textContent = wanted === '' ? '' : found
    this.draw()
  }

  /** Jumps to the next or previous search match. */
  nextMatch(step: 1 | -1): void {
    const count = this.matches.length
    if (count === 0) return
    const now = this.matches.indexOf(this.selected)
    this.goTo(this.matches[now === -1 ? 0 : (now + step + count) % count]!)
  }

  controls(): void {
    const on = (id: string, act: () => void) => this.element(id).addEventListener('click', act)
    on('all', () => this.look((viewport) => viewport.fit([])))
    on('conflict', () => this.lookAtConflict())
    on('closer', () => this.look((viewport) => viewport.zoom(0.5, 0.5)))
    on('farther', () => this.look((viewport) => viewport.zoom(2, 0.5)))
    on('scale', () => {
      this.byTime = !this.byTime
      this.layOut()
      this.look((viewport) => viewport.fit(this.core))
    })
    const search = this.element('search')
    search.addEventListener('input', () => this.search())
    search.addEventListener('keydown', ({ key, shiftKey }) => key === 'Enter' && this.nextMatch(shiftKey ? -1 : 1))
    this.element('key').addEventListener('change', () => {
      this.showKey(Number(this.element('key').value))
      this.look((viewport) => viewport.fit([]))
    })
    const chooser = this.element('file')
    chooser.hidden = this.files.length < 2
    chooser.replaceChildren(
      ...this.files.map(({ name, verdict }, index) => {
        const option = this.make('option', `${verdict}: ${name}`)
        option.setAttribute('value', String(index))
        return option
      }),
    )
    chooser.value = String(this.files.indexOf(this.file))
    chooser.addEventListener('change', () => this.open(this.files[Number(chooser.value)]!))
    this.window.addEventListener('resize', () => this.draw())
    const dark = this.window.matchMedia('(prefers-color-scheme: dark)')
    dark.addEventListener('change', () => this.draw())
  }

  /** Schedules one redraw for the next animation frame. */
  draw(): void {
    if (this.isWaiting) return
    this.isWaiting = true
    this.window.requestAnimationFrame(() => {
      this.isWaiting = false
      this.drawNow()
    })
  }

  drawNow(): void {
    const { width, height } = this.surface.getBoundingClientRect()
    const ratio = this.window.devicePixelRatio
    this.surface.width = Math.round(width * ratio)
    this.surface.height = Math.round(height * ratio)
    const pen = this.surface.getContext('2d')
    pen.setTransform(ratio, 0, 0, ratio, 0, 0)
    paint(pen, this.scene(width, height))
  }

  scene(width: number, height: number): Scene {
    const style = this.window.getComputedStyle(this.page.documentElement)
    const { file, viewport, points, found, selected, violation } = this
    const { lanes, from, to, scroll, nameWidth, scaleHeight, laneHeight } = viewport
    const labels = this.labels()
    const stuck = file.violations[violation]?.stuck ?? -1
    const look = {
      labels,
      stuck,
      found,
      selected,
      points,
      colour: (name: string) => style.getPropertyValue(`--${name}`),
    }
    return { file, lanes, from, to, scroll, width, height, nameWidth, scaleHeight, laneHeight, ...look }
  }
}
