import type { FaultKind } from '../../../../sim/faults/faults.ts'
import type { Millis, Random } from '../../../../sim/machine/machine.ts'
import { independentStream } from '../../../../sim/random/random.ts'

/** A fault or membership change. `luck`, from 0 to 1, selects among the nodes that exist at the time. */
export type Trouble =
  | { readonly kind: 'kill' | 'pause'; readonly luck: number; readonly forMs: Millis }
  | { readonly kind: 'join' }
  | { readonly kind: 'leave'; readonly luck: number }

/** A fault starts at `atMs`, or once the previous one is over. */
export type PlannedTrouble = Trouble & { readonly atMs: Millis }

const EVERY_MS: Millis = 5_000
const FIRST_MS: Millis = 1_000
const MAX_JOINED = 2
/** Downtime ranges, from too short to be noticed to long enough to be declared down. */
const DOWNTIME_MS: readonly (readonly [least: Millis, most: Millis])[] = [
  [100, 1_000],
  [1_000, 5_000],
  [6_000, 18_000],
]

/** The supported fault kinds, as `--nemesis` names them. */
export const TROUBLES = ['kill', 'pause', 'members'] as const satisfies readonly FaultKind[]

/** Generates the fault plan for a seed. The actual timing also depends on how fast the nodes recover. */
export function planTroubles(
  seed: number,
  durationMs: Millis,
  kinds: readonly FaultKind[] = TROUBLES,
): readonly PlannedTrouble[] {
  const random = independentStream(seed, 'whole nodes')
  const wanted = TROUBLES.filter((kind) => kinds.includes(kind))
  if (wanted.length === 0) return []
  const planned: PlannedTrouble[] = []
  let joined = 0
  /** Cycle through the kinds in shuffled rounds, so that even a short run includes each. */
  let turn: (typeof TROUBLES)[number][] = []
  for (let atMs = FIRST_MS; atMs < durationMs || planned.length === 0; atMs += random.integer(1, 2 * EVERY_MS)) {
    if (turn.length === 0) turn = shuffled(wanted, random)
    const kind = turn.pop()!
    if (kind === 'members') {
      const joins = joined === 0 || (joined < MAX_JOINED && random.chance(0.5))
      joined += joins ? 1 : -1
      planned.push(joins ? { kind: 'join', atMs } : { kind: 'leave', atMs, luck: random.float() })
    } else planned.push({ kind, atMs, luck: random.float(), forMs: random.integer(...random.pick(DOWNTIME_MS)) })
  }
  return planned
}

function shuffled<Item>(items: readonly Item[], random: Random): Item[] {
  const left = [...items]
  return items.map(() => left.splice(random.integer(0, left.length - 1), 1)[0]!)
}
