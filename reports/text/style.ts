import { Chalk } from 'chalk'
import type { ChalkInstance, ColorSupportLevel } from 'chalk'

/** The terminal's capabilities. Callers supply them, because nothing in this folder reads the environment. */
export interface Style {
  /** 0: none, 1: 16 colours, 2: 256 colours, 3: true colour. */
  readonly colour: ColorSupportLevel
  /** False if the terminal has no UTF-8: every character is then ASCII. */
  readonly unicode: boolean
  /** The width of the terminal. Default: 100. */
  readonly columns?: number
}

/** The width of reports in files and pipes. */
export const COLUMNS = 100
/** A trace needs this much for two nodes and a description. */
const MIN_COLUMNS = 60
/** Longer lines of text are hard to read. */
const MAX_COLUMNS = 160

/** The maximum width of a report line. Only a replay token may exceed it. */
export function columnsOf({ columns = COLUMNS }: Style): number {
  return Math.min(MAX_COLUMNS, Math.max(MIN_COLUMNS, columns))
}

export const PLAIN: Style = { colour: 0, unicode: false }

/** The characters that differ between a terminal with UTF-8 and one without; each is one column wide. */
export interface Glyphs {
  readonly line: string
  readonly down: string
  readonly dash: string
  readonly crossing: string
  readonly origin: string
  readonly left: string
  readonly right: string
  readonly lost: string
  readonly wall: string
  readonly point: string
  readonly ellipsis: string
  readonly arrow: string
  readonly times: string
  readonly dot: string
  /** Both ends of a bar. */
  readonly begin: string
  readonly end: string
}

const UNICODE: Glyphs = {
  line: '│',
  down: '┊',
  dash: '─',
  crossing: '┼',
  origin: '○',
  left: '◄',
  right: '►',
  lost: '×',
  wall: '╱',
  point: '●',
  ellipsis: '…',
  arrow: '→',
  times: '×',
  dot: '·',
  begin: '├',
  end: '┤',
}

const ASCII: Glyphs = {
  line: '|',
  down: ':',
  dash: '-',
  crossing: '|',
  origin: 'o',
  left: '<',
  right: '>',
  lost: 'x',
  wall: '/',
  point: '*',
  ellipsis: '~',
  arrow: '->',
  times: 'x',
  dot: '-',
  begin: '|',
  end: '|',
}

export function glyphsOf(style: Style): Glyphs {
  return style.unicode ? UNICODE : ASCII
}

/** A chalk instance for the style's colour level, regardless of the environment. */
export function colours(style: Style): ChalkInstance {
  return new Chalk({ level: style.colour })
}

/** Makes the title at the start of a section bold. */
export function heading(line: string, style: Style): string {
  return line.replace(/^ {2}(?:second pass|third pass|fourth pass|long runs|\S+)/, (word) => colours(style).bold(word))
}
