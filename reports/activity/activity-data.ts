import type { Violation } from '../../checks/verdict.ts'
import { keyRows, rankedRows, type Row } from './selection.ts'
import { explanationOf, type Section } from './explanation.ts'
import type { Activity } from './readable.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import { faultWords } from '../text/fault-words.ts'
import { moment } from '../text/words.ts'

const MAX_KEY_ROWS = 60
const MAX_ROWS = 3000

export interface PageRow extends Omit<Row, 'rank'> {
  /** True if it is shown before anything is expanded. */
  readonly isKey: boolean
}

export interface ActivityData {
  readonly rows: readonly PageRow[]
  /** How many steps did not fit into the page. */
  readonly omitted: number
  readonly sections: readonly Section[]
  /** The failure and its explanation, as the terminal viewer shows them. */
  readonly why: readonly string[]
}

export function activityData(
  activity: Activity,
  violation: Violation | undefined,
  faults: readonly Fault[] = [],
  /** The ranked steps, if the caller knows more about what caused the violation. */
  all: readonly Row[] = rankedRows(activity.steps, violation),
): ActivityData {
  const key = keyRows(all, MAX_KEY_ROWS)
  const kept = keyRows(all, MAX_ROWS)
  const rows = all
    .filter((row, index) => kept.has(row) || index >= all.length - (MAX_ROWS - kept.size) || all.length <= MAX_ROWS)
    .map((row) => ({ ...row, binary: undefined, isKey: key.has(row) }))
  const sections = violation === undefined ? [] : explanationOf(activity, violation)
  const why = [
    ...(violation === undefined ? ['No property was violated.'] : violationLines(violation)),
    ...faults.map((fault) => `FAULT ${moment(fault.atMs)} ${faultWords(fault)}`),
    ...sections.flatMap(({ name, about, lines }) => ['', `${name} ${about}`, ...lines]),
  ]
  return { rows, omitted: all.length - rows.length, sections, why }
}

function violationLines({ property, summary, source, expected, actual, because }: Violation): readonly string[] {
  return [
    `VIOLATED ${property}: ${summary}`,
    ...(source === undefined ? [] : [`  at ${source}`]),
    ...(expected === undefined ? [] : [`Expected: ${expected}`, `Actual:   ${actual}`]),
    ...because.flatMap((text) => text.trimEnd().split('\n')),
  ]
}
