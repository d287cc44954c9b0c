import { nearest } from '../../sim/validation/nearest.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'

export { nearest }

/** Throws a UsageError for an unknown name, suggesting the closest match. */
export function unknownName(
  what: string,
  word: string,
  candidates: readonly string[],
  more: { readonly owner?: string; readonly hint?: string } = {},
): never {
  const { owner, hint } = more
  const meant = nearest(word, candidates)
  const sentences = [
    owner === undefined ? `There is no ${what} "${word}".` : `${owner} has no ${what} "${word}".`,
    ...(meant === undefined ? [] : [`Did you mean ${meant}?`]),
    candidates.length === 0 ? 'None are available.' : `Available: ${candidates.join(', ')}.`,
    ...(hint === undefined ? [] : [hint]),
  ]
  throw new UsageError(`unknown-${what.replaceAll(' ', '-')}`, sentences.join(' '))
}
