import { readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { CheckRecord } from '../../../service-checks/reports/documents/check-record.ts'
import { pack } from './archive.ts'
import { createProject } from './make-operations.ts'
import { type Build, mustRun } from './petrel.ts'

export interface SuiteRun {
  readonly flags: readonly string[]
  readonly exitCode: number | null
  readonly verdict?: string
  /** The id and the severity of each finding. */
  readonly findings?: readonly string[]
}

/** Every flag and every exit code. The whole check comes last, so that its result is the saved one. */
const FLAGS: readonly (readonly string[])[] = [
  ['--route', 'POST /views', '--allow-remote-database', '--verbose'],
  ['--route', 'POST /m*', '--route', 'POST /likes', '--exclude', 'POST /likes', '--fail-on', 'error'],
  ['--route', 'POST /likes', '--finding', 'race: POST /likes || POST /likes', '--name', 'likes'],
  ['--time-budget', '1ms'],
  ['--fail-on', 'nothing'],
  [],
]

/** The tests connect to `DATABASE_URL`. */
export function runSuite(build: Build, folder: string, flags: readonly string[]): SuiteRun {
  const { status: exitCode, stdout } = build.run(folder, ['test', '--json', ...flags, '--', 'node', '--test'])
  const { verdict, checks } = JSON.parse(stdout || '{}') as { verdict: string; checks?: [CheckRecord] }
  if (checks === undefined) return { flags, exitCode }
  const findings = checks[0].findings.map(({ id, severity }) => `${severity} ${id}`)
  return { flags, exitCode, verdict, findings: findings.sort() }
}

/** A suite with `petrel-test.json`, what `petrel test` reported with each flag, its saved results and its baseline. */
export function makeSuite(build: Build, release: string): void {
  const folder = createProject(build, release, 'suite', ['pg'])
  const runs = FLAGS.map((flags) => runSuite(build, folder, flags))
  writeFileSync(join(folder, 'runs.json'), `${JSON.stringify(runs, null, 1)}\n`)
  writeFileSync(join(folder, 'findings.json'), build.run(folder, ['findings', '--json']).stdout)
  mustRun(build, folder, 'accept')
  // Under its own name, the baseline would accept the findings in every test.
  renameSync(join(folder, 'petrel-baseline.json'), join(folder, 'accepted.json'))
  const reports = join(folder, 'petrel-reports')
  for (const page of readdirSync(reports).filter((name) => name.endsWith('.html'))) rmSync(join(reports, page))
  rmSync(join(folder, 'node_modules'), { recursive: true })
  pack(folder)
}

const FLAGS_SINCE_0_6: readonly (readonly string[])[] = [
  ['--trials', 'faults', '--file', 'shop.test.mjs', '--no-rerun'],
  ['--trials', 'races', '--cache', '--shard', '1/1', '--output-file', 'result.json'],
]

/** Returns the results of the same suite with the flags that 0.6 added, and keeps the costs of its routes. */
export function makeSuiteFlags(build: Build, release: string): readonly SuiteRun[] {
  const folder = createProject(build, release, 'suite', ['pg'])
  runSuite(build, folder, ['--name', 'shop'])
  renameSync(join(folder, 'petrel-reports', 'costs'), join(release, 'costs'))
  const runs = FLAGS_SINCE_0_6.map((flags) => runSuite(build, folder, flags))
  rmSync(folder, { recursive: true })
  return runs
}
