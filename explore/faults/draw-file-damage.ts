import { FILE_DAMAGE_KINDS } from '../../sim/faults/faults.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'
import type { PlanSubject, Unnumbered } from './draft.ts'

type Kind = (typeof FILE_DAMAGE_KINDS)[number]

/** Repeated entries are drawn more often. A flipped bit can hit any file, and has the most places to hit. */
const WEIGHTED_KINDS: readonly Kind[] = ['bit-rot', 'bit-rot', ...FILE_DAMAGE_KINDS]

/** The strategies decide when and where a file is damaged, and call that `bit-rot`. This decides what happens to it. */
export function withKindsOfFileDamage(
  entries: readonly Unnumbered[],
  seed: number,
  subject: PlanSubject,
): readonly Unnumbered[] {
  const random = independentStream(seed, 'file damage')
  return entries.flatMap((entry): readonly Unnumbered[] => {
    if (entry.kind !== 'bit-rot') return [entry]
    const kinds = WEIGHTED_KINDS.filter((kind) => isAllowed(kind, entry.node, subject))
    if (kinds.length === 0) return []
    const kind = random.pick(kinds)
    const sparesLogs = kind === 'truncated-file' && !toleratesShortLogs(entry.node, subject)
    return [{ ...entry, kind, ...(sparesLogs && { sparesLogs }) }]
  })
}

function isAllowed(kind: Kind, node: NodeId, subject: PlanSubject): boolean {
  const { nemesis, menu } = subject
  const role = roleOf(node, subject)
  const roles = menu.roles?.[kind] ?? menu.roles?.['bit-rot']
  if (roles?.includes(role) === false) return false
  if (nemesis !== undefined) return nemesis.includes(kind)
  const { kinds, without = [] } = menu
  if (without.includes(kind)) return false
  if (kinds !== undefined) return kinds.includes(kind)
  // A lost file looks like one that was never written. Only a node that survives an empty disk has promised to notice.
  return kind !== 'lost-file' || menu.emptyDiskRoles?.includes(role) === true
}

/** A log that has lost its end looks like the same log at an earlier time, so no check on one disk can notice it. */
function toleratesShortLogs(node: NodeId, subject: PlanSubject): boolean {
  const { kinds = [], oldDiskRoles = [] } = subject.menu
  return kinds.includes('truncated-file') || oldDiskRoles.includes(roleOf(node, subject))
}

function roleOf(node: NodeId, { nodes }: PlanSubject): string {
  return nodes.find(({ id }) => id === node)!.role
}
