import { columnsOf, type Style } from '../text/style.ts'
import { safe, wrap } from '../text/text.ts'
import type { Story } from './story.ts'

/** A failure after a probe for a missing feature may be the simulation's doing, so that comes before all else. */
export function describeMissingFeatures({ result }: Story): string | undefined {
  const missing = result?.trace?.asyncNodes?.missing ?? []
  if (missing.length === 0) return undefined
  const which = missing.length === 1 ? 'which is' : 'which are'
  return `The code looked for ${missing.join(', ')}, ${which} not simulated. That may be why it failed.`
}

export function missingFeatureLines(story: Story, style: Style): readonly string[] {
  const sentence = describeMissingFeatures(story)
  return sentence === undefined ? [] : wrap(safe(`  MISSING  ${sentence}`, style), columnsOf(style), 11)
}
