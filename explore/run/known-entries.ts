/** The entries of the option `known` and of the baseline, and which failures they accept. */
import type { Violation } from '../../checks/verdict.ts'
import { isLaterStrategy, type LaterStrategy, type StrategyName } from '../strategies/names.ts'
import { hasFingerprint } from './fingerprint.ts'
import type { RenamedEntry } from '../result.ts'

export type KnownEntry = string | RegExp

/** What an entry that `petrel accept` has written says about its failure. */
export interface AcceptedFailure {
  readonly fingerprint: string
  /** The run that showed it. Only a sweep that includes this run can tell that it has gone. */
  readonly seed: number
  readonly strategy: LaterStrategy | undefined
  /** Whether the failure has only followed another, which may be its cause. The entry then does not accept it alone. */
  readonly isSecondary: boolean
}

const ACCEPTED_FAILURE =
  /^(?<fingerprint>[\da-f]{8}) \(seed (?<seed>0x[\da-f]+)(?:, --strategy (?<strategy>\w+))?(?<secondary>, secondary)?\)/

/** For example `3fa2b1c0 (seed 0x1b, secondary) replicas converge: …`. The title is only for readers. */
export function writeEntry({ fingerprint, seed, strategy, isSecondary }: AcceptedFailure, title: string): string {
  const details = [`seed 0x${seed.toString(16)}`]
  if (strategy !== undefined) details.push(`--strategy ${strategy}`)
  if (isSecondary) details.push('secondary')
  return `${fingerprint} (${details.join(', ')}) ${title}`
}

/** Undefined for an entry in any other form. */
export function readEntry(entry: string): AcceptedFailure | undefined {
  const fields = ACCEPTED_FAILURE.exec(entry)?.groups
  if (fields === undefined) return undefined
  const strategy = fields['strategy'] as StrategyName | undefined
  return {
    fingerprint: fields['fingerprint']!,
    seed: Number(fields['seed']),
    strategy: isLaterStrategy(strategy) ? strategy : undefined,
    isSecondary: fields['secondary'] !== undefined,
  }
}

/** The scenario's entries that have a violation's fingerprint, or that occur in its message or source position. */
export function listMatchingEntries(
  { name, known = [] }: { readonly name: string; readonly known?: readonly KnownEntry[] | undefined },
  violation: Violation,
  isSecondary = false,
): readonly string[] {
  const text = `${violation.property}: ${violation.summary} ${violation.source ?? ''}`.trim()
  const matches = (entry: KnownEntry): boolean => {
    if (typeof entry !== 'string') return text.search(entry) >= 0
    const accepted = readEntry(entry)
    if (accepted === undefined) return hasFingerprint(name, violation, entry) || occursIn(text, entry)
    return hasFingerprint(name, violation, accepted.fingerprint) && (isSecondary || !accepted.isSecondary)
  }
  return known.filter(matches).map(String)
}

/** `entries` have matched the failure with this fingerprint. */
export function listRenamedEntries(entries: readonly string[], fingerprint: string): readonly RenamedEntry[] {
  return entries.flatMap((entry) => {
    const former = readEntry(entry)?.fingerprint ?? fingerprint
    return former === fingerprint ? [] : [{ from: entry, to: entry.replace(former, fingerprint) }]
  })
}

/** `api.ts:1` must not cover `api.ts:12`. */
function occursIn(text: string, entry: string): boolean {
  const continuations = text.split(entry).slice(1)
  return continuations.some((rest) => !(/\d$/.test(entry) && /^\d/.test(rest)))
}
