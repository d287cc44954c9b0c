import { UsageError } from './usage-error.ts'

const UNIT_MS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 }

/** Parses a number with a unit, such as `500ms` or `2.5 h`. Returns NaN for any other text. */
export function durationMs(text: string): number {
  const [, amount, unit = ''] = /^(\d+(?:\.\d+)?|\.\d+) ?(ms|[smhd])$/.exec(text.trim()) ?? []
  return Number(amount) * UNIT_MS[unit]!
}

/** `500ms`, `60s`, `5m`, `1h`, `2.5s`, as milliseconds. */
export function parseDuration(option: string, mostMs: number): (text: string) => number {
  return (text) => {
    const ms = durationMs(text)
    if (Number.isNaN(ms))
      throw new UsageError(
        'bad-duration',
        `${option} ${text}: expected a duration with its unit, such as 500ms, 60s or 5m.`,
      )
    if (ms >= 1 && ms <= mostMs) return ms
    throw new UsageError('out-of-range', `${option} ${text}: expected a duration from 1ms to ${mostMs / 3_600_000}h.`)
  }
}
