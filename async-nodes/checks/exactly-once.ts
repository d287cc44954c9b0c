import { UsageError } from '../../sim/validation/usage-error.ts'
import { containsUnique } from '../../sim/events/trace.ts'
import { encodeIfPlain } from '../data.ts'
import { type ActionRecord, describeAction } from '../run/actions.ts'
import type { Finding } from './finding.ts'

/** The result of `exactlyOnce`, and the encoded value that it was given. */
export interface Items {
  readonly list: readonly unknown[]
  readonly valueText: string
}

/** Finds a unique value that is among the items more than once, even if its action failed. */
export function findRepeated({ list }: Items, actions: readonly ActionRecord[]): Finding | undefined {
  for (const action of actions)
    for (const subject of action.uniques) {
      const count = list.filter((item) => item === subject).length
      if (count > 1) return describe(action, subject, 'repeated', `took effect ${count} times`)
    }
  return undefined
}

/** Finds a unique value that is not among the items, although its action finished. */
export function findLost(items: Items, actions: readonly ActionRecord[]): Finding | undefined {
  const listed = new Set(items.list)
  const finished = actions.filter(({ status }) => status === 'finished')
  for (const action of finished) {
    const alike = finished.filter(({ role, action: name }) => role === action.role && name === action.action)
    // An action may draw an id and a title, of which exactlyOnce lists only the id.
    const isOtherField = (value: string, index: number): boolean =>
      action.uniques.some((other) => listed.has(other)) &&
      containsUnique(items.valueText, value) &&
      alike.every(({ uniques }) => !listed.has(uniques[index]))
    const subject = action.uniques.find((value, index) => !listed.has(value) && !isOtherField(value, index))
    if (subject === undefined) continue
    refuseRows(items.list, subject)
    const finding = withOverlap(describe(action, subject, 'lost', 'is lost, although the action finished'), actions)
    return containsUnique(items.valueText, subject)
      ? { ...finding, because: [`The value of read mentions ${subject}, but exactlyOnce does not list that string.`] }
      : finding
  }
  return undefined
}

/** Overlapping actions can overwrite each other. Accepting such a loss must not accept one that needs no overlap. */
function withOverlap(finding: Finding, actions: readonly ActionRecord[]): Finding {
  const hasOverlap = actions.some(({ node, overlap }) => overlap !== undefined && finding.nodes?.includes(node))
  return hasOverlap ? { ...finding, kind: `${finding.shape} after an overlap` } : finding
}

function refuseRows(list: readonly unknown[], unique: string): void {
  if (list.some((item) => typeof item === 'string')) return
  const row = list.map((item) => encodeIfPlain(item) ?? '').find((text) => containsUnique(text, unique))
  if (row === undefined) return
  throw new UsageError(
    'bad-scenario',
    `exactlyOnce must return the strings of draw.unique(), but returned items such as ${row.slice(0, 80)}. Map each to its string.`,
  )
}

function describe(action: ActionRecord, subject: string, kind: 'lost' | 'repeated', predicate: string): Finding {
  return {
    shape: `a value of ${action.action} is ${kind}`,
    summary: `${subject}, from ${describeAction(action)} on ${action.node}, ${predicate}`,
    nodes: [action.node],
    subject,
  }
}
