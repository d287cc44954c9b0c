import type { PlainData } from '../../sim/machine/machine.ts'
import type { Intervention } from '../../sim/delivery/forks.ts'
import { Playback, type Frame, SegmentCache } from '../playback/playback.ts'
import type { RunPlan } from '../result.ts'
import type { Scenario } from '../scenario/scenario.ts'

/** A user's action in an interactive session. It takes effect right after the current event. */
export type Decision =
  | Intervention
  /** Appends an operation to a client's workload. */
  | { readonly kind: 'operation'; readonly client: number; readonly input: PlainData }

/** One version of the run, and the point at which it forked from its parent. */
export interface Branch {
  readonly playback: Playback
  /** Undefined for a branch that was not forked from another. */
  readonly from?: { readonly branch: number; readonly event: number; readonly decision: Decision } | undefined
}

/**
 * An interactive session for stepping through a run and changing it. Each decision creates a new branch and keeps the
 * old one. A branch is a plan, so it can be saved as a replay token.
 */
export class Session {
  readonly branches: Branch[]
  private readonly scenario: Scenario
  /** Shared by all branches, to bound memory. */
  private readonly cache = new SegmentCache()
  private at = 0
  private now = 0

  constructor(scenario: Scenario, plan: RunPlan) {
    this.scenario = scenario
    this.branches = [{ playback: this.playbackOf(plan) }]
  }

  /** The index of the selected branch. */
  get current(): number {
    return this.at
  }

  get playback(): Playback {
    return this.branches[this.at]!.playback
  }

  get event(): number {
    return this.now
  }

  get frame(): Frame {
    return this.playback.at(this.now)
  }

  /** Moves to an event, clamped to the length of the run. */
  goTo(event: number): void {
    this.now = Math.max(0, Math.min(this.playback.length, event))
  }

  /** Selects another branch, staying at the same event number if that branch is long enough. */
  show(branch: number): void {
    this.at = (branch + this.branches.length) % this.branches.length
    this.goTo(this.now)
  }

  decide(decision: Decision): void {
    const { playback, at, now } = this
    this.branches.push({
      playback: this.playbackOf(planAfter(playback, now, decision)),
      from: { branch: at, event: now, decision },
    })
    this.show(this.branches.length - 1)
  }

  /** Adds an independent branch with a new plan, and moves to its start. */
  begin(plan: RunPlan): void {
    this.branches.push({ playback: this.playbackOf(plan) })
    this.show(this.branches.length - 1)
    this.goTo(0)
  }

  private playbackOf(plan: RunPlan): Playback {
    return new Playback(this.scenario, plan, { event: this.now, cache: this.cache })
  }
}

/** Adds a decision to the plan. Forks at later events are dropped, and those at this event are kept. */
function planAfter(playback: Playback, event: number, decision: Decision): RunPlan {
  const { plan } = playback
  const forks = (plan.forks ?? []).filter(({ atEvent }) => atEvent <= event + 1)
  const whole = { ...plan, endMs: plan.settings.durationMs }
  if (decision.kind !== 'operation') return { ...whole, forks: [...forks, { atEvent: event + 1, ...decision }] }
  const { client, input } = decision
  const own = plan.operations.filter((operation) => operation.client === client)
  // Schedule it after the current time and the client's other operations, so that the past is unchanged.
  const atMs = Math.max(playback.at(event).atMs, ...own.map((operation) => operation.atMs)) + 1
  const id = Math.max(-1, ...plan.operations.map((operation) => operation.id)) + 1
  return { ...whole, forks, operations: [...plan.operations, { id, client, atMs, input }] }
}
