import type { PageElement, Pen, Surface } from '../../timeline/dom.ts'
import type { Rows } from './rows.ts'
import type { RunModel } from './run-model.ts'
import type { Search } from './search.ts'

/** The view state and navigation that the page offers to its panels. */
export interface RunView {
  readonly model: RunModel
  readonly rows: Rows
  /** The selected event and its row. */
  readonly cursor: number
  readonly row: number
  /** Whether rows that are causally unrelated to the selected event are dimmed. */
  readonly showsCone: boolean
  readonly search: Search
  /** Nodes that have a column, in their order. */
  readonly columns: readonly number[]
  isHidden(node: number): boolean
  readonly colour: (name: string) => string
  element(id: string): PageElement
  make(tag: string, text: string, className?: string): PageElement
  /** A button that jumps to an event. */
  link(event: number, words: string): PageElement
  seek(event: number): void
  /** Like `seek`, but also scrolls a narrow page to the list. */
  jumpTo(event: number): void
  goToRow(index: number): void
  hideNode(node: number, isHidden: boolean): void
  /** Rebuilds the list after a filter has changed. */
  refresh(): void
  copy(text: string): void
  save(name: string, text: string): void
  penOf(surface: Surface, width: number, height: number): Pen
  draw(): void
}
