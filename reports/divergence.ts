import type { SweepSummary } from '../explore/result.ts'
import { plural, seedText } from './text/words.ts'

/** Whether a seed behaved differently when repeated, which makes the sweep's other results unreliable. */
export function isDiverged({ diverged = [] }: Pick<SweepSummary, 'diverged'>): boolean {
  return diverged.length > 0
}

/** `not deterministic: 3 seeds ran differently when repeated, 0x1 first at event #12, n1 handling take from c1` */
export function divergenceSentence({ diverged = [] }: Pick<SweepSummary, 'diverged'>): string {
  const [first] = diverged
  if (first === undefined) return ''
  const { seed, event, handler } = first
  const seeds = plural(diverged.length, 'seed')
  return `not deterministic: ${seeds} ran differently when repeated, ${seedText(seed)} first at event #${event}, ${handler}`
}

export const VANISHED = 'the violation disappeared although the code has not changed'

export const VANISHED_ADVICE =
  'Look for state that outlives a run, or a dependency on the host, such as its locale, environment or installed packages.'

/** The warning about a script test whose runs differ only in the data of their messages. */
export function describeOtherData(event: number): string {
  const cause = 'A counter outside the body, or random bytes cached by a package, may prevent an exact replay'
  return `two runs of one seed had the same events but different data, from event #${event}. ${cause}.`
}
