import type { NodeId } from '../../sim/machine/machine.ts'
import type { Glyphs } from '../text/style.ts'

/** The column layout of a diagram. Widths are in characters. */
export interface Layout {
  readonly nodes: readonly NodeId[]
  readonly timeWidth: number
  readonly columnWidth: number
  readonly gridWidth: number
}

/** One line of the diagram, with a lifeline in each node's column. */
export class Grid {
  readonly #cells: string[]
  readonly #layout: Layout
  readonly #glyphs: Glyphs

  constructor(layout: Layout, down: ReadonlySet<NodeId>, glyphs: Glyphs) {
    this.#layout = layout
    this.#glyphs = glyphs
    this.#cells = new Array<string>(layout.gridWidth).fill(' ')
    layout.nodes.forEach((node, index) => {
      this.#cells[index * layout.columnWidth] = down.has(node) ? glyphs.down : glyphs.line
    })
  }

  place(node: NodeId | undefined): number {
    const index = node === undefined ? -1 : this.#layout.nodes.indexOf(node)
    return index < 0 ? -1 : index * this.#layout.columnWidth
  }

  put(node: NodeId | undefined, text: string): void {
    const place = this.place(node)
    if (place >= 0) this.#write(place, text)
  }

  /** Draws an arrow from the sender to just before the receiver. A custom `head` ends it a little earlier. */
  arrow(from: NodeId | undefined, to: NodeId | undefined, label: string, head: string | undefined): void {
    const start = this.place(from)
    const end = this.place(to)
    if (start < 0 || end < 0 || start === end) return
    const rightwards = start < end
    const short = head === undefined ? 0 : this.#layout.columnWidth > 3 ? 2 : 1
    const first = rightwards ? start + 1 : end + label.length + short
    const last = rightwards ? end - 1 - short : start - 1
    for (let place = first; place <= last; place++) {
      this.#write(place, place % this.#layout.columnWidth === 0 ? this.#glyphs.crossing : this.#glyphs.dash)
    }
    this.#write(start, this.#glyphs.origin)
    this.#write(rightwards ? last : first, head ?? (rightwards ? this.#glyphs.right : this.#glyphs.left))
  }

  /** Draws a wall between adjacent nodes that the partition separates. */
  walls(groups: readonly (readonly NodeId[])[], labels: readonly number[]): void {
    const inAny = (node: NodeId) => groups.some((group) => group.includes(node))
    this.#layout.nodes.forEach((left, index) => {
      const right = this.#layout.nodes[index + 1]
      if (right === undefined || !inAny(left) || !inAny(right)) return
      if (groups.some((group) => group.includes(left) && group.includes(right))) return
      const place = index * this.#layout.columnWidth
      const labelWidth = labels[index] ?? 1
      const gap = this.#layout.columnWidth - labelWidth
      // A narrow column has no room for spaces around the wall.
      const margin = gap > 2 ? 1 : 0
      this.#write(place + labelWidth + margin, this.#glyphs.wall.repeat(Math.max(0, gap - 2 * margin)))
    })
  }

  text(): string {
    return this.#cells.join('')
  }

  nodes(): readonly NodeId[] {
    return this.#layout.nodes
  }

  #write(place: number, text: string): void {
    for (let index = 0; index < text.length && place + index < this.#cells.length; index++) {
      this.#cells[place + index] = text.charAt(index)
    }
  }
}
