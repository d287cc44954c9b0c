/** Lays out the cause of a finding in two lanes: one for each rival, or for what was committed and what was not. */
import type { Cause, CauseRole, CauseStep } from '../../results/finding-cause.ts'
import type { OperationFinding } from '../../results/operation-results.ts'
import { colours, glyphsOf, type Style } from '../../../reports/text/style.ts'
import { printable, wrap } from '../../../reports/text/text.ts'
import { LETTERS } from './finding.ts'
import { pickFields } from './reply-columns.ts'

export interface Lanes {
  readonly titles: readonly [string, string]
  readonly cells: readonly Cell[]
}

export interface Cell {
  readonly lane: 0 | 1
  readonly step: CauseStep
  /** Such as `1. stale read`. */
  readonly title: string
  /** As `file:line`. */
  readonly place: string | undefined
  readonly text: string
  /** What a read returned, or the error of a write. */
  readonly reply: string | undefined
}

export const ROLE_TITLES: Readonly<Record<CauseRole, string>> = {
  'stale read': 'stale read',
  'other write': 'write that it misses',
  'relying write': 'relies on the read',
  read: 'reads',
  write: 'writes',
  committed: 'committed',
  missing: 'never happened',
  repeated: 'happened again',
  'caught error': 'failed, and was caught',
  'rolled back': 'answered with ROLLBACK',
  'empty transaction': 'empty transaction',
}

const MAX_CELLS = 8
const MAX_LINES_OF_TEXT = 4
/** Most terminals give these characters two columns. */
const WIDE = /[\p{Script=Han}\p{Script=Hiragana}\p{Script=Katakana}\p{Script=Hangul}\p{Emoji_Presentation}]/gu

export function lanesOf({ cause, trial }: Pick<OperationFinding, 'cause' | 'trial'>): Lanes | undefined {
  if (cause === undefined) return undefined
  const isRace = cause.kind === 'stale read' || cause.kind === 'overlap'
  const left = (
    cause.steps.find(({ role }) => role === 'stale read') ??
    cause.steps.find(({ call }) => call === 0) ??
    cause.steps[0]!
  ).call
  const laneOf = ({ call, role }: CauseStep): 0 | 1 =>
    (isRace ? call === left : role === 'committed' || role === 'empty transaction') ? 0 : 1
  // A long list keeps its middle, where the committed steps end and the others begin.
  const turn = cause.steps.findIndex((step) => laneOf(step) === 1)
  const start = Math.max(0, Math.min(turn - MAX_CELLS / 2, cause.steps.length - MAX_CELLS))
  const cells = cause.steps.slice(start, start + MAX_CELLS).map((step, index): Cell => ({
    lane: laneOf(step),
    step,
    title: `${start + index + 1}. ${ROLE_TITLES[step.role]}`,
    place: step.source && `${step.source.file}:${step.source.line}`,
    text: step.statement === undefined ? `${step.to}: ${step.text}` : step.text,
    reply: replyOf(step, cause),
  }))
  if (!isRace)
    return {
      titles: ['What was committed', cause.kind === 'repeated' ? 'What was repeated' : 'What never happened'],
      cells,
    }
  const right = cause.steps.find((step) => laneOf(step) === 1)!
  const nameOf = (call: number | undefined): string =>
    call === undefined
      ? `background work of ${cause.steps.find((step) => step.call === undefined)!.from}`
      : (LETTERS[call] ?? trial.calls[call]?.operation ?? 'a call')
  return { titles: [nameOf(left), nameOf(right.call)], cells }
}

/** Returns the reply to show for a step. A stale row is cut down to the columns that the other write changes. */
function replyOf({ role, reply }: CauseStep, cause: Cause): string | undefined {
  if (reply === undefined || (role !== 'stale read' && role !== 'read' && reply.errorCode === undefined))
    return undefined
  const columns = cause.kind === 'stale read' && reply.rows === 1 ? cause.data.columns : []
  return pickFields(reply.text, columns).join(', ') || reply.text
}

function widthOf(text: string): number {
  return text.length + (text.match(WIDE)?.filter(({ length }) => length === 1).length ?? 0)
}

export function laneLines({ titles, cells }: Lanes, width: number, style: Style, isCompact = false): readonly string[] {
  const [glyphs, colour] = [glyphsOf(style), colours(style)]
  const laneWidth = Math.floor((width - 3) / 2)
  const fitted = (text: string, maxLines: number): readonly string[] => {
    const lines = wrap(printable(style.unicode ? text : text.replaceAll('…', '...'), style), laneWidth, 2)
    return lines.length <= maxLines
      ? lines
      : [...lines.slice(0, maxLines - 1), `${lines[maxLines - 1]!.slice(0, laneWidth - 3)}...`]
  }
  const row = (lane: number, text: string, paint = (plain: string): string => plain): string => {
    const gap = laneWidth - widthOf(text)
    // A long path crosses the rule instead of breaking, so that a terminal can link it.
    if (gap < 0) return (lane === 0 ? '' : ' '.repeat(Math.max(0, width - widthOf(text)))) + paint(text)
    return lane === 0
      ? `${paint(text)}${' '.repeat(gap)} ${glyphs.line}`
      : `${' '.repeat(laneWidth)} ${glyphs.line} ${paint(text)}`
  }
  const [left, right] = titles.map((title) => fitted(title, 1)[0]!) as [string, string]
  const body = cells.flatMap(({ lane, title, place, text, reply }) => {
    const heads = [title, ...(place === undefined ? [] : [printable(place, style)])]
    return [
      ...(isCompact || heads.join(', ').length <= laneWidth ? [heads.join(', ')] : heads).map((head) =>
        row(lane, head, colour.bold),
      ),
      ...[
        ...fitted(text, isCompact ? 1 : MAX_LINES_OF_TEXT),
        ...(reply === undefined ? [] : fitted(`${glyphs.arrow} ${reply}`, isCompact ? 1 : 2)),
      ].map((line) => row(lane, line)),
    ]
  })
  const rule = glyphs.dash.repeat(laneWidth + 1)
  return [`${row(0, left)} ${right}`, rule + glyphs.crossing + rule, ...body]
}
