import { lastUpTo } from './halving.ts'
import type { RunModel, Row } from './run-model.ts'

/** The rows of the event list. The selected event always has one, so that no other row is highlighted in its place. */
export interface Rows {
  readonly length: number
  /** The event that is listed only because it is selected, or 0. */
  readonly extra: number
  at(index: number): Row
  /** The index of the row of an event, or else of the last row that starts before it, or 0. */
  indexOf(event: number): number
}

/** The events that led to the failure, as in the text report. */
export class StoryRows implements Rows {
  readonly rows: readonly Row[]
  readonly extra: number

  constructor(model: RunModel, isShown: (event: number) => boolean, selected: number) {
    const rows: Row[] = model.data.story.filter(({ events }) => events.some(isShown))
    this.extra = rows.some(({ events }) => events.includes(selected)) ? 0 : selected
    if (this.extra > 0) {
      const exception = isShown(selected) ? 'not in the causal chain' : 'hidden by a filter'
      const place = rows.filter(({ events }) => events[0]! < selected).length
      rows.splice(place, 0, { ...model.rowOf(selected), exception })
    }
    this.rows = rows
  }

  get length(): number {
    return this.rows.length
  }

  at(index: number): Row {
    return this.rows[index]!
  }

  indexOf(event: number): number {
    const own = this.rows.findIndex(({ events }) => events.includes(event))
    return own >= 0 ? own : lastUpTo(this.length, (index) => this.rows[index]!.events[0]!, event)
  }
}

/** Every event that is not hidden. */
export class EventRows implements Rows {
  readonly model: RunModel
  readonly events: Int32Array
  readonly extra: number

  constructor(model: RunModel, isShown: (event: number) => boolean, selected: number) {
    this.model = model
    this.extra = isShown(selected) ? 0 : selected
    const events = new Int32Array(model.length)
    let length = 0
    for (let event = 1; event <= model.length; event++)
      if (event === selected || isShown(event)) events[length++] = event
    this.events = events.subarray(0, length)
  }

  get length(): number {
    return this.events.length
  }

  at(index: number): Row {
    const event = this.events[index]!
    return { ...this.model.rowOf(event), exception: event === this.extra ? 'hidden by a filter' : undefined }
  }

  indexOf(event: number): number {
    return lastUpTo(this.length, (index) => this.events[index]!, event)
  }
}
