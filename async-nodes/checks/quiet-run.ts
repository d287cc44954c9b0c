import { SUPERVISE_MS } from '../../explore/plan/world-options.ts'
import { NETWORK } from '../../explore/scenario/define-scenario.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import type { SimulatedNode } from '../../sim/node/node.ts'
import { World } from '../../sim/world.ts'
import type { Finding, WorldOptions } from '../../sim/world-options.ts'
import type { ActionRecord } from '../run/actions.ts'
import { createNodes, type RunInput } from '../run/nodes.ts'
import type { NodeProcess, RunState } from '../run/process.ts'
import type { Habits, Usage } from '../run/connection-log.ts'
import { StartLog } from './failing-starts.ts'
import { TimerCensus } from './timers.ts'

/** The usage of each node, by role. */
export type UsageByRole = ReadonlyMap<string, readonly Usage[]>

/** What a run without faults has done. */
export interface QuietResult {
  /** The usage in its last period, of the nodes that were ready. */
  readonly usage: UsageByRole
  /** How the same nodes were using each address at its end, by role. */
  readonly habits: ReadonlyMap<string, readonly Habits[]>
  /** The most timers that each site had at once. */
  readonly timers: TimerCensus
  readonly actions: readonly ActionRecord[]
}

export interface QuietOptions extends Pick<WorldOptions, 'seed' | 'verify'> {
  readonly countsTimers?: boolean
  /** Called after each event of a role's process that has not ended. */
  readonly handled?: (process: NodeProcess) => void
}

/** One for each action of a scenario of the default size. A node restarts after each, which is slow. */
const MAX_OUTLIVED_ERRORS = 30

/** A run without faults or checks. */
export class QuietRun {
  readonly state: RunState
  readonly world: World
  readonly timers = new TimerCensus()
  /** The errors after which their node has restarted. They may be known, and the run must not depend on that. */
  readonly outlivedErrors: Finding[] = []
  readonly starts = new StartLog()
  /** The pending timers of each node after its latest event. */
  private readonly latest = new Map<string, TimerCensus>()

  constructor(input: RunInput, { countsTimers = false, handled, ...options }: QuietOptions) {
    const { nodes, state, traffic } = createNodes(input, true)
    const network = { ...NETWORK, ...input.definition.network, loss: 0, duplication: 0 }
    const observe = (node: SimulatedNode): void => {
      this.starts.handled(node, state, this.world)
      const process = state.processes.get(node.id)
      if (process === undefined || process.program.hasEnded) return
      if (countsTimers) this.countTimers(process)
      handled?.(process)
    }
    this.state = state
    this.world = new World({
      ...options,
      protocol: {},
      nodes,
      network,
      traffic,
      observe,
      continuesAfter: (finding) => this.outlives(finding),
      superviseMs: SUPERVISE_MS,
    })
  }

  /** Runs until that time, an error, or the given number of events. Returns whether it has reached the time. */
  runTo(endMs: Millis, maxEvents = Infinity): boolean {
    const { world } = this
    const isStopped = (): boolean => world.findings.length > 0 || world.hash.events >= maxEvents
    if (!isStopped()) world.run(endMs, isStopped)
    return !isStopped()
  }

  measure(periodMs: Millis): QuietResult {
    const { log, actions } = this.state
    const usage = this.listByRole((id) => log.measure(id, periodMs))
    return { usage, habits: this.describeHabits(), timers: this.timers, actions: [...actions.values()] }
  }

  describeHabits(): QuietResult['habits'] {
    return this.listByRole((id) => this.state.log.describeHabits(id))
  }

  /** Releases the nodes once `work` has ended. */
  use<Result>(work: () => Result): Result {
    try {
      return work()
    } finally {
      this.world.kernels.dispose()
    }
  }

  private listByRole<Item>(describe: (id: string) => Item): ReadonlyMap<string, readonly Item[]> {
    const byRole = new Map<string, Item[]>()
    for (const { id, role, isReady } of this.state.processes.values())
      if (isReady) byRole.set(role.name, [...(byRole.get(role.name) ?? []), describe(id)])
    return byRole
  }

  private outlives(finding: Finding): boolean {
    const { node, crash } = finding
    const isOfRunningNode = crash?.place !== undefined && this.state.processes.get(node)?.hasStarted !== false
    if (!isOfRunningNode || crash.wholeRun === true || this.outlivedErrors.length >= MAX_OUTLIVED_ERRORS) return false
    this.outlivedErrors.push(finding)
    return true
  }

  private countTimers(process: NodeProcess): void {
    const own = TimerCensus.of([process])
    const earlier = this.latest.get(process.id)
    this.latest.set(process.id, own)
    if (earlier?.covers(own) !== true) this.timers.raiseTo(TimerCensus.of(this.state.processes.values()))
  }
}

/** Repeats the actions of a run without its faults. */
export function repeatWithoutFaults(input: RunInput, seed: number, endMs: Millis, periodMs: Millis): QuietResult {
  const run = new QuietRun(input, { seed, countsTimers: true })
  return run.use(() => {
    run.runTo(endMs)
    return run.measure(periodMs)
  })
}

/** Whether an action fails as it does without faults: with the same accepted error, or whenever it is tried. */
export function failsByDesign(quiet: QuietResult, record: ActionRecord): boolean {
  const attempts = quiet.actions.filter(({ role, action }) => role === record.role && action === record.action)
  const failed = attempts.filter(({ status }) => status === 'failed')
  if (!attempts.some(({ status }) => status === 'finished')) return failed.length > 0
  return failed.some(({ failure }) => failure?.excuse !== 'fault' && failure?.kind === record.failure!.kind)
}

/** Whether the very same attempt gets an accepted error without faults too. Its values may give it another message. */
export function isRefusedWithoutFaults(quiet: QuietResult, { id, failure }: ActionRecord): boolean {
  return (
    failure!.excuse === 'mayFail' && quiet.actions.some((one) => one.id === id && one.failure?.excuse === 'mayFail')
  )
}
