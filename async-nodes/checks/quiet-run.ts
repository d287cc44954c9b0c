import { SUPERVISE_MS } from '../../explore/plan/world-options.ts'
import { NETWORK } from '../../explore/scenario/define-scenario.ts'
import type { Millis } from '../../sim/machine/machine.ts'
import { World } from '../../sim/world.ts'
import type { WorldOptions } from '../../sim/world-options.ts'
import type { ActionRecord } from '../run/actions.ts'
import { createNodes, type RunInput } from '../run/nodes.ts'
import type { NodeProcess, RunState } from '../run/process.ts'
import type { Usage } from '../run/connection-log.ts'
import { TimerCensus } from './timers.ts'

/** The usage of each node, by role. */
export type UsageByRole = ReadonlyMap<string, readonly Usage[]>

/** What a run without faults has done. */
export interface QuietResult {
  /** The usage in its last period, of the nodes that were ready. */
  readonly usage: UsageByRole
  /** The most timers that each site had at once. */
  readonly timers: TimerCensus
  readonly actions: readonly ActionRecord[]
}

export interface QuietOptions extends Pick<WorldOptions, 'seed' | 'verify'> {
  readonly countsTimers?: boolean
  /** Called after each event of a role's process that has not ended. */
  readonly handled?: (process: NodeProcess) => void
}

/** A run without faults or checks. */
export class QuietRun {
  readonly state: RunState
  readonly world: World
  readonly timers = new TimerCensus()
  /** The pending timers of each node after its latest event. */
  private readonly latest = new Map<string, TimerCensus>()

  constructor(input: RunInput, { countsTimers = false, handled, ...options }: QuietOptions) {
    const { nodes, state, traffic } = createNodes(input, true)
    const network = { ...NETWORK, ...input.definition.network, loss: 0, duplication: 0 }
    const observe = ({ id }: { readonly id: string }): void => {
      const process = state.processes.get(id)
      if (process === undefined || process.program.hasEnded) return
      if (countsTimers) this.countTimers(process)
      handled?.(process)
    }
    this.state = state
    this.world = new World({ ...options, protocol: {}, nodes, network, traffic, observe, superviseMs: SUPERVISE_MS })
  }

  /** Runs until that time, an error, or the given number of events. Returns whether it has reached the time. */
  runTo(endMs: Millis, maxEvents = Infinity): boolean {
    const { world } = this
    const isStopped = (): boolean => world.findings.length > 0 || world.hash.events >= maxEvents
    if (!isStopped()) world.run(endMs, isStopped)
    return !isStopped()
  }

  measure(periodMs: Millis): QuietResult {
    const { processes, log, actions } = this.state
    const usage = new Map<string, Usage[]>()
    for (const { id, role, isReady } of processes.values())
      if (isReady) usage.set(role.name, [...(usage.get(role.name) ?? []), log.measure(id, periodMs)])
    return { usage, timers: this.timers, actions: [...actions.values()] }
  }

  /** Releases the nodes once `work` has ended. */
  use<Result>(work: () => Result): Result {
    try {
      return work()
    } finally {
      this.world.kernels.dispose()
    }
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

/** Whether an action fails by design: with an error that `mayFail` accepts, or whenever it is tried. */
export function failsByDesign(quiet: QuietResult, { role, action }: ActionRecord): boolean {
  const attempts = quiet.actions.filter((one) => one.role === role && one.action === action)
  const failed = attempts.filter(({ status }) => status === 'failed')
  const hasSucceeded = attempts.some(({ status }) => status === 'finished')
  return failed.some(({ failure }) => failure?.excuse !== 'fault' || !hasSucceeded)
}
