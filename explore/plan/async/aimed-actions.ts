/** The kinds of run that aim actions: into an outage, past a held step, or at a steady pace. */
import type { Fault } from '../../../sim/faults/faults.ts'
import type { Millis, Random } from '../../../sim/machine/machine.ts'
import { sample } from '../../faults/draft.ts'
import type { Actor } from '../../scenario/survey.ts'
import type { AimedPlanner } from './aimed-plans.ts'
import { type Aimer, isWriteOfAction, leadsTo, SLACK_MS, type Target } from './aimer.ts'
import { isRead, OUTAGES, PURPOSES } from './moves.ts'
import { drawTimes, Sketch } from './sketch.ts'

/** The length of an outage if long ones are turned off. */
export const SHORT_OUTAGE_MS = 3000
/** A first fault comes within this share of the actions. A late one finds state to lose, and leaves fewer actions. */
const STRIKE_SHARES = { early: [0, 1 / 3], late: [1 / 2, 4 / 5] } as const
/** The start and the end of an outage each last this share of it. */
const EDGE_SHARE = 1 / 20
/** An action in the last moments of a retry's wait, or the first of a new connection, comes this long after an outage. */
const AFTER_OUTAGE_MS = [0, 20, 300, 1500] as const
/** How many broadcasts of a run may reach only a minority, and the chance of each. */
const MINORITIES = { broadcasts: 24, chance: 0.35 }
/** In this share of those runs, each action ends before the next begins, so that the copies are counted exactly. */
const CHANCE_OF_TAKING_TURNS = 0.7
/** Connections are open this long after the nodes have started. */
export const CONNECTED_MS = 1000

export interface Strike {
  readonly sketch: Sketch
  /** About when the fault begins. */
  readonly atMs: Millis
  /** The node whose action leads to the step. */
  readonly actor: Actor | undefined
  /** The name of that action. */
  readonly action: string | undefined
}

/** Aims a move at one step, and keeps the actions after it back. */
export function strike(
  aimer: Aimer,
  quiet: Sketch,
  target: Target,
  { forMs, when }: { readonly forMs: Millis; readonly when: keyof typeof STRIKE_SHARES },
  random: Random,
): Strike {
  const { kind } = target
  const [from, to] = STRIKE_SHARES[when]
  const pickIndex = (length: number): number => random.integer(Math.floor(from * length), Math.floor(to * length))
  const leading = quiet.timed.filter((operation) => leadsTo(operation, kind))
  const action = leading[pickIndex(leading.length)]
  const atMs = action?.atMs ?? kind.timesMs[pickIndex(kind.timesMs.length)]!
  // Without an action to follow, the step is found by its number. Only those that the survey saw before any action are sure to come.
  const skip = action === undefined && kind.actions.length === 0 ? kind.timesMs.indexOf(atMs) : 0
  const occurrence = { fromMs: action?.atMs ?? 0, skip, dueMs: atMs + kind.lagMs + SLACK_MS }
  const sketch = quiet.cutAfter(atMs).aim(target, occurrence, forMs, random)
  const actor = aimer.actors.find(({ client }) => client === action?.client)
  const input = action?.input as { readonly action: string } | undefined
  return { sketch, atMs, actor, action: input?.action }
}

/** Takes one node away for longer than the program's timers, while the users act. */
export const planOutage: AimedPlanner = ({ aimer, quiet, index, random }) => {
  const { outagesMs } = aimer.survey
  const lists = OUTAGES.map((move) => aimer.listTargets(move)).filter(({ length }) => length > 0)
  if (outagesMs.length === 0 || lists.length === 0) return undefined
  const target = random.pick(lists[index % lists.length]!)
  const forMs = aimer.boundMs(random.pick([outagesMs[0]!, ...outagesMs]))
  const when = random.pick(['early', 'early', 'late'] as const)
  const { sketch, atMs } = strike(aimer, Sketch.of(aimer, quiet), target, { forMs, when }, random)
  const quarter = Math.ceil(sketch.spare.length / 4)
  const atStart = drawTimes(random, quarter, atMs, forMs * EDGE_SHARE)
  const during = drawTimes(random, 2 * quarter - 1, atMs, forMs)
  const atEnd = [atMs + forMs + random.pick(AFTER_OUTAGE_MS)]
  // An action at the end can repair what the others have broken, so some runs have none.
  const timesMs = random.pick([[...atStart, ...during], [...atStart, ...during, ...atEnd], atStart])
  return sketch.actAt(timesMs).toPlan()
}

/**
 * Holds one step while later actions pass it. A write stays until its sender has given up and its successor has taken
 * effect. Any other step stays until its action has timed out, so that the node's next action overlaps it. A
 * write to the disk may also meet a reset or a power loss meanwhile.
 */
export const planHold: AimedPlanner = ({ aimer, quiet, block, turn, random }) => {
  const all = PURPOSES.hold.flatMap((move) => aimer.listTargets(move))
  const writes = all.filter(({ kind }) => kind.aim.type === 'request' && !isRead(kind))
  const ofActions = writes.filter(({ kind }) => isWriteOfAction(kind))
  const others = all.filter((one) => !writes.includes(one) && one.kind.actions.length > 0)
  const ofDisks = PURPOSES.interruptWrite.flatMap((move) => aimer.listTargets(move))
  // These include the replies on a client's first connection.
  const replies = all.filter(({ kind }) => kind.actions.length === 0 && !kind.isFromClient && aimer.actors.length > 0)
  const lists = [ofActions, writes, ofDisks, others, replies].filter(({ length }) => length > 0)
  if (lists.length === 0) return undefined
  const list = lists[turn % lists.length]!
  const round = Math.floor(turn / lists.length)
  // The first two lists are often equal, so they are read from opposite ends.
  const position = (round + block) % list.length
  const target = list.at(list === writes ? -1 - position : position)!
  const isWrite = list === ofActions || list === writes
  const longMs = aimer.survey.outagesMs[0] ?? SHORT_OUTAGE_MS
  const forMs = aimer.boundMs(isWrite ? longMs : Math.min(longMs, 2 * aimer.acting.timeoutMs))
  const when = random.pick(['early', 'late'] as const)
  const { sketch, atMs, actor, action } = strike(aimer, Sketch.of(aimer, quiet), target, { forMs, when }, random)
  // Each further action can repair the damage, so the first round has as few as the race needs.
  const neededCount = list === ofDisks ? 0 : 1
  const count = neededCount + (round < list.length ? 0 : random.integer(0, 1))
  const timesMs = drawTimes(random, count, atMs + SLACK_MS, forMs / 4)
  if (!isWrite || actor === undefined) return sketch.actAt(timesMs, { actor }).toPlan()
  const successor = random.pick(aimer.actors.filter(({ role }) => role === actor.role))
  return sketch.actAt(timesMs, { actor: successor, action }).toPlan()
}

/**
 * One node repeats one action for longer than the program's timers, as a chatty user or a busy feed does. It gets
 * as many actions as that takes. In every second run, the connections of the clients die at the start.
 */
export const planBusy: AimedPlanner = ({ aimer, quiet, index, turn, random }) => {
  const [lengthMs] = aimer.survey.outagesMs
  const ofEachRole = aimer.actors.filter((actor) => aimer.actors.find(({ role }) => role === actor.role) === actor)
  const wishes = ofEachRole.flatMap((actor) => actor.actions.map((action) => ({ actor, action })))
  if (lengthMs === undefined || wishes.length === 0) return undefined
  const startMs = aimer.acting.readyMs + CONNECTED_MS
  const deaths = aimer
    .listClients()
    .map((node): Fault => ({ id: 0, kind: 'dead-connection', node, atMs: startMs }))
    .filter((fault) => aimer.allowsFault(fault))
  const variants = deaths.length === 0 ? [[]] : [[], deaths]
  // The main action of a role is usually defined first, so every block begins with those.
  const mainWishes = wishes.filter(({ actor, action }) => action === actor.actions[0])
  const wish =
    mainWishes[Math.floor(turn / variants.length)] ?? wishes[Math.floor(index / variants.length) % wishes.length]!
  const idle = Sketch.of(aimer, quiet).cutAfter(-1).withSpares(aimer.survey.busyActions, random)
  const gapMs = lengthMs / idle.spare.length
  const timesMs = idle.spare.map((_, number) => startMs + (number + 0.5 + random.float() / 4) * gapMs)
  const faults = variants[turn % variants.length]!
  return idle.add(faults, startMs).actAt(timesMs, wish).toPlan()
}

/** Fails so many copies of some broadcasts that no majority has them. */
export const planMinorities: AimedPlanner = ({ aimer, quiet, index, random }) => {
  const broadcasts = aimer.survey.kinds.filter(({ fanOut = 1, isFromClient, carrier }) => {
    const isAnswer = carrier === 'http' && !isFromClient
    return fanOut > 1 && !isAnswer
  })
  const writes = broadcasts.filter((kind) => !isRead(kind) && kind.aim.type !== 'connect')
  const targets = writes.flatMap((kind) => PURPOSES.fail.flatMap((move) => aimer.listTargets(move, [kind]))[0] ?? [])
  if (targets.length === 0) return undefined
  const target = targets[index % targets.length]!
  const size = target.kind.fanOut!
  const copies = Array.from({ length: size }, (_, copy) => copy)
  // A sender among its peers is a minority by itself. Any other must reach someone.
  const isAmongPeers = target.kind.aim.role === target.kind.aim.peerRole
  const lostCount = Math.min(isAmongPeers ? size : size - 1, Math.floor(size / 2) + 1)
  let sketch = Sketch.of(aimer, quiet)
  const turnsMs = sketch.timed.map((_, turn) => aimer.acting.readyMs + (turn + 1) * SLACK_MS)
  if (random.chance(CHANCE_OF_TAKING_TURNS)) sketch = sketch.cutAfter(-1).actAt(turnsMs)
  const dueMs = Math.max(target.kind.timesMs.at(-1)!, sketch.timed.at(-1)?.atMs ?? 0) + SLACK_MS
  for (let number = 0; number < MINORITIES.broadcasts; number++) {
    const lost = random.chance(MINORITIES.chance) ? sample(random, copies, lostCount) : []
    for (const copy of lost) sketch = sketch.aim(target, { fromMs: 0, skip: number * size + copy, dueMs }, 1, random)
  }
  return sketch.toPlan()
}
