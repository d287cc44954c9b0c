/** What reports say about known failures, and how a failure becomes one. */
import { describeUnseen } from '../explore/coverage.ts'
import type { Failure, SweepSummary } from '../explore/result.ts'
import { writeEntry } from '../explore/run/known-entries.ts'
import { sectionLines } from './coverage.ts'
import { readableViolation } from './failure/readable-story.ts'
import type { Style } from './text/style.ts'
import { plural } from './text/words.ts'
import type { Remark } from '../checks/remarks.ts'

/** Enough to recognise a failure in a review. */
const MAX_TITLE_LENGTH = 120
/** A shape has `·` for each number. The rest of such a word may be a part of a secret, or a path of this host. */
const WORD_WITH_NUMBER = /\S*·\S*/g

/** The entries of the baseline that accept a failure. Users commit them, so their title has no value from the run. */
export function listEntries(failure: Failure): readonly string[] {
  const { fingerprint, needs = [], shrunk } = failure
  const { property, kind, shape } = readableViolation(failure)
  // Shrinking may show that a failure does not need the one before it.
  const isSecondary = failure.isSecondary === true && (shrunk === undefined || shrunk.result.passed !== undefined)
  const what = (kind ?? shape).replace(WORD_WITH_NUMBER, '·')
  const title = `${property}: ${what.split('\n')[0]}`.slice(0, MAX_TITLE_LENGTH)
  return needs.map((provocation) => writeEntry({ ...provocation, fingerprint, isSecondary }, title))
}

/** The known failures that have occurred. A script test lists them with its coverage. */
export function knownLines(
  { known = {}, coverage }: Pick<SweepSummary, 'known' | 'coverage'>,
  style: Style,
): readonly string[] {
  const seen = Object.entries(known).filter(([, runs]) => runs > 0 && coverage === undefined)
  return sectionLines({ known: seen.map(([entry, runs]) => `${entry} (${plural(runs, 'run')})`) }, style)
}

/** The warnings of a sweep, and one for each known failure that none of its passes has met. */
export function listWarnings({ warnings = [], known = {}, coverage, verdict, runs }: SweepSummary): readonly Remark[] {
  if (coverage !== undefined || verdict !== 'ok' || runs <= 1) return warnings
  const unseen = Object.keys(known).filter((entry) => known[entry] === 0)
  return [...warnings, ...unseen.map(describeUnseen)]
}
