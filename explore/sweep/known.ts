import { factKey } from '../coverage.ts'
import type { RawFailure, SweepPart } from './sweep.ts'

/** Returns the entry that is the failure's fingerprint, or that occurs in its message or source position. */
export function knownEntry(
  known: readonly (string | RegExp)[],
  { fingerprint, violation }: Pick<RawFailure, 'fingerprint' | 'violation'>,
): string | RegExp | undefined {
  const text = `${violation.property}: ${violation.summary} ${violation.source ?? ''}`.trim()
  // `api.ts:1` must not cover `api.ts:12`.
  const occurs = (entry: string): boolean =>
    text
      .split(entry)
      .slice(1)
      .some((rest) => !(/\d$/.test(entry) && /^\d/.test(rest)))
  return known.find((entry) =>
    typeof entry === 'string' ? entry === fingerprint || occurs(entry) : text.search(entry) >= 0,
  )
}

/** Removes the failures that match an entry of `known`, and counts them in `facts`. */
export function withoutKnown(part: SweepPart, known: readonly (string | RegExp)[] = []): SweepPart {
  if (known.length === 0) return part
  const facts = { ...part.facts }
  for (const entry of known) facts[factKey('known', String(entry))] = 0
  const failures = part.failures.filter((failure) => {
    const entry = knownEntry(known, failure)
    if (entry !== undefined) facts[factKey('known', String(entry))]! += failure.count
    return entry === undefined
  })
  return { ...part, failures, facts }
}
