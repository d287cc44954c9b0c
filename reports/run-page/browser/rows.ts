import { lastUpTo } from './halving.ts'
import type { RunModel, Row } from './run-model.ts'

/** The rows of the event list. */
export interface Rows {
  readonly length: number
  at(index: number): Row
  /** The index of the last row that starts at or before an event, or 0. */
  indexOf(event: number): number
}

/** The events that led to the failure, as in the text report. */
export class StoryRows implements Rows {
  readonly rows: readonly Row[]

  constructor(model: RunModel, isShown: (event: number) => boolean) {
    this.rows = model.data.story.filter(({ events }) => events.some(isShown))
  }

  get length(): number {
    return this.rows.length
  }

  at(index: number): Row {
    return this.rows[index]!
  }

  indexOf(event: number): number {
    return lastUpTo(this.length, (index) => this.rows[index]!.events[0]!, event)
  }
}

/** Every event that is not hidden. */
export class EventRows implements Rows {
  readonly model: RunModel
  readonly events: Int32Array

  constructor(model: RunModel, isShown: (event: number) => boolean) {
    this.model = model
    const events = new Int32Array(model.length)
    let length = 0
    for (let event = 1; event <= model.length; event++) if (isShown(event)) events[length++] = event
    this.events = events.subarray(0, length)
  }

  get length(): number {
    return this.events.length
  }

  at(index: number): Row {
    const event = this.events[index]!
    return { events: [event], words: this.model.text('words', event), violated: event === this.model.violatedAt }
  }

  indexOf(event: number): number {
    return lastUpTo(this.length, (index) => this.events[index]!, event)
  }
}
