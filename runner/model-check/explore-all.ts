import type { Bounds } from '../../explore/exhaustive/bounds.ts'
import { exploreAll as search } from '../../explore/exhaustive/explore-all.ts'
import type { ExhaustiveResult, SearchMonitor, SearchProgress, SearchStop } from '../../explore/exhaustive/result.ts'
import type { SmallSystem } from '../../explore/exhaustive/system.ts'
import { checkMemory } from './memory-guard.ts'

/** Options for a long model check. */
export interface ExploreOptions {
  /** After this time the check ends with the verdict `unknown`. */
  readonly timeLimitMs?: number | undefined
  /** Called many times a second. */
  readonly onProgress?: ((progress: SearchProgress, elapsedMs: number) => void) | undefined
}

/** Measuring memory takes system calls. A search allocates only a few MiB in this time. */
const MEMORY_INTERVAL_MS = 20

/**
 * Model-checks a system: explores every state within the bounds, breadth first, so a counterexample is as short as
 * possible. With `deviations`, it explores whole runs instead. A check that nears the memory limit ends as `unknown`. States are compared by a 64-bit hash. With a million
 * states, the probability of a collision is about 3 in 100 million.
 */
export function exploreAll(
  system: SmallSystem,
  bounds: Partial<Bounds> = {},
  options: ExploreOptions = {},
): ExhaustiveResult {
  return search(system, bounds, createMonitor(options))
}

/** Watches the time and the memory of a search that begins now. */
export function createMonitor({ timeLimitMs = Infinity, onProgress }: ExploreOptions): SearchMonitor {
  const startedMs = performance.now()
  let measuredAtMs = 0
  return (progress): SearchStop | undefined => {
    const elapsedMs = performance.now() - startedMs
    onProgress?.(progress, elapsedMs)
    if (elapsedMs >= timeLimitMs)
      return { limit: 'time', reason: 'the time limit was reached; raise it or tighten the bounds' }
    if (elapsedMs - measuredAtMs < MEMORY_INTERVAL_MS) return undefined
    measuredAtMs = elapsedMs
    return checkMemory(progress)
  }
}
