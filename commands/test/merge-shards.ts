/** Joins the results of `petrel test --shard` into the report of the whole check. */
import { isDeepStrictEqual } from 'node:util'
import type { SuiteOutcome } from '../../service-checks/results/suite-results.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { Secrets } from '../../reports/activity/secrets.ts'
import { checkComplete, parseShardFile } from '../../runner/sweep/shard-file.ts'
import { ExitCode } from '../../runner/terminal/exit-code.ts'
import { print } from '../../runner/terminal/output.ts'
import { writeReport } from '../../runner/terminal/output-file.ts'
import { styleFor } from '../../runner/terminal/style-for.ts'
import { joinSummaries } from '../../service-checks/in-suite/check/shards.ts'
import { distinct, sortedBy, unique } from '../../service-checks/search/data/lists.ts'
import { renderChecks } from '../findings/findings.ts'
import type { FindingsOptions } from '../findings/findings-options.ts'
import { unseal } from './exported-data.ts'
import { describeReport, EXIT_CODES, type FinishedCheck, saveReport } from './outputs.ts'

interface MergeOptions extends Pick<FindingsOptions, 'json' | 'outputFile'> {
  readonly reporter?: FindingsOptions['reporter'] | 'mermaid'
  readonly expectFail?: boolean
}

const WORST_STATUS_FIRST: readonly SuiteOutcome['status'][] = [
  'interrupted',
  'failed',
  'undecided',
  'disturbed',
  'passed',
]
const REFUSALS = {
  damaged: 'is damaged, or was not created with petrel test --shard 1/4 --output-file FILE',
  'other build': 'is from another version of Petrel',
}

function readShard(path: string): FinishedCheck {
  const check = unseal<FinishedCheck>(Object(parseShardFile(path)).testShard)
  if (typeof check === 'string') throw new UsageError('not-a-shard', `${path} ${REFUSALS[check]}.`)
  return check
}

function describeSettings({ options, rules, command }: FinishedCheck): unknown {
  return [command, options.name, options.finding, options.file, { ...rules, shard: rules.shard!.of }]
}

function joinChecks(paths: readonly string[]): FinishedCheck {
  const given = paths.map(readShard)
  const first = given[0]!
  const odd = given.findIndex((check) => !isDeepStrictEqual(describeSettings(check), describeSettings(first)))
  if (odd >= 0)
    throw new UsageError(
      'shards-differ',
      `${paths[0]} and ${paths[odd]} differ in their command, options or number of shards.`,
    )
  checkComplete(given.map(({ rules }, at) => ({ path: paths[at]!, shard: rules.shard! })))

  const checks = sortedBy(given, ({ rules }) => [rules.shard!.index])
  const outcomes = checks.map(({ outcome }) => outcome)
  const [worst] = sortedBy(outcomes, ({ status }) => [WORST_STATUS_FIRST.indexOf(status)])
  const { shard: _shard, ...options } = first.options
  return {
    ...first,
    options,
    summary: joinSummaries(checks.map(({ summary }) => summary)),
    outcome: {
      ...worst!,
      laterCalls: unique(outcomes.flatMap(({ laterCalls = [] }) => laterCalls)),
      withheldCalls: unique(outcomes.flatMap(({ withheldCalls = [] }) => withheldCalls)),
      skippedPairs: outcomes.reduce((sum, { skippedPairs = 0 }) => sum + skippedPairs, 0),
      withoutSiblings: unique(outcomes.flatMap(({ withoutSiblings = [] }) => withoutSiblings)).sort(),
      droppedIndexes: distinct(outcomes.flatMap(({ droppedIndexes = [] }) => droppedIndexes)),
    },
  }
}

export function mergeTestShards(paths: readonly string[], options: MergeOptions): number {
  const { json, reporter = json === true ? 'json' : 'terminal', outputFile } = options
  if (reporter === 'mermaid') throw new UsageError('bad-option', '--reporter mermaid needs the shards of petrel run.')
  const check = joinChecks(paths)
  const secrets = new Secrets()
  secrets.reserveMasksIn(JSON.stringify(check))
  const { report, record } = saveReport(check, { secrets, providerTargets: new Set() })
  const { verdict } = report
  const text = describeReport(report, check.options)
  const render = (): string => {
    if (reporter === 'terminal') return text
    if (reporter !== 'json') return renderChecks(reporter, [record], styleFor(process.stdout))
    return JSON.stringify({ schema: 1, command: 'test', verdict, suite: check.outcome, checks: [record] }, undefined, 2)
  }
  if (outputFile !== undefined) writeReport('--output-file', outputFile, render())
  print(outputFile === undefined || json === true ? render() : text)
  if (options.expectFail !== true || verdict === 'unknown') return EXIT_CODES[verdict]
  return verdict === 'violated' ? ExitCode.pass : ExitCode.violated
}
