/** The kinds of run that aim faults at the steps of the survey, and leave the workload much as it is. */
import type { Fault } from '../../../sim/faults/faults.ts'
import type { Millis, Random } from '../../../sim/machine/machine.ts'
import { toMicros } from '../../faults/draft.ts'
import type { RunPlan } from '../../result.ts'
import { lastEffectMs, moveRecovery } from '../recovery-time.ts'
import { type Aimer, lastStartMs, type Occurrence, type Target } from './aimer.ts'
import { listTimedActions, withLaterActionsFinal } from './final-actions.ts'

export interface AimedInput {
  readonly aimer: Aimer
  readonly quiet: RunPlan
  /** How many runs of this kind a sweep from seed 1 has made before. */
  readonly index: number
  /** The number of the seed's block, which has the size of a default sweep, and the same count within that block. */
  readonly block: number
  readonly turn: number
  readonly random: Random
}

/** Undefined if the scenario has no step or no fault for this kind of run. */
export type AimedPlanner = (input: AimedInput) => RunPlan | undefined

/** Few faults, because each reconnect can repair what an earlier fault has broken. */
const COMBINED_COUNTS = [2, 2, 3, 3, 5] as const
/** Clients usually retry or reconnect within this time of a fault's end. */
const RETRY_WITHIN_MS = 3000
/** The steps of a recovery that a later fault lets pass. */
const FOLLOW_UP_SKIPS = [0, 0, 0, 1, 2] as const
/** Steps that only a recovery has are unknown to the survey, so this share of the later faults takes any name. */
const CHANCE_OF_ANY_NAME = 0.5

/** Tries the targets one after another, each alone. */
export const planSingle: AimedPlanner = ({ aimer, quiet, index, random }) => {
  if (aimer.targets.length === 0) return undefined
  const draft = new AimedDraft(aimer, quiet, random)
  draft.add(aimer.targets[index % aimer.targets.length]!)
  return draft.finish()
}

export const planCombination: AimedPlanner = ({ aimer, quiet, random }) => {
  if (aimer.targets.length === 0) return undefined
  const draft = new AimedDraft(aimer, quiet, random)
  for (let left = random.pick(COMBINED_COUNTS); left > 0; left--) draft.add(pickTarget(aimer, random))
  return draft.finish()
}

/**
 * The users leave, and act again when tokens and sessions have expired. Their tabs may be frozen meanwhile. Nodes that
 * are too busy to simulate for so long are all suspended.
 */
export const planAbsence: AimedPlanner = ({ aimer, quiet, index, random }) => {
  const { idlePeriodsMs, affordableMs } = aimer.survey
  if (idlePeriodsMs.length === 0) return undefined
  const actions = listTimedActions(quiet)
  const returnMs = 1 + (actions.length === 0 ? quiet.calmAtMs / 2 : random.pick(actions).atMs)
  const leaveMs = Math.ceil(random.chance(0.5) ? returnMs - 1 : random.float() * (returnMs - 1))
  const longMs = Math.min(idlePeriodsMs[index % idlePeriodsMs.length]!, aimer.subject.menu.bounds?.outageMs ?? Infinity)
  const suspend = (kind: 'freeze' | 'pause', node: string): Fault => ({
    id: 0,
    kind,
    node,
    atMs: leaveMs,
    forMs: longMs,
  })
  const frozen = aimer.subject.nodes.map(({ id }) => suspend('freeze', id)).filter((one) => aimer.allowsFault(one))
  const paused = aimer.subject.nodes.map(({ id }) => suspend('pause', id)).filter((one) => aimer.allowsFault(one))
  if (frozen.length + paused.length === 0) return undefined
  const othersPaused = paused.filter((pause) => !frozen.some((one) => nodeOf(one) === nodeOf(pause)))
  const suspended = longMs > affordableMs ? [...frozen, ...othersPaused] : random.pick([frozen, []])
  const draft = new AimedDraft(aimer, insertGap(quiet, leaveMs, longMs), random)
  for (const fault of suspended) draft.addTimed(fault)
  if (aimer.targets.length > 0 && random.chance(0.5)) draft.addAtAnyStep(leaveMs + longMs)
  return draft.finish()
}

function nodeOf(fault: Fault): string | undefined {
  return 'node' in fault ? fault.node : undefined
}

/** Targets of early tiers are likelier. */
function pickTarget({ targets }: Aimer, random: Random): Target {
  return targets[random.integer(0, random.integer(0, targets.length - 1))]!
}

/** Moves all that comes from `atMs` on to later. */
function insertGap(plan: RunPlan, atMs: Millis, forMs: Millis): RunPlan {
  return { ...moveRecovery({ ...plan, calmAtMs: atMs }, atMs + forMs), calmAtMs: Math.max(atMs, plan.calmAtMs) + forMs }
}

/** The next action comes once the step is in flight, and the step is held up until that action has had its effect. */
const NEXT_ACTION_AFTER_MS = [50, 300] as const
const MIN_OVERTAKEN_MS = 800

/** A plan under construction. Its fault phase grows to fit the faults. */
class AimedDraft {
  private readonly aimer: Aimer
  private plan: RunPlan
  private readonly random: Random
  private readonly faults: Fault[] = []
  /** When the latest move should have ended. */
  private lastEndMs = 0
  private calmAtMs: Millis

  constructor(aimer: Aimer, quiet: RunPlan, random: Random) {
    this.aimer = aimer
    this.random = random
    this.calmAtMs = Math.max(quiet.calmAtMs, lastStartMs(listTimedActions(quiet)) + 1)
    this.plan = { ...quiet, calmAtMs: this.calmAtMs }
  }

  add(target: Target, forMs = this.aimer.drawLengthMs(this.random)): void {
    if (target.move.needsOneMoreAction === true && this.faults.length === 0 && this.addBetweenActions(target, forMs))
      return
    const occurrence = this.aimer.drawOccurrence(target.kind, listTimedActions(this.plan), this.random)
    if (occurrence.isAtLastAction === true && this.faults.length === 0)
      this.plan = withLaterActionsFinal(this.plan, occurrence.fromMs)
    this.aim(target, occurrence, forMs)
  }

  /** Aims a move at one of the first steps that come once the given time has passed. */
  addAtAnyStep(fromMs: Millis): void {
    const { aimer, random } = this
    const { kind, move } = pickTarget(aimer, random)
    const { name: _name, site: _site, ...anyName } = kind.aim
    const target = { move, kind: random.chance(CHANCE_OF_ANY_NAME) ? { ...kind, aim: anyName } : kind }
    const dueMs = Math.max(fromMs, this.lastEndMs) + RETRY_WITHIN_MS
    this.aim(target, { fromMs, skip: random.pick(FOLLOW_UP_SKIPS), dueMs }, aimer.drawLengthMs(random))
  }

  addTimed(fault: Fault): void {
    this.faults.push({ ...fault, id: this.faults.length + 1 })
  }

  finish(): RunPlan {
    const faults = [...this.faults].sort((a, b) => a.atMs - b.atMs)
    return moveRecovery({ ...this.plan, faults }, toMicros(this.calmAtMs))
  }

  /** Aims at the step of one action, and makes the next action the last. Returns false if there are no such two. */
  private addBetweenActions(target: Target, forMs: Millis): boolean {
    const [first, second] = this.aimer.drawPair(target.kind, listTimedActions(this.plan), this.random) ?? []
    if (first === undefined || second === undefined) return false
    const atMs = first.atMs + this.random.pick(NEXT_ACTION_AFTER_MS)
    const { operations } = withLaterActionsFinal(this.plan, first.atMs)
    this.plan = {
      ...this.plan,
      operations: operations.map((one) => (one.id === second.id ? { ...second, atMs } : one)),
    }
    this.aim(target, { fromMs: first.atMs, dueMs: atMs + target.kind.lagMs }, forMs + MIN_OVERTAKEN_MS)
    return true
  }

  private aim(target: Target, occurrence: Occurrence, forMs: Millis): void {
    const added = this.aimer.aim(target, occurrence, forMs, this.faults.length + 1, this.random)
    this.faults.push(...added)
    this.lastEndMs = Math.max(...added.map((fault) => lastEffectMs({ ...fault, atMs: occurrence.dueMs })))
    // A step that comes late is also repeated late, and the run must last until then.
    this.calmAtMs = Math.max(this.calmAtMs, this.lastEndMs, occurrence.dueMs + target.kind.lagMs)
  }
}
