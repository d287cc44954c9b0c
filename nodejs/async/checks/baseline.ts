/** Runs without faults, which show what is usual for a scenario and whether its nodes are isolated. */
import { SUPERVISE_MS } from '../../../explore/plan/world-options.ts'
import { ISOLATION_ADVICE } from '../../../explore/scenario/async-nodes.ts'
import { UsageError } from '../../../explore/usage-error.ts'
import type { Millis, NodeId } from '../../../sim/machine/machine.ts'
import { World } from '../../../sim/world.ts'
import type { WorldOptions } from '../../../sim/world-options.ts'
import { firstDifferentCall } from '../../host/calls.ts'
import { createNodes, type RunInput } from '../run/nodes.ts'
import { listReplicas, type NodeProcess, type RunState } from '../run/process.ts'
import { ConnectionLog, type Usage } from './connection-log.ts'
import { PERIOD_MS } from './connections.ts'
import { NETWORK } from '../../../explore/scenario/define-scenario.ts'

/** The usage of each node, by role. */
export type UsageByRole = ReadonlyMap<string, readonly Usage[]>

export interface Baseline {
  readonly longestTimerMs: Millis
  /** What the nodes do when they have no actions. */
  readonly idleUsage: UsageByRole
  /** Every value that a replica was seen to have. */
  readonly values: ReadonlySet<string>
  readonly hasLateGlobals: boolean
  /** How often the tabs reached each of their steps within the scenario's duration. */
  readonly tabSteps: ReadonlyMap<string, number>
  /** The error that ended the run, if any. */
  readonly error: string | undefined
}

/** Outages do not wait for timers above this, such as a daily clean-up. */
const MAX_TIMER_MS = 600_000
/** Reading every replica around each event is slow. Shared state shows in the first actions. */
const MAX_COMPARED_ACTIONS = 40

class QuietRun {
  readonly state: RunState
  readonly world: World
  private readonly log: ConnectionLog

  constructor(input: RunInput, options: Pick<WorldOptions, 'seed' | 'verify' | 'observe'>) {
    const { nodes, state } = createNodes(input, true)
    const network = { ...NETWORK, ...input.definition.network, loss: 0, duplication: 0 }
    this.state = state
    this.world = new World({ ...options, protocol: {}, nodes, network, superviseMs: SUPERVISE_MS })
    this.log = new ConnectionLog(this.world)
  }

  /** Runs to the end. Returns the usage in the last period, of the nodes that are ready. */
  finish(endMs: Millis, periodMs = PERIOD_MS): UsageByRole {
    const { world } = this
    const usage = new Map<string, Usage[]>()
    try {
      world.run(endMs, () => world.findings.length > 0)
      for (const { id, role, isReady } of this.state.processes.values())
        if (isReady) usage.set(role.name, [...(usage.get(role.name) ?? []), this.log.measure(id, periodMs)])
      return usage
    } finally {
      world.kernels.dispose()
    }
  }
}

/** Repeats the actions of a run without its faults. */
export function measureUsage(input: RunInput, seed: number, endMs: Millis, periodMs: Millis): UsageByRole {
  return new QuietRun(input, { seed }).finish(endMs, periodMs)
}

/** Throws a `UsageError` if the nodes share state, or if a run cannot be repeated. */
export function measureBaseline(input: RunInput): Baseline {
  const { durationMs } = input.settings
  const values = new Set<string>()
  let longestTimerMs = 0
  let tabSteps: Baseline['tabSteps'] | undefined
  const isCompared = (): boolean => run.world.nowMs < durationMs && run.state.actions.size <= MAX_COMPARED_ACTIONS
  const observe = ({ id }: { readonly id: NodeId }): void => {
    if (run.world.nowMs > durationMs) tabSteps ??= new Map(run.state.tabSteps)
    const process = run.state.processes.get(id)
    if (process === undefined || process.program.hasEnded) return
    for (const { lengthMs } of process.listTimers())
      if (lengthMs <= MAX_TIMER_MS) longestTimerMs = Math.max(longestTimerMs, lengthMs)
    const text = isCompared() && listReplicas(run.state).includes(process) ? readText(process) : undefined
    if (text !== undefined) values.add(text)
  }
  const run: QuietRun = new QuietRun(input, { seed: 1, verify: true, observe })
  run.state.around = (process, handle) => (isCompared() ? refuseSharing(run.state, process, handle) : handle())
  const idleUsage = run.finish(durationMs + PERIOD_MS)
  refuseDifferentRerun(input, run.world)
  const [finding] = run.world.findings
  return {
    longestTimerMs,
    idleUsage,
    tabSteps: tabSteps ?? run.state.tabSteps,
    values,
    hasLateGlobals: [...run.state.processes.values()].some(({ hasLateGlobals }) => hasLateGlobals),
    error:
      finding &&
      run.world.secrets.mask(`${finding.node} threw ${finding.summary} after ${Math.round(finding.atMs)} ms`),
  }
}

/** A replica may have no value while it is catching up. The final check reports a `read` that still throws. */
function readText(process: NodeProcess): string | undefined {
  const reading = process.read()
  return 'value' in reading ? reading.value : undefined
}

/** Handles an event. No time passes and no message arrives meanwhile, so the other replicas must keep their values. */
function refuseSharing(state: RunState, handler: NodeProcess, handle: () => void): void {
  const others = listReplicas(state).filter((replica) => replica !== handler)
  const before = others.map(readText)
  handle()
  const changed = others.find((replica, index) => readText(replica) !== before[index])
  if (changed === undefined) return
  const { name } = state.definition
  if (readText(changed) !== readText(changed))
    throw new UsageError(
      'bad-scenario',
      `${name}: read of ${changed.role.name} returns another value on each call. It must not change the object.`,
    )
  throw new UsageError(
    'shared-state',
    `${name}: the value of ${changed.id} changed while only ${handler.id} was running, so they share a variable. ${ISOLATION_ADVICE}`,
  )
}

/** The second run does not call `read`, so this also finds one that changes its object. */
function refuseDifferentRerun(input: RunInput, first: World): void {
  const rerun = (): World => {
    const run = new QuietRun(input, { seed: 1, verify: true })
    run.finish(input.settings.durationMs)
    return run.world
  }
  const second = rerun()
  if (second.hash.contents!.every((hash, index) => hash === first.hash.contents![index])) return
  const call = firstDifferentCall(rerun)
  const detail = call === undefined ? ' Also make sure that read does not change the object.' : ''
  const where = call === undefined ? '' : `; ${first.secrets.mask(call)}`
  throw new UsageError(
    'not-deterministic',
    `${input.definition.name} is not deterministic: two runs of one seed differed${where}. ${ISOLATION_ADVICE}${detail}`,
  )
}
