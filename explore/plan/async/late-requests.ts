/** The kind of run in which requests that their senders have given up arrive amid the senders' later work. */
import type { Fault } from '../../../sim/faults/faults.ts'
import type { LaterStep } from '../../../sim/faults/step-aims.ts'
import type { Millis, Random } from '../../../sim/machine/machine.ts'
import { MAX_AIMED_DELAY_US } from '../../../sim/network/link-limits.ts'
import type { StepKind } from '../../scenario/survey.ts'
import { CONNECTED_MS } from './aimed-actions.ts'
import type { AimedPlanner } from './aimed-plans.ts'
import { type Aimer, interleave, isWriteOfAction, SLACK_MS, type Target } from './aimer.ts'
import { isRead, PURPOSES } from './moves.ts'
import { Sketch, type Wish } from './sketch.ts'

/** A write to hold, and the later step of its sender that releases it. */
interface Pair {
  readonly held: Target
  readonly later: StepKind
}

/** The pairs that consecutive runs try. One pair can repair the damage of another, so some runs have few. */
const PAIRS_PER_RUN = [12, 1, 12, 12, 3] as const
/** A pair takes two actions: one sends the request, and the next takes the later step. */
const ACTIONS_PER_PAIR = 2
/** The time for a retry after a timeout, and also for the later step after its action. */
const WORK_MS = 1500
const MAX_HOLD_MS = MAX_AIMED_DELAY_US / 1000
/** In this share of the pairs, the later step may be one of the action that has given the request up. */
const CHANCE_OF_SAME_ACTION = 0.2
/** In this share, the held request arrives right behind the later request, instead of after the answer to it. */
const CHANCE_OF_NOT_AWAITING_RESPONSE = 0.25

export const planLateRequests: AimedPlanner = ({ aimer, quiet, index, random }) => {
  const pairs = listPairs(aimer)
  let sketch = Sketch.of(aimer, quiet).cutAfter(-1)
  const count = Math.min(
    PAIRS_PER_RUN[index % PAIRS_PER_RUN.length]!,
    Math.floor(sketch.spare.length / ACTIONS_PER_PAIR),
  )
  if (pairs.length === 0 || count === 0) return undefined
  const firstPair = countEarlierPairs(index)
  const holdMs = aimer.boundMs(MAX_HOLD_MS)
  const timeoutMs = Math.max(0, ...aimer.survey.timeoutsMs.filter((ms) => ms + 2 * WORK_MS <= holdMs))
  let atMs = aimer.acting.readyMs + CONNECTED_MS
  for (let turn = 0; turn < count; turn++) {
    const pair = pairs[(firstPair + turn) % pairs.length]!
    const nextActionMs = atMs + pair.held.kind.lagMs + timeoutMs + WORK_MS
    sketch = withPair(aimer, sketch, pair, { atMs, nextActionMs, holdMs }, random)
    atMs = nextActionMs + pair.later.lagMs + WORK_MS
  }
  return sketch.toPlan()
}

function countEarlierPairs(runs: number): number {
  const sum = (counts: readonly number[]): number => counts.reduce((total, count) => total + count, 0)
  const rounds = Math.floor(runs / PAIRS_PER_RUN.length)
  return rounds * sum(PAIRS_PER_RUN) + sum(PAIRS_PER_RUN.slice(0, runs % PAIRS_PER_RUN.length))
}

/** Every held write meets the later writes of its role before any meets a read. */
function listPairs(aimer: Aimer): readonly Pair[] {
  const { kinds } = aimer.survey
  const writes = kinds.filter((kind) => kind.aim.type === 'request' && isWriteOfAction(kind))
  const pairsOfEach = PURPOSES.hold
    .flatMap((move) => aimer.listTargets(move, writes))
    .map((held) => kinds.filter((kind) => isLaterStep(kind, held.kind.aim.role)).map((later) => ({ held, later })))
  const select = (areReads: boolean): readonly Pair[] =>
    interleave(pairsOfEach.map((pairs) => pairs.filter(({ later }) => isRead(later) === areReads)))
  return [...select(false), ...select(true)]
}

function isLaterStep({ aim, actions }: StepKind, role: string): boolean {
  const isOfRole = aim.type === 'response' ? aim.peerRole === role : aim.type === 'message' && aim.role === role
  return isOfRole && actions.length > 0
}

function withPair(
  aimer: Aimer,
  before: Sketch,
  { held, later }: Pair,
  { atMs, nextActionMs, holdMs }: Readonly<Record<'atMs' | 'nextActionMs' | 'holdMs', Millis>>,
  random: Random,
): Sketch {
  const first = drawWish(aimer, held.kind, undefined, random)
  const sketch = before.act(atMs, first).act(nextActionMs, drawWish(aimer, later, first, random))
  const skipsResponse = later.aim.type === 'response' && random.chance(CHANCE_OF_NOT_AWAITING_RESPONSE)
  const until: LaterStep = {
    type: skipsResponse ? 'request' : later.aim.type,
    name: later.aim.name ?? '',
    ...(!random.chance(CHANCE_OF_SAME_ACTION) && { afterOperation: sketch.timed.at(-1)!.id }),
  }
  const dueMs = atMs + held.kind.lagMs + SLACK_MS
  const delays = aimer.aim(held, { fromMs: Math.ceil(atMs), dueMs }, holdMs, 0, random)
  return sketch.add(
    delays.map((delay) => ({ ...delay, until }) as Fault),
    dueMs,
  )
}

/** An action that leads to the step. The actor of an earlier wish performs it if it can. */
function drawWish({ actors }: Aimer, kind: StepKind, earlier: Wish | undefined, random: Random): Wish {
  const ofSameRole = kind.actions.filter(({ role }) => role === earlier?.actor?.role)
  if (ofSameRole.length > 0) return { actor: earlier!.actor, action: random.pick(ofSameRole).action }
  const { role, action } = random.pick(kind.actions)
  const able = actors.filter((actor) => actor.role === role)
  return able.length === 0 ? {} : { actor: random.pick(able), action }
}
