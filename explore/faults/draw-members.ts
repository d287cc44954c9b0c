import type { MembersChange } from '../../sim/faults/faults.ts'
import type { NodeId, Random } from '../../sim/machine/machine.ts'
import { type PlanSubject, toMicros, type Unnumbered } from './draft.ts'

/** A change comes about within this time, mostly, unless a blow falls on it. */
const EVERY_MS = 2_000
const CHANGES: readonly MembersChange[] = ['add', 'replace', 'replace', 'transfer', 'transfer']

/**
 * Changes of a cluster's members, spread over the storm, so that blows fall on them. With a stream of their own: a
 * seed has the same other faults with them and without.
 *
 * Servers that are lost for good are a minority of those there were. One more that is let go, with nobody in its
 * place, could make them half of those that are left; so that is asked for only where none is lost.
 */
export function drawMembers(
  random: Random,
  { nodes, menu, calmAtMs }: PlanSubject,
  beside: readonly Unnumbered[],
): readonly Unnumbered[] {
  const servers = nodes.flatMap(({ id, role }) => (role === (menu.quorumRole ?? nodes[0]?.role) ? [id] : []))
  const all: readonly MembersChange[] = beside.some(losesForGood) ? CHANGES : [...CHANGES, 'remove', 'remove']
  const changes = all.filter((change) => menu.memberChanges?.includes(change) === true)
  if (changes.length === 0 || menu.without?.includes('members') === true) return []
  const count = Math.max(1, Math.round((calmAtMs / EVERY_MS) * (0.5 + random.float())))
  return Array.from({ length: count }, (_, index) => {
    const node: NodeId = random.pick(servers)
    return { kind: 'members', atMs: toMicros(random.float() * calmAtMs), index, change: random.pick(changes), node }
  })
}

/**
 * What is lost for good was drawn as a minority of the servers that there were. Those that join must stay with the
 * majority: they are not lost in the place of one that could be spared, and are no bridge over a cut that stays, across
 * which a server could lead that no client reaches.
 */
export function keepingNewMembers(
  entries: readonly Unnumbered[],
  changes: readonly Unnumbered[],
  { nodes, menu, changeMembers }: PlanSubject,
): readonly Unnumbered[] {
  const joining = changes
    .flatMap((change) => (change.kind === 'members' ? (changeMembers?.(change) ?? []) : []))
    .flatMap(({ id, role }) => (role === (menu.quorumRole ?? nodes[0]?.role) ? [id] : []))
  if (joining.length === 0) return entries
  return entries.map((entry) => (losesForGood(entry) ? sparing(withMajority(entry, joining), joining) : entry))
}

/** The last group of a cut that stays is the one that goes on. */
function withMajority(entry: Unnumbered, joining: readonly NodeId[]): Unnumbered {
  if (entry.kind !== 'partition') return entry
  return { ...entry, groups: [...entry.groups.slice(0, -1), [...entry.groups.at(-1)!, ...joining]] }
}

function sparing(entry: Unnumbered, joining: readonly NodeId[]): Unnumbered {
  const { when } = entry
  return when?.spares === undefined ? entry : { ...entry, when: { ...when, spares: [...when.spares, ...joining] } }
}

function losesForGood(entry: Unnumbered): boolean {
  return entry.forGood === true || ('disk' in entry && entry.disk !== undefined && entry.disk !== 'kept')
}
