import { planRun } from '../../explore/plan/plan-run.ts'
import type { RunPlan } from '../../explore/result.ts'
import { executeRun } from '../../explore/run/run.ts'
import type { Scenario } from '../../explore/scenario/scenario.ts'
import { independentStream } from '../../sim/random/random.ts'
import { watchGlobals } from './environment.ts'
import type { LabStage } from './lab.ts'

/** The fraction of runs that must reach each `sometimes` property, so that a submission cannot pass by staying idle. */
const MIN_COVERAGE = 0.1

export interface StageOutcome {
  /** `error` means that there is no verdict: the code did not load, crashed the process or broke the lab's rules. */
  readonly status: 'passed' | 'failed' | 'timeout' | 'error'
  readonly message?: string
  /** The seed of the run that failed. */
  readonly seed?: number
}

export function planStage(stage: LabStage, scenario: Scenario, seed: number): RunPlan {
  const plan = planRun(scenario, seed, scenario.defaults)
  return stage.plan?.(plan, independentStream(seed, 'lab stage')) ?? plan
}

/** Runs consecutive seeds until one fails. */
export function runStage(stage: LabStage, scenario: Scenario, firstSeed: number): StageOutcome {
  const addedGlobal = watchGlobals()
  const coverage = scenario.properties(scenario.defaults).filter(({ kind }) => kind === 'sometimes')
  const reached = new Map(coverage.map(({ name }) => [name, 0]))
  let started = 0
  let succeeded = 0
  for (let seed = firstSeed; seed < firstSeed + stage.runs; seed++) {
    const result = executeRun(scenario, planStage(stage, scenario, seed))
    const added = addedGlobal()
    if (added !== undefined)
      return { status: 'error', message: `The code sets ${added}. Nodes may share data only by sending messages.` }
    const [violation] = result.violations
    if (violation !== undefined)
      return { status: 'failed', message: `Violates "${violation.property}": ${violation.summary}`, seed }
    if (result.verdict === 'unknown')
      return { status: 'error', message: `Seed ${seed} could not be checked: ${result.reason}` }
    for (const [name, runs] of reached) if (result.sometimes[name]) reached.set(name, runs + 1)
    started += result.history.length
    succeeded += result.operations.ok
  }
  if (succeeded < started * scenario.evidence)
    return { status: 'failed', message: `Only ${succeeded} of ${started} operations succeeded.` }
  for (const [name, runs] of reached)
    if (runs < stage.runs * MIN_COVERAGE)
      return { status: 'failed', message: `Too little progress: "${name}" held in ${runs} of ${stage.runs} runs.` }
  return { status: 'passed' }
}
