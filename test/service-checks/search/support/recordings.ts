/** Answers the experiments of a search from a file. `npm run record-trials` carries them out, and renews the files. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { brotliCompressSync, brotliDecompressSync } from 'node:zlib'
import type { OperationFinding } from '../../../../service-checks/results/operation-results.ts'
import { planRun } from '../../../../explore/plan/plan-run.ts'
import { executeRun } from '../../../../explore/run/run.ts'
import type { Scenario } from '../../../../explore/scenario/scenario.ts'
import { outsidePromises } from '../../../../nodejs/host/microtasks.ts'
import { type CheckReport, checkReport, failureOfFinding } from '../../../../service-checks/reports/findings/report.ts'
import { judgeConfirmation } from '../../../../service-checks/search/confirm.ts'
import {
  CAPABILITIES,
  type ExperimentAnswer,
  type ExperimentRequest,
} from '../../../../service-checks/search/data/executor.ts'
import type { ExperimentResult } from '../../../../service-checks/search/data/trial.ts'
import { operationsCheckResult } from '../../../../service-checks/search/explain/route-results.ts'
import { specOf } from '../../../../service-checks/search/options.ts'
import { searchOperations } from '../../../../service-checks/search/search.ts'
import { specFor } from '../../../../service-checks/simulated/experiment.ts'
import { operationsScenario } from '../../../../service-checks/simulated/operations-scenario.ts'
import { ROOT } from '../../../support/compiler.ts'
import { loadCase, type Options } from './cases.ts'

export interface Judged {
  readonly report: CheckReport
  /** The ids of all trials that belong to a finding. */
  readonly ids: readonly string[]
}

/** The result of each experiment, by the experiment's JSON. */
type Recording = Record<string, ExperimentResult>

const IS_RECORDING = process.env['PETREL_TEST_RECORD'] === '1'
const SEED = 1

/** Plans, learns, judges and explains as a live check does. `offered` are the options that its first report has offered. */
export async function judgeCase(name: string, isFixed: boolean, offered?: Partial<Options>): Promise<Judged> {
  const options = { ...(await loadCase(name, isFixed)), ...offered }
  const variant = (isFixed ? '.fixed' : '') + (offered === undefined ? '' : '.offered')
  const file = join(import.meta.dirname, '../recordings', `${name}${variant}.json.br`)
  const recording: Recording = IS_RECORDING ? {} : JSON.parse(brotliDecompressSync(readFileSync(file)).toString())
  const scenario = IS_RECORDING ? operationsScenario(options.name!, options, import.meta.filename) : undefined
  const spec = specOf(options)
  const findings: OperationFinding[] = []

  const answer = (request: ExperimentRequest): ExperimentAnswer => {
    const { experiment, evidence } = request
    const { confirms } = experiment
    // What a confirmation expects comes from the judge, and may change without a new recording.
    const key = JSON.stringify({ ...experiment, confirms: confirms !== undefined })
    if (scenario !== undefined) recording[key] ??= carryOut(scenario, request)
    const result = recording[key]
    if (result === undefined) throw new Error(`The search plans a new experiment. Run npm run record-trials.\n${key}`)
    if (confirms === undefined) return { status: 'done', result }
    const judged = judgeConfirmation(specFor(spec, experiment), confirms, evidence!, result.results[0]!)
    if (judged.finding !== undefined) findings.push(judged.finding)
    return { status: 'done', result: { ...result, ...judged } }
  }

  const search = searchOperations(spec, { capabilities: CAPABILITIES, seed: SEED })
  let batch = search.next([])
  while (batch.done !== true) {
    const requests = batch.value
    batch = search.next(await outsidePromises(() => requests.map(answer)))
  }
  if (IS_RECORDING) {
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, brotliCompressSync(JSON.stringify(recording)))
  }
  const failures = findings.map((finding) => failureOfFinding(finding, ''))
  const ids = new Set(findings.flatMap(({ id, related }) => [id, ...related.ids]))
  return { report: checkReport(name, operationsCheckResult(spec, batch.value!), failures), ids: [...ids].sort() }
}

/** Returns the result as a recording has it: as JSON, without a judgement, and without the path of this checkout. */
function carryOut(scenario: Scenario, { experiment, evidence }: ExperimentRequest): ExperimentResult {
  const script = { experiment, cached: evidence }
  const { lesson, violations } = executeRun(scenario, { ...planRun(scenario, SEED, scenario.defaults), script })
  if (lesson === undefined) throw new Error(violations[0]?.summary)
  const { finding: _finding, isConfirmed: _isConfirmed, ...observed } = lesson as ExperimentResult
  return JSON.parse(JSON.stringify(observed).replaceAll(join(ROOT, '/'), ''))
}
