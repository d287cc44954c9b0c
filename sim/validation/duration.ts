const UNIT_MS: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000, d: 86_400_000 }

/** Parses a number with a unit, such as `500ms` or `2.5 h`. Returns NaN for any other text. */
export function durationMs(text: string): number {
  const [, amount, unit = ''] = /^(\d+(?:\.\d+)?|\.\d+) ?(ms|[smhd])$/.exec(text.trim()) ?? []
  return Number(amount) * UNIT_MS[unit]!
}
