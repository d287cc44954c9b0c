import type { RunResult } from '../result.ts'
import { hasFingerprint } from './fingerprint.ts'
import type { TokenContent } from './token-content.ts'

/** A saved run: one line of the corpus file that users commit. */
export interface CorpusEntry {
  readonly token: string
  readonly scenario: string
  /** A human-readable reason for keeping it. */
  readonly why: string
  /** The code hash when it was added, as 7 hex digits. */
  readonly code: string
  readonly expect: 'passes' | 'fails'
  /** The fingerprint of the expected failure. */
  readonly fingerprint?: string | undefined
  /** An event limit, which catches runs that pass but do far too much work. */
  readonly mostEvents?: number | undefined
}

/**
 * The outcome of replaying a corpus entry.
 *
 * - `as expected`: it passes or fails as it did when it was added.
 * - `fixed`: it was added as a failure, and now passes under the same faults.
 * - `fails`: it has an unexpected violation.
 * - `too long`: it passes, but exceeds its event limit.
 * - `unknown`: a checker gave no verdict.
 * - `diverged`: the code changed so that the plan no longer applies, and the pass proves nothing.
 * - `not deterministic`: the run differs although the code is unchanged.
 */
export type CorpusOutcome =
  | 'as expected'
  | 'fixed'
  | 'fails'
  | 'too long'
  | 'unknown'
  | 'diverged'
  | 'not deterministic'

/** Classifies the replay of a corpus entry. */
export function corpusOutcome(
  entry: CorpusEntry,
  content: TokenContent,
  result: RunResult,
  otherCode: boolean,
): CorpusOutcome {
  const same = result.traceHash === content.traceHash
  if (!otherCode && (!same || hasVanished(content, result))) return 'not deterministic'
  if (result.verdict === 'unknown') return 'unknown'
  const asBefore = result.violations.some((one) => hasFingerprint(entry.scenario, one, entry.fingerprint))
  if (result.verdict === 'violated') return entry.expect === 'fails' && asBefore ? 'as expected' : 'fails'
  if (result.events > (entry.mostEvents ?? Infinity)) return 'too long'
  if (entry.expect === 'passes') return 'as expected'
  return same || metItsFaults(content, result) ? 'fixed' : 'diverged'
}

/** True if a run lacks the violation that was recorded for it. With unchanged code, that is non-determinism. */
export function hasVanished(
  { scenario, fingerprint }: Pick<TokenContent, 'scenario' | 'fingerprint'>,
  { violations }: RunResult,
): boolean {
  return fingerprint !== undefined && !violations.some((one) => hasFingerprint(scenario, one, fingerprint))
}

/** Whether the plan still applies: every targeted fault found its target, and every operation was invoked. */
export function metItsFaults({ plan }: TokenContent, { faults, operations, missedFaults = 0 }: RunResult): boolean {
  const named = new Map<string, number>()
  for (const { kind } of plan.faults) if (kind.endsWith('-message')) named.set(kind, (named.get(kind) ?? 0) + 1)
  const met = [...named].every(([kind, count]) => (faults[kind] ?? 0) >= count)
  // A path may end before the last operation begins.
  const wanted = plan.path === undefined ? plan.operations.length : 0
  return met && missedFaults === 0 && operations.ok + operations.fail + operations.info >= wanted
}
