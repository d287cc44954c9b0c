/** A plan whose actions can still be moved into its faults. Each change returns a new sketch. */
import type { Fault } from '../../../sim/faults/faults.ts'
import type { Millis, Random } from '../../../sim/machine/machine.ts'
import { toMicros } from '../../faults/draft.ts'
import type { RunPlan } from '../../result.ts'
import type { PlannedOperation } from '../../scenario/scenario.ts'
import { type Actor, MAX_ACTION_SEED } from '../../scenario/survey.ts'
import { lastEffectMs, moveRecovery } from '../recovery-time.ts'
import { type Aimer, lastStartMs, type Occurrence, type Target } from './aimer.ts'
import { listTimedActions } from './final-actions.ts'

/** Which action a sketch should place. What it leaves open stays as the workload has drawn it. */
export interface Wish {
  readonly actor?: Actor | undefined
  readonly action?: string | undefined
}

interface Parts {
  readonly timed: readonly PlannedOperation[]
  /** The actions that wait until the state has been judged, unless they are placed earlier. */
  readonly spare: readonly PlannedOperation[]
  readonly faults: readonly Fault[]
  /** When the faults should have ended. */
  readonly endMs: Millis
}

/** A sketch moves and renames the scenario's actions. Only `withSpares` adds any. */
export class Sketch implements Parts {
  readonly timed: Parts['timed']
  readonly spare: Parts['spare']
  readonly faults: Parts['faults']
  readonly endMs: Millis
  private readonly aimer: Aimer
  private readonly quiet: RunPlan

  private constructor(aimer: Aimer, quiet: RunPlan, { timed, spare, faults, endMs }: Parts) {
    this.aimer = aimer
    this.quiet = quiet
    this.timed = timed
    this.spare = spare
    this.faults = faults
    this.endMs = endMs
  }

  /** The actions begin once the nodes have started, so that each comes at its planned time. */
  static of(aimer: Aimer, quiet: RunPlan): Sketch {
    const shifted = listTimedActions(quiet).map((one) => ({ ...one, atMs: one.atMs + aimer.acting.readyMs }))
    const timed = shifted.sort((a, b) => a.atMs - b.atMs)
    return new Sketch(aimer, quiet, { timed, spare: [], faults: [], endMs: 0 })
  }

  /** Keeps back the actions that come after this time. */
  cutAfter(atMs: Millis): Sketch {
    const later = this.timed.filter((one) => one.atMs > atMs)
    return this.with({ timed: this.timed.filter((one) => one.atMs <= atMs), spare: [...later, ...this.spare] })
  }

  /** Makes further actions like those that were kept back, until there are `count` to place. */
  withSpares(count: number, random: Random): Sketch {
    const { quiet, spare } = this
    const lastId = Math.max(...quiet.operations.map(({ id }) => id))
    const added = Array.from({ length: spare.length === 0 ? 0 : count - spare.length }, (_, index) => {
      const model = spare[index % spare.length]!
      const input = { ...(model.input as object), seed: random.integer(1, MAX_ACTION_SEED) }
      return { ...model, id: lastId + 1 + index, input }
    })
    const longer = { ...quiet, operations: [...quiet.operations, ...added] }
    return new Sketch(this.aimer, longer, { ...this.parts, spare: [...spare, ...added] })
  }

  /** Places one of the actions that were kept back. Without any, the sketch stays as it is. */
  act(atMs: Millis, { actor, action }: Wish = {}): Sketch {
    const taken = this.spare.find(({ client }) => client === actor?.client) ?? this.spare[0]
    if (taken === undefined) return this
    const drawn = taken.input as { readonly role: string; readonly action: string }
    const isOfOtherRole = actor !== undefined && actor.role !== drawn.role
    const name = action ?? (isOfOtherRole ? actor.actions[taken.id % actor.actions.length]! : drawn.action)
    const input = { ...drawn, role: actor?.role ?? drawn.role, action: name }
    const placed = { ...taken, client: actor?.client ?? taken.client, atMs: Math.ceil(atMs), input }
    return this.with({ timed: [...this.timed, placed], spare: this.spare.filter((one) => one !== taken) })
  }

  actAt(timesMs: readonly Millis[], wish: Wish = {}): Sketch {
    return timesMs.reduce<Sketch>((sketch, atMs) => sketch.act(atMs, wish), this)
  }

  aim(target: Target, occurrence: Occurrence, forMs: Millis, random: Random): Sketch {
    return this.add(this.aimer.aim(target, occurrence, forMs, 0, random), occurrence.dueMs)
  }

  /** `dueMs` is when the faults should have begun. */
  add(faults: readonly Fault[], dueMs: Millis): Sketch {
    const numbered = faults.map((fault, index) => ({ ...fault, id: this.faults.length + index + 1 }))
    const endMs = Math.max(this.endMs, dueMs, ...faults.map((fault) => lastEffectMs({ ...fault, atMs: dueMs })))
    return this.with({ faults: [...this.faults, ...numbered], endMs })
  }

  /** Makes a fault last for another time. */
  stretch(fault: Fault & { readonly forMs: Millis }, forMs: Millis): Sketch {
    const faults = this.faults.map((one) => (one === fault ? { ...fault, forMs } : one))
    return this.with({ faults, endMs: this.endMs + forMs - fault.forMs })
  }

  /** `tailMs` lengthens the fault phase. */
  toPlan(tailMs = 0): RunPlan {
    const { quiet, timed, spare } = this
    const lastMs = Math.max(this.endMs, lastStartMs(timed) + 1)
    const plan = moveRecovery(quiet, toMicros(Math.max(quiet.calmAtMs, lastMs + tailMs)))
    const waiting = spare.map((one) => ({ ...one, atMs: plan.endMs, isFinal: true }))
    const placed = new Map([...timed, ...waiting].map((one) => [one.id, one]))
    const operations = plan.operations.map((one) => placed.get(one.id) ?? one)
    return { ...plan, operations, faults: [...this.faults].sort((a, b) => a.atMs - b.atMs) }
  }

  private get parts(): Parts {
    const { timed, spare, faults, endMs } = this
    return { timed, spare, faults, endMs }
  }

  private with(changes: Partial<Parts>): Sketch {
    return new Sketch(this.aimer, this.quiet, { ...this.parts, ...changes })
  }
}

export function drawTimes(random: Random, count: number, fromMs: Millis, forMs: Millis): readonly Millis[] {
  return Array.from({ length: count }, () => fromMs + random.float() * forMs).sort((a, b) => a - b)
}
