/** What the serial runs have shown about the data. */
import type { ExcuseReason, ValueSource } from '../../results/operation-results.ts'

/** Id counters are moved to these ranges, so that ids of different tables are never equal. */
export const ID_RANGES = { firstId: 710_000_000, spacing: 100_000, count: 800 }
/** An `id` origin begins this far below the id that revealed it, to include those that other trials used before. */
export const EARLIER_IDS = 1000

/**
 * What a repeated run with one thing changed has shown about the values at a path.
 * - `data`: this value stayed the same.
 * - `varying`: this value changed, or took the place of one that did.
 * - `id`: numbers from `first` on come from a counter.
 * - `time`: dates and Unix times follow the clock.
 * - `opaque`: the text between `after` and `before` changed in some other way. An empty string is an end of the value.
 * - `map`: the keys of this object are generated.
 * - `replica`: values name the replica that wrote them.
 */
export type Origin = { readonly path: string } & (
  | { readonly kind: 'data' | 'varying'; readonly text: string }
  | { readonly kind: 'id'; readonly first: number }
  | { readonly kind: 'time' | 'map' }
  | { readonly kind: 'opaque'; readonly source: ValueSource; readonly after: string; readonly before: string }
  | { readonly kind: 'replica'; readonly names: readonly string[] }
)

/** A table or column whose differences do not count. */
export interface Excuse {
  readonly path: string
  readonly reason: ExcuseReason
  /** Limits the excuse to numbers that are at most this far apart, because an operation changes them by more. */
  readonly maxDrift?: number | undefined
  /** Fingerprints of the rows that it does not cover, because an operation adds them. */
  readonly exceptRows?: readonly string[] | undefined
}

/**
 * How the operations use keys that expire.
 * - `cache`: a call looks for the key, reads another store, and keeps a copy.
 * - `rate limit`: each call counts itself there, before it does its own work.
 * - `counter`: each call reads a number or a list there, and changes it.
 * - `credential`: the key is the only record of a random value that a call hands out, such as a session.
 */
export type KeyUse = 'cache' | 'rate limit' | 'counter' | 'credential'

export interface ExpiringKeys {
  readonly table: string
  readonly use: KeyUse
  /** The longest time for which an operation sets the keys. */
  readonly lifetimeMs: number
}

/** The data that is left out of comparisons. It holds no stored values, because tokens contain it. */
export interface Excuses {
  readonly paths: readonly Excuse[]
  /** Fingerprints of the rows that a system adds when it is idle or restarts. `isSlow`: a job does, but not within `settle`. */
  readonly idleRows: readonly { readonly table: string; readonly fingerprint: string; readonly isSlow?: boolean }[]
  /** Tables that are compared although they expire, because an operation changes nothing else. */
  readonly essential: readonly string[]
  /** The expiring tables whose use is known. */
  readonly expiring?: readonly ExpiringKeys[]
  /** What tokens of version 0.5 have instead of `expiring`. */
  readonly caches?: readonly Omit<ExpiringKeys, 'use'>[]
  /** The paths that hold values of a counter in a key-value store, from `first` on. Such a counter cannot be moved. */
  readonly counterIds: readonly { readonly path: string; readonly first: number }[]
}

export interface Masks {
  readonly origins: readonly Origin[]
  readonly excuses: Excuses
}

export const NO_EXCUSES: Excuses = { paths: [], idleRows: [], essential: [], counterIds: [] }

/** The origins, including the ids that twins mistake for data. */
export function allOrigins({ origins, excuses: { counterIds } }: Masks): readonly Origin[] {
  const isCounted = ({ kind, path }: Origin): boolean => kind === 'data' && counterIds.some((id) => id.path === path)
  return [...origins.filter((origin) => !isCounted(origin)), ...counterIds.map((id): Origin => ({ kind: 'id', ...id }))]
}

export function listExpiringKeys({ expiring, caches = [] }: Excuses): readonly ExpiringKeys[] {
  return expiring ?? caches.map((cache) => ({ ...cache, use: 'cache' }))
}
