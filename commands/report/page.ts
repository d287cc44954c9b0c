import type { ExportedRun } from '../../reports/exports/exported-run.ts'
import { pageOf } from '../../reports/run-page/page.ts'
import { count } from '../../reports/text/words.ts'
import { warn } from '../../runner/terminal/output.ts'
import { insightOf } from './insight.ts'

export { fileNameOf } from '../../reports/run-page/page.ts'

/** The report of a run of this length takes several seconds. */
const LONG_RUN_EVENTS = 20_000

/** The HTML report of a run, with an analysis of its failure. */
export function runPage(run: ExportedRun): Iterable<string> {
  const { scenario, plan } = run.played
  const { story, result } = run
  // A terminal has a status line, but a log would stay silent.
  if (result.events >= LONG_RUN_EVENTS && !process.stderr.isTTY)
    warn(`writing the HTML report of ${count(result.events)} events, which may take a while.`)
  // The analysis takes hundreds of runs, which is too slow for Node.js programs.
  const isSlow = (result.programStarts ?? 0) > 0 && story?.shrunk === undefined
  return pageOf(run, story === undefined || isSlow ? {} : insightOf(scenario, plan, story))
}
