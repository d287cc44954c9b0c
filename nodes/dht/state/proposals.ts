import type { Dht } from './dht.ts'

/** The most tombstones, and the most long clocks, that one round looks at. */
export const MAX_AT_ONCE = 500

/** Makes everything wait for another period, because an evicted member may return with what it has missed. */
export function restartRetention({ state, ctx }: Dht): void {
  state.evictedMs = ctx.now
  // Only the oldest have been proposed.
  for (const { agreed } of state.deletions.values().take(MAX_AT_ONCE)) agreed.clear()
  for (const { agreed } of state.longClocks.values().take(MAX_AT_ONCE)) agreed.clear()
}
