/** Follows one run of the exploring user, and judges it once the user has finished. */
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
import { judgeChange } from './checks/judge.ts'
import { changeOf, describeChange } from './plan/changes.ts'
import type { Tour } from './plan/tour.ts'
import { describeStep } from './user/steps.ts'
import type { Visit } from './user/visit.ts'
import { type PageError, startsBlank } from './user/visit-log.ts'
import type { Conditions, QuietVisits } from './visits.ts'
import { remark as asRemark } from '../../checks/remarks.ts'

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
  private hasEnded = false

  constructor(run: ExplorerRun) {
    this.run = run
    run.world.traffic!.observers.push({ faultBegan: (fault) => void (this.fault = fault) })
    for (const warning of run.tour?.warnings ?? []) this.warn(warning)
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

  listGaps(): readonly string[] {
    const gap = this.run.tour?.gap ?? (this.compared === undefined ? NOTHING_COMPARED : undefined)
    return gap === undefined ? [] : [gap]
  }

  describeCoverage(): RunCoverage {
    const { tour } = this.run
    const planned = tour?.experiments.map(({ change, request, step }) => describeChange(change, request, step)) ?? []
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
    const { errors } = log
    for (const { thrown } of errors.filter(({ followsMeasuring }) => followsMeasuring))
      this.warn(`The page throws ${describeThrown(thrown)}. It had just asked for a size or a canvas, which tabs lack.`)
    const verdicts = errors.filter(({ followsMeasuring }) => !followsMeasuring).map(verdictOfError)
    return verdicts.length === 0 && startsBlank(log) ? [BLANK_START] : verdicts
  }

  private judgeChange(): readonly Verdict[] {
    const { visit, visits, world } = this.run
    const { log } = visit
    if (this.fault === undefined || log.target === undefined) return []
    const steps = log.steps.map(({ step }) => step)
    const { seed: luck, network, syncMs, scheduling } = world.options
    const conditions: Conditions = { luck, network: network!, syncMs: syncMs!, scheduling }
    const change = changeOf(this.fault, steps)
    const reference = (): typeof log => visits.reference(steps, conditions)
    const judged = judgeChange(change, log, { reference, later: () => visits.later(steps, conditions) })
    if (judged === undefined) return []
    const changed = describeChange(change, log.target, steps[log.target.step]!)
    if (judged.remark?.level !== 'undecided') this.compared = changed
    const usualPlaces = new Set(reference().errors.map(({ crash }) => crash.place))
    const thrown = log.errors
      .filter(({ crash }) => !usualPlaces.has(crash.place))
      .map((one) => describeThrown(one.thrown))
    const { remark } = judged
    if (remark !== undefined && remark.level !== 'failure') this.warn(`When ${changed}, ${remark.text}.`)
    if (remark?.level !== 'failure') {
      for (const text of thrown) this.warn(`When ${changed}, the page throws ${text}.`)
      return []
    }
    const because = thrown.map((text) => `The page has also thrown ${text}.`)
    const { isWrite, resource } = log.target
    const finding = {
      shape: change,
      kind: remark.cause ?? (isWrite ? changed : resource),
      summary: `when ${changed}, ${remark.text}`,
      because,
    }
    return [{ check: { builtIn: remark.check }, finding }]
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

  private warn(sentence: string): void {
    const { nodes, secrets } = this.run.world
    nodes[0]!.notices.add(asRemark('judged harmless', secrets.mask(sentence)))
  }
}

function verdictOfError({ thrown, crash }: PageError): Verdict {
  const advice = 'No fault was injected. If this error is expected, accept it with mayFail.'
  // The first sentence of a crash says that the process has ended, which a tab does not.
  const because = [...crash.because.slice(1), advice]
  const finding = { shape: withoutValues(thrown.heading), place: crash.place, summary: describeThrown(thrown), because }
  return { check: { builtIn: 'the page throws no error' }, finding }
}
