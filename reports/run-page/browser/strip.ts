import type { PageElement, PageEvent, Pen, Surface } from '../../timeline/dom.ts'
import { lanesOf } from '../../timeline/lanes.ts'
import type { Lanes } from '../../timeline/lanes.ts'
import { paint, pixelOf } from '../../timeline/painting.ts'
import type { Scene } from '../../timeline/painting.ts'
import { Viewport } from '../../timeline/viewport.ts'
import type { RunView } from './run-view.ts'

/** Time from left to right: operations, faults, and how likely the failure was. A click or a drag moves the cursor. */
export class Strip {
  readonly page: RunView
  readonly surface: Surface
  readonly below: Surface
  readonly viewport: Viewport
  readonly labels: ReadonlyMap<number, string>
  /** More lanes would leave the event list too little room. */
  readonly maxLanes = 5
  readonly maxConflictLanes = 8
  isDragged = false

  constructor(page: RunView) {
    this.page = page
    const { data } = page.model
    this.surface = page.element('lanes') as Surface
    this.below = page.element('below') as Surface
    const core = data.timeline.violations[0]?.core ?? []
    this.labels = new Map(core.map((row, index) => [row, `T${index + 1}`]))
    const endMs = Math.max(0.001, page.model.atMs(page.model.length))
    const conflictLaneCount = new Set(core.map((row) => data.timeline.operations.process[row])).size
    const lanes = this.shareLastLane(lanesOf(data.timeline, -1, true, core), conflictLaneCount)
    this.viewport = new Viewport(this.surface, { ...lanes, first: 0, last: endMs }, 20)
    const { scaleHeight, laneHeight } = this.viewport
    this.surface.style['height'] = `${scaleHeight + lanes.lanes.length * laneHeight}px`
    this.below.className = data.odds.instants.length === 0 ? '' : 'with-odds'
    this.fit()
    const box = page.element('strip')
    box.addEventListener('pointerdown', (event) => {
      this.isDragged = true
      box.setPointerCapture(event.pointerId)
      this.seek(event)
    })
    box.addEventListener('pointermove', (event) => this.isDragged && this.seek(event))
    for (const type of ['pointerup', 'pointercancel']) box.addEventListener(type, () => (this.isDragged = false))
    box.addEventListener('wheel', (event) => this.wheel(event), { passive: false })
  }

  /** Draws the clients that do not fit in one lane, so that no operation is missing. Those in conflict come first. */
  shareLastLane(all: Lanes, conflictLaneCount: number): Lanes {
    const ownCount = Math.max(this.maxLanes - 1, Math.min(conflictLaneCount, this.maxConflictLanes))
    const others = all.lanes.slice(ownCount)
    if (others.length <= 1) return all
    const rows = others.flatMap((lane) => lane.rows).sort((a, b) => all.from[a]! - all.from[b]!)
    const shared = { name: `${others.length} others`, rows, isShared: true }
    const laneOf = all.laneOf.map((lane) => Math.min(lane, ownCount))
    return { ...all, laneOf, lanes: [...all.lanes.slice(0, ownCount), shared] }
  }

  /** Zooms to the events that led to the failure, with a small margin. */
  fit(): void {
    const { model } = this.page
    const begin = model.data.story.find(({ events }) => model.atMs(events[0]!) > 0)
    const [from, to] = [begin === undefined ? 0 : model.atMs(begin.events[0]!), model.atMs(model.data.end)]
    const margin = Math.max(0.01, (to - from) * 0.04)
    this.viewport.from = Math.max(0, from - margin)
    this.viewport.to = to + margin
  }

  seek({ clientX, clientY }: PageEvent): void {
    const { model } = this.page
    const { left, width } = this.surface.getBoundingClientRect()
    const share = (clientX - left - this.viewport.nameWidth) / Math.max(1, width - this.viewport.nameWidth)
    if (share < 0) return
    const ms = this.viewport.from + share * (this.viewport.to - this.viewport.from)
    const isOdds = clientY > this.below.getBoundingClientRect().top + 18
    const { instants } = model.data.odds
    if (!isOdds || instants.length === 0) {
      this.page.seek(model.eventAt(ms))
      return
    }
    const distance = (event: number): number => Math.abs(model.atMs(event) - ms)
    const [nearest] = [...instants].sort((a, b) => distance(a[0]) - distance(b[0]))
    this.page.seek(nearest![0])
  }

  wheel(event: PageEvent): void {
    event.preventDefault()
    const { deltaX, deltaY, shiftKey } = event
    if (shiftKey) this.viewport.pan(deltaY + deltaX, 0)
    else if (Math.abs(deltaX) > Math.abs(deltaY)) this.viewport.pan(deltaX, 0)
    else this.viewport.zoom(Math.exp(deltaY / 400), this.viewport.shareAt(event))
    this.page.draw()
  }

  draw(): void {
    const { page, surface, below } = this
    const scene = this.scene(surface.getBoundingClientRect())
    paint(page.penOf(surface, scene.width, scene.height), scene)
    const { width, height } = below.getBoundingClientRect()
    const pen = page.penOf(below, width, height)
    this.paintFaults(pen, { ...scene, width, height })
    this.paintOdds(pen, { ...scene, width, height })
    const place = pixelOf(scene, page.model.atMs(page.cursor))
    const now: PageElement = page.element('now')
    now.hidden = place < scene.nameWidth || place > scene.width
    now.style['left'] = `${place}px`
  }

  scene({ width, height }: { readonly width: number; readonly height: number }): Scene {
    const { page, viewport, labels } = this
    const file = page.model.data.timeline
    const { lanes, from, to, scroll, nameWidth, scaleHeight, laneHeight } = viewport
    const points = new Float64Array(file.operations.from.length).fill(Number.NaN)
    const look = { labels, stuck: -1, found: undefined, selected: -1, points, colour: page.colour }
    return { file, lanes, from, to, scroll, width, height, nameWidth, scaleHeight, laneHeight, ...look }
  }

  name(pen: Pen, { nameWidth }: Scene, words: string, middle: number): void {
    pen.fillStyle = this.page.colour('muted')
    pen.font = '12px system-ui, sans-serif'
    pen.textAlign = 'right'
    pen.textBaseline = 'middle'
    pen.fillText(words, nameWidth - 8, middle, nameWidth - 12)
  }

  paintFaults(pen: Pen, scene: Scene): void {
    const { model, colour } = this.page
    this.name(pen, scene, 'faults', 8)
    for (const { from, to, words } of model.data.bands) {
      const left = Math.max(scene.nameWidth, pixelOf(scene, model.atMs(from)))
      const right = Math.min(scene.width, pixelOf(scene, model.atMs(to)))
      if (right <= scene.nameWidth || left >= scene.width) continue
      pen.fillStyle = colour('fault')
      pen.fillRect(left, 1, Math.max(2, right - left), 14)
      if (right - left < 40) continue
      pen.fillStyle = colour('on-bar')
      pen.font = '11px system-ui, sans-serif'
      pen.textAlign = 'left'
      pen.textBaseline = 'middle'
      pen.fillText(words, left + 5, 8.5, right - left - 8)
    }
  }

  /** Draws the failure rate of reruns as a step chart over the sampled instants. */
  paintOdds(pen: Pen, scene: Scene): void {
    const { model, colour } = this.page
    const { futures, instants } = model.data.odds
    if (instants.length === 0) return
    const [top, bottom] = [32, scene.height - 2]
    this.name(pen, scene, 'failure rate', (top + bottom) / 2)
    const end = Math.min(scene.width, pixelOf(scene, model.atMs(model.data.end)))
    let free = scene.nameWidth
    instants.forEach(([event, failing], index) => {
      const next = instants[index + 1]
      const left = Math.max(scene.nameWidth, pixelOf(scene, model.atMs(event)))
      const right = next === undefined ? end : Math.min(end, pixelOf(scene, model.atMs(next[0])))
      if (right < scene.nameWidth || left > scene.width) return
      const share = failing / futures
      const height = Math.max(1.5, (bottom - top) * share)
      pen.fillStyle = colour('odds')
      pen.fillRect(left, bottom - height, Math.max(1, right - left), height)
      const words = `${Math.round(share * 100)} %`
      if (left < free || words === `${Math.round(((instants[index - 1]?.[1] ?? -1) / futures) * 100)} %`) return
      pen.fillStyle = colour('ink')
      pen.font = '11px system-ui, sans-serif'
      pen.textAlign = 'left'
      pen.textBaseline = 'bottom'
      const wide = pen.measureText(words).width
      pen.fillText(words, Math.min(left + 1, scene.width - wide - 2), bottom - height - 1)
      free = left + wide + 8
    })
  }
}
