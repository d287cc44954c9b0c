import { COMPLETED_UPGRADE, countFaults } from '../sim/faults/effects.ts'
import { FAULT_EFFECTS } from '../sim/faults/faults.ts'
import { columnsOf, colours, glyphsOf, heading } from './text/style.ts'
import type { Style } from './text/style.ts'
import { clip, safe, wrap } from './text/text.ts'
import { count, plural, shortCount } from './text/words.ts'

const EFFECTS: readonly string[] = Object.values(FAULT_EFFECTS).flat()
const COUNT_WIDTH = 7
const INDENT = ' '.repeat(14)
const GAP = '  '

/** A table of fault counts with one column per category, or a list if most kinds never occurred. */
export function faultTable(effects: { readonly [kind: string]: number }, style: Style): readonly string[] {
  const { [COMPLETED_UPGRADE]: completed = 0, ...faults } = effects
  const upgrades = `  upgrades    ${plural(completed, 'run')} upgraded every server`
  return [...countLines(faults, style), ...((faults['upgrade'] ?? 0) > 0 ? [heading(upgrades, style)] : [])]
}

function countLines(faults: { readonly [kind: string]: number }, style: Style): readonly string[] {
  const total = countFaults(faults)
  const seen = Object.keys(faults).filter((kind) => faults[kind]! > 0)
  const listed = new Set([...EFFECTS, ...seen])
  const columns = categoryColumns(faults, style)
  const height = Math.max(...columns.map((cells) => cells.length))
  const lines = Array.from({ length: height }, (_, row) =>
    columns.map((cells) => cells[row] ?? ' '.repeat(cells[0]?.length ?? 0)).join(GAP),
  )
  const head = `  faults      ${count(total)} took effect, of ${seen.length} of ${plural(listed.size, 'kind')}`
  const isTooWide = lines.some((line) => GAP.length + line.trimEnd().length > columnsOf(style))
  if (2 * seen.length < listed.size || isTooWide) {
    const list = safe(seen.map((kind) => `${kind} ${shortCount(faults[kind]!)}`).join(', '), style)
    return [
      heading(head, style),
      ...(list === '' ? [] : wrap(list, columnsOf(style) - INDENT.length).map((line) => INDENT + line)),
    ]
  }
  return [
    heading(head, style),
    ...lines.map((line, row) => paint(`  ${line}`.trimEnd(), row, style)),
    ...otherLines(faults, style),
  ]
}

/** One column of equally wide cells per category, starting with its heading. */
function categoryColumns(faults: { readonly [kind: string]: number }, style: Style): readonly (readonly string[])[] {
  return Object.entries(FAULT_EFFECTS).map(([place, kinds]) => {
    const nameWidth = Math.max(...kinds.map((kind) => kind.length))
    const cells = kinds.map((kind) => {
      const times = faults[kind] ?? 0
      return kind.padEnd(nameWidth) + (times === 0 ? glyphsOf(style).dot : shortCount(times)).padStart(COUNT_WIDTH)
    })
    return [place.padEnd(nameWidth + COUNT_WIDTH), ...cells]
  })
}

function paint(line: string, row: number, style: Style): string {
  return row === 0 ? colours(style).dim(line) : line
}

/** Kinds outside `FAULT_EFFECTS`, such as the single-message faults that shrinking creates. */
function otherLines(faults: { readonly [kind: string]: number }, style: Style): readonly string[] {
  const others = Object.entries(faults).filter(([kind, times]) => !EFFECTS.includes(kind) && times > 0)
  if (others.length === 0) return []
  const words = others.map(([kind, times]) => `${kind} ${shortCount(times)}`).join(', ')
  return [clip(safe(`  others: ${words}`, style), columnsOf(style), glyphsOf(style).ellipsis)]
}
