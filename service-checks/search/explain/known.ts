/**
 * The entries of `known`. An id such as `half done: pay` accepts every finding of that kind in that operation. The
 * entries that reports offer add the cause and the data, so that they do not accept the next bug.
 */
import { omitQueueIndexes } from '../../reports/operations/queued-jobs.ts'
import { needsFault } from '../../results/operation-results.ts'
import { unique } from '../data/lists.ts'
import { findMocksOfFile, pathOf, shortPath } from '../data/paths.ts'
import type { Spec } from '../data/spec.ts'
import { type Anomaly, checkOf, idOf, namesIn } from '../judge/anomaly.ts'

type KnownSpec = Pick<Spec, 'operations' | 'services'>

/** What a report puts in place of a credential in a provider's path. */
const MASK = /\[(?:secret|[A-Z][A-Z\d_]*)\]/
const BEFORE_PATHS = ' in '
const BETWEEN_PATHS = ', '
/** An entry with this ending accepts no error. */
const ONLY_WARNINGS = ' (warning)'

export function isEntryForWarnings(entry: string | RegExp): entry is string {
  return typeof entry === 'string' && entry.endsWith(ONLY_WARNINGS)
}

export function entryForWarnings(entry: string): string {
  return entryForErrors(entry) + ONLY_WARNINGS
}

/** The same entry for any severity. */
export function entryForErrors(entry: string): string {
  return entry.endsWith(ONLY_WARNINGS) ? entry.slice(0, -ONLY_WARNINGS.length) : entry
}

/** The one of `entries` that equals an entry, or would have in version 0.7, which named mocks only by their file. */
export function findEqualEntry(entries: readonly string[], entry: string): string | undefined {
  const withoutCallees = entry.replaceAll(/(mocks\/mock in [^.,]+)\.\w+(?:, \1\.\w+)*/g, '$1')
  return [entry, withoutCallees].find((form) => entries.includes(form))
}

/** The kind of fault that a trial has needed. An entry accepts no trial with another kind, or without any. */
function causeOf({ symptom, result: { trial, hit } }: Anomaly): readonly string[] {
  const { kind, status } = trial
  if (kind === 'lose') return [`${status === undefined ? 'loss' : 'error status'} at ${hit?.service}`]
  if (kind === 'stall') return [`stall at ${hit?.service}`]
  // The id of a stale read names the lag itself.
  if (kind === 'lag' && symptom.kind === 'stale read') return []
  return needsFault(trial) || kind === 'replicas' ? [kind] : []
}

/** The entry without its paths. It has no line numbers, which move. */
function headOf(spec: KnownSpec, anomaly: Anomaly): string {
  const { symptom, result } = anomaly
  if (symptom.kind === 'crash') {
    const operations = unique(namesIn(spec, result)).sort().join(', ')
    const details = [symptom.shape, ...causeOf(anomaly)].join(', ')
    return `crash: ${symptom.service}${operations === '' ? '' : ` during ${operations}`} (${details})`
  }
  const isPlain = symptom.kind === checkOf(anomaly) || symptom.kind === 'no serial order'
  const details = [...(isPlain ? [] : [symptom.kind]), ...causeOf(anomaly)]
  return `${idOf(spec, anomaly)}${details.length === 0 ? '' : ` (${details.join(', ')})`}`
}

function pathsOf(spec: KnownSpec, { differences }: Anomaly): string[] {
  return unique(omitQueueIndexes(differences).map((difference) => shortPath(spec, pathOf(difference))))
}

/** Entries from version 0.4 do not list lost times, so an entry needs those only where nothing else differs. */
function requiredPathsOf(spec: KnownSpec, anomaly: Anomaly): string[] {
  const differences = anomaly.differences.filter(({ isLostTime }) => isLostTime !== true)
  return pathsOf(spec, differences.length > 0 ? { ...anomaly, differences } : anomaly)
}

/** The entries that accept exactly these anomalies. */
export function knownEntriesFor(spec: KnownSpec, anomalies: readonly Anomaly[]): string[] {
  const errors = anomalies.filter(({ warning }) => warning === undefined)
  const warnings = anomalies.filter(({ warning }) => warning !== undefined)
  return [...entriesFor(spec, errors), ...entriesFor(spec, warnings).map(entryForWarnings)]
}

function entriesFor(spec: KnownSpec, anomalies: readonly Anomaly[]): string[] {
  return Array.from(
    Map.groupBy(anomalies, (anomaly) => headOf(spec, anomaly)),
    ([head, group]) => {
      const paths = unique(group.flatMap((anomaly) => pathsOf(spec, anomaly))).sort()
      return paths.length === 0 ? head : head + BEFORE_PATHS + paths.join(BETWEEN_PATHS)
    },
  )
}

/** The entry of `known` that accepts the anomaly. A regular expression is tested against its id. */
export function acceptingEntry(
  spec: KnownSpec & Pick<Spec, 'known' | 'acceptsByTable'>,
  anomaly: Anomaly,
): string | RegExp | undefined {
  const [id, head, paths] = [idOf(spec, anomaly), headOf(spec, anomaly), requiredPathsOf(spec, anomaly)]
  return spec.known.find((given) => {
    if (typeof given !== 'string') return id.search(given) >= 0
    const entry = entryForErrors(given)
    if (entry !== given && anomaly.warning === undefined) return false
    if (entry === id || (entry === head && paths.length === 0)) return true
    if (!entry.startsWith(head + BEFORE_PATHS)) return false
    const listed = entry.slice(head.length + BEFORE_PATHS.length).split(BETWEEN_PATHS)
    const hasAllPaths = paths.every((path) => listed.some((one) => namesPath(one, path)))
    return hasAllPaths || (spec.acceptsByTable === true && namesAllTables(spec, listed, anomaly))
  })
}

function namesAllTables(spec: KnownSpec, listed: readonly string[], { differences }: Anomaly): boolean {
  const tables = omitQueueIndexes(differences).map(({ table }) => shortPath(spec, table))
  return tables.every((table) => listed.some((one) => namesPath(one, table) || one.startsWith(`${table}.`)))
}

function namesPath(listed: string, path: string): boolean {
  // Entries from version 0.7 name an anonymous mock only by its file.
  if (listed === findMocksOfFile(path)) return true
  const patterns = listed.split('/')
  const segments = path.split('/')
  return (
    patterns.length === segments.length &&
    patterns.every((pattern, index) => pattern === segments[index] || MASK.test(pattern))
  )
}
