/**
 * Selects the columns of a reply to show. A row may hold credentials under any name, so reports keep only the columns
 * that a finding is about.
 */
import type { CauseStep } from '../../results/finding-cause.ts'
import type { OperationFinding } from '../../results/operation-results.ts'
import { plural } from '../../../reports/text/words.ts'

const FIELD = /"?([\w.]+)"?: ?("(?:[^"\\]|\\.)*"|'(?:[^']|'')*'|[^,{}[\]]+)/g
const NUMBER_OR_FLAG = /^["']?(?:-?[\d.]+|true|false|null)["']?$/i

/** Returns the fields of a row as `name: value`. An ORM may prefix their names with that of the table. */
export function pickFields(row: string, columns: readonly string[]): readonly string[] {
  const isWanted = (name: string): boolean => columns.some((column) => name === column || name.endsWith(`_${column}`))
  const wanted = [...row.matchAll(FIELD)].filter(([, name]) => isWanted(name!))
  return wanted.map(([, name, value]) => `${name}: ${value!.trim()}`)
}

export function narrowReplies(finding: OperationFinding): OperationFinding {
  const { cause, differences } = finding
  if (cause === undefined) return finding
  const contested = cause.kind === 'stale read' ? cause.data.columns : []
  const paths = [...contested, ...differences.flatMap(({ column }) => column ?? [])]
  const columns = paths.map((path) => path.split('.').at(-1)!)
  return { ...finding, cause: { ...cause, steps: cause.steps.map((step) => narrowReply(step, columns)) } }
}

function narrowReply(step: CauseStep, columns: readonly string[]): CauseStep {
  const { reply, statement } = step
  if (reply === undefined || reply.errorCode !== undefined || statement === undefined) return step
  const fields = [...reply.text.matchAll(FIELD)]
  const wanted = pickFields(reply.text, columns)
  // A single number, such as a count, is what the code has decided on.
  const isSingleNumber = fields.length === 1 && NUMBER_OR_FLAG.test(fields[0]![2]!.trim())
  if (isSingleNumber || wanted.length === fields.length) return step
  const text = wanted.length === 0 ? plural(reply.rows ?? 1, 'row') : `{ ${wanted.join(', ')}, … }`
  return { ...step, reply: { ...reply, text } }
}
