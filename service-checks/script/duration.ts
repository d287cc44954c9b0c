import { inspect } from 'node:util'
import { durationMs } from '../../sim/validation/duration.ts'
import type { Duration } from './types.ts'

const MAX_MS = 3650 * 86_400_000

export function toMs(duration: Duration): number {
  const ms = typeof duration === 'number' ? duration : durationMs(String(duration))
  if (ms >= 0 && ms <= MAX_MS) return ms
  throw new TypeError(
    `${inspect(duration)} is not a duration. Use milliseconds, or a number with ms, s, m, h or d, up to ten years.`,
  )
}
