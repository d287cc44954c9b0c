/** The work of actors other than clients. It is planned among the operations, so that shrinking can remove it. */
import { ACTOR_FIELD } from '../../../explore/scenario/deployed.ts'
import type { PlannedOperation } from '../../../explore/scenario/scenario.ts'
import type { Millis, NodeId, PlainData, Random } from '../../../sim/machine/machine.ts'

export type MemberTask =
  | { readonly kind: 'add' }
  | { readonly kind: 'replace'; readonly node: NodeId; readonly isLost: boolean; readonly mistakenFor?: NodeId }
  | { readonly kind: 'transfer'; readonly node: NodeId }

export type ClusterTask = MemberTask | { readonly kind: 'backup' }

export type Planned = Pick<PlannedOperation, 'atMs' | 'input'>

const CHANCE_OF_BACKUP = 0.3
const CHANCE_OF_CHANGE = 0.3
/** Tasks begin within this share of a run, so that faults can strike them. */
const LAST_TASK_AT = 0.5

export function planTask(actor: NodeId, atMs: Millis, task: PlainData): Planned {
  return { atMs: Math.round(atMs), input: { [ACTOR_FIELD]: actor, task } }
}

export function drawTaskTimeMs(random: Random, durationMs: Millis): Millis {
  return durationMs * (0.15 + (LAST_TASK_AT - 0.15) * random.float())
}

/** In the order of their times. */
export function tasksOf<Task>(
  operations: readonly PlannedOperation[],
  actor: NodeId,
): readonly { readonly atMs: Millis; readonly task: Task }[] {
  const own = operations.filter(({ input }) => Object(input)[ACTOR_FIELD] === actor)
  return own.map(({ atMs, input }) => ({ atMs, task: Object(input).task as Task })).sort((a, b) => a.atMs - b.atMs)
}

export function withoutTasks(operations: readonly PlannedOperation[]): readonly PlannedOperation[] {
  return operations.filter(({ input }) => !(ACTOR_FIELD in Object(input)))
}

/** Each costs several starts, so most runs have one task at most. */
export function drawClusterTasks(random: Random, changes: readonly MemberTask[]): readonly ClusterTask[] {
  const backups: readonly ClusterTask[] = random.chance(CHANCE_OF_BACKUP) ? [{ kind: 'backup' }] : []
  return changes.length > 0 && random.chance(CHANCE_OF_CHANGE) ? [...backups, random.pick(changes)] : backups
}

/** @param replaceable the servers that may be replaced */
export function listChanges(
  random: Random,
  replaceable: readonly NodeId[],
  mayLoseOne: boolean,
): readonly MemberTask[] {
  if (replaceable.length === 0) return [{ kind: 'add' }]
  const node = random.pick(replaceable)
  return [{ kind: 'add' }, { kind: 'replace', node, isLost: false }, { kind: 'replace', node, isLost: mayLoseOne }]
}

/** Of three servers that need a majority, one is lost, and the operator first tries to remove another. */
export function listMistakes(random: Random, servers: readonly NodeId[]): readonly MemberTask[] {
  if (servers.length !== 3) return []
  const node = random.pick(servers)
  return [{ kind: 'replace', node, isLost: true, mistakenFor: random.pick(servers.filter((id) => id !== node)) }]
}
