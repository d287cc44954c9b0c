import type { FaultKind } from '../../sim/faults/faults.ts'
import { Draft, sample, toMicros } from '../faults/draft.ts'
import { offeredKinds } from '../faults/fault-menu.ts'
import { anyFaults, type FaultPattern, FAULT_PATTERNS, OPENINGS } from './fault-patterns.ts'
import type { Strategy } from './strategy.ts'
import { swarm } from './swarm.ts'

/** Fault durations, from about one failover time to several. */
const FAULT_MS = [400, 800, 1_200, 1_800] as const
/** Durations of the fault-free period that follows, in which clients are served. */
const RECOVERY_MS = [300, 600, 1_000] as const
/** Gives clients time to find their servers. An earlier fault would interrupt nothing. */
const WARM_UP_MS = 600
/** The probability of adding random faults to a pattern. */
const EXTRA_FAULT_CHANCE = 0.5
/** Disk damage keeps its node down permanently, so it cannot be part of a cycle. */
const DISK_DAMAGE_KINDS: ReadonlySet<FaultKind> = new Set(['bit-rot', 'lost-sync', 'misdirected-write'])

/**
 * Alternates faults and recovery throughout the fault phase. Simulation can afford thousands of runs with a few
 * disruptions each, but a run that takes real seconds should be disrupted as often as it can recover.
 */
export const cycles: Strategy = {
  about: 'kills, pauses and partitions nodes, with recovery in between; suited to real processes',
  keepsTime: true,
  faults: (random, subject) => {
    const kinds = offeredKinds(subject).filter((kind) => !DISK_DAMAGE_KINDS.has(kind))
    if (kinds.length === 0) return swarm.faults(random, subject)
    const draft = new Draft(random, subject, new Set(kinds), { gathered: 0, favourites: false, intensities: [1] })
    const patterns = FAULT_PATTERNS.filter(({ needs }) => needs.every((kind) => kinds.includes(kind)))
    const recoveryMs = random.pick(RECOVERY_MS)
    const openings = subject.menu.leads === undefined ? [] : OPENINGS
    // The patterns still to use, as a stack. After the openings, every pattern is used once before any repeats.
    let left: FaultPattern[] = openings
      .flatMap(({ blow, share }) => (patterns.includes(blow) && random.chance(share) ? [blow] : []))
      .reverse()
    let fromMs = toMicros(Math.min(WARM_UP_MS, subject.calmAtMs / 8) * (1 + random.float() / 2))
    while (fromMs < subject.calmAtMs) {
      if (left.length === 0) left = sample(random, patterns, patterns.length)
      const blow = left.pop()!
      const lastsMs = Math.max(random.pick(FAULT_MS) * (0.7 + 0.6 * random.float()), blow.leastMs ?? 0)
      const untilMs = toMicros(Math.min(fromMs + lastsMs, subject.calmAtMs))
      const span = { fromMs, untilMs, isLast: untilMs >= subject.calmAtMs }
      const faults = blow.faults({ draft, random, kinds, span })
      draft.entries.push(...faults)
      // A pattern with a minimum duration relies on the other nodes being healthy.
      if (faults.length === 0 || (blow.leastMs === undefined && random.chance(EXTRA_FAULT_CHANCE)))
        draft.entries.push(...anyFaults({ draft, random, kinds, span }))
      fromMs = toMicros(untilMs + recoveryMs * (0.7 + 0.6 * random.float()))
    }
    return draft.entries
  },
}
