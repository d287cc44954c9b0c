import type { Violation } from '../../checks/verdict.ts'
import type { Supervisor } from '../../explore/scenario/scenario.ts'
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
import { areEqual, findDivergence } from './divergence.ts'
import { findLost, findRepeated } from './exactly-once.ts'
import type { Finding } from './finding.ts'
import { listGaps } from './gaps.ts'
import { checkInvariant } from './invariants.ts'
import { Deadlines } from './deadlines.ts'
import { describeOverlap } from './overlaps.ts'
import { type QuietResult, repeatWithoutFaults } from './quiet-run.ts'
import { ConnectionRecovery } from './recovery.ts'
import { Replicas } from './replicas.ts'
import { SilenceWatch } from './silence.ts'
import { TimerLeaks } from './timer-leaks.ts'
import { findUnfinished } from './unfinished.ts'
import { listUnsetOptions } from '../steps/unset-options.ts'

/** The checks that need no assertion, in the order in which they apply. Each relies on those before it. */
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
export type Check = { readonly builtIn: CheckName } | { readonly eventually: string }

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

  constructor(input: RunInput, state: RunState, world: World, baseline: Baseline) {
    const { longOutages, maxSilenceMs } = input.definition
    this.input = input
    this.state = state
    this.world = world
    this.baseline = baseline
    this.replicas = new Replicas(state)
    this.deadlines = new Deadlines(input, state, world, baseline)
    this.actingAgain = new ActingAgain(input, state, world, baseline, this.deadlines.recoveryMs)
    this.coverage = new StepCoverageLog(world, baseline.kinds, baseline.unreachedTimers)
    this.silence = maxSilenceMs === undefined ? undefined : new SilenceWatch(world, state, maxSilenceMs)
    if (longOutages !== false) {
      const connections = new ConnectionRecovery(state, world, baseline, this.actingAgain, this.deadlines.recoveryMs)
      this.usage = { connections, timers: new TimerLeaks(state, world, baseline) }
    }
    if (world.options.trace === true) state.payloads = []
    for (const sentence of baseline.ignoredMocks) world.nodes[0]!.notices.add(sentence)
  }

  get deadlineMs(): Millis {
    return this.deadlines.deadlineMs
  }

  handled(node: NodeId): void {
    this.replicas.forget(node)
    this.silence?.handled(node)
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
    if (!isSteady && !deadlines.isOver() && this.silence?.findOverdue() === undefined) return false
    if (!isSteady) this.replicas.forget()
    this.verdict = this.judgeState() ?? (isSteady ? undefined : this.judgeUsage())
    if (this.verdict === undefined && !isSteady) this.usage = undefined
    if (this.verdict === undefined && this.actingAgain.act()) {
      deadlines.restart()
      return false
    }
    this.verdict ??= verdictOf('actions succeed again', this.actingAgain.judge(this.repeatLater()))
    if (this.verdict === undefined && this.silence?.failUnanswered() === true) {
      deadlines.restart()
      return false
    }
    // A request that hangs is the likely cause of any other violation.
    if (this.verdict !== undefined)
      this.verdict = verdictOf('dead connections are noticed', this.silence?.findCause()) ?? this.verdict
    this.hasEnded = true
    return true
  }

  /** The violation of one check. There is none in a run that was cut off before the end of its recovery phase. */
  find(check: Check): Finding | undefined {
    const isSame = JSON.stringify(check) === JSON.stringify(this.verdict?.check)
    return isSame ? this.verdict!.finding : undefined
  }

  listGaps(): readonly string[] {
    return listGaps(this.state, this.world, this.baseline, this.finalTexts)
  }

  describeCoverage(): RunCoverage {
    return { steps: this.coverage.list(), unsetOptions: listUnsetOptions(this.input.definition, this.baseline.kinds) }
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
    if (findUnfinished(this.state, this.world) !== undefined) return false
    const readings = replicas.readAll()
    if (!Array.isArray(readings) || !areEqual(readings)) return false
    if (replicas.checkItems(readings, findLost) !== undefined || this.checkEventually() !== undefined) return false
    if (this.silence?.isWaiting === true) return false
    return usage === undefined || [usage.connections, usage.timers].map((one) => one.looksUsual()).every(Boolean)
  }

  private judgeState(): Verdict | undefined {
    const { replicas } = this
    const overdue = verdictOf('dead connections are noticed', this.silence?.findOverdue())
    if (overdue !== undefined) return overdue
    const unfinished = findUnfinished(this.state, this.world)
    if (unfinished !== undefined) return this.explained('nodes start and actions finish', unfinished)
    const readings = replicas.readAll()
    if (!Array.isArray(readings)) return verdictOf('replicas converge', readings)
    this.finalTexts = readings.map(({ text }) => text)
    const divergence = findDivergence(readings, [...this.state.actions.values()])
    if (divergence !== undefined) return this.explained('replicas converge', divergence)
    const notOnce = replicas.checkItems(readings, findRepeated) ?? replicas.checkItems(readings, findLost)
    if (replicas.exactlyOnceError !== undefined) return verdictOf('exactly once', replicas.exactlyOnceError)
    return notOnce === undefined ? this.checkEventually() : this.explained('exactly once', notOnce)
  }

  private judgeUsage(): Verdict | undefined {
    if (this.usage === undefined) return undefined
    const { connections, timers } = this.usage
    const withoutFaults = this.repeatLater(connections.periodMs)
    return (
      verdictOf('connections settle', connections.judge(withoutFaults())) ??
      verdictOf('timers settle', timers.judge(withoutFaults))
    )
  }

  private checkEventually(): Verdict | undefined {
    for (const [name, condition] of Object.entries(this.input.definition.eventually ?? {})) {
      const summary = checkInvariant(name, condition, this.state)
      if (summary === undefined) continue
      const because = ['It still did not hold at the limit for recovery (maxRecoveryMs).']
      return { check: { eventually: name }, finding: { shape: 'never holds', summary, because, nodes: [] } }
    }
    return undefined
  }

  /** Returns a function that repeats this run's actions without its faults, once. */
  private repeatLater(periodMs = 0): () => QuietResult {
    const { input, world, actingAgain } = this
    const operations = [...input.operations.filter(({ isFinal }) => isFinal !== true), ...actingAgain.added]
    let result: QuietResult | undefined
    return () => (result ??= repeatWithoutFaults({ ...input, operations }, world.options.seed, world.nowMs, periodMs))
  }

  private explained(builtIn: CheckName, finding: Finding): Verdict {
    const because = [...(finding.because ?? []), ...(this.usage?.connections.describeDisconnected() ?? [])]
    return { check: { builtIn }, finding: { ...finding, because } }
  }
}

function verdictOf(builtIn: CheckName, finding: Finding | undefined): Verdict | undefined {
  return finding && { check: { builtIn }, finding }
}
