import { spawnSync } from 'node:child_process'
import { fileURLToPath } from 'node:url'
import type { Figure } from '../../reports/documents/json.ts'
import type { LongRun } from './long-run-process.ts'

/** Measures the terminal viewer and the HTML report on a `raft-kv` run of the given duration. */
export function longRun(name: string, durationMs: number): readonly Figure[] {
  const script = fileURLToPath(new URL('long-run-process.js', import.meta.url))
  const { stdout } = spawnSync(process.execPath, [script, String(durationMs)], { encoding: 'utf8' })
  const { events, runMs, openMs, jumpMs, slowestStepMs, mebibytes, pageMs } = JSON.parse(stdout) as LongRun
  return [
    { name, value: events, unit: 'events' },
    { name: `${name}/run`, value: runMs / 1000, unit: 's for the run alone' },
    { name: `${name}/open`, value: openMs / 1000, unit: 's to the first screen' },
    { name: `${name}/jump`, value: jumpMs / 1000, unit: 's to seek to the last event' },
    { name: `${name}/step`, value: slowestStepMs, unit: 'ms for the slowest step' },
    { name: `${name}/memory`, value: mebibytes, unit: 'MiB peak memory' },
    { name: `${name}/page`, value: pageMs / 1000, unit: 's to write the HTML report' },
  ]
}
