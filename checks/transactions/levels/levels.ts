import { impliedBy, isMark } from './anomalies.ts'
import type { AnomalyName, Mark } from './anomalies.ts'

/**
 * Isolation levels, each with the levels that it implies and the anomalies that it additionally forbids. `DEFINITIONS`
 * covers the requirements that correspond to no named anomaly.
 *
 * - Adya: A. Adya, "Weak Consistency", 1999, and A. Adya, B. Liskov and P. O'Neil, "Generalized isolation level
 *   definitions", 2000: PL-1 up to PL-3, PL-CS, PL-2L, PL-MSR, PL-2+, PL-FCV, PL-SI, PL-2.99, PL-3U, PL-SS.
 * - Bailis: P. Bailis et al., "Highly Available Transactions", 2013: monotonic atomic view.
 * - Cerone: A. Cerone, G. Bernardi and A. Gotsman, "A framework for transactional consistency models with atomic
 *   visibility", 2015: read atomic, causal, parallel snapshot isolation, prefix; A. Cerone and A. Gotsman, "Analysing
 *   snapshot isolation", 2016: no long fork under snapshot isolation, no read skew under its parallel kind.
 * - Liu: S. Liu et al., "ROLA: a new distributed transaction protocol and its formal analysis", 2018: update atomic.
 * - Daudjee: K. Daudjee and K. Salem, "Lazy database replication with snapshot isolation", 2006: strong, and strong
 *   within a session.
 */
const LEVELS = {
  'read-uncommitted': {
    implies: [],
    forbids: ['G0', 'duplicate-elements', 'cyclic-versions', 'garbage-read', 'future-read', 'own-write'],
  },
  'read-committed': { implies: ['read-uncommitted'], forbids: ['G1a', 'G1b', 'G1c'] },
  'monotonic-atomic-view': { implies: ['read-committed'], forbids: [] },
  'monotonic-view': { implies: ['monotonic-atomic-view'], forbids: [] },
  'monotonic-snapshot-read': { implies: ['monotonic-atomic-view'], forbids: [] },
  'cursor-stability': { implies: ['read-committed'], forbids: ['lost-update'] },
  'read-atomic': { implies: ['monotonic-atomic-view'], forbids: ['internal', 'future-read'] },
  'update-atomic': { implies: ['read-atomic'], forbids: ['lost-update'] },
  causal: { implies: ['read-atomic'], forbids: [] },
  prefix: { implies: ['causal', 'monotonic-snapshot-read'], forbids: [] },
  'consistent-view': { implies: ['cursor-stability', 'monotonic-view'], forbids: ['G-single'] },
  'forward-consistent-view': { implies: ['consistent-view'], forbids: [] },
  'parallel-snapshot-isolation': { implies: ['causal', 'update-atomic'], forbids: ['G-single'] },
  'repeatable-read': { implies: ['cursor-stability', 'monotonic-atomic-view'], forbids: ['G2-item'] },
  'snapshot-isolation': {
    implies: ['forward-consistent-view', 'parallel-snapshot-isolation', 'prefix'],
    forbids: ['G-nonadjacent'],
  },
  'update-serializable': { implies: ['forward-consistent-view'], forbids: ['G-update'] },
  serializable: { implies: ['repeatable-read', 'snapshot-isolation', 'update-serializable'], forbids: [] },
  'strong-session-read-uncommitted': { implies: ['read-uncommitted'], forbids: ['G0-process'] },
  'strong-session-read-committed': {
    implies: ['read-committed', 'strong-session-read-uncommitted'],
    forbids: ['G1c-process'],
  },
  'strong-session-snapshot-isolation': {
    implies: ['snapshot-isolation', 'strong-session-read-committed'],
    forbids: ['G-nonadjacent-process'],
  },
  'strong-session-serializable': {
    implies: ['serializable', 'strong-session-snapshot-isolation'],
    forbids: ['G2-item-process'],
  },
  'strong-read-uncommitted': { implies: ['strong-session-read-uncommitted'], forbids: ['G0-realtime'] },
  'strong-read-committed': {
    implies: ['strong-session-read-committed', 'strong-read-uncommitted'],
    forbids: ['G1c-realtime'],
  },
  'strong-snapshot-isolation': {
    implies: ['strong-session-snapshot-isolation', 'strong-read-committed'],
    forbids: ['G-nonadjacent-realtime'],
  },
  'strict-serializable': {
    implies: ['strong-session-serializable', 'strong-snapshot-isolation'],
    forbids: ['G2-item-realtime', 'no-order'],
  },
} as const satisfies Readonly<
  Record<string, { readonly implies: readonly string[]; readonly forbids: readonly (AnomalyName | Mark)[] }>
>

/** The name of an isolation level. */
export type IsolationLevel = keyof typeof LEVELS

/** All isolation levels. Each is listed after the levels it implies. */
export const ISOLATION_LEVELS = Object.keys(LEVELS) as readonly IsolationLevel[]

const OTHER_NAMES: ReadonlyMap<string, IsolationLevel> = new Map([
  ['PL-1', 'read-uncommitted'],
  ['PL-2', 'read-committed'],
  ['PL-CS', 'cursor-stability'],
  ['PL-2L', 'monotonic-view'],
  ['PL-MSR', 'monotonic-snapshot-read'],
  ['PL-2+', 'consistent-view'],
  ['PL-FCV', 'forward-consistent-view'],
  ['PL-2.99', 'repeatable-read'],
  ['PL-SI', 'snapshot-isolation'],
  ['PL-3U', 'update-serializable'],
  ['PL-3', 'serializable'],
  ['conflict-serializable', 'serializable'],
  ['PL-SS', 'strict-serializable'],
  ['strong-serializable', 'strict-serializable'],
  ['ROLA', 'update-atomic'],
  ['causal-cerone', 'causal'],
])

/**
 * Resolves a name or alias: `PL-2+` gives `consistent-view`.
 *
 * @throws RangeError if the name is unknown.
 */
export function isolationLevel(name: string): IsolationLevel {
  const level = ISOLATION_LEVELS.find((known) => known === name) ?? OTHER_NAMES.get(name)
  if (level !== undefined) return level
  throw new RangeError(`Unknown isolation level "${name}". Available levels: ${ISOLATION_LEVELS.join(', ')}.`)
}

/** The isolation levels that the anomalies rule out. */
export interface Standing {
  /** The weakest levels that do not hold. */
  readonly not: readonly IsolationLevel[]
  /** The other levels that do not hold, as they imply one of those. */
  readonly alsoNot: readonly IsolationLevel[]
  /** The strongest levels that no anomaly rules out. */
  readonly mayHold: readonly IsolationLevel[]
}

/** Summarizes a set of refuted levels by its weakest members and the strongest remaining levels. */
export function standingOf(ruledOut: ReadonlySet<IsolationLevel>): Standing {
  const weakest = [...ruledOut].filter((level) => !definitionOf(level).implies.some((weaker) => ruledOut.has(weaker)))
  const holding = ISOLATION_LEVELS.filter((level) => !ruledOut.has(level))
  return {
    not: weakest,
    alsoNot: [...ruledOut].filter((level) => !weakest.includes(level)),
    mayHold: holding.filter((level) => !holding.some((other) => definitionOf(other).implies.includes(level))),
  }
}

/** The levels refuted by these anomalies or by the already refuted `others`, weakest first. */
export function ruledOutBy(
  found: readonly (AnomalyName | Mark)[],
  others: readonly IsolationLevel[] = [],
): ReadonlySet<IsolationLevel> {
  const present = new Set(found.flatMap((name) => (isMark(name) ? [name] : [...impliedBy(name)])))
  const ruledOut = new Set<IsolationLevel>()
  for (const level of ISOLATION_LEVELS) {
    const { forbids, implies } = definitionOf(level)
    const isOut = others.includes(level) || forbids.some((name) => present.has(name))
    if (isOut || implies.some((weaker) => ruledOut.has(weaker))) ruledOut.add(level)
  }
  return ruledOut
}

/** The level and all that it implies. */
export function withWeaker(level: IsolationLevel): ReadonlySet<IsolationLevel> {
  const all = new Set<IsolationLevel>([level])
  for (const one of all) for (const weaker of definitionOf(one).implies) all.add(weaker)
  return all
}

function definitionOf(level: IsolationLevel): {
  readonly implies: readonly IsolationLevel[]
  readonly forbids: readonly (AnomalyName | Mark)[]
} {
  return LEVELS[level]
}
