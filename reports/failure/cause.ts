import type { Cause, RunResult } from '../../explore/result.ts'
import type { Story } from './story.ts'
import { columnsOf, heading } from '../text/style.ts'
import type { Style } from '../text/style.ts'
import { safe, wrap } from '../text/text.ts'
import type { HistoryExplanation } from '../../explore/explain/explanation.ts'
import { describeExplanation, nameOperations } from '../text/repair-words.ts'

const NEEDS: { readonly [adversity: string]: string } = {
  none: 'no fault is required',
  network: 'network faults or pauses are enough',
  clock: 'requires clock faults; network faults were not enough',
  crash: 'requires a crash; network faults were not enough',
  'power loss': 'requires a power loss; a crash that keeps the page cache was not enough',
  'small disk': 'requires a disk that stays full; the other faults were not enough',
  disk: 'requires a disk that loses or corrupts synced data; a power loss was not enough',
}

/** Shows what happened to the operations, and the class of fault that the failure needs. Empty if both are unknown. */
export function causeLines(story: Story, style: Style, detail: 'brief' | 'full' = 'full'): readonly string[] {
  const explanation = explanationSentence(story)
  const cause = story.shrunk?.cause
  const lines = explanation === undefined ? [] : [`  CAUSE    ${explanation}`]
  if (cause !== undefined && detail === 'full')
    lines.push(`  NEEDS    ${cause.fingerprint}  ${needsSentence(cause, story.result)}`)
  else if (cause !== undefined && lines.length === 0) lines.push(`  NEEDS    ${needsSentence(cause, story.result)}`)
  return lines.flatMap((line) => wrap(safe(line, style), columnsOf(style), 11)).map((text) => heading(text, style))
}

/** A run explains only its first violation. */
export function explanationOfStory({ result, violation }: Story): HistoryExplanation | undefined {
  return result?.violations[0]?.property === violation.property ? result.explanation : undefined
}

export function explanationSentence(story: Story): string | undefined {
  const explanation = explanationOfStory(story)
  return explanation && describeExplanation(explanation, nameOperations(story.violation, story.result!.history))
}

export function needsSentence(cause: Cause, result: RunResult | undefined): string {
  const hasRarePaths = cause.adversity === 'none' && (result?.faults['buggify'] ?? 0) > 0
  const rarePaths = hasRarePaths ? '; ctx.buggify or a fake still takes a rare path in this run' : ''
  return `${causeSentence(cause)}${rarePaths}`
}

export function causeSentence({ adversity, answeredBy }: Cause): string {
  const made =
    answeredBy === undefined
      ? ''
      : answeredBy.length === 0
        ? '; the server responded without asking another node'
        : `; the wrong response followed ${answeredBy.join(', ')}`
  return `${NEEDS[adversity] ?? adversity}${made}`
}
