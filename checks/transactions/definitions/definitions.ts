import type { IsolationLevel } from '../levels/levels.ts'

/**
 * The ordering constraints of an isolation level, apart from its directly forbidden reads. The level holds if some
 * version order makes them acyclic. A writer always precedes its readers, and the fields add further constraints.
 */
export interface Definition {
  /**
   * A transaction's points in the order. `one`: a single point. `snapshot`: a read point and a later commit point.
   * `each`: one per micro-operation, followed by the commit.
   */
  readonly places: 'one' | 'snapshot' | 'each'
  /** Which of a transaction's points must follow the commit of the version that it overwrites. */
  readonly overwrites: 'commit' | 'snapshot' | 'write'
  /** Which transactions must precede the overwriter of a version that they read (anti-dependencies). */
  readonly misses: 'nobody' | 'writers' | 'everybody'
  /**
   * The transactions whose writes a read must reflect. `past`: all earlier ones. `causes`: those that the reader
   * transitively read from. `sources`: those that it read from directly. `sources so far`: those that it had read from
   * by then. `overwritten`: those whose version of the same key it overwrote.
   */
  readonly sees: 'nobody' | 'past' | 'causes' | 'sources' | 'sources so far' | 'overwritten'
  /** Also requires process order or real-time order. */
  readonly time?: 'process' | 'realtime'
}

const COMMITTED: Definition = { places: 'one', overwrites: 'commit', misses: 'nobody', sees: 'nobody' }
const CONSISTENT: Definition = { ...COMMITTED, sees: 'past' }
const SNAPSHOT: Definition = { places: 'snapshot', overwrites: 'snapshot', misses: 'everybody', sees: 'past' }
const SERIAL: Definition = { places: 'one', overwrites: 'commit', misses: 'everybody', sees: 'past' }

/** Undefined for levels that do not constrain reads. The write dependencies alone decide those. */
export const DEFINITIONS: Readonly<Record<IsolationLevel, Definition | undefined>> = {
  'read-uncommitted': undefined,
  'read-committed': COMMITTED,
  'monotonic-atomic-view': { ...COMMITTED, sees: 'sources so far' },
  'monotonic-view': { ...COMMITTED, places: 'each', overwrites: 'write', sees: 'past' },
  'monotonic-snapshot-read': { ...SNAPSHOT, places: 'each', overwrites: 'commit' },
  'cursor-stability': { ...COMMITTED, sees: 'overwritten' },
  'read-atomic': { ...COMMITTED, sees: 'sources' },
  'update-atomic': { ...COMMITTED, sees: 'sources' },
  causal: { ...COMMITTED, sees: 'causes' },
  prefix: { ...SNAPSHOT, overwrites: 'commit' },
  'consistent-view': CONSISTENT,
  'forward-consistent-view': CONSISTENT,
  'parallel-snapshot-isolation': CONSISTENT,
  'repeatable-read': SERIAL,
  'snapshot-isolation': SNAPSHOT,
  'update-serializable': { ...SERIAL, misses: 'writers' },
  serializable: SERIAL,
  'strong-session-read-uncommitted': undefined,
  'strong-session-read-committed': { ...COMMITTED, time: 'process' },
  'strong-session-snapshot-isolation': { ...SNAPSHOT, time: 'process' },
  'strong-session-serializable': { ...SERIAL, time: 'process' },
  'strong-read-uncommitted': undefined,
  'strong-read-committed': { ...COMMITTED, time: 'realtime' },
  'strong-snapshot-isolation': { ...SNAPSHOT, time: 'realtime' },
  'strict-serializable': { ...SERIAL, time: 'realtime' },
}
