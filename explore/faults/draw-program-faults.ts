import { type FaultKind, PROGRAM_FAULT_KINDS } from '../../sim/faults/faults.ts'
import type { NodeId } from '../../sim/machine/machine.ts'
import { independentStream } from '../../sim/random/random.ts'
import { type Aim, Draft, type PlanSubject, toMicros, type Unnumbered } from './draft.ts'
import { offeredKinds, applyFaultModel } from './fault-menu.ts'

type Kind = (typeof PROGRAM_FAULT_KINDS)[number]

/** Excluding a general fault kind (value) also excludes the related program fault (key) by default. */
const IMPLIED_BY: Readonly<Record<Kind, FaultKind>> = {
  deploy: 'kill',
  'dns-failure': 'partition',
  'idle-drop': 'stream-reset',
}
const CHANCE_PER_KIND = 0.25
export const DEFAULT_GRACE_MS = 1000
const AIM: Aim = { gathered: 0, favourites: false, intensities: [1, 1, 2, 3] }

/**
 * The faults for Node.js programs, and deploys for machines that have `onStop`. Other scenarios get them only if they
 * list them.
 */
export function drawProgramFaults(
  seed: number,
  subject: PlanSubject,
  others: readonly Unnumbered[],
): readonly Unnumbered[] {
  const { nemesis, menu, programs = [], stopHandlers = [] } = subject
  const affectedBy = (kind: Kind): readonly NodeId[] => (kind === 'deploy' ? [...programs, ...stopHandlers] : programs)
  const listed = nemesis ?? menu.kinds
  const without = nemesis === undefined ? (menu.without ?? []) : []
  const offered = PROGRAM_FAULT_KINDS.filter(
    (kind) =>
      !without.includes(kind) &&
      (listed?.includes(kind) ?? (affectedBy(kind).length > 0 && !without.includes(IMPLIED_BY[kind]))),
  )
  if (offered.length === 0) return []
  const random = independentStream(seed, 'program faults')
  const kinds = offered.filter(() => random.chance(CHANCE_PER_KIND))
  if (kinds.length === 0 && offeredKinds(subject).length === 0) kinds.push(random.pick(offered))
  const draft = new Draft(random, subject, new Set(kinds), AIM)
  const roles = menu.roles?.deploy ?? menu.roles?.kill
  const entries = kinds.flatMap((kind) => {
    const affected = affectedBy(kind)
    const nodes = subject.nodes.filter(({ id }) => affected.length === 0 || affected.includes(id))
    const targets = kind === 'deploy' ? nodes.filter(({ role }) => roles?.includes(role) ?? role !== 'client') : nodes
    return Array.from({ length: targets.length === 0 ? 0 : draft.intensity }, () =>
      entryOf(kind, random.pick(targets).id, draft),
    )
  })
  return applyFaultModel(
    entries.filter((entry) => !restartsUntrusted(entry, others)),
    subject,
  )
}

/** A server whose disk loses synced data must not restart. */
function restartsUntrusted(entry: Unnumbered, others: readonly Unnumbered[]): boolean {
  if (entry.kind !== 'deploy') return false
  return others.some(
    (other) => (other.kind === 'lost-sync' || other.kind === 'misdirected-write') && other.node === entry.node,
  )
}

function entryOf(kind: Kind, node: NodeId, draft: Draft): Unnumbered {
  const { random, subject } = draft
  const atMs = draft.at()
  if (kind === 'dns-failure') return { kind, node, atMs, forMs: draft.lasting() }
  if (kind === 'idle-drop')
    return { kind, atMs, forMs: draft.lasting(), idleMs: random.pick([20, 100, 500]), from: [node] }
  const graceMs = subject.menu.bounds?.graceMs ?? DEFAULT_GRACE_MS
  const restartAfterMs = toMicros(random.pick([5, 30, 200]) * (0.2 + random.float()))
  return { kind, node, atMs, graceMs, restartAfterMs }
}
