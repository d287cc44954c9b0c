import type { ExpectStatic } from 'vitest'
import type { VerdictName, Violation } from '../../checks/verdict.ts'

/** The result of a check, a run or a sweep. */
export interface Judged {
  readonly verdict: VerdictName
  readonly violations?: readonly Violation[]
  readonly failures?: readonly { readonly violation: Violation }[]
  readonly reason?: string | undefined
}

interface VerdictMatchers {
  /** Asserts that the verdict is `ok`. */
  toBeOk(): void
  /** Asserts that the verdict is `ok` or `unknown`. */
  toHaveNoViolation(): void
}

declare global {
  // Extend Chai's interface, which all vitest versions build on. The type parameters of vitest's own have changed.
  namespace Chai {
    interface Assertion extends VerdictMatchers {}
  }
}

interface MatcherResult {
  readonly pass: boolean
  readonly message: () => string
}

export function addVerdictMatchers(expect: ExpectStatic): void {
  expect.extend({
    toBeOk: (received: unknown) => judge('toBeOk', received, ({ verdict }) => verdict === 'ok'),
    toHaveNoViolation: (received: unknown) =>
      judge('toHaveNoViolation', received, ({ verdict }) => verdict !== 'violated'),
  })
}

function judge(matcher: string, received: unknown, passes: (judged: Judged) => boolean): MatcherResult {
  if (!isJudged(received)) throw new TypeError(`${matcher} expects the result of check(), executeRun() or simulate().`)
  return { pass: passes(received), message: () => describeResult(received) }
}

function isJudged(value: unknown): value is Judged {
  return typeof value === 'object' && value !== null && 'verdict' in value && typeof value.verdict === 'string'
}

function describeResult(judged: Judged): string {
  const violations = judged.violations ?? judged.failures?.map(({ violation }) => violation) ?? []
  const reason = judged.reason === undefined ? '' : `: ${judged.reason}`
  const lines = violations.flatMap(({ property, summary, because }) => [
    `${property}: ${summary}`,
    ...because.map((step) => `  - ${step}`),
  ])
  return [`the verdict is ${judged.verdict}${reason}`, ...lines].join('\n')
}
