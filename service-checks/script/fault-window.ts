import type { ScriptPlan } from '../../explore/scenario/directed-search.ts'
import type { ChoiceFault } from '../../sim/faults/faults.ts'
import { isWrite } from '../../sim/protocols/steps.ts'
import { draw, mix, mixText, UNIT } from '../../sim/random/mix.ts'
import {
  type Candidate,
  Candidates,
  type Choice,
  choiceOf,
  drawDurationMs,
  faultProbability,
  pickWeighted,
  type RunParts,
} from './candidates.ts'
import type { Evidence } from './evidence.ts'
import type { FaultPoints } from './fault-points.ts'
import { effectOf, type Step, stepName } from './step.ts'
import type { FaultGroup, FaultOptions, StepSelector } from './types.ts'
import { chooseAsInVersion3 } from './version-3-faults.ts'

/** Each combines a delay with a restart, so it counts twice towards `maxFaults`. */
const DOUBLE_FAULTS = new Set(['orphan', 'goodbye'])
const RANDOM_WEIGHTS = { routine: 0.2, read: 0.5, write: 1.5, commit: 2.5 }
/** The weight of a sleep at the start of `withFaults`. It is high because that may be the only step to hit. */
const FIRST_SLEEP_WEIGHT = 4

/** Injects a fault at a step. Returns true if the message arrives now all the same. */
export type Interception = () => boolean

interface WindowHost extends RunParts {
  readonly script: ScriptPlan | undefined
  readonly planned: ReadonlyMap<string, ChoiceFault>
  readonly evidence: Evidence
  readonly points: FaultPoints | undefined
  matcherOf(selector: StepSelector): (step: Step) => boolean
}

/** One call of `withFaults`. It injects the faults that the plan lists, or random ones. */
export class FaultWindow {
  /** Counted from 1. */
  readonly number: number
  readonly candidates: Candidates
  /** The kinds of step at which a fault was possible. */
  readonly targets = new Set<Step['kind']>()
  private readonly run: WindowHost
  private readonly only: readonly ((step: Step) => boolean)[] | undefined
  private readonly except: readonly ((step: Step) => boolean)[]
  private weightSoFar = 0
  private faultsLeft: number

  constructor(
    run: WindowHost,
    number: number,
    groups: readonly FaultGroup[],
    { maxFaults, only, except }: FaultOptions,
  ) {
    this.run = run
    this.number = number
    this.candidates = new Candidates(run, groups)
    this.only = only === undefined ? undefined : [only].flat().map((selector) => run.matcherOf(selector))
    this.except = [except ?? []].flat().map((selector) => run.matcherOf(selector))
    this.faultsLeft = maxFaults ?? Infinity
  }

  get sleepWeight(): number {
    return this.weightSoFar === 0 ? FIRST_SLEEP_WEIGHT : 1
  }

  /** `weight` replaces the step's own in random runs. */
  at(step: Step, occurrence: number, weight?: number): Interception | undefined {
    const { world, evidence, points } = this.run
    const [included, excluded] = [this.only, this.except].map((list) => list?.filter((matches) => matches(step)).length)
    if (included === 0 || excluded !== 0) return undefined
    let listed: readonly Candidate[] | undefined
    const candidates = (): readonly Candidate[] =>
      (listed ??= this.candidates.at(step).filter(({ id }) => !DOUBLE_FAULTS.has(id) || this.faultsLeft > 1))
    if (!this.targets.has(step.kind) && candidates().some(isDrawn)) this.targets.add(step.kind)
    if (this.faultsLeft > 0) points?.add(step, occurrence, this.number, candidates)
    const loss =
      world.scheduler.made && isWrite({ effect: effectOf(step) }) && candidates().find(({ id }) => id === 'lose')
    if (loss) world.scheduler.losses[step.kind === 'response' ? 0 : 1].push(choiceOf(step, occurrence, [loss, 1], 0))
    const chosen = this.choose(step, occurrence, candidates, weight)
    if (chosen === undefined || this.faultsLeft <= 0) return undefined
    const [candidate, ms] = chosen
    this.faultsLeft -= DOUBLE_FAULTS.has(candidate.id) ? 2 : 1
    return () => {
      if (this.run.script !== undefined) world.scheduler.injected(choiceOf(step, occurrence, chosen, world.nowMs))
      evidence.injected(stepName(step))
      candidate.inject(ms)
      return candidate.isAfterArrival === true
    }
  }

  private choose(
    step: Step,
    occurrence: number,
    candidates: () => readonly Candidate[],
    given?: number,
  ): Choice | undefined {
    const { world, script, planned } = this.run
    const { weightSoFar } = this
    if (script === undefined) {
      const weight = given ?? step.message?.legacy?.weight ?? 1
      const drawn = candidates().filter(isDrawn)
      if (drawn.length > 0) this.weightSoFar += weight
      return chooseAsInVersion3(world.scheduler.choicesOf(step.node), step, drawn, weight, weightSoFar)
    }
    const fault = planned.size === 0 ? undefined : planned.get(`${occurrence} ${step.id}`)
    const wanted = fault && candidates().find(({ id }) => fault.step!.startsWith(`${id} `))
    if (wanted !== undefined) return [wanted, fault!.value]
    if (script.random !== true || world.options.scheduling === 'fixed' || !this.targets.has(step.kind)) return undefined
    const weight = (given ?? RANDOM_WEIGHTS[effectOf(step)]) / (1 + occurrence / 3)
    this.weightSoFar += weight
    const key = mix(mixText(world.seed, step.id), occurrence)
    let draws = 0
    const random = (): number => draw(key, draws++) * UNIT
    const probability = faultProbability(weight, weightSoFar, draw(mixText(world.seed, 'fault'), 0) * UNIT)
    if (random() >= probability || !candidates().some(isDrawn)) return undefined
    const candidate = pickWeighted(candidates(), random())
    return [candidate, drawDurationMs(candidate.scalesMs, random)]
  }
}

/** A candidate without weight occurs only in planned runs. */
function isDrawn({ weight }: Candidate): boolean {
  return weight > 0
}
