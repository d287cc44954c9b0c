import { independentStream } from '../../sim/random/random.ts'
import { type PlanSubject, toMicros, type Unnumbered } from './draft.ts'
import { applyFaultModel, offeredKinds } from './fault-menu.ts'

const CHANCE = 0.25
/** A low rate lets a node restart and write again while the errors last, so several of its syncs can fail. */
const ERROR_PROBABILITY = 0.15
/** The shares of the fault phase for which the errors last, and within which the power then fails. */
const ERRORS_SHARE = 0.2
const RECOVERY_SHARE = 0.15
const RESTART_AFTER_MS = 20

/**
 * Adds disk errors on one server, and then a power loss, to some plans. What a failed sync has not written stays
 * readable, so only that sequence shows whether recovery trusts it, and independent faults hardly ever form it.
 */
export function drawFailedSync(
  seed: number,
  subject: PlanSubject,
  others: readonly Unnumbered[],
): readonly Unnumbered[] {
  // Programs get faults at each of their file operations instead.
  if ((subject.programs ?? []).length > 0) return []
  const offered = offeredKinds(subject)
  if (!offered.includes('disk-error') || !offered.includes('power-loss')) return []
  // A server whose disk loses synced data must not restart.
  if (others.some(({ kind }) => kind === 'lost-sync' || kind === 'misdirected-write')) return []
  const { nodes, menu, calmAtMs } = subject
  const servers = nodes.filter(({ role }) => role === (menu.quorumRole ?? nodes[0]!.role))
  const random = independentStream(seed, 'failed sync')
  if (servers.length === 0 || !random.chance(CHANCE)) return []
  const node = random.pick(servers).id
  const forMs = toMicros(ERRORS_SHARE * calmAtMs)
  const atMs = toMicros((1 - ERRORS_SHARE - RECOVERY_SHARE) * calmAtMs * random.float())
  const powerLossAtMs = toMicros(atMs + forMs + RECOVERY_SHARE * calmAtMs * random.float())
  const faults: readonly Unnumbered[] = [
    { kind: 'disk-error', node, atMs, forMs, probability: ERROR_PROBABILITY, restartAfterMs: RESTART_AFTER_MS },
    { kind: 'power-loss', node, atMs: powerLossAtMs, restartAfterMs: RESTART_AFTER_MS },
  ]
  return applyFaultModel(faults, subject)
}
