import { type Fault, type FaultKind, FILE_RENAMED, isFileDamage, type Links, NOTED } from '../../sim/faults/faults.ts'
import { namedIn } from '../../sim/faults/unknown-nodes.ts'
import { samePlain } from '../../checks/plain.ts'
import type { PlanSubject, Unnumbered } from './draft.ts'
import type { DownLimit } from '../../sim/faults/down-limit.ts'
import { DRAWN_KINDS, type DrawnKind } from './draw-faults.ts'

/** The fault kinds that may be generated: those in `nemesis`, or else those that the fault model allows. */
export function offeredKinds({ nemesis, menu }: Pick<PlanSubject, 'nemesis' | 'menu'>): readonly DrawnKind[] {
  const { kinds = DRAWN_KINDS, without = [] } = menu
  const offered: readonly FaultKind[] = nemesis ?? kinds.filter((kind) => !without.includes(kind))
  // The strategies draw all damage to files as `bit-rot`.
  return DRAWN_KINDS.filter((kind) => (kind === 'bit-rot' ? offered.some(isFileDamage) : offered.includes(kind)))
}

/** The general kinds that may be generated, and those that the fault model or `nemesis` lists beyond them. */
export function allowedKinds(subject: Pick<PlanSubject, 'nemesis' | 'menu'>): readonly FaultKind[] {
  const { kinds = [], without = [] } = subject.menu
  const listed = subject.nemesis ?? kinds.filter((kind) => !without.includes(kind))
  return [...offeredKinds(subject), ...listed]
}

/** Removes the nodes that the fault model exempts from faults. */
export function withoutSpared(subject: PlanSubject): PlanSubject {
  const { sparedRoles } = subject.menu
  if (sparedRoles === undefined) return subject
  return { ...subject, nodes: subject.nodes.filter(({ role }) => !sparedRoles.includes(role)) }
}

/** Restricts generated faults to the fault model's roles, and clamps them to its bounds. */
export function applyFaultModel(entries: readonly Unnumbered[], subject: PlanSubject): readonly Unnumbered[] {
  const { bounds, roles, sparedRoles } = subject.menu
  const touching = sparedRoles === undefined ? entries : entries.map((entry) => withExplicitLinks(entry, subject))
  const wanted = roles === undefined ? touching : touching.filter((entry) => isWanted(entry, subject))
  return bounds === undefined ? wanted : wanted.map((entry) => bounded(entry, bounds))
}

/** Whether a fault respects the fault model's roles and bounds. */
export function fitsFaultModel(fault: Fault, subject: PlanSubject): boolean {
  const { bounds, roles, sparedRoles = [] } = subject.menu
  const isSpared = (id: string): boolean =>
    subject.nodes.some((node) => node.id === id && sparedRoles.includes(node.role))
  if (!('message' in fault) && fault.kind !== 'choice' && namedIn(fault).some(isSpared)) return false
  if (roles !== undefined && !isWanted(fault, subject)) return false
  return bounds === undefined || samePlain(bounded(fault, bounds), fault)
}

/** Lists a link fault's nodes explicitly, because the default would include exempt nodes. */
function withExplicitLinks(entry: Unnumbered, { nodes }: PlanSubject): Unnumbered {
  if (!(entry.kind in LINKS)) return entry
  const all = nodes.map(({ id }) => id)
  return { from: all, to: all, ...entry } as Unnumbered
}

/** Fault kinds that affect all links unless specific ones are given. */
const LINKS: { readonly [Kind in Extract<Fault, Links>['kind']]?: true } = {
  loss: true,
  duplication: true,
  delay: true,
  reordering: true,
  clog: true,
  'slow-link': true,
  bandwidth: true,
  'stream-reset': true,
  'fragment-loss': true,
  corruption: true,
  'idle-drop': true,
}

function isWanted(entry: Unnumbered, { menu, nodes }: PlanSubject): boolean {
  const roles = (menu.roles as { readonly [kind: string]: readonly string[] | undefined })[entry.kind]
  if (roles === undefined || !('node' in entry)) return true
  // Assume that a trigger note comes from a node with the quorum role.
  const role =
    entry.node === NOTED ? (menu.quorumRole ?? nodes[0]?.role) : nodes.find(({ id }) => id === entry.node)?.role
  return role !== undefined && roles.includes(role)
}

function bounded(entry: Unnumbered, bounds: NonNullable<PlanSubject['menu']['bounds']>): Unnumbered {
  const { clockRate: [slowest, fastest] = [0, Infinity], clockOffsetMs = Infinity, outageMs = Infinity } = bounds
  const within = (value: number, min: number, max: number): number => Math.min(max, Math.max(min, value))
  let result = entry as Fault
  if (result.kind === 'clock-drift') result = { ...result, rate: within(result.rate, slowest, fastest) }
  if (result.kind === 'clock-skew' || result.kind === 'clock-jump')
    result = { ...result, byMs: within(result.byMs, -clockOffsetMs, clockOffsetMs) }
  if (result.forGood === true) return result
  if ('forMs' in result) result = { ...result, forMs: Math.min(result.forMs, outageMs) }
  if ('restartAfterMs' in result && result.restartAfterMs !== undefined)
    result = { ...result, restartAfterMs: Math.min(result.restartAfterMs, outageMs) }
  return result
}

/** Resolves the fault model's `maxDown` for the nodes of a run. */
export function resolveDownLimit({ nodes, menu }: Pick<PlanSubject, 'nodes' | 'menu'>): DownLimit | undefined {
  const { maxDown, recovered, quorumRole = nodes[0]?.role } = menu
  if (maxDown === undefined) return undefined
  const servers = nodes.filter(({ role }) => role === quorumRole).map(({ id }) => id)
  const minority = Math.floor((servers.length - 1) / 2)
  return { nodes: servers, maxDown: maxDown === 'minority' ? minority : maxDown, recovered }
}

/** The trace notes that the fault model expects the nodes to write. */
export function listAwaitedNotes({ leads, recovered, moments = [] }: PlanSubject['menu']): readonly string[] {
  const notes = [leads, recovered, ...moments].filter((note) => note !== undefined)
  return [...new Set(notes)].filter((note) => note !== FILE_RENAMED)
}
