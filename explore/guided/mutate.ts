import { type Fault, harmsForGood } from '../../sim/faults/faults.ts'
import type { NodeId, Random } from '../../sim/machine/machine.ts'
import { draw, seedKey } from '../../sim/random/mix.ts'
import { independentStream } from '../../sim/random/random.ts'
import { toMicros } from '../faults/draft.ts'
import type { Recipe } from './recipe.ts'

/** Keeps repeated crossover from growing plans without bound. */
const MAX_FAULTS = 160
const SHIFT_MS = 200

/**
 * Derives a plan from `parent`. It always gets new randomness, and usually has faults removed, moved or copied from
 * `other`. The result depends only on the arguments.
 */
export function mutate(seed: number, parent: Recipe, other: Recipe, calmAtMs: number): Recipe {
  const random = independentStream(seed, 'mutation')
  let { faults } = parent
  if (random.chance(0.4)) faults = without(faults, random)
  if (random.chance(0.4)) faults = faults.map((fault) => moved(fault, calmAtMs, random))
  if (random.chance(0.5)) faults = crossed(faults, other.faults, random)
  const numbered = faults.slice(0, MAX_FAULTS).map((fault, index) => ({ ...fault, id: index + 1 }))
  return {
    ...parent,
    ...(random.chance(0.2) ? { network: other.network, syncMs: other.syncMs } : {}),
    luck: draw(seedKey(seed), 77),
    faults: numbered.sort((a, b) => a.atMs - b.atMs),
  }
}

function without(faults: readonly Fault[], random: Random): readonly Fault[] {
  const share = random.pick([0.1, 0.3, 0.6])
  return faults.filter(() => !random.chance(share))
}

/** Sometimes shifts a fault slightly, within the fault phase. */
function moved(fault: Fault, calmAtMs: number, random: Random): Fault {
  if (!random.chance(0.3)) return fault
  const atMs = toMicros(fault.atMs + (random.float() * 2 - 1) * SHIFT_MS)
  return { ...fault, atMs: Math.min(calmAtMs, Math.max(0, atMs)) }
}

/** Crossover: takes another plan's compatible faults from a random time onwards, adding to or replacing these. */
function crossed(faults: readonly Fault[], others: readonly Fault[], random: Random): readonly Fault[] {
  const broken = brokenNodes(faults)
  const fromMs = random.float() * Math.max(0, ...others.map(({ atMs }) => atMs))
  const taken = others.filter((fault) => fault.atMs >= fromMs && mayJoin(fault, broken))
  const kept = random.chance(0.5) ? faults : faults.filter(({ atMs, forGood }) => atMs < fromMs || forGood === true)
  return [...kept, ...taken]
}

const DISK_DAMAGE_KINDS: ReadonlySet<string> = new Set(['bit-rot', 'lost-sync', 'misdirected-write'])

/** The nodes that the plan damages permanently. Adding more could exceed what the system claims to tolerate. */
function brokenNodes(faults: readonly Fault[]): ReadonlySet<NodeId> {
  return new Set(
    faults.flatMap((fault) =>
      'node' in fault && (harmsForGood(fault) || DISK_DAMAGE_KINDS.has(fault.kind) || 'disk' in fault)
        ? [fault.node]
        : [],
    ),
  )
}

/** Whether a fault causes no permanent damage and cannot restart a node whose disk may be damaged. */
function mayJoin(fault: Fault, broken: ReadonlySet<NodeId>): boolean {
  if (fault.forGood === true || DISK_DAMAGE_KINDS.has(fault.kind) || fault.kind === 'spawn' || 'disk' in fault)
    return false
  if (fault.when !== undefined) return broken.size === 0 || !('node' in fault)
  return !('node' in fault) || !broken.has(fault.node)
}
