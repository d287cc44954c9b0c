import type { MembersChange } from '../../sim/faults/faults.ts'
import type { NodeId, Random } from '../../sim/machine/machine.ts'
import { type PlanSubject, toMicros, type Unnumbered } from './draft.ts'

/** The mean interval between changes. A change usually completes within it unless a fault interferes. */
const EVERY_MS = 2_000
const CHANGES: readonly MembersChange[] = ['add', 'replace', 'replace', 'transfer', 'transfer']

/**
 * Draws membership changes across the fault phase, so that faults overlap them. They use their own random stream, so
 * enabling them does not change a seed's other faults.
 *
 * Permanently lost servers are a minority of the original cluster, but could be half of a smaller one. Servers are
 * therefore removed only in plans that lose none.
 */
export function drawMembers(
  random: Random,
  { nodes, menu, calmAtMs }: PlanSubject,
  losesServers: boolean,
): readonly Unnumbered[] {
  const servers = nodes.flatMap(({ id, role }) => (role === (menu.quorumRole ?? nodes[0]?.role) ? [id] : []))
  const all: readonly MembersChange[] = losesServers ? CHANGES : [...CHANGES, 'remove', 'remove']
  const changes = all.filter((change) => menu.memberChanges?.includes(change) === true)
  if (changes.length === 0 || menu.without?.includes('members') === true) return []
  const count = Math.max(1, Math.round((calmAtMs / EVERY_MS) * (0.5 + random.float())))
  return Array.from({ length: count }, (_, index) => {
    const node: NodeId = random.pick(servers)
    return { kind: 'members', atMs: toMicros(random.float() * calmAtMs), index, change: random.pick(changes), node }
  })
}

/**
 * Keeps joining servers with the majority, because permanent faults were drawn for a minority of the original servers.
 * A new server must not be lost in place of an expendable one. Nor may it bridge a permanent partition, which could let
 * a server lead that no client can reach.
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
  return entries.map((entry) => (causesPermanentLoss(entry) ? sparing(withMajority(entry, joining), joining) : entry))
}

/** The last group of a permanent partition is the majority. */
function withMajority(entry: Unnumbered, joining: readonly NodeId[]): Unnumbered {
  if (entry.kind !== 'partition') return entry
  return { ...entry, groups: [...entry.groups.slice(0, -1), [...entry.groups.at(-1)!, ...joining]] }
}

function sparing(entry: Unnumbered, joining: readonly NodeId[]): Unnumbered {
  const { when } = entry
  return when?.spares === undefined ? entry : { ...entry, when: { ...when, spares: [...when.spares, ...joining] } }
}

export function causesPermanentLoss(entry: Unnumbered): boolean {
  return entry.forGood === true || ('disk' in entry && entry.disk !== undefined && entry.disk !== 'kept')
}
