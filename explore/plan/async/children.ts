/** A child repeats its parent up to something that the parent was seen to do, and disturbs it there. */
import type { Millis, Random } from '../../../sim/machine/machine.ts'
import type { Actor, SeenStep, SeenTimer } from '../../scenario/survey.ts'
import type { Aimer } from './aimer.ts'
import { type Move, PURPOSES } from './moves.ts'
import { drawTimes, type Sketch } from './sketch.ts'

/** `turn` counts the earlier children of the same lead. Undefined if the fault model allows no such child. */
export type Child = (turn: number, random: Random) => Sketch | undefined

/** How long a step of a recovery is held, so that actions fall into it. Most timeouts are longer. */
const HOLD_MS = 900
/** The actions keep this far from both ends of a hold, because a child's steps are a little off its parent's times. */
const MARGIN_MS = 100
/** The recovery has ended this long after its held step. */
const RECOVERED_MS = 2000
/** Back-offs mostly give up within this many of their longest waits. */
const WAITS_PER_OUTAGE = 12
/** Shorter than the time after which TCP gives up. */
const MAX_OUTAGE_MS = 720_000
/** How many actions begin during a recovery and end after it, and how many of other nodes pass them. */
const STRADDLING = { own: 2, others: 3 }

/** Creates the children of one observed run. */
export class Children {
  private readonly aimer: Aimer
  private readonly parent: Sketch

  constructor(aimer: Aimer, parent: Sketch) {
    this.aimer = aimer
    this.parent = parent
  }

  /** Gives a step of a recovery a fault of its own. */
  disturb(step: SeenStep): Child {
    const at = (moves: readonly Move[], random: Random): Sketch | undefined =>
      this.aimAt(this.parent.cutAfter(step.atMs), step, moves, random)
    return (turn, random) => {
      const ways = [
        () => at(PURPOSES.fail, random),
        () => this.straddle(step, random),
        () => at(PURPOSES.restart, random),
      ]
      return ways[turn % ways.length]!()
    }
  }

  /**
   * Ends the process after this write, and before its next one. A kill and a power loss take turns, because only the
   * first is sure to keep the write.
   */
  crashAfter(write: SeenStep): Child {
    return (turn, random) => {
      const move = PURPOSES.crash[turn % PURPOSES.crash.length]!
      return this.aimAt(this.parent.cutAfter(write.atMs), write, [move], random)
    }
  }

  /** Makes the parent's outage outlast the waits that it has started. */
  outlast({ lengthMs }: SeenTimer): Child | undefined {
    const { aimer, parent } = this
    const { affordableMs, outagesMs } = aimer.survey
    const [outage] = parent.faults
    const forMs = aimer.boundMs(Math.min(MAX_OUTAGE_MS, affordableMs, WAITS_PER_OUTAGE * lengthMs))
    if (outage === undefined || !('forMs' in outage) || outagesMs.length === 0) return undefined
    if (outage.forMs <= HOLD_MS || outage.forMs >= forMs) return undefined
    return (_turn, random) => parent.stretch(outage, forMs).actAt(drawTimes(random, 2, outage.atMs, forMs))
  }

  /** Holds the same step of several nodes. Each acts meanwhile, and once more, with another pair of its actions. */
  actDuring(steps: readonly SeenStep[]): Child {
    return (turn, random) => {
      let sketch: Sketch | undefined = this.parent.cutAfter(steps[0]!.atMs)
      for (const [index, step] of steps.entries()) {
        sketch = sketch && this.aimAt(sketch, step, PURPOSES.hold, random)
        const window = { node: step.client, fromMs: step.atMs, forMs: HOLD_MS }
        sketch = sketch && this.actTwice(sketch, window, turn * steps.length + index, random)
      }
      return sketch
    }
  }

  /** Has a node act while it waits for a timer, such as that of a reconnection. */
  actBefore({ node, atMs, lengthMs }: SeenTimer): Child {
    return (turn, random) =>
      this.actTwice(this.parent.cutAfter(atMs), { node, fromMs: atMs, forMs: lengthMs }, turn, random)
  }

  private actTwice(
    sketch: Sketch,
    { node, fromMs, forMs }: { readonly node: string; readonly fromMs: Millis; readonly forMs: Millis },
    turn: number,
    random: Random,
  ): Sketch | undefined {
    const { actors } = this.aimer
    if (actors.length === 0) return undefined
    const own = actors.find((one) => one.node === node)
    const actor = own ?? random.pick(actors)
    const { first, second, isSecondInside } = choosePair(actor, turn)
    const secondMs = isSecondInside ? fromMs + (2 * forMs) / 3 : fromMs + forMs + RECOVERED_MS
    return sketch.act(fromMs + forMs / 3, { actor, action: first }).act(secondMs, { actor, action: second })
  }

  /** A node's ordinary work begins while its recovery is held, is passed by other nodes, and ends after the recovery. */
  private straddle(step: SeenStep, random: Random): Sketch | undefined {
    const { aimer } = this
    const held = this.aimAt(this.parent.cutAfter(step.atMs), step, PURPOSES.hold, random)
    if (held === undefined || aimer.actors.length === 0) return undefined
    const actor = aimer.actors.find(({ node }) => node === step.client)
    const others = aimer.actors.filter(({ role }) => role !== actor?.role)
    const halfMs = HOLD_MS / 2 - MARGIN_MS
    const passingMs = drawTimes(random, STRADDLING.others, step.atMs + HOLD_MS / 2, halfMs)
    let sketch = held.actAt(passingMs, { actor: random.pick(others.length > 0 ? others : aimer.actors) })
    if (actor === undefined) return sketch
    const fromMs = step.atMs + MARGIN_MS / 2
    sketch = sketch.actAt(drawTimes(random, STRADDLING.own, fromMs, halfMs / 2), { actor })
    const response = { ...step.kind, aim: { type: 'response', role: step.server, peerRole: actor.role } } as const
    const [target] = aimer.listTargets(PURPOSES.hold[0], [response])
    return target === undefined
      ? sketch
      : sketch.aim(target, { fromMs, dueMs: fromMs + halfMs }, HOLD_MS + MARGIN_MS, random)
  }

  /** Adds one of the moves at exactly this step. The first that fits is the likeliest. */
  private aimAt(sketch: Sketch, step: SeenStep, moves: readonly Move[], random: Random): Sketch | undefined {
    const { kind, node, atMs, fromMs, skip } = step
    const exact = { ...kind, aim: { ...kind.aim, node } }
    const targets = moves.flatMap((move) => this.aimer.listTargets(move, [exact]))
    if (targets.length === 0) return undefined
    const target = targets[random.integer(0, random.integer(0, targets.length - 1))]!
    return sketch.aim(target, { fromMs, skip, dueMs: atMs + MARGIN_MS }, HOLD_MS, random)
  }
}

/**
 * Goes through all pairs of a node's actions. An action is often undone by the one that is defined next, so those
 * pairs come first: with the second action after the recovery, and then during it.
 */
function choosePair({ actions }: Actor, turn: number): { first: string; second: string; isSecondInside: boolean } {
  const round = Math.floor(turn / actions.length)
  const distance = 1 + Math.floor(round / 2)
  return {
    first: actions[turn % actions.length]!,
    second: actions[(turn + distance) % actions.length]!,
    isSecondInside: round % 2 === 1,
  }
}
