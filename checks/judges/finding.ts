import type { Operation } from '../history.ts'
import type { Figure, Judgement } from './judge.ts'
import { inWords } from '../plain.ts'
import type { Violation } from '../verdict.ts'

/** One kind of violation, described by its first example. */
export interface Finding extends Pick<Violation, 'shape' | 'summary' | 'because'> {
  /** The operations that the text calls T1, T2 and so on. */
  readonly operations: readonly Operation[]
}

/** Returns an operation's label in messages, such as `T1`. */
export type Naming = (operation: Operation) => string

/** Labels the operations T1, T2, … in invocation order, and builds the finding's text with those labels. */
export function finding(
  operations: readonly Operation[],
  describe: (name: Naming) => Pick<Violation, 'shape' | 'summary' | 'because'>,
): Finding {
  const ordered = [...new Set(operations)].sort(
    (left, right) => left.invokedAtMs - right.invokedAtMs || left.id - right.id,
  )
  return { ...describe((operation) => `T${ordered.indexOf(operation) + 1}`), operations: ordered }
}

/** Builds a verdict with one violation per finding, earliest first, or `ok` if there are none. */
export function judgementOf(
  property: string,
  steps: number,
  findings: readonly (Finding | undefined)[],
  figures: readonly Figure[],
): Judgement {
  const violations = findings.flatMap((found) => (found === undefined ? [] : [violationOf(property, found)]))
  if (violations.length === 0) return { verdict: 'ok', steps, figures }
  return { verdict: 'violated', steps, violations: violations.sort((left, right) => left.atMs - right.atMs), figures }
}

function violationOf(property: string, { operations, ...description }: Finding): Violation {
  const ended = operations.filter(({ returnedAtMs }) => returnedAtMs !== Infinity)
  const last = ended.reduce<Operation | undefined>(
    (latest, operation) => (latest === undefined || operation.returnedAtMs > latest.returnedAtMs ? operation : latest),
    undefined,
  )
  return {
    property,
    ...description,
    operations: operations.map(({ id }) => id),
    atMs: last?.returnedAtMs ?? operations.at(-1)?.invokedAtMs ?? 0,
    atEvent: last === undefined ? operations.at(-1)?.invokedAtEvent : last.returnedAtEvent,
  }
}

const MAX_LISTED = 5

/** Formats the first few values: `4, 7, 9`. */
export function listed(values: readonly unknown[]): string {
  const words = values.slice(0, MAX_LISTED).map(inWords).join(', ')
  return values.length <= MAX_LISTED ? words : `${words} and ${values.length - MAX_LISTED} more`
}
