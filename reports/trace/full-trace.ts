import type { Trace, TraceEvent } from '../../sim/events/trace.ts'
import type { Violation } from '../../checks/verdict.ts'
import { dataWords } from '../text/data.ts'
import { happenedWords, noteWords, tellingOf } from './row-words.ts'
import type { Telling } from './row-words.ts'
import { columnsOf, glyphsOf } from '../text/style.ts'
import type { Style } from '../text/style.ts'
import { clip, clipNames, safe } from '../text/text.ts'
import { moment } from '../text/words.ts'
import { readableTrace } from '../activity/readable.ts'

/**
 * Formats every event for `--full`, with its number, time, node, description, cause and notes. Lines are at most 100
 * columns wide, and are yielded singly because a trace may be too large for one string.
 */
export function* fullTrace(recorded: Trace, style: Style, violation?: Violation): Generator<string> {
  const trace = readableTrace(recorded)
  const telling = tellingOf(trace, violation)
  const numberWidth = String(trace.events.length).length + 1
  const nodeWidth = Math.min(12, Math.max(2, ...trace.nodes.map((node) => node.length)))
  const { ellipsis } = glyphsOf(style)
  const shown = clipNames(
    trace.nodes.map((node) => safe(node, style)),
    nodeWidth,
    ellipsis,
  )
  const names = new Map(trace.nodes.map((node, index) => [node, shown[index]!]))
  for (const event of trace.events) {
    const node = (names.get(event.node ?? '') ?? '').padEnd(nodeWidth)
    const lead = `${`#${event.number}`.padStart(numberWidth)} ${moment(event.atUs / 1000).padStart(8)}  ${node}  `
    yield clip((lead + safe(eventLine(event, telling), style)).trimEnd(), columnsOf(style), ellipsis)
  }
}

function eventLine(event: TraceEvent, telling: Telling): string {
  const between =
    event.peer === undefined ? '' : event.kind === 'drop' || event.kind === 'deliver' ? ` from ${event.peer}` : ''
  const why = event.kind === 'drop' && event.reason !== undefined ? ` (${event.reason})` : ''
  const cause = event.cause > 0 ? ` <- #${event.cause}` : ''
  const notes = noteWords(event)
  const body = event.body === undefined || !['deliver', 'drop'].includes(event.kind) ? '' : `  ${dataWords(event.body)}`
  return `${happenedWords(event, telling)}${between}${why}${cause}${notes === '' ? '' : `; ${notes}`}${body}`
}
