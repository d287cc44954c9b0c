/** Words what guesses have kept from being errors: one entry for each rule. */
import type { Guess, GuessId } from '../../results/excuses.ts'
import { listGuesses } from '../operations/check-text.ts'
import { type Offer, optionText } from '../operations/hints.ts'
import type { CheckReport } from './report.ts'

export interface GuessEntry {
  readonly title: string
  /** Takes the place of all the rest in a compact report. */
  readonly summary: string
  readonly facts: readonly string[]
  readonly offers: readonly Offer[]
}

const ASSUMPTIONS: Readonly<Record<GuessId, string>> = {
  'double deletion': 'two calls may both succeed if they only remove something',
  'response differs': 'a response may match no serial order if the data is right',
  'error body': 'a 2xx response with an unusual body reports a failure',
  'reading call': 'a GET to a provider has no effect',
  'overwriting call': 'a repeated PUT or DELETE to a provider has no further effect',
  'idempotency key': 'a provider drops a call that repeats what looks like a key',
  'mail key': 'a mail server drops a mail that repeats an idempotency header',
  'mock lookup': 'a mock that seems to look something up has no effect',
  expires: 'a key that expires may be wrong or missing until then',
  'job queue': 'these keys are the internals of a job queue',
  'per replica': 'each replica is meant to do this work',
  bookkeeping: 'a failed request may leave a column that many routes set first',
  mock: 'the function behind a mock only sends a notice',
  log: 'a table that no request reads is only a log',
  history: 'a table that is read only for display is only a history',
  counter: 'a counter that expires within a minute is a rate limit',
  mail: 'nobody needs a mail without a code or a link',
  'sort key': 'two rows may have the same value in a column that only sorts them',
  'list order': 'the order of the items in a list does not matter',
  'shifted time': 'a time may be off by up to four times "settle" after a fault or a delay',
  'interrupted job': 'a job that overlaps a request need not be atomic',
}
const CHANGES: Readonly<Record<Guess['change'], string>> = {
  extra: 'has an extra entry',
  missing: 'lacks an entry',
  other: 'matches no serial run',
}

export function describeGuesses(report: CheckReport): readonly GuessEntry[] {
  const all = listGuesses(report.result)
  return Object.entries(ASSUMPTIONS).flatMap(([rule, assumption]) => {
    const guesses = all.filter((guess) => guess.rule === rule)
    if (guesses.length === 0) return []
    const routes = [...new Set(guesses.flatMap(({ operations }) => operations))].sort()
    const paths = [...new Set(guesses.map(({ path }) => path))].sort()
    const example = guesses.find(({ trigger }) => trigger === 'race') ?? guesses[0]!
    return {
      summary: `Guess (${rule}): ${describeExample(example)}.`,
      title: `Guess (${rule}): ${assumption}.`,
      facts: [`In: ${routes.join(', ')}`, `Example: ${describeExample(example)}.`],
      offers: [
        { sentence: 'If it is a bug:', code: optionText('strict', paths, report.optionSyntax) },
        { sentence: 'If it is harmless:', code: optionText('ignore', paths, report.optionSyntax) },
      ],
    }
  })
}

function describeExample(guess: Guess): string {
  return `after a ${guess.trigger} in ${guess.operations.join(' || ')}, ${guess.path} ${describeDifference(guess)}`
}

function describeDifference({ change, numbers, values }: Guess): string {
  const { now, serial } = numbers ?? values ?? {}
  if (now !== undefined && serial !== undefined && now !== serial) return `is ${now} instead of ${serial}`
  const value = now ?? serial
  return value === undefined ? CHANGES[change] : `${CHANGES[change]}: ${value}`
}
