/** Plans rolling upgrades as an operator makes them: one server after another, while the other faults go on. */
import type { Millis, NodeId, Random } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'
import { type PlanSubject, sample, toMicros, type Unnumbered } from './draft.ts'
import { DEFAULT_GRACE_MS } from './draw-program-faults.ts'
import { applyFaultModel, offeredKinds } from './fault-menu.ts'

/** A rollout gets to every server, or stops halfway and leaves two versions running. Either may then be undone. */
interface Course {
  readonly isFinished: boolean
  readonly isUndone: boolean
}

/** One restart with other code. */
interface Turn {
  readonly node: NodeId
  readonly change: 'upgrade' | 'rollback'
}

/** Seeds take turns, so that even a short sweep has rollouts, and begins with runs of the old version alone. */
const SEEDS_PER_ROLLOUT = 3
/** Repeated entries are drawn more often. */
const COURSES: readonly Course[] = [
  { isFinished: true, isUndone: false },
  { isFinished: true, isUndone: false },
  { isFinished: true, isUndone: false },
  { isFinished: false, isUndone: false },
  { isFinished: false, isUndone: true },
  { isFinished: true, isUndone: true },
]
/** The share of the fault phase that a rollout takes. A short one leaves time for faults after it. */
const LENGTH_SHARES = [0.1, 0.3, 0.6] as const
/** The old version runs for at least this share of the fault phase, so that it has data to hand over. */
const OLD_VERSION_SHARE = 0.1
/** A server is down for up to this share of its turn, so it is back before the next one stops. */
const MAX_DOWN_SHARE = 0.5

export function drawRollout(seed: number, subject: PlanSubject, others: readonly Unnumbered[]): readonly Unnumbered[] {
  if (seed % SEEDS_PER_ROLLOUT !== 0 || !allowsRollouts(subject)) return []
  const upgradable = subject.nodes.filter(({ upgraded }) => upgraded !== undefined).map(({ id }) => id)
  const servers = upgradable.filter((node) => mayRestart(node, others))
  if (servers.length === 0) return []
  const random = independentStream(seed, 'rollout')
  const turns = drawTurns(servers, subject, random)
  const lengthMs = random.pick(LENGTH_SHARES) * subject.calmAtMs
  const earliestMs = OLD_VERSION_SHARE * subject.calmAtMs
  const startMs = earliestMs + random.float() * (subject.calmAtMs - lengthMs - earliestMs)
  const turnMs = lengthMs / turns.length
  const restarts = turns.map((turn, index) =>
    restartOf(turn, startMs + index * turnMs, MAX_DOWN_SHARE * turnMs * random.float(), subject),
  )
  return applyFaultModel(restarts, subject)
}

/** A server whose disk loses synced data must not restart. */
function mayRestart(node: NodeId, others: readonly Unnumbered[]): boolean {
  return !others.some(
    (other) => (other.kind === 'lost-sync' || other.kind === 'misdirected-write') && other.node === node,
  )
}

/** A scenario asks for rollouts by having a new version. `--nemesis` names all that may happen. */
function allowsRollouts({ nemesis, menu }: PlanSubject): boolean {
  if (nemesis !== undefined) return nemesis.includes('kill') || nemesis.includes('deploy')
  return menu.kinds?.length !== 0
}

function drawTurns(servers: readonly NodeId[], { menu }: PlanSubject, random: Random): readonly Turn[] {
  const isAllowed = ({ isFinished, isUndone }: Course): boolean =>
    !isUndone || menu.rollbacks === true || (menu.rollbacks === 'unfinished' && !isFinished)
  const courses = COURSES.filter((course) => isAllowed(course) && (course.isFinished || servers.length > 1))
  const { isFinished, isUndone } = random.pick(courses)
  const reached = sample(random, servers, isFinished ? servers.length : random.integer(1, servers.length - 1))
  const upgrades = reached.map((node): Turn => ({ node, change: 'upgrade' }))
  const rollbacks = isUndone ? reached.toReversed().map((node): Turn => ({ node, change: 'rollback' })) : []
  return [...upgrades, ...rollbacks]
}

/** Stops a server gracefully if it can tell the difference, or if it must not be killed. */
function restartOf({ node, change }: Turn, atMs: Millis, downMs: Millis, subject: PlanSubject): Unnumbered {
  const { nodes, menu, nemesis, programs = [], stopHandlers = [] } = subject
  const restart = { node, atMs: toMicros(atMs), restartAfterMs: toMicros(downMs), [change]: true }
  const { role } = nodes.find(({ id }) => id === node)!
  const mayKill = offeredKinds(subject).includes('kill') && menu.roles?.kill?.includes(role) !== false
  const mayDeploy = nemesis?.includes('deploy') ?? menu.without?.includes('deploy') !== true
  const handlesStop = programs.includes(node) || stopHandlers.includes(node)
  if (mayKill && !(handlesStop && mayDeploy)) return { kind: 'kill', ...restart }
  return { kind: 'deploy', ...restart, graceMs: menu.bounds?.graceMs ?? DEFAULT_GRACE_MS }
}
