import { colours, glyphsOf } from './text/style.ts'
import type { Style } from './text/style.ts'
import { clip, safe } from './text/text.ts'
import { count, duration, seedText, shortCount, significant } from './text/words.ts'
import type { RawFailure, SweepRequest } from '../explore/sweep/sweep.ts'

/** The progress of a sweep. */
export interface Progress {
  readonly runs: number
  /** Undefined if only the time is limited. */
  readonly plannedRuns?: number | undefined
  /** Wall-clock time. */
  readonly elapsedMs: number
  readonly timeLimitMs?: number | undefined
  readonly faults: number
  readonly failures: readonly { readonly fingerprint: string; readonly count: number }[]
}

/** Formats progress as one line of at most `columns`. A wrapped line could not be overwritten. */
export function progressLine(progress: Progress, style: Style, columns = 100): string {
  const { runs, plannedRuns, elapsedMs, faults, failures } = progress
  const perSecond = elapsedMs > 0 ? runs / (elapsedMs / 1000) : 0
  const left = timeLeftMs(progress)
  const parts = [
    plannedRuns === undefined ? `${count(runs)} runs` : `${count(runs)}/${count(plannedRuns)} runs`,
    `${significant(perSecond)}/s`,
    `${shortCount(faults)} faults`,
    ...(left === undefined ? [] : [`${duration(Math.ceil(left / 1000) * 1000)} left`]),
  ]
  const { times, ellipsis } = glyphsOf(style)
  const found = failures.map((failure) => `${failure.fingerprint}${times}${count(failure.count)}`).join(' ')
  const calm = clip(parts.join('  '), columns, ellipsis)
  if (found === '') return calm
  return calm + colours(style).red(clip(safe(`  FAIL ${found}`, style), columns - calm.length, ellipsis))
}

/** Estimates the remaining time from the time limit and the rate so far. Undefined if neither is available. */
function timeLeftMs({ runs, plannedRuns, elapsedMs, timeLimitMs }: Progress): number | undefined {
  const byTime = timeLimitMs === undefined ? undefined : Math.max(0, timeLimitMs - elapsedMs)
  const byRuns =
    plannedRuns === undefined || runs === 0 ? undefined : Math.max(0, plannedRuns - runs) * (elapsedMs / runs)
  if (byTime === undefined || byRuns === undefined) return byTime ?? byRuns
  return Math.min(byTime, byRuns)
}

/** Names a failure and the options that repeat it, before it is shrunk. */
export function announceFailure({ seed, recipes, violation }: RawFailure, { strategy }: SweepRequest): string {
  const title = `"${violation.property}" failed`
  return `${title} with ${optionsOfRun(recipes?.[0]?.seed ?? seed, strategy)}`
}

/** Says what an interruption has stopped. Without a seed, the sweep had not begun. */
export function announceInterruption(seed: number | undefined, { strategy }: SweepRequest): string {
  if (seed === undefined) return 'interrupted while loading the scenario and running it without faults'
  return `interrupted at the run with ${optionsOfRun(seed, strategy)}`
}

function optionsOfRun(seed: number, strategy: SweepRequest['strategy']): string {
  const strategyOption = (strategy ?? 'default') === 'default' ? '' : ` --strategy ${strategy}`
  return `--seed ${seedText(seed)}${strategyOption}`
}
