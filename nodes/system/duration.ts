import { z } from 'zod'
import type { Millis } from '../../sim/machine/machine.ts'
import { parseDuration } from '../../sim/validation/duration.ts'

const MINUTE_MS = 60_000
const HOUR_MS = 3_600_000

/** Parses a duration such as `150ms` or `2s` into milliseconds. */
export function durationUpTo(maxMs: Millis): z.ZodType<Millis, string> {
  return z.string().transform((text, context) => {
    try {
      return parseDuration('it is', maxMs)(text)
    } catch (error) {
      context.addIssue({ code: 'custom', message: (error as Error).message })
      return z.NEVER
    }
  })
}

export const durationSchema: z.ZodType<Millis> = durationUpTo(HOUR_MS)

/** Writes a duration for a parameters file, in the largest unit that divides it. */
export function formatDuration(ms: Millis): string {
  if (ms % MINUTE_MS === 0) return `${ms / MINUTE_MS}m`
  return ms % 1_000 === 0 ? `${ms / 1_000}s` : `${ms}ms`
}
