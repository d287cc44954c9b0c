/** Runs the search of `checkOperations` from one state, a stage at a time. */
import type { OperationsResult } from '../../results/operation-results.ts'
import { type DirectedRun, type SearchControl, SKIPPED } from '../../../explore/scenario/directed-search.ts'
import { SerialStates } from '../../search/data/serial-states.ts'
import type { Spec } from '../../search/data/spec.ts'
import type { Experiment, ExperimentResult } from '../../search/data/trial.ts'
import { searchOperations } from '../../search/search.ts'
import { inSimulation, type SimulatedSearch } from '../../simulated/executor.ts'
import type { StateFinding } from './causes.ts'
import type { StatePlan } from './cover.ts'
import type { MarkedState } from './landmarks.ts'

export interface StateExperiment extends Experiment {
  readonly state: MarkedState
  /** Return a finding instead of failing with it, because other states may have the same cause. */
  readonly defersFinding?: boolean
}

export interface StateOptions {
  readonly plan: StatePlan
  readonly landmarks: MarkedState['landmarks']
  readonly spec: Spec
  readonly seed: number
  /** Names the state in the progress. */
  readonly title: string
  readonly control: SearchControl | undefined
}

export class StateCheck {
  readonly plan: StatePlan
  readonly findings: (StateFinding & { readonly run: DirectedRun })[] = []
  readonly serialStates = new SerialStates()
  readonly announcements: string[] = []
  status: 'new' | 'paused' | 'done' | 'failed' = 'new'
  /** Set once it is done. */
  result: OperationsResult | undefined
  private readonly options: StateOptions
  private readonly search: SimulatedSearch<OperationsResult | undefined>

  constructor(options: StateOptions) {
    const { plan, spec, seed, control } = options
    const announce = (text: string): void => {
      this.announcements.push(text)
      control!.announce(text)
    }
    this.plan = plan
    this.options = options
    this.search = inSimulation(seed, (executor) =>
      searchOperations(spec, executor, control && { ...control, announce }),
    )
  }

  /** Runs until the search pauses or ends. After a stop it does not begin, but goes on to report what it has found. */
  *advance(): SimulatedSearch<void> {
    if (this.status === 'new' && this.options.control?.isStopping() === true) return
    yield* this.untilPause(false)
  }

  /** Tries nothing more, and reports what it has found. */
  *windDown(): SimulatedSearch<void> {
    while (this.status === 'paused') yield* this.untilPause(true)
  }

  private *untilPause(skips: boolean): SimulatedSearch<void> {
    const { plan, landmarks, title } = this.options
    const state = { ...plan, landmarks }
    let batch = this.search.next([])
    while (batch.done !== true && batch.value.length > 0) {
      const runs = batch.value.map(({ script, ...run }): DirectedRun => {
        const experiment: StateExperiment = { ...(script.experiment as Experiment), state, defersFinding: true }
        return { ...run, script: { ...script, experiment, progress: `${title}: ${script.progress}` } }
      })
      const isSkipped = skips && runs.every(({ isSkippable }) => isSkippable)
      const reports = isSkipped ? runs.map(() => SKIPPED) : yield runs
      for (const [index, run] of runs.entries())
        if (reports[index] !== undefined && reports[index] !== SKIPPED)
          this.add(run, reports[index] as ExperimentResult)
      batch = this.search.next(reports)
    }
    this.result = batch.done === true ? batch.value : undefined
    this.status = batch.done !== true ? 'paused' : this.result === undefined ? 'failed' : 'done'
  }

  private add(run: DirectedRun, result: ExperimentResult): void {
    const { derivations, variation } = run.script.experiment as Experiment
    if (variation === undefined) this.serialStates.add(result)
    const { finding } = result
    if (finding === undefined) return
    const { operations } = this.options.spec
    const routes = finding.trial.operations.map((label) => operations[derivations?.[label]?.from ?? label]!.name)
    this.findings.push({ finding, routes, depth: this.plan.prefix.length, run })
  }
}
