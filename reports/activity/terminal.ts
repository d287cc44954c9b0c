import type { Violation } from '../../checks/verdict.ts'
import { packageOfFrame } from '../../sim/process/stack.ts'
import { colours, columnsOf, glyphsOf, heading, type Style } from '../text/style.ts'
import { clip, printable, safe, wrap } from '../text/text.ts'
import { count, moment, plural } from '../text/words.ts'
import { keyRows, rankedRows, type Row } from './selection.ts'
import type { Step } from './step.ts'
import type { Trace } from '../../sim/events/trace.ts'
import { outputOf, type Section } from './explanation.ts'
import { readableTrace } from './readable.ts'

const MAX_ROWS = 32
const MESSAGE_LINES = 3
/** A payload of this length shares two lines with its result at 80 columns. */
const BRIEF_TEXT_LENGTH = 48
const MAX_LANES = 8
const MAX_NAME_WIDTH = 12
const INDENT = '    '

/** The TRACE section for Node.js programs: a row for each step, and a lane for each database connection. */
export function activityLines(steps: readonly Step[], violation: Violation, style: Style): readonly string[] {
  return rowLines(rankedRows(steps, violation), style)
}

/** The TRACE section with the best-ranked of these rows. */
export function rowLines(rows: readonly Row[], style: Style, maxRows = MAX_ROWS): readonly string[] {
  const shown = keyRows(rows, maxRows)
  if (shown.size === 0) return []
  const colour = colours(style)
  const lanes = new Lanes(
    rows.filter((row) => shown.has(row)),
    style,
  )
  const routeWidth = Math.max(...[...shown].map((row) => routeOf(row, style).length))
  const timeWidth = moment(rows.at(-1)!.atUs / 1000).length
  const lines = [heading(`  TRACE    ${count(shown.size)} of ${plural(rows.length, 'step')}`, style)]
  let skipped: Row[] = []
  for (const row of rows) {
    const marks = lanes.advance(row)
    if (!shown.has(row)) {
      skipped.push(row)
      continue
    }
    if (skipped.some(({ rank, kind }) => rank < Infinity && kind !== 'log'))
      lines.push(colour.dim(`${INDENT}... ${plural(skipped.length, 'step')}`))
    skipped = []
    const time = INDENT + moment(row.atUs / 1000).padStart(timeWidth)
    const route = `  ${routeOf(row, style).padEnd(routeWidth)}  `
    const [first, ...rest] = textLines(row, columnsOf(style) - time.length - route.length - marks.length, style)
    const blank = ' '.repeat(time.length + route.length) + lanes.advance(undefined)
    lines.push(colour.dim(time) + route + marks + first, ...rest.map((line) => blank + line))
  }
  return lines
}

/** The TRACE section within a number of lines, for a screen that lists the faults elsewhere. Payloads are cut short. */
export function briefRowLines(rows: readonly Row[], style: Style, maxLines: number): readonly string[] {
  const cut = (text: string | undefined): string | undefined =>
    text && clip(text, BRIEF_TEXT_LENGTH, glyphsOf(style).ellipsis)
  const brief = rows
    .filter(({ kind }) => kind !== 'fault')
    .map((row) => ({ ...row, preview: cut(row.preview), result: cut(row.result) }))
  for (let maxRows = maxLines - 1; maxRows > 0; maxRows--) {
    const shown = keyRows(brief, maxRows)
    const lines = rowLines(
      brief.map((row) => (shown.has(row) ? row : { ...row, rank: Infinity })),
      style,
      maxRows,
    )
    if (lines.length <= maxLines) return lines
  }
  return []
}

/** The lines are neither cut nor wrapped, so that terminals can link their paths. */
export function sectionLines({ name, about, lines }: Section, style: Style): readonly string[] {
  if (lines.length === 0) return []
  return [heading(`  ${name.padEnd(8)} ${about}`, style), ...lines.map((line) => INDENT + printable(line, style))]
}

/** The OUTPUT section of a replay. */
export function outputLines(trace: Trace | undefined, style: Style): readonly string[] {
  return trace?.processes === undefined ? [] : sectionLines(outputOf(readableTrace(trace)), style)
}

/** The client is always on the left, so that a response lines up with its request. */
export function routeOf({ kind, node, to, lane, isLost, socket, showsSocket }: Step, style: Style): string {
  const { dash, left, right, lost, ellipsis } = glyphsOf(style)
  const name = (text = ''): string => {
    const number = showsSocket === true && text === socket?.client ? `#${socket.number}` : ''
    return clip(safe(text, style), MAX_NAME_WIDTH, ellipsis) + number
  }
  if (to === undefined) return kind === 'fault' ? 'FAULT' : name(lane ?? node)
  if (kind === 'response') return `${name(to)} ${isLost === true ? lost : left}${dash} ${name(node)}`
  return `${name(node)} ${dash}${isLost === true ? lost : right} ${name(kind === 'message' ? to : (lane ?? to))}`
}

/** Lays out the parts of a row from left to right, with the source line at the right edge. */
function textLines(row: Row, width: number, style: Style): readonly string[] {
  const colour = colours(style)
  const { arrow, ellipsis, dash } = glyphsOf(style)
  const fit = (text: string, room = width - 2): string => clip(safe(text, style), room, ellipsis)
  const paint = row.kind === 'fault' ? colour.yellow : row.kind === 'log' || row.kind === 'phase' ? colour.dim : String
  const title = row.kind === 'phase' ? `${dash}${dash} ${row.title}` : row.title
  const previewWidth = title.length < width / 3 ? width - title.length - 1 : width - 2
  // A message has no title of its own, so its payload is all that tells it from the others.
  const isDecoded = row.kind === 'message' && row.binary === undefined
  const preview = row.preview ?? ''
  const maxLines = row.isWhole === true ? Infinity : isDecoded ? MESSAGE_LINES : 1
  const previewLines = wrap(fit(preview, maxLines * previewWidth), previewWidth)
  const parts: (readonly [text: string, paint: (text: string) => string])[] = [
    ...wrap(fit(title, 2 * width - 20), width - 2).map((text) => [text, paint] as const),
    ...previewLines.map((text) => [text, paint] as const),
    [row.result === undefined ? '' : fit(`${arrow} ${row.result}`), colour.cyan],
    [row.change === undefined ? '' : row.change === 'extra' ? '[extra]' : '[differs]', colour.magenta],
    [row.repeats === undefined ? '' : `(${plural(row.repeats, 'time')})`, colour.dim],
    [row.remark === undefined ? '' : fit(`(${row.remark})`), colour.dim],
    ...wrap(row.problem === undefined ? '' : fit(`<== ${row.problem}`, 2 * width - 20), width - 2).map(
      (text) => [text, row.kind === 'wait' ? colour.yellow : colour.bold.red] as const,
    ),
  ]
  const lines: { text: string; width: number }[] = []
  for (const [text, painted] of parts.filter(([part]) => part !== '')) {
    const last = lines.at(-1)
    if (last === undefined) lines.push({ text: painted(text), width: text.length })
    else if (last.width + 1 + text.length > width) lines.push({ text: `  ${painted(text)}`, width: text.length + 2 })
    else Object.assign(last, { text: `${last.text} ${painted(text)}`, width: last.width + 1 + text.length })
  }
  if (row.source !== undefined) {
    const path = safe(`${row.source.file}:${row.source.line}`, style)
    const fits = path.length <= width / 2 && lines.some((line) => line.width + 2 + path.length <= width)
    const brief = [packageOfFrame({ file: path }), path.slice(path.lastIndexOf('/') + 1)].filter(Boolean).join(' ')
    const source = (fits ? path : brief).slice(2 - width)
    const hasRoom = (line: { width: number }): boolean => line.width + 2 + source.length <= width
    if (!lines.some(hasRoom)) lines.push({ text: '', width: 0 })
    const line = lines.find(hasRoom)!
    line.text += colour.dim(source.padStart(width - line.width))
  }
  return lines.length === 0 ? [''] : lines.map(({ text }) => text)
}

/** Draws each transaction as a bracket in the column of its connection. */
class Lanes {
  private readonly names: readonly string[]
  private readonly open = new Set<string>()
  /** Indexed by whether a transaction is open before (2) and after (1) a step; the last is for other rows. */
  private readonly glyphs: string

  constructor(rows: readonly Row[], style: Style) {
    this.names = [...new Set(rows.flatMap(({ lane }) => lane ?? []))].slice(0, MAX_LANES)
    this.glyphs = style.unicode ? '·┌└├│' : './\\+|'
  }

  advance(row: Row | undefined): string {
    const marks = this.names.map((name) => {
      const wasOpen = this.open.has(name)
      if (row?.lane !== name) return wasOpen ? this.glyphs[4] : ' '
      if (row.inTransaction === true) this.open.add(name)
      else if (row.inTransaction === false) this.open.delete(name)
      return this.glyphs[2 * Number(wasOpen) + Number(this.open.has(name))]
    })
    return marks.map((mark) => `${mark} `).join('')
  }
}
