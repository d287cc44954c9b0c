import type { Violation } from '../../checks/verdict.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import type { Trace, TraceEvent } from '../../sim/events/trace.ts'
import { rowWords, tellingOf } from '../trace/row-words.ts'
import { MOST_ROWS, type Slice, type SliceRow } from '../trace/slice.ts'
import { clip } from '../text/text.ts'
import { moment } from '../text/words.ts'
import { violationMarker } from '../text/violation-words.ts'
import { activityOf } from '../activity/readable.ts'
import { keyRows, rankedRows } from '../activity/selection.ts'
import { type Step, stepText } from '../activity/step.ts'

/** Mermaid refuses a longer diagram. */
const MAX_CHARACTERS = 50_000
const LONGEST_LABEL = 200

/** A placeholder, because an empty document is not valid Mermaid. */
export const NOTHING_FAILED = sentenceDiagram('nothing failed')

/** A diagram that contains only a text message. */
export function sentenceDiagram(sentence: string): string {
  return `sequenceDiagram\n  participant petrel\n  Note over petrel: ${label(sentence)}\n`
}

/** Several diagrams as Markdown, since a Mermaid document is one diagram. */
export function mermaidMarkdown(diagrams: readonly string[]): string {
  return diagrams.map((diagram) => `\`\`\`mermaid\n${diagram}\`\`\`\n`).join('\n')
}

/**
 * A causal slice as a Mermaid sequence diagram: `->>` a message, `-x` a lost one, notes for what happened on a node,
 * one over all nodes for a fault. Rows are left out from the end where the diagram would be too long.
 */
export function mermaidDiagram(trace: Trace, slice: Slice, violation: Violation): string {
  const activity = activityOf(trace)
  if (activity !== undefined) return activityDiagram(activity.steps, violation)
  const names = new Map(slice.nodes.map((node, index) => [node, `p${index}`]))
  const telling = tellingOf(trace, violation)
  const lines = ['sequenceDiagram', ...slice.nodes.map((node, index) => `  participant p${index} as ${label(node)}`)]
  let size = lines.reduce((sum, line) => sum + line.length + 1, 0)
  for (const row of slice.rows) {
    const line = rowLine(row, names, rowWords(row, telling), row.violated ? violationMarker(violation) : '')
    if (line === undefined) continue
    size += line.length + 1
    if (size > MAX_CHARACTERS) break
    lines.push(line)
  }
  return `${lines.join('\n')}\n`
}

function activityDiagram(steps: readonly Step[], violation: Violation): string {
  const rows = [...keyRows(rankedRows(steps, violation), MOST_ROWS)].sort((a, b) => a.order - b.order)
  const nodes = [...new Set(rows.flatMap(({ node, to }) => [node ?? [], to ?? []].flat()))]
  const names = new Map(nodes.map((node, index) => [node, `p${index}`]))
  const lines = rows.flatMap((row) => {
    const text = label(`${moment(row.atUs / 1000)} ${stepText(row)}`)
    if (row.to === undefined) return noteLine(row, names, text) ?? []
    return `  ${names.get(row.node!)}${row.isLost === true ? '-x' : '->>'}${names.get(row.to)}: ${text}`
  })
  return [
    'sequenceDiagram',
    ...nodes.map((node, index) => `  participant p${index} as ${label(node)}`),
    ...lines,
    '',
  ].join('\n')
}

function rowLine(row: SliceRow, names: ReadonlyMap<NodeId, string>, words: string, shape: string): string | undefined {
  const [first] = row.events
  if (first === undefined) return undefined
  const mark = shape === '' ? '' : ` <== ${shape.toUpperCase()}`
  const text = label(`${moment(first.atUs / 1000)} ${words}${mark}`)
  const message = row.events.find(
    (event) => event.kind === 'deliver' || event.kind === 'drop' || event.kind === 'duplicate',
  )
  const arrow = message === undefined ? undefined : arrowOf(message, names)
  return arrow === undefined ? noteLine(first, names, text) : `  ${arrow}: ${text}`
}

const ARROWS: { readonly [kind: string]: string } = { deliver: '->>', drop: '-x', duplicate: '-)' }

function arrowOf(event: TraceEvent, names: ReadonlyMap<NodeId, string>): string | undefined {
  const from = names.get(event.peer ?? '')
  const to = names.get(event.node ?? '')
  return from === undefined || to === undefined ? undefined : `${from}${ARROWS[event.kind]}${to}`
}

function noteLine(
  event: Pick<TraceEvent, 'node'>,
  names: ReadonlyMap<NodeId, string>,
  text: string,
): string | undefined {
  const own = names.get(event.node ?? '')
  if (own !== undefined) return `  Note over ${own}: ${text}`
  if (names.size === 0) return undefined
  return names.size === 1 ? `  Note over p0: ${text}` : `  Note over p0,p${names.size - 1}: ${text}`
}

/**
 * Escapes Mermaid syntax as character codes: `#`, `;`, markup, directives, and the word `end`, which closes a block
 * anywhere. A surrogate left over from truncation becomes `~`.
 */
function label(text: string): string {
  const line = text.replace(/[\p{Cc}\u2028\u2029]/gu, ' ')
  const plain = clip(line, LONGEST_LABEL, '~').replace(/[\ud800-\udfff]/gu, '~')
  return plain.replace(/[#;<>{}%"\\]|\bend\b/gi, (found) =>
    found.length > 1 ? `#${found.charCodeAt(0)};${found.slice(1)}` : `#${found.charCodeAt(0)};`,
  )
}
