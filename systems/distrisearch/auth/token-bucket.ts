/** The number of tokens left at time `atMs`. */
export interface TokenBucket {
  readonly tokens: number
  readonly atMs: number
}

export interface RateLimit {
  /** Both the burst size and the refill per minute. */
  readonly aMinute: number
}

const MINUTE_MS = 60_000

/** Takes a token if one is available. Otherwise returns the time until the next one. */
export function takeToken(
  known: TokenBucket | undefined,
  limit: RateLimit,
  nowMs: number,
): { readonly bucket: TokenBucket; readonly waitMs: number } {
  const { tokens, atMs } = refilled(known, limit, nowMs)
  const waitMs = untilOne(tokens, limit)
  return { bucket: { tokens: waitMs > 0 ? tokens : tokens - 1, atMs }, waitMs }
}

/** Charges for requests that were already served. The bucket can go into debt, by at most a minute's refill. */
export function spendTokens(
  known: TokenBucket | undefined,
  limit: RateLimit,
  nowMs: number,
  count: number,
): { readonly bucket: TokenBucket; readonly waitMs: number } {
  const { tokens, atMs } = refilled(known, limit, nowMs)
  const left = Math.max(1 - limit.aMinute, tokens - count)
  return { bucket: { tokens: left, atMs }, waitMs: untilOne(left, limit) }
}

function refilled(
  { tokens, atMs }: TokenBucket = { tokens: Infinity, atMs: 0 },
  { aMinute }: RateLimit,
  nowMs: number,
): TokenBucket {
  // Hosts with different clocks share a bucket. A timestamp far in the future must not lock clients out.
  if (atMs - nowMs > MINUTE_MS) return { tokens: aMinute, atMs: nowMs }
  const since = (Math.max(0, nowMs - atMs) * aMinute) / MINUTE_MS
  return { tokens: Math.min(aMinute, tokens + since), atMs: Math.max(atMs, nowMs) }
}

function untilOne(tokens: number, { aMinute }: RateLimit): number {
  return tokens >= 1 ? 0 : Math.ceil(((1 - tokens) * MINUTE_MS) / aMinute)
}
