import type { Pen } from '../../timeline/dom.ts'
import type { RunModel } from './run-model.ts'
import type { Rows } from './rows.ts'

/** The inputs for drawing the space-time diagram. */
export interface DiagramScene {
  readonly model: RunModel
  readonly rows: Rows
  /** The range of visible rows, and how many pixels of the first are scrolled out of view. */
  readonly first: number
  readonly last: number
  readonly offset: number
  readonly rowHeight: number
  readonly width: number
  readonly height: number
  /** The x coordinate of each node that has a column. */
  readonly places: ReadonlyMap<number, number>
  readonly columnWidth: number
  /** The index of the selected row. */
  readonly selected: number
  readonly colour: (name: string) => string
}

/** Draws the space-time diagram, with a vertical lifeline per node and an arrow per message. */
export function paintDiagram(pen: Pen, scene: DiagramScene): void {
  const { first, last, rows, places, width, height } = scene
  pen.clearRect(0, 0, width, height)
  paintBands(pen, scene)
  for (const [node, x] of places) paintLifeline(pen, scene, node, x)
  // A message that arrives below the viewport may have been sent inside it.
  const below = Math.min(rows.length - 1, last + 60)
  for (let index = first; index <= below; index++) {
    for (const event of rows.at(index).events) paintMessage(pen, scene, event, index)
  }
  for (let index = first; index <= last; index++) {
    for (const event of rows.at(index).events) paintEvent(pen, scene, event, index)
  }
}

export function middleOf({ first, offset, rowHeight }: DiagramScene, index: number): number {
  return (index - first + 0.5) * rowHeight - offset
}

/** The y coordinate of an event, which lies between two rows if the event is not listed. */
export function heightOf(scene: DiagramScene, event: number): number {
  const index = scene.rows.indexOf(event)
  const { events } = scene.rows.at(index)
  if (event < events[0]!) return middleOf(scene, index - 0.5)
  return middleOf(scene, events.includes(event) || event < events.at(-1)! ? index : index + 0.5)
}

/** Shades the affected nodes for the duration of each fault. */
export function paintBands(pen: Pen, scene: DiagramScene): void {
  const { model, rows, first, last, places, columnWidth, colour } = scene
  if (rows.length === 0) return
  const [from, to] = [rows.at(first).events[0]!, rows.at(last).events.at(-1)!]
  pen.fillStyle = colour('band')
  for (const band of model.data.bands) {
    if (band.from > to) break
    if (band.to < from) continue
    const top = heightOf(scene, band.from)
    const bottom = band.to >= rows.at(rows.length - 1).events.at(-1)! ? scene.height : heightOf(scene, band.to)
    for (const node of band.nodes) {
      const x = places.get(node)
      if (x !== undefined) pen.fillRect(x - columnWidth * 0.42, top, columnWidth * 0.84, Math.max(2, bottom - top))
    }
  }
}

/** Thick while the node leads, dotted while it is down. */
export function paintLifeline(pen: Pen, scene: DiagramScene, node: number, x: number): void {
  const { model, rows, first, last, rowHeight, colour } = scene
  const line = Math.round(x)
  for (let index = first; index <= last; index++) {
    const role = model.roleAt(node, rows.at(index).events.at(-1)!)
    const isLeading = role?.[4] === 1
    const isDown = role?.[3] === 'down'
    const top = Math.round(middleOf(scene, index))
    pen.fillStyle = colour(isLeading ? 'lead' : 'life')
    if (isDown) for (let dot = 0; dot < rowHeight; dot += 5) pen.fillRect(line, top + dot, 1, 2)
    else pen.fillRect(isLeading ? line - 2 : line, top, isLeading ? 5 : 1, rowHeight + 1)
    if (index === first && first > 0) pen.fillRect(line, 0, 1, top)
  }
}

/** Draws a message from sending to arrival. A lost message ends partway, with a cross. */
export function paintMessage(pen: Pen, scene: DiagramScene, event: number, index: number): void {
  const { model, places, selected, colour } = scene
  const kind = model.kind(event)
  if (kind !== 'deliver' && kind !== 'drop') return
  const [from, to] = [places.get(model.of('peer', event)), places.get(model.of('node', event))]
  if (from === undefined || to === undefined || from === to) return
  const bottom = middleOf(scene, index)
  const cause = model.of('cause', event)
  const top = Math.min(bottom, cause > 0 && cause < event ? heightOf(scene, cause) : bottom)
  if (top > scene.height) return
  const isLost = kind === 'drop'
  const share = isLost ? 0.62 : 1
  const [x, y] = [from + (to - from) * share, top + (bottom - top) * share]
  pen.strokeStyle = colour(isLost ? 'lost' : 'message')
  pen.fillStyle = pen.strokeStyle
  pen.lineWidth = index === selected ? 2.5 : 1.25
  pen.beginPath()
  pen.moveTo(from, top)
  pen.lineTo(x, y)
  pen.stroke()
  pen.beginPath()
  if (isLost) {
    pen.lineWidth = 2
    for (const side of [-1, 1]) {
      pen.moveTo(x - 4, y - 4 * side)
      pen.lineTo(x + 4, y + 4 * side)
    }
    pen.stroke()
    return
  }
  const angle = Math.atan2(y - top, x - from)
  pen.moveTo(x, y)
  for (const side of [-1, 1]) pen.lineTo(x - 9 * Math.cos(angle + 0.4 * side), y - 9 * Math.sin(angle + 0.4 * side))
  pen.fill()
}

/** Draws an event's marker on its node's lifeline, such as a role change, an operation or a crash. */
export function paintEvent(pen: Pen, scene: DiagramScene, event: number, index: number): void {
  const { model, places, colour } = scene
  const kind = model.kind(event)
  const node = model.of('node', event)
  const x = places.get(node)
  if (x === undefined || kind === 'drop' || kind === 'duplicate') return
  const y = middleOf(scene, index)
  const role = model.roleAt(node, event)
  const isNew = role !== undefined && role[0] === event && role[2] !== ''
  const isOperation = kind === 'invoke' || kind === 'return'
  pen.fillStyle = colour(
    event === model.violatedAt
      ? 'bad'
      : isOperation
        ? 'accent'
        : role?.[2] === '✕' && isNew
          ? 'lost'
          : role?.[4] === 1
            ? 'lead'
            : 'point',
  )
  if (isNew) {
    pen.fillRect(x - 12, y - 8, 24, 16)
    pen.fillStyle = colour('paper')
    pen.font = 'bold 11px system-ui, sans-serif'
    pen.textAlign = 'center'
    pen.textBaseline = 'middle'
    pen.fillText(role[2], x, y + 0.5, 22)
    return
  }
  pen.beginPath()
  pen.arc(x, y, isOperation ? 5.5 : 3, 0, 2 * Math.PI)
  pen.fill()
}

/** The functions whose source is embedded in the page. */
export const DIAGRAM_FUNCTIONS = [paintDiagram, middleOf, heightOf, paintBands, paintLifeline, paintMessage, paintEvent]
