import { z } from 'zod'
import type { Millis } from '../../../sim/machine/machine.ts'
import { parseDuration } from '../../../runner/terminal/arguments.ts'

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
