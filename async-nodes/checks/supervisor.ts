import type { Violation } from '../../checks/verdict.ts'
import type { FailurePolicy, Supervisor } from '../../explore/scenario/scenario.ts'
import type { RunCoverage } from '../../explore/scenario/survey.ts'
import type { ReplicaValue, Trace } from '../../sim/events/trace.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { World } from '../../sim/world.ts'
import type { RunInput } from '../run/nodes.ts'
import { listReplicas, type RunState } from '../run/process.ts'
import { StepCoverageLog } from '../steps/coverage.ts'
import { ActingAgain } from './acting-again.ts'
import { annotateTrace } from './annotate.ts'
import type { Baseline } from './baseline.ts'
import { findLostToTraffic } from './busy-connections.ts'
import { areEqual, findDivergence } from './divergence.ts'
import { findLost, findRepeated } from './exactly-once.ts'
import { reportFailingStart } from './failing-starts.ts'
import type { Finding } from './finding.ts'
import { listGaps } from './gaps.ts'
import { type Broken, checkInvariant, type Invariant } from './invariants.ts'
import { Deadlines } from './deadlines.ts'
import { describeOverlap } from './overlaps.ts'
import { type QuietResult, repeatWithoutFaults } from './quiet-run.ts'
import { ConnectionRecovery } from './recovery.ts'
import { Replicas } from './replicas.ts'
import { SilenceWatch } from './silence.ts'
import { TimerLeaks } from './timer-leaks.ts'
import { listUnfinished } from './unfinished.ts'
import { remark } from '../../checks/remarks.ts'

/** The checks that need no assertion, in the order in which they apply. One may fail because an earlier one has. */
export const CHECKS = [
  'dead connections are noticed',
  'nodes start and actions finish',
  'replicas converge',
  'exactly once',
  'actions succeed again',
  'connections settle',
  'timers settle',
] as const
export type CheckName = (typeof CHECKS)[number]

/** A check that needs no assertion, or one of the scenario's `eventually`. */
export type Check = { readonly builtIn: string } | { readonly eventually: string }

/** A page that still fails to load after this many rounds does so without any fault, and is judged as it is. */
const MAX_RELOADS = 3

interface Verdict {
  readonly check: Check
  readonly finding: Finding
}

/** Follows one run of async nodes, decides when it has settled, and checks its final state. */
export class RunSupervisor implements Supervisor {
  readonly state: RunState
  private readonly input: RunInput
  private readonly world: World
  private readonly baseline: Baseline
  private readonly failures: FailurePolicy
  private readonly brokenInvariants = new Map<string, Broken>()
  private readonly replicas: Replicas
  private readonly deadlines: Deadlines
  private readonly actingAgain: ActingAgain
  private readonly coverage: StepCoverageLog
  private readonly silence: SilenceWatch | undefined
  /** Undefined if these checks are turned off, or have already passed at the limit for recovery. */
  private usage: { readonly connections: ConnectionRecovery; readonly timers: TimerLeaks } | undefined
  private readonly values: ReplicaValue[] = []
  private readonly tracedTexts = new Map<NodeId, string>()
  private hasEnded = false
  private reloads = 0
  private finalTexts: readonly string[] = []
  private verdict: Verdict | undefined

  constructor(input: RunInput, state: RunState, world: World, baseline: Baseline, failures: FailurePolicy) {
    const { longOutages, maxSilenceMs } = input.definition
    this.input = input
    this.state = state
    this.world = world
    this.baseline = baseline
    this.failures = failures
    this.replicas = new Replicas(state)
    this.deadlines = new Deadlines(input, state, world, baseline)
    this.actingAgain = new ActingAgain(input, state, world, baseline, this.deadlines.recoveryMs)
    this.coverage = new StepCoverageLog(world, baseline.kinds, baseline.unreachedTimers, state.log)
    this.silence = maxSilenceMs === false ? undefined : new SilenceWatch(world, state, maxSilenceMs)
    if (longOutages !== false) {
      const connections = new ConnectionRecovery(state, world, baseline, this.actingAgain, this.deadlines.recoveryMs)
      this.usage = { connections, timers: new TimerLeaks(state, world, baseline) }
    }
    if (world.options.trace === true) Object.assign(state, { payloads: [], storedSecrets: [] })
    for (const sentence of baseline.ignoredMocks) world.nodes[0]!.notices.add(remark('advice', sentence))
  }

  get deadlineMs(): Millis {
    return this.deadlines.deadlineMs
  }

  handled(node: NodeId): void {
    this.replicas.forget(node)
    reportFailingStart(this.world.node(node), this.baseline.failingStarts, this.state, this.world)
    if (this.world.options.trace !== true) return
    const process = listReplicas(this.state).find(({ id }) => id === node)
    const reading = process?.read()
    if (reading === undefined) return
    const text = 'value' in reading ? reading.value : `(read threw ${reading.thrown.heading})`
    if (text !== this.tracedTexts.get(node)) this.values.push({ node, event: this.world.hash.events, text })
    this.tracedTexts.set(node, text)
  }

  /** The nodes act again only after a verdict on the state that they have reached, because actions may repair it. */
  hasSettled(): boolean {
    if (this.hasEnded) return true
    const { deadlines } = this
    if (this.reloadFailedPages()) {
      deadlines.restart()
      return false
    }
    if (deadlines.isAboutToEnd()) this.replicas.forget()
    const isSteady = deadlines.isSteady(() => this.isQuiet())
    if (!isSteady && !deadlines.isOver() && this.findFailing(this.judgeSilence()) === undefined) return false
    if (!isSteady) this.replicas.forget()
    this.verdict = this.findFailing(this.judgeState()) ?? (isSteady ? undefined : this.findFailing(this.judgeUsage()))
    if (this.verdict === undefined && !isSteady) this.usage = undefined
    if (this.verdict === undefined && this.actingAgain.act()) {
      deadlines.restart()
      return false
    }
    this.verdict ??= this.findFailing([verdictOf('actions succeed again', this.actingAgain.judge(this.repeatLater()))])
    this.verdict ??= this.findFailing(this.judgeTraffic())
    this.hasEnded = true
    return true
  }

  /** The violation of one check. There is none in a run that was cut off before the end of its recovery phase. */
  find(check: Check): Violation | undefined {
    const isSame = JSON.stringify(check) === JSON.stringify(this.verdict?.check)
    return isSame ? this.violationOf(this.verdict!) : undefined
  }

  /** Evaluates a function of `always`, and says what is wrong. */
  checkAlways(name: string, invariant: Invariant, changed: NodeId): string | undefined {
    const broken = checkInvariant(name, invariant, this.state, changed)
    if (broken !== undefined) this.brokenInvariants.set(name, broken)
    return broken?.summary
  }

  identify(property: string): Broken | undefined {
    return this.brokenInvariants.get(property)
  }

  listGaps(): readonly string[] {
    return listGaps(this.state, this.world, this.baseline, this.finalTexts, this.failures)
  }

  describeCoverage(): RunCoverage {
    return { steps: this.coverage.list() }
  }

  explain(violation: Violation): Violation {
    return { ...violation, because: [...violation.because, ...describeOverlap(this.state, violation)] }
  }

  annotate(trace: Trace): Trace {
    return annotateTrace(trace, this.state, this.values, this.verdict?.finding.subject)
  }

  /** A user reloads a page that has failed to load, so that is not judged. Returns whether there was one. */
  private reloadFailedPages(): boolean {
    const failed = [...this.state.processes.values()].filter(({ needsReload }) => needsReload)
    if (failed.length === 0 || this.reloads++ >= MAX_RELOADS) return false
    for (const process of failed) process.reload()
    return true
  }

  private isQuiet(): boolean {
    const { replicas, usage } = this
    if (listUnfinished(this.state, this.world).length > 0) return false
    const readings = replicas.readAll()
    if (!Array.isArray(readings) || !areEqual(readings)) return false
    if (replicas.checkItems(readings, findLost) !== undefined || this.judgeEventually().next().done !== true)
      return false
    if (this.silence?.isWaiting === true) return false
    return usage === undefined || [usage.connections, usage.timers].map((one) => one.looksUsual()).every(Boolean)
  }

  /** The first verdict that fails the run. The checks after it are not made, and known failures are passed. */
  private findFailing(verdicts: Iterable<Verdict | undefined>): Verdict | undefined {
    for (const verdict of verdicts) {
      if (verdict === undefined) continue
      if (!this.failures.passes(this.violationOf(verdict))) return verdict
    }
    return undefined
  }

  private violationOf({ check, finding }: Verdict): Violation {
    const { subject, because = [], ...described } = finding
    const origins = [...this.state.actions.values()].filter(({ uniques }) => uniques.includes(subject!))
    const property = 'builtIn' in check ? check.builtIn : check.eventually
    return { ...described, property, because, operations: origins.map(({ id }) => id), atMs: this.world.nowMs }
  }

  private *judgeSilence(): Generator<Verdict | undefined> {
    for (const overdue of this.silence?.listOverdue() ?? []) yield verdictOf('dead connections are noticed', overdue)
  }

  private *judgeState(): Generator<Verdict | undefined> {
    yield* this.judgeSilence()
    for (const unfinished of listUnfinished(this.state, this.world))
      yield this.explained('nodes start and actions finish', unfinished)
    yield* this.judgeReplicas()
    yield* this.judgeEventually()
  }

  private *judgeReplicas(): Generator<Verdict | undefined> {
    const { replicas } = this
    const readings = replicas.readAll()
    if (!Array.isArray(readings)) return yield verdictOf('replicas converge', readings)
    this.finalTexts = readings.map(({ text }) => text)
    yield this.explained('replicas converge', findDivergence(readings, [...this.state.actions.values()]))
    for (const find of [findRepeated, findLost]) {
      const notOnce = replicas.checkItems(readings, find)
      yield verdictOf('exactly once', replicas.exactlyOnceError) ?? this.explained('exactly once', notOnce)
    }
  }

  private *judgeUsage(): Generator<Verdict | undefined> {
    if (this.usage === undefined) return
    const { connections, timers } = this.usage
    const withoutFaults = this.repeatLater(connections.periodMs)
    yield verdictOf('connections settle', connections.judge(withoutFaults()))
    yield verdictOf('timers settle', timers.judge(withoutFaults))
  }

  private *judgeTraffic(): Generator<Verdict | undefined> {
    const { input, state, world, baseline } = this
    if (input.definition.longOutages !== false)
      yield verdictOf('connections settle', findLostToTraffic(input, state, world, baseline))
  }

  private *judgeEventually(): Generator<Verdict> {
    const because = ['It still did not hold at the limit for recovery (maxRecoveryMs).']
    for (const [name, condition] of Object.entries(this.input.definition.eventually ?? {})) {
      const broken = checkInvariant(name, condition, this.state)
      if (broken === undefined) continue
      yield { check: { eventually: name }, finding: { ...broken, shape: 'never holds', because, nodes: [] } }
    }
  }

  /** Returns a function that repeats this run's actions without its faults, once. */
  private repeatLater(periodMs = 0): () => QuietResult {
    const { input, world, actingAgain } = this
    const operations = [...input.operations.filter(({ isFinal }) => isFinal !== true), ...actingAgain.added]
    let result: QuietResult | undefined
    return () => (result ??= repeatWithoutFaults({ ...input, operations }, world.options.seed, world.nowMs, periodMs))
  }

  private explained(builtIn: CheckName, finding: Finding | undefined): Verdict | undefined {
    if (finding === undefined) return undefined
    const because = [...(finding.because ?? []), ...(this.usage?.connections.describeDisconnected() ?? [])]
    return { check: { builtIn }, finding: { ...finding, because } }
  }
}

function verdictOf(builtIn: CheckName, finding: Finding | undefined): Verdict | undefined {
  return finding && { check: { builtIn }, finding }
}
