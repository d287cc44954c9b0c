/** Lays out one finding for a terminal. */
import type { SourceLocation } from '../../../checks/verdict.ts'
import type { Violation } from '../../../checks/verdict.ts'
import type { Activity } from '../../../reports/activity/readable.ts'
import { colours, PLAIN, type Style } from '../../../reports/text/style.ts'
import { clip, printable, wrap } from '../../../reports/text/text.ts'
import { laneLines } from './lanes.ts'
import { codeFrameOf, type FindingParts, partsOf } from './parts.ts'
import { type Fix, RECIPES } from './remedy-words.ts'
import { withReplies } from './replies.ts'
import { narrowReplies } from './reply-columns.ts'

/** A finding fits the smallest common terminal, apart from paths and code to paste. */
export const FINDING_COLUMNS = 80

/** Text that may have Petrel's own signs for omissions, which a terminal without UTF-8 would get as escapes. */
export function shown(text: string, style: Style): string {
  return printable(style.unicode ? text : text.replaceAll(/[…·]/g, '...'), style)
}

export function paragraphs(blocks: readonly (readonly string[])[]): readonly string[] {
  return blocks.filter(({ length }) => length > 0).flatMap((block, index) => (index === 0 ? block : ['', ...block]))
}

/** What went wrong, with which requests, why, where, and how to fix it. */
export function explanationLines(parts: FindingParts, recipes: string, width: number, style: Style): readonly string[] {
  const { comparison, requests, lanes, location, fixes, advice, isCompact = false } = parts
  const { green, red } = colours(style)
  const wrapped = (text: string): readonly string[] => wrap(shown(text, style), width, 3)
  const side = (label: string, texts: readonly string[], paint: (text: string) => string): readonly string[] =>
    texts
      .flatMap((text) => wrap(shown(text, style), width - label.length, 2))
      .map((line, index) => (index === 0 ? label : ' '.repeat(label.length)) + paint(line))
  return paragraphs([
    [...side('Expected: ', comparison.expected, green), ...side('Received: ', comparison.received, red)],
    requests.flatMap(wrapped),
    lanes === undefined ? [] : laneLines(lanes, width, style, isCompact),
    location === undefined
      ? []
      : frameLines(isCompact ? { ...location, before: [], after: [] } : location, width, style),
    [...fixLines(fixes, recipes, width, style), ...advice.flatMap(wrapped)],
  ])
}

function frameLines(location: SourceLocation, width: number, style: Style): readonly string[] {
  const { bold, dim, cyan } = colours(style)
  const lines = codeFrameOf(location).map(({ text, isOwn }) =>
    (isOwn ? bold : dim)(clip(shown(text, style), width, style.unicode ? '…' : '~')),
  )
  return [cyan(shown(`at ${location.file}:${location.line}`, style)), ...lines]
}

function fixLines(fixes: readonly Fix[], recipes: string, width: number, style: Style): readonly string[] {
  return fixes.flatMap(({ kind, sentence, code, notes }, index) => {
    const label = index === 0 ? 'Fix:' : 'Or:'
    const text = code === undefined ? [sentence, ...notes].join(' ') : sentence
    const [first, ...rest] = wrap(printable(`${label} ${text}`, style), width, 2)
    const after =
      code === undefined || notes.length === 0 ? [] : wrap(`  ${printable(notes.join(' '), style)}`, width, 2)
    return [
      colours(style).bold.green(label) + first!.slice(label.length),
      ...rest,
      ...(code === undefined ? [] : [`    ${printable(code, style)}`]),
      ...after,
      `  See ${recipes}#${kind}`,
    ]
  })
}

/** Adds what only the trace knows to the violation of a finding, and explains it in `because`. Others stay as they are. */
export function explainedViolation(given: Violation, activity: Activity | undefined): Violation {
  if (given.finding === undefined) return given
  const finding = narrowReplies(withReplies(given.finding, activity))
  // Lanes break and cut their lines, after which a credential could no longer be recognised.
  const violation = { ...given, finding: activity?.secrets.redactData(finding) ?? finding }
  const parts = partsOf(violation)
  // An entry that ends with a line break is shown as it is.
  const verbatim = `${explanationLines(parts, RECIPES, FINDING_COLUMNS, PLAIN).join('\n')}\n`
  const offers = parts.offers.map(({ sentence, code }) => `${sentence} ${code}`)
  return { ...violation, because: [verbatim, ...parts.context, ...offers] }
}
