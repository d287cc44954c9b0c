import type { SearchMonitor, SearchProgress } from '../../explore/exhaustive/result.ts'
import { count, duration, plural } from '../../reports/text/words.ts'
import { createMonitor } from '../../runner/model-check/explore-all.ts'

/** The interval grows with the elapsed time between these limits, so that a check of hours does not flood a log. */
const MIN_INTERVAL_MS = 3_000
const MAX_INTERVAL_MS = 30_000

/** Watches a search that begins now, and shows its progress on standard error. */
export function monitorOf(scenario: string, timeLimitMs: number | undefined): SearchMonitor {
  return createMonitor({ timeLimitMs, onProgress: reportProgress(scenario, (line) => process.stderr.write(line)) })
}

/** Returns a listener that writes whole lines, which suit a terminal and a log alike. */
export function reportProgress(
  scenario: string,
  write: (line: string) => void,
): (progress: SearchProgress, elapsedMs: number) => void {
  let dueAtMs = MIN_INTERVAL_MS
  return ({ states, completeDepth, completeDeviations, queuedStates }, elapsedMs) => {
    if (elapsedMs < dueAtMs) return
    dueAtMs = elapsedMs + Math.min(elapsedMs, MAX_INTERVAL_MS)
    const residentMib = Math.round(process.memoryUsage.rss() / (1024 * 1024))
    const search =
      completeDeviations === undefined
        ? [`depth ${completeDepth} complete`, plural(states, 'state'), `${count(queuedStates)} queued`]
        : [`runs with ${plural(completeDeviations + 1, 'deviation')}`, plural(states, 'state')]
    const facts = [...search, `${count(residentMib)} MiB`, duration(elapsedMs)]
    write(`${scenario}: ${facts.join(', ')}\n`)
  }
}
