import type { Playback, Frame } from '../../explore/playback/playback.ts'
import type { CapturedMessage, NodeFrame } from '../../explore/playback/segment.ts'
import { isTcp, type TraceEvent } from '../../sim/events/trace.ts'
import { readableEvent, redactorOf } from '../activity/readable.ts'
import { detailWords, timerWords } from '../text/data.ts'
import { clip, safe, wrap } from '../text/text.ts'
import { colours, glyphsOf, type Style } from '../text/style.ts'
import { duration, moment, plural } from '../text/words.ts'
import { happenedWords, noteWords, operationWords, type Telling } from '../trace/row-words.ts'
import { Grid, type Layout } from '../trace/grid.ts'
import { isLeading, type Role, roleChange } from '../trace/roles.ts'
import { drawEvent } from '../trace/space-time.ts'
import { heartbeatsIn } from './heartbeats.ts'
import type { Line } from './line.ts'
import { backgroundIn, namedLine, nameOf, type Naming } from './named-events.ts'
import { partitionSummary, statePanel, type StateView } from './state-panel.ts'

/** Renders the interactive screen for stepping through a run, as one string per terminal row. */

export interface Size {
  readonly columns: number
  readonly rows: number
}

/** The content of the screen. */
export interface ScreenView extends StateView, Naming {
  readonly title: string
  /** Context for describing the playback's operations. */
  readonly telling: Telling
  /** The index of the selected pending event. */
  readonly next: number
  readonly foldHeartbeats?: boolean
  /** The explanatory text, one string per paragraph. */
  readonly story: readonly string[]
  /** Shows the whole text, even if that leaves little room for the other panels. */
  readonly isStoryWhole: boolean
  /** The key hints. */
  readonly keys: string
}

/** A pending message or timer. */
export type Coming =
  | { readonly kind: 'message'; readonly atMs: number; readonly message: CapturedMessage }
  | { readonly kind: 'timer'; readonly atMs: number; readonly node: string; readonly timer: string }

/** The smallest usable terminal. */
const MIN_SIZE: Size = { columns: 60, rows: 16 }

/** Returns one line per terminal row, none wider than the terminal. */
export function drawScreen(view: ScreenView, size: Size, style: Style): readonly string[] {
  const { columns, rows } = size
  if (columns < MIN_SIZE.columns || rows < MIN_SIZE.rows) {
    const words = [
      `This needs ${MIN_SIZE.columns} x ${MIN_SIZE.rows} characters;`,
      `the window has ${columns} x ${rows}.`,
      'q quits',
    ]
    return fitted(
      words.map((text) => ({ text })),
      columns,
      rows,
      style,
    ).map(({ text }) => text)
  }
  const frame = view.playback.at(view.event)
  const story = storyLines(view, columns, view.isStoryWhole ? rows - 3 : Math.floor(rows / 3), style)
  const partition = rows - story.length > 3 ? partitionSummary(frame) : undefined
  const banner: Line[] = partition === undefined ? [] : [{ text: ` ${partition}`, tone: 'yellow' }]
  const middle = rows - story.length - banner.length - 3
  const leftWidth = Math.min(46, Math.max(31, Math.floor(columns * 0.34)))
  const rightWidth = columns - leftWidth - 1
  const comingHeight = Math.min(Math.ceil(middle / 3), 12)
  const roles = rolesAt(view.playback, view.event)
  const left = fitted(statePanel(view, roles, leftWidth, middle), leftWidth, middle, style)
  const right = [
    ...fitted(
      spaceTimeLines(view, rightWidth, middle - comingHeight - 1, style),
      rightWidth,
      middle - comingHeight,
      style,
    ),
    ...fitted(comingLines(view, frame, roles, comingHeight), rightWidth, comingHeight, style),
  ]
  const title = ` ${view.title}   event ${view.event} of ${view.playback.length}   T+${moment(frame.atMs)}`
  const rule = glyphsOf(style).dash.repeat(columns)
  const one = (line: Line): string => paint(fitted([line], columns, 1, style)[0]!, style)
  return [
    one({ text: title, tone: 'inverse' }),
    ...banner.map(one),
    ...left.map((line, index) => `${paint(line, style)} ${paint(right[index]!, style)}`),
    one({ lead: rule, text: '', tone: 'dim' }),
    ...story.map(one),
    one({ text: ` ${fittingKeys(view.keys, columns - 1)}`, tone: 'inverse' }),
  ]
}

/** Leaves out the last key hints instead of cutting one in half. */
function fittingKeys(keys: string, width: number): string {
  const end = keys.lastIndexOf('  ', width)
  return keys.length <= width || end < 0 ? keys : keys.slice(0, end)
}

function paint({ text, tone }: Line, style: Style): string {
  return tone === undefined ? text : colours(style)[tone](text)
}

/** Pads or truncates the lines to exactly this size. */
function fitted(lines: readonly Line[], columns: number, rows: number, style: Style): readonly Line[] {
  const { ellipsis } = glyphsOf(style)
  return Array.from({ length: rows }, (_, row) => {
    const { lead = '', text = '', tone } = lines[row] ?? {}
    return { text: clip(lead + safe(text, style), columns, ellipsis).padEnd(columns), tone }
  })
}

function storyLines({ story }: ScreenView, columns: number, most: number, style: Style): readonly Line[] {
  const lines = story.flatMap((paragraph) => {
    // Wrapped lines of a numbered option are indented past its number.
    const number = /^[> ]*\d+ {2}/.exec(paragraph)?.[0] ?? ''
    return wrap(safe(paragraph, style), columns - 2, number.length)
  })
  return lines.slice(0, Math.max(3, most)).map((text) => ({ text: ` ${text}` }))
}

/** Each node's role at this event, according to its trace notes. */
function rolesAt(playback: Playback, event: number): Map<string, Role> {
  const roles = new Map<string, Role>()
  for (const happened of playback.notesUpTo(event)) followRoles(roles, happened)
  return roles
}

function followRoles(roles: Map<string, Role>, happened: TraceEvent): void {
  if (happened.kind === 'crash' || happened.kind === 'exit') roles.delete(happened.node!)
  const role = happened.notes.length === 0 ? undefined : roleChange(happened)
  if (role !== undefined) roles.set(happened.node!, role)
}

// ── Space-time diagram ─────────────────────────────────────────────────────────────────────────────────────────────

const TIME_WIDTH = 8
/** The width for an event's description: what it needs at least, and what it gets before columns widen. */
const MIN_TEXT_WIDTH = 12
/** Fits the names that lessons give to events. */
const NAME_WIDTH = 18
const TEXT_WIDTH = 36
/** How far back the diagram looks for events that are not heartbeats. */
const FOLDED_EVENTS = 200

function layoutFor(nodes: readonly string[], width: number, hasNames: boolean): Layout {
  const [minTextWidth, minColumnWidth] = hasNames ? [NAME_WIDTH, 3] : [MIN_TEXT_WIDTH, 4]
  const widthLeaving = (textWidth: number): number => Math.floor((width - TIME_WIDTH - textWidth) / nodes.length)
  const nameWidth = Math.min(Math.max(4, ...nodes.map(({ length }) => length + 1)), widthLeaving(minTextWidth))
  const columnWidth = Math.min(9, Math.max(minColumnWidth, nameWidth, widthLeaving(TEXT_WIDTH)))
  const shown = nodes.slice(0, Math.max(1, Math.floor((width - TIME_WIDTH - MIN_TEXT_WIDTH) / columnWidth)))
  return { nodes: shown, timeWidth: TIME_WIDTH, columnWidth, gridWidth: shown.length * columnWidth }
}

function spaceTimeLines(view: ScreenView, width: number, height: number, style: Style): readonly Line[] {
  const { playback, trace, telling, event, foldHeartbeats = false } = view
  const hasNames = view.eventWords !== undefined
  const layout = layoutFor(
    playback.at(event).nodes.map(({ id }) => id),
    width,
    hasNames,
  )
  const { nodes, columnWidth } = layout
  const head =
    ' '.repeat(TIME_WIDTH) + nodes.map((id) => clip(safe(id, style), columnWidth - 1, '~').padEnd(columnWidth)).join('')
  const rows = Math.max(1, height - 1)
  const showsOnlyNamed = foldHeartbeats && hasNames
  const latest = playback
    .eventsUpTo(event, showsOnlyNamed ? event : foldHeartbeats ? FOLDED_EVENTS : rows)
    .map((one) => readableEvent(trace, one))
  const heartbeats = heartbeatsIn(foldHeartbeats && !hasNames ? latest.slice(0, -1) : [])
  const hidden = showsOnlyNamed ? backgroundIn(view, latest) : new Set()
  const first = event - latest.length
  const down = downBefore(latest, playback.at(event).nodes)
  const roles = rolesAt(playback, first)
  let folded = 0
  const lines = latest.flatMap((happened): Line | readonly Line[] => {
    folded = heartbeats.has(happened.number) ? folded + 1 : 0
    if (folded > 0) {
      const text = `${' '.repeat(TIME_WIDTH)}... ${plural(folded, 'heartbeat event')} (f unfolds)`
      return heartbeats.has(happened.number + 1) ? [] : { text, tone: 'dim' }
    }
    if (happened.kind === 'crash' || happened.kind === 'exit') down.add(happened.node!)
    if (happened.kind === 'start') down.delete(happened.node!)
    followRoles(roles, happened)
    if (hidden.has(happened.number)) return []
    const grid = new Grid(layout, down, glyphsOf(style))
    drawEvent(grid, happened, glyphsOf(style), roles)
    const time = moment(happened.atUs / 1000).padEnd(TIME_WIDTH)
    return {
      lead: time + grid.text(),
      text: namedLine(view, happened) ?? eventLine(happened, telling),
      tone: toneOf(happened, event),
    }
  })
  const hint: Line = {
    text: `${' '.repeat(TIME_WIDTH)}... ${plural(hidden.size, 'other event')} (f unfolds)`,
    tone: 'dim',
  }
  // The hint takes the row that otherwise separates the diagram from the pending events.
  return [{ text: head, tone: 'bold' }, ...lines.slice(-rows), ...(hidden.size > 0 ? [hint] : [])]
}

/**
 * The nodes that were down before these events. It works backwards from now, because seeking a distant frame is slow.
 */
function downBefore(latest: readonly TraceEvent[], now: readonly NodeFrame[]): Set<string> {
  const down = new Set(now.filter(({ up }) => !up).map(({ id }) => id))
  for (const { kind, node = '', label } of [...latest].reverse()) {
    if (kind === 'crash' || kind === 'exit') down.delete(node)
    if (kind === 'start' && label === 'restart') down.add(node)
  }
  return down
}

function toneOf({ kind, number }: TraceEvent, event: number): Line['tone'] {
  if (kind === 'crash' || kind === 'drop') return 'red'
  if (kind === 'fault' || kind === 'heal') return 'yellow'
  return number === event ? 'bold' : undefined
}

/** What happened in a few words; notes come first, except that a log line must not hide a message's type. */
export function eventLine(event: TraceEvent, telling: Telling): string {
  const notes = noteWords(event)
  const happened = operationWords(event, telling) ?? happenedWords(event, telling)
  if (notes === '') return happened
  return event.kind === 'deliver' && roleChange(event) === undefined
    ? `${happened}: ${notes}`
    : `${notes} (${happened})`
}

// ── Pending events ─────────────────────────────────────────────────────────────────────────────────────────────────

/** In-flight messages and active timers, earliest first. A node's messages to itself are omitted. */
export function comingAt(frame: Frame): readonly Coming[] {
  const messages = frame.messages
    .filter(({ from, to }) => from !== to)
    .map((message): Coming => ({ kind: 'message', atMs: (message.ends?.atUs ?? Infinity) / 1000, message }))
  const timers = frame.nodes.flatMap(({ id, timers: armed }) =>
    armed.map(({ name, atMs }): Coming => ({ kind: 'timer', atMs, node: id, timer: name })),
  )
  return [...messages, ...timers].sort((a, b) => a.atMs - b.atMs)
}

/** Fits most delays, so that the column rarely moves. */
const MIN_DELAY_WIDTH = 12

function comingLines(
  view: ScreenView,
  frame: Frame,
  roles: ReadonlyMap<string, Role>,
  height: number,
): readonly Line[] {
  const { next } = view
  const pending = comingAt(frame)
  const delays = pending.map(({ atMs }) =>
    atMs === Infinity ? 'later' : `in ${duration(Math.max(0, atMs - frame.atMs))}`,
  )
  const delayWidth = delays.reduce((width, { length }) => Math.max(width, length + 1), MIN_DELAY_WIDTH)
  const lines = pending.map((coming, index): Line => {
    const isChosen = index === next
    return {
      text: `${isChosen ? '>' : ' '}${delays[index]!.padEnd(delayWidth)}${comingWords(coming, roles, view)}`,
      tone: isChosen ? 'bold' : undefined,
    }
  })
  // Scroll so that the selection stays visible.
  const first = Math.max(0, next - Math.max(0, height - 3))
  return [{ text: 'PENDING MESSAGES AND TIMERS', tone: 'bold' }, ...lines.slice(first)]
}

function comingWords(coming: Coming, roles: ReadonlyMap<string, Role>, view: ScreenView): string {
  const { trace } = view
  if (coming.kind === 'timer') {
    const role = roles.get(coming.node)
    // A candidate of Raft repeats its requests on the timer that a leader uses for heartbeats.
    const isResend =
      view.eventWords !== undefined && coming.timer === 'heartbeat' && role !== undefined && !isLeading(role)
    if (isResend) return `${coming.node} timer to ask again`
    const isLeaderCheck = coming.timer === 'election' && role !== undefined && isLeading(role)
    return `${coming.node} timer ${timerWords(coming.timer)}${isLeaderCheck ? ' (already leader)' : ''}`
  }
  const { from, to, message, ends } = coming.message
  const { type, ...fields } = message
  const fate = ends?.kind === 'drop' ? ` (will be lost: ${ends.reason})` : ''
  const name = ends && nameOf(view, ends)
  if (name !== undefined) return `${from} -> ${to} ${name}${fate}`
  if (ends !== undefined && isTcp(ends))
    return `${from} -> ${to} ${readableEvent(trace, ends).description ?? ends.label}${fate}`
  return `${from} -> ${to} ${type}${fate} ${detailWords(redactorOf(trace)(fields))}`
}
