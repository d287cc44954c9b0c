import { readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ReportedFinding } from '../../../service-checks/results/operation-results.ts'
import type { SimulationSummary } from '../../../service-checks/results/simulation-summary.ts'
import { spawnSync } from '../../support/child-process.ts'

/** One call of `checkOperations` or `simulation`, as `run.ts` in operations.md takes it. */
export interface Job {
  readonly name: string
  readonly isFixed?: boolean
  /** Uses `defineOperations` instead of `checkOperations`. */
  readonly isDefined?: boolean
  /** An option to leave out. */
  readonly without?: string
  readonly known?: readonly (string | { readonly pattern: string })[]
  readonly regressions?: readonly string[]
  /** The value of `PETREL_REPLAY`. */
  readonly replay?: string
}

export interface JobResult {
  /** Missing if the search never began. */
  readonly summary?: SimulationSummary
  /** The report, unless the test passed. */
  readonly error?: string
  readonly findings?: readonly ReportedFinding[]
}

/** What a release reported for a case. */
export interface Reported {
  /** The entries that it offered for `known`. */
  readonly findings: readonly string[]
  /** The token of the first finding. */
  readonly token?: string | undefined
}

/** The contents of `reported.json`, by the name of the case. */
export type Reports = Readonly<Record<'bugs' | 'options' | 'scripts', Readonly<Record<string, Reported>>>>

const TIMEOUT_MS = 600_000

/** Runs the jobs one after another, in one process. */
export function runJobs(folder: string, jobs: readonly Job[], env = process.env): readonly JobResult[] {
  const file = join(folder, 'jobs.json')
  writeFileSync(file, JSON.stringify(jobs))
  const args = ['node_modules/jiti/lib/jiti-cli.mjs', 'run.ts', file]
  const { status, stderr } = spawnSync(process.execPath, args, {
    cwd: folder,
    env,
    encoding: 'utf8',
    timeout: TIMEOUT_MS,
  })
  if (status !== 0) throw new Error(`run.ts exited with ${status}:\n${stderr}`)
  const results = JSON.parse(readFileSync(file, 'utf8')) as readonly JobResult[]
  rmSync(file)
  return results
}

/** An entry of `known` without the cause and the data, which entries name from 0.4 on. */
export function idOfEntry(entry: string): string {
  return entry.split(/ \(| in /)[0]!
}
