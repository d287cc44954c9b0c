/** The entries of the option `known` and of the baseline, and which failures they accept. */
import type { Violation } from '../../checks/verdict.ts'
import { includesAll } from '../../sim/faults/effects.ts'
import { isLaterStrategy, type LaterStrategy, type StrategyName } from '../strategies/names.ts'
import { fingerprintOf, hasFingerprint } from './fingerprint.ts'

export type KnownEntry = string | RegExp

/** What an entry that Petrel has written says about its failure. */
export interface AcceptedFailure {
  readonly fingerprint: string
  /** The run that showed it. Only a sweep that includes this run can tell that it has gone. */
  readonly seed?: number | undefined
  readonly strategy?: LaterStrategy | undefined
  /** Whether the failure has only followed another, which may be its cause. The entry then does not accept it alone. */
  readonly isSecondary: boolean
  /** The kinds of fault that a run must have had. An entry of an earlier release lacks them, and accepts nothing. */
  readonly faultKinds: readonly string[] | undefined
}

/** What a run had been through when it failed. */
export interface Circumstances {
  /** The kinds of fault that had taken effect. */
  readonly faultKinds: readonly string[]
  /** Whether it had continued past another failure. */
  readonly isSecondary?: boolean | undefined
}

interface WithEntries {
  readonly name: string
  readonly known?: readonly KnownEntry[] | undefined
}

const ACCEPTED_FAILURE = /^(?<fingerprint>[\da-f]{8}) \((?<details>(?:seed|needs) [^)]+)\)/
const NO_FAULT = 'no fault'

/** An entry such as `3fa2b1c0 (seed 0x1b, needs kill + loss) replicas converge: …`. The title is only for readers. */
export function writeEntry(failure: AcceptedFailure & Circumstances, title = ''): string {
  const { fingerprint, seed, strategy, isSecondary, faultKinds } = failure
  const details: string[] = []
  if (seed !== undefined) details.push(`seed 0x${seed.toString(16)}`)
  if (strategy !== undefined) details.push(`--strategy ${strategy}`)
  details.push(`needs ${faultKinds.join(' + ') || NO_FAULT}`)
  if (isSecondary) details.push('secondary')
  return `${fingerprint} (${details.join(', ')}) ${title}`.trim()
}

/** Undefined for an entry in any other form. */
export function readEntry(entry: string): AcceptedFailure | undefined {
  const fields = ACCEPTED_FAILURE.exec(entry)?.groups
  if (fields === undefined) return undefined
  const details = fields['details']!.split(', ')
  const after = (word: string): string | undefined =>
    details.find((detail) => detail.startsWith(`${word} `))?.slice(word.length + 1)
  const seed = after('seed')
  const strategy = after('--strategy') as StrategyName | undefined
  const needs = after('needs')
  return {
    fingerprint: fields['fingerprint']!,
    seed: seed === undefined ? undefined : Number(seed),
    strategy: isLaterStrategy(strategy) ? strategy : undefined,
    isSecondary: details.includes('secondary'),
    faultKinds: needs === NO_FAULT ? [] : needs?.split(' + '),
  }
}

/** Whether an entry for a fingerprint accepts it in these circumstances. */
export function covers(accepted: AcceptedFailure, { faultKinds, isSecondary = false }: Circumstances): boolean {
  if (accepted.faultKinds === undefined || (accepted.isSecondary && !isSecondary)) return false
  return includesAll(faultKinds, accepted.faultKinds)
}

/** The scenario's entries that accept a violation: by its fingerprint, or by occurring in its message or source position. */
export function listMatchingEntries(
  { name, known = [] }: WithEntries,
  violation: Violation,
  circumstances: Circumstances,
): readonly string[] {
  const text = `${violation.property}: ${violation.summary} ${violation.source ?? ''}`.trim()
  const matches = (entry: KnownEntry): boolean => {
    if (typeof entry !== 'string') return text.search(entry) >= 0
    const accepted = readEntry(entry)
    if (accepted === undefined) return hasFingerprint(name, violation, entry) || occursIn(text, entry)
    return fingerprintOf(name, violation) === accepted.fingerprint && covers(accepted, circumstances)
  }
  return known.filter(matches).map(String)
}

/** Says why the entries for a violation's symptom do not accept it. Undefined if there are none, or if one does. */
export function describeNearMiss(
  scenario: WithEntries,
  violation: Violation,
  faultKinds: readonly string[],
): string | undefined {
  const { name, known = [] } = scenario
  const alike = known
    .flatMap((entry) => readEntry(String(entry)) ?? [])
    .filter(({ fingerprint }) => hasFingerprint(name, violation, fingerprint))
  if (alike.length === 0 || alike.some((entry) => covers(entry, { faultKinds, isSecondary: true }))) return undefined
  const needs = alike.flatMap((entry) => entry.faultKinds?.join(' + ') ?? [])
  if (needs.length === 0)
    return 'An earlier version of Petrel accepted this symptom without recording which faults it needs. If it is the same failure, accept it again.'
  return `This symptom is accepted only after ${needs.join(' or ')}, which this run did not have. So it may be another bug.`
}

/** `api.ts:1` must not cover `api.ts:12`. */
function occursIn(text: string, entry: string): boolean {
  const continuations = text.split(entry).slice(1)
  return continuations.some((rest) => !(/\d$/.test(entry) && /^\d/.test(rest)))
}
