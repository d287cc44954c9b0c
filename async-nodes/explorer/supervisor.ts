/** Follows one run of the exploring user, and judges it once the user has finished. */
import { describeDoubt, type Doubt, remark } from '../../checks/remarks.ts'
import type { Violation } from '../../checks/verdict.ts'
import type { FailurePolicy, Supervisor } from '../../explore/scenario/scenario.ts'
import type { RunCoverage, StepCoverage } from '../../explore/scenario/survey.ts'
import { withoutValues } from '../../nodejs/host/thrown.ts'
import type { Trace } from '../../sim/events/trace.ts'
import type { Fault } from '../../sim/faults/faults.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { World } from '../../sim/world.ts'
import { annotateTrace } from '../checks/annotate.ts'
import type { Finding } from '../checks/finding.ts'
import { type Broken, checkInvariant, describeThrown, type Invariant } from '../checks/invariants.ts'
import type { Check } from '../checks/supervisor.ts'
import type { RunState } from '../run/process.ts'
import type { Remark } from './checks/comparison.ts'
import { judgeChange } from './checks/judge.ts'
import { type Change, changeOf, describeChange } from './plan/changes.ts'
import { isRequired, nameOf } from './plan/experiments.ts'
import { doubtUnlessSkipped } from './plan/skips.ts'
import type { Tour } from './plan/tour.ts'
import { describeStep } from './user/steps.ts'
import type { Visit } from './user/visit.ts'
import { type PageError, startsBlank } from './user/visit-log.ts'
import type { Conditions, QuietVisits } from './visits.ts'

export interface ExplorerRun {
  readonly world: World
  readonly state: RunState
  readonly visit: Visit
  readonly visits: QuietVisits
  readonly failures: FailurePolicy
  /** Undefined in a replay, which needs no walks. */
  readonly tour: Tour | undefined
}

interface Verdict {
  readonly check: Check
  readonly finding: Finding
}

const NOTHING_COMPARED = 'no run could be compared with the same steps without its change.'

/** Code throws these when it is wrong. Any other error may be the way in which a page passes on a failed request. */
const MISTAKES: ReadonlySet<string> = new Set(['TypeError', 'ReferenceError', 'RangeError'])

const BLANK_START: Verdict = {
  check: { builtIn: 'the page is not blank' },
  finding: {
    shape: 'blank',
    summary: 'the first page shows no text, control or picture, although no fault was injected',
  },
}

export class ExplorerSupervisor implements Supervisor {
  private readonly run: ExplorerRun
  private readonly brokenInvariants = new Map<string, Broken>()
  private fault: Fault | undefined
  private verdict: Verdict | undefined
  /** The change whose run has been compared. */
  private compared: string | undefined
  /** The change of this run if its comparison was undecided. A doubt then says why. */
  private undecided: string | undefined
  private hasEnded = false

  constructor(run: ExplorerRun) {
    this.run = run
    run.world.traffic!.observers.push({ faultBegan: (fault) => void (this.fault = fault) })
    for (const one of run.tour?.remarks ?? []) run.world.nodes[0]!.notices.add(one)
    for (const doubt of run.tour?.doubts ?? []) this.doubt(doubt)
  }

  get deadlineMs(): Millis {
    return this.run.visit.deadlineMs
  }

  handled(): void {}

  hasSettled(): boolean {
    const { visit, world, failures } = this.run
    if (this.hasEnded || (!visit.isDone && world.nowMs < this.deadlineMs)) return this.hasEnded
    this.hasEnded = true
    const isPlain = world.faultDriver.plan.length === 0
    const ofPage = isPlain ? this.judgeErrors() : this.judgeChange()
    this.verdict = [...ofPage, ...this.judgeEventually()].find((one) => !failures.passes(this.violationOf(one)))
    return true
  }

  find(check: Check): Violation | undefined {
    const isSame = JSON.stringify(check) === JSON.stringify(this.verdict?.check)
    return isSame ? this.violationOf(this.verdict!) : undefined
  }

  checkAlways(name: string, invariant: Invariant, changed: NodeId): string | undefined {
    const broken = checkInvariant(name, invariant, this.run.state, changed)
    if (broken !== undefined) this.brokenInvariants.set(name, broken)
    return broken?.summary
  }

  identify(property: string): Broken | undefined {
    return this.brokenInvariants.get(property)
  }

  /** Only the gaps that all runs have in common count, so each run lists the changes that it leaves to the others. */
  listGaps(): readonly string[] {
    const { tour } = this.run
    if (tour?.gap !== undefined) return [tour.gap]
    const required = new Set(tour?.experiments.filter(isRequired).map(nameOf))
    const own = this.compared ?? this.undecided
    const left = [...required].filter((name) => name !== own)
    return [...left.map(describeUnjudged), ...(own === undefined ? [NOTHING_COMPARED] : [])]
  }

  describeCoverage(): RunCoverage {
    const { tour } = this.run
    const planned = tour?.experiments.map(nameOf) ?? []
    const names = new Set([...planned, ...(this.compared === undefined ? [] : [this.compared])])
    const missedFaults = this.compared === undefined ? this.run.world.faultDriver.plan.length : 0
    const coverageOf = (name: string): StepCoverage => ({
      name,
      isTraffic: true,
      runsWithFault: Number(name === this.compared),
    })
    return {
      steps: [...names].map(coverageOf),
      missedFaults,
      ...(tour && { exploration: tour.exploration }),
    }
  }

  annotate(trace: Trace): Trace {
    const annotated = annotateTrace(trace, this.run.state, [], undefined)
    const actions = new Map(this.run.visit.log.steps.map(({ id, step }) => [id, describeStep(step)]))
    // A feature that tabs lack is missing from the reference too, so it cannot explain a difference.
    const missing = this.compared === undefined ? (annotated.asyncNodes!.missing ?? []) : []
    return { ...annotated, asyncNodes: { ...annotated.asyncNodes!, actions, missing } }
  }

  private judgeErrors(): readonly Verdict[] {
    const { log } = this.run.visit
    const verdicts = this.withoutLacks(log.errors).map((error) => verdictOfError(error, undefined))
    return verdicts.length === 0 && startsBlank(log) ? [BLANK_START] : verdicts
  }

  /** An error that may come from what tabs lack is no failure, but the code after it has not run. */
  private withoutLacks(errors: readonly PageError[]): readonly PageError[] {
    for (const { thrown, lack } of errors.filter((one) => one.lack !== undefined))
      this.doubt({
        problem: `The page throws ${describeThrown(thrown)}. It had just asked for ${lack}, which tabs lack.`,
        remedy:
          "Replace that code with the role's modules option. If it does not matter, accept the error with mayFail.",
      })
    return errors.filter(({ lack }) => lack === undefined)
  }

  private judgeChange(): readonly Verdict[] {
    const { visit, visits, world } = this.run
    const { log } = visit
    if (this.fault === undefined || log.target === undefined) return []
    const steps = log.steps.map(({ step }) => step)
    const { seed: luck, network, syncMs, scheduling } = world.options
    const conditions: Conditions = { luck, network: network!, syncMs: syncMs!, scheduling }
    const change = changeOf(this.fault, steps)
    const changed = describeChange(change, log.target, steps[log.target.step]!)
    const reference = (): typeof log => visits.reference(steps, conditions)
    const judged = judgeChange(change, log, { reference, later: () => visits.later(steps, conditions) })
    if (judged?.remark?.level === 'undecided') this.undecided = changed
    else if (judged !== undefined) this.compared = changed
    const isUsual = ({ crash }: PageError): boolean => reference().errors.some((one) => one.crash.place === crash.place)
    const errors = this.withoutLacks(log.errors.filter((one) => !isUsual(one)))
    const mistakes = errors.filter(({ thrown }) => MISTAKES.has(thrown.name))
    const others = errors.filter((one) => !mistakes.includes(one)).map(({ thrown }) => describeThrown(thrown))
    for (const text of others) this.noteHarmless(`When ${changed}, the page throws ${text}.`)
    const ofScreen = judged?.remark === undefined ? [] : this.applyRemark(judged.remark, change, changed, others)
    return [...mistakes.map((error) => verdictOfError(error, changed)), ...ofScreen]
  }

  private applyRemark(seen: Remark, change: Change, changed: string, thrown: readonly string[]): readonly Verdict[] {
    const sentence = `When ${changed}, ${seen.text}.`
    if (seen.level === 'harmless') this.noteHarmless(sentence)
    if (seen.level === 'undecided') this.doubt(doubtUnlessSkipped(sentence, seen.remedy, changed))
    if (seen.level !== 'failure') return []
    const { isWrite, resource } = this.run.visit.log.target!
    const finding = {
      shape: change,
      kind: seen.cause ?? (isWrite ? changed : resource),
      summary: `when ${changed}, ${seen.text}`,
      because: [...thrown.map((text) => `The page has also thrown ${text}.`), ...(seen.advice ? [seen.advice] : [])],
    }
    return [{ check: { builtIn: seen.check }, finding }]
  }

  private judgeEventually(): readonly Verdict[] {
    const { state, visit } = this.run
    const conditions = visit.log.isComplete ? Object.entries(state.definition.eventually ?? {}) : []
    return conditions.flatMap(([name, condition]) => {
      const broken = checkInvariant(name, condition, state)
      return broken === undefined ? [] : { check: { eventually: name }, finding: { ...broken, shape: 'never holds' } }
    })
  }

  private violationOf({ check, finding: { because = [], ...described } }: Verdict): Violation {
    const property = 'builtIn' in check ? check.builtIn : check.eventually
    return { ...described, property, because, operations: [], atMs: this.run.world.nowMs }
  }

  private noteHarmless(sentence: string): void {
    const { nodes, secrets } = this.run.world
    nodes[0]!.notices.add(remark('judged harmless', secrets.mask(sentence)))
  }

  private doubt({ problem, remedy }: Doubt): void {
    this.run.world.nodes[0]!.doubts.set(problem, remedy)
  }
}

function describeUnjudged(change: string): string {
  const remedy = 'Use the default number of runs, and a server that begins each run with the same data'
  return describeDoubt(doubtUnlessSkipped(`no run has judged what happens when ${change}.`, remedy, change))
}

/** `changed` describes the run's change, if it has one. */
function verdictOfError({ thrown, crash }: PageError, changed: string | undefined): Verdict {
  const cause = changed === undefined ? 'No fault was injected.' : 'The same steps without that change do not throw it.'
  // The first sentence of a crash says that the process has ended, which a tab does not.
  const because = [...crash.because.slice(1), `${cause} If this error is expected, accept it with mayFail.`]
  const error = describeThrown(thrown)
  const summary = changed === undefined ? error : `when ${changed}, the page throws ${error}`
  const finding = { shape: withoutValues(thrown.heading), place: crash.place, summary, because }
  return { check: { builtIn: 'the page throws no error' }, finding }
}
