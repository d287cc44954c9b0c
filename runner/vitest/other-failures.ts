/** What a failed test does about the failures besides its first: it lists them, and lets `petrel accept` accept them. */
import type { SweepSummary } from '../../explore/result.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { failureEntry } from '../../reports/summary.ts'
import { plural } from '../../reports/text/words.ts'
import { saveSweepRecord } from '../project/sweep-records.ts'
import { styleFor } from '../terminal/style-for.ts'
import { type CallSite, fileOf } from './failure.ts'
import { maxFailuresOf, type SimulationOptions } from './options.ts'

type Options = Pick<SimulationOptions, 'maxFailures'>

export function saveTestRecord(
  scenario: Scenario,
  summary: SweepSummary,
  options: Options,
  site: CallSite,
  testName: string,
): void {
  const listsAll = summary.failures.length < maxFailuresOf(options)
  saveSweepRecord(scenario, summary, { usedIn: fileOf(site), testName, listsAll })
}

/** The last lines of a test's failure. `commandWith` gives the command that runs the test with a variable. */
export function describeOtherFailures(
  { failures }: SweepSummary,
  options: Options,
  commandWith: (variables: { readonly PETREL_ALL_FAILURES: string }) => string,
): string {
  if (failures.length === 0) return ''
  const style = { colour: 0, unicode: styleFor({}).unicode } as const
  const isCutShort = failures.length >= maxFailuresOf(options)
  const list = [`  failures ${plural(failures.length, 'kind')}`, ...failures.flatMap((one) => failureEntry(one, style))]
  const lines = [
    ...(failures.length > 1 ? list : []),
    ...(isCutShort ? [`  list all ${commandWith({ PETREL_ALL_FAILURES: '1' })}`] : []),
    '  accept   npx petrel accept',
  ]
  return `${lines.join('\n')}\n`
}
