import { DATABASE_FAULT_KINDS, type DatabaseFaultKind } from '../../sim/faults/database-faults.ts'
import type { FaultKind } from '../../sim/faults/faults.ts'
import type { NodeId, Random } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'
import type { PlanSubject, Unnumbered } from './draft.ts'
import { offeredKinds } from './fault-menu.ts'

/** Excluding a general fault kind (value) also excludes the related database fault (key) by default. */
const IMPLIED_BY: Readonly<Record<DatabaseFaultKind, FaultKind>> = {
  'commit-disconnect': 'stream-reset',
  'slow-statement': 'delay',
  'holder-kill': 'kill',
  'holder-pause': 'pause',
  'database-restart': 'kill',
}
const CHANCE_PER_KIND = 0.35
const STALLS_MS = [20, 100, 400, 1500, 5000, 30_000]
const DOWNTIMES_MS = [5, 30, 200]

/** Adds the faults that aim at statements, and removes those that hit a spared database. */
export function withDatabaseFaults(
  entries: readonly Unnumbered[],
  seed: number,
  subject: PlanSubject,
): readonly Unnumbered[] {
  const { databases = [], nemesis, menu, nodes } = subject
  const targets = databases.filter(({ id }) => nodes.some((node) => node.id === id))
  if (targets.length === 0) return entries
  const listed = nemesis ?? menu.kinds
  const without = nemesis === undefined ? (menu.without ?? []) : []
  const offered = DATABASE_FAULT_KINDS.filter(
    (kind) => !without.includes(kind) && (listed?.includes(kind) ?? !without.includes(IMPLIED_BY[kind])),
  )
  const random = independentStream(seed, 'database faults')
  const kinds = offered.filter(() => random.chance(CHANCE_PER_KIND))
  if (kinds.length === 0 && offered.length > 0 && offeredKinds(subject).length === 0) kinds.push(random.pick(offered))
  const drawn = kinds.flatMap((kind) =>
    Array.from(
      { length: random.integer(1, 2) },
      () => entryOf(kind, random.pick(targets).id, random, subject) ?? [],
    ).flat(),
  )
  return [...entries, ...drawn].filter((entry) => !hitsSparedDatabase(entry, subject))
}

/** Whether the fault affects the process of a database that has `faults: false`. */
export function hitsSparedDatabase(entry: Unnumbered, { databases = [] }: PlanSubject): boolean {
  const hitsClient = entry.kind in IMPLIED_BY && entry.kind !== 'database-restart'
  return (
    'node' in entry &&
    entry.kind !== 'choice' &&
    !hitsClient &&
    databases.some(({ id, isSpared }) => isSpared && id === entry.node)
  )
}

function entryOf(
  kind: DatabaseFaultKind,
  node: NodeId,
  random: Random,
  { menu, nodes, calmAtMs }: PlanSubject,
): Unnumbered | undefined {
  const atMs = Math.floor(random.float() * calmAtMs)
  const lasting = (scalesMs: readonly number[], maxMs = Infinity): number =>
    Math.min(Math.round(random.pick(scalesMs) * (1 + random.float())), menu.bounds?.outageMs ?? Infinity, maxMs)
  const allRoles = [...new Set(nodes.map(({ role }) => role))]
  const common = { node, atMs, forMs: Infinity, skip: random.pick([0, 0, 1, 2, 3]), clientRoles: allRoles }
  if (kind === 'commit-disconnect')
    return { kind, ...common, skip: random.pick([0, 0, 1]), side: random.chance(0.7) ? 'after' : 'before' }
  // The recovery phase does not end a slow statement, so limit its delay to the rest of the fault phase.
  if (kind === 'slow-statement') return { kind, ...common, byMs: lasting(STALLS_MS, calmAtMs - atMs) }
  const rolesFor = (implied: 'kill' | 'pause' | 'power-loss'): readonly string[] =>
    allRoles.filter((role) => menu.roles?.[implied]?.includes(role) ?? true)
  if (kind === 'holder-pause') return { kind, ...common, clientRoles: rolesFor('pause'), byMs: lasting(STALLS_MS) }
  const restartAfterMs = lasting(DOWNTIMES_MS)
  if (kind === 'holder-kill') return { kind, ...common, clientRoles: rolesFor('kill'), restartAfterMs }
  const { role } = nodes.find(({ id }) => id === node)!
  const mayLosePower = rolesFor('power-loss').includes(role) && menu.without?.includes('power-loss') !== true
  return rolesFor('kill').includes(role)
    ? { kind, ...common, restartAfterMs, power: mayLosePower && random.chance(0.5) }
    : undefined
}
