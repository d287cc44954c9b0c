import type { Violation } from '../checks/verdict.ts'
import { confidence } from '../explore/causes/confidence.ts'
import type { Future, FutureGroup, FutureOutcome, Reroll } from '../explore/causes/futures.ts'
import type { Intervention } from '../sim/delivery/forks.ts'
import type { TraceEvent } from '../sim/events/trace.ts'
import { interventionWords } from './text/fork-words.ts'
import { fullTrace } from './trace/full-trace.ts'
import { columnsOf, glyphsOf, heading } from './text/style.ts'
import type { Style } from './text/style.ts'
import { clip, safe, wrap } from './text/text.ts'
import { count, seedText } from './text/words.ts'
import { violationTitle } from './text/violation-words.ts'

export interface ExploredFuture extends Future {
  readonly token: string
}

/** The result of forking a run at an event, with new randomness or one intervention. */
export interface Exploration {
  readonly scenario: string
  readonly seed: number
  /** The event of the original run. */
  readonly event: TraceEvent
  /** How the original fails; undefined if it passes. */
  readonly original: Violation | undefined
  readonly reroll?:
    | (Omit<Reroll, 'groups'> & { readonly groups: readonly (FutureGroup & ExploredFuture)[] })
    | undefined
  readonly branch?: ExploredFuture | undefined
  readonly intervention?: Intervention | undefined
}

/** Fits the style's width, except for tokens. Ends with a line break. */
export function exploreReport(exploration: Exploration, style: Style): string {
  const { scenario, seed, event, original, reroll, branch, intervention } = exploration
  const [eventLine = ''] = fullTrace({ nodes: [], events: [event] }, style)
  const property = original === undefined ? '' : ` > ${original.property}`
  const head = [
    ...wrap(safe(`EXPLORE ${scenario}${property}  seed ${seedText(seed)}`, style), columnsOf(style), 8),
    `  at       ${clip(eventLine.trimStart(), columnsOf(style) - 11, glyphsOf(style).ellipsis)}`,
  ]
  const body =
    reroll !== undefined
      ? rerollLines(reroll, original)
      : [`  changed  ${interventionWords(intervention!)}`, ...futureLines(branch!, '  outcome  ')]
  return `${[...head, ...body.flatMap((line) => wrapUnlessToken(line, style))].map((line) => heading(line, style)).join('\n')}\n`
}

function rerollLines(
  { futures, failing, groups }: NonNullable<Exploration['reroll']>,
  original: Violation | undefined,
): readonly string[] {
  const [low, high] = confidence(failing, futures)
  const share = `${failing} of ${futures}`
  const sure = ` (95 % confidence interval: ${percent(low)} to ${percent(high)})`
  const first = original === undefined ? `  re-runs  ${count(futures)}` : `  re-runs  ${share} fail the same way${sure}`
  return [first, ...groups.flatMap((group) => futureLines(group, `${String(group.count).padStart(9)}  `))]
}

function percent(share: number): string {
  return `${Math.round(share * 100)} %`
}

const WORDS: { readonly [Outcome in FutureOutcome]: string } = {
  'same failure': 'fails the same way',
  'other failure': 'fails otherwise',
  passes: 'passes',
  unknown: 'has an unknown verdict',
}

function futureLines({ outcome, result, fingerprint, token }: ExploredFuture, lead: string): readonly string[] {
  const violation = result.violations[0]
  const what = violation === undefined ? '' : `: ${violationTitle(violation)} (${fingerprint})`
  return [`${lead}${WORDS[outcome]}${what}`, `           npx petrel replay ${token}`]
}

function wrapUnlessToken(line: string, style: Style): readonly string[] {
  if (!line.startsWith('           npx')) return wrap(safe(line, style), columnsOf(style), 11)
  return line.length <= columnsOf(style)
    ? [line]
    : ['           npx petrel replay \\', line.trim().slice('npx petrel replay '.length)]
}
