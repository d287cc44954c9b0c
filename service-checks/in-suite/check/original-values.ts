/** A request that is repeated alone must write what the test's own request wrote. Otherwise the copy lacks something. */
import { MINUTE_MS, SECOND_MS, timeOf } from '../../search/data/instants.ts'
import type { Origin } from '../../search/data/masks.ts'
import { coveredBy, serviceOf } from '../../search/data/paths.ts'
import type { TrialResult } from '../../search/data/trial.ts'
import { forEachLeaf } from '../../search/data/values.ts'
import type { StoredRow } from '../../../stores/contract/service-provider.ts'
import { hasOverlapped, type ObservedRequest } from '../hub/requests.ts'
import type { Circumstances } from '../trials/executor.ts'
import { comparesServerClock } from './original-steps.ts'

/** For each path, by how much the number of occurrences of each value has changed. */
type Effect = Map<string, Map<string, number>>

export interface Comparison {
  readonly original: ObservedRequest
  readonly repetition: TrialResult
  /** What the search has learned about generated values. */
  readonly origins: readonly Origin[]
  readonly ignore: readonly string[]
  readonly probe: (circumstances: Circumstances) => Promise<TrialResult>
}

/** A random choice between two values survives this many probes once in a thousand times. */
const PROBES = 10
/** Shows in a duration in milliseconds, and is far below any timeout. */
const STEP_DELAY_MS = 20

/** Returns a path at which every repetition writes the same, and the original something else. */
export async function findOtherValue(comparison: Comparison): Promise<string | undefined> {
  const { original, repetition, origins, ignore, probe } = comparison
  if (!isComparable(original)) return undefined
  const allServices = Array.from(original.before.values(), ({ service }) => service)
  // The rows of the original do not say to which of two databases of one kind they belong.
  const services = allServices.filter((name) => allServices.indexOf(name) === allServices.lastIndexOf(name))
  const expected = measureOriginal(original, services)
  const actual = measureTrial(repetition, services)
  const generatedPaths = origins.filter(({ kind }) => kind !== 'data').map(({ path }) => path)
  const isExempt = coveredBy([...ignore, ...generatedPaths])
  // A generated name of a key or a field gives the same data another path in each run.
  const hasOtherNames = [...actual.keys()].some((path) => !expected.has(path))
  const paths = hasOtherNames ? actual.keys() : expected.keys()
  let suspects = [...paths].filter((path) => !isExempt(path) && !isEqualAt(path, expected, actual))
  suspects = suspects.filter((path) => !isLaterTime(path, expected, actual, original))

  for (let index = 0; index < PROBES && suspects.length > 0; index++) {
    const result = await probe(chooseCircumstances(index, original))
    if (result.calls[0]!.outcome !== 'ok') continue
    const probed = measureTrial(result, services)
    suspects = suspects.filter((path) => isEqualAt(path, actual, probed))
  }
  return suspects[0]
}

/** Whether the changed rows are the whole effect of the request and nothing else, and follow from the rows before. */
function isComparable(original: ObservedRequest): boolean {
  const { mayWriteUnseen, taken } = original
  return !mayWriteUnseen && !hasOverlapped(original) && !taken.some(comparesServerClock)
}

function chooseCircumstances(index: number, { beganAtMs, answeredAtMs }: ObservedRequest): Circumstances {
  const asInTest = { clientAddress: undefined, stepDelayMs: STEP_DELAY_MS }
  // The original may have read the clock at any time from its start to its end.
  const clocks = beganAtMs === undefined ? [] : [beganAtMs, answeredAtMs, beganAtMs - MINUTE_MS - SECOND_MS]
  const variants = [asInTest, ...clocks.map((startMs) => ({ startMs }))]
  return { ...variants[index], idOffset: index + 1 }
}

/** No probe can set the clock of a store. Its times differ by at most the time that has passed since the original. */
function isLaterTime(path: string, expected: Effect, actual: Effect, original: ObservedRequest): boolean {
  const nowMs = Date.now()
  // A program may round a time to the minute.
  const maxDistanceMs = nowMs - (original.beganAtMs ?? original.answeredAtMs) + MINUTE_MS
  const differences = new Map(actual.get(path))
  for (const [value, count] of expected.get(path) ?? []) addCount(differences, value, -count)
  const timesMs = Array.from(differences.keys(), (value) => timeOf(value, nowMs) ?? Number.NaN)
  const hasNeighbour = (timeMs: number, index: number): boolean =>
    timesMs.some((otherMs, otherIndex) => otherIndex !== index && Math.abs(timeMs - otherMs) <= maxDistanceMs)
  return timesMs.every(hasNeighbour)
}

function isEqualAt(path: string, one: Effect, other: Effect): boolean {
  const counts = [...(one.get(path) ?? [])]
  const otherCounts = other.get(path) ?? new Map<string, number>()
  return counts.length === otherCounts.size && counts.every(([value, count]) => otherCounts.get(value) === count)
}

function measureOriginal({ rows }: ObservedRequest, services: readonly string[]): Effect {
  const effect: Effect = new Map()
  for (const { service, table, row, identity } of rows)
    if (services.includes(service)) countRow(effect, `${service}/${table}`, row, identity === undefined ? 1 : -1)
  return effect
}

function measureTrial({ changes }: TrialResult, services: readonly string[]): Effect {
  const effect: Effect = new Map()
  for (const [table, { added, removed }] of Object.entries(changes.tables)) {
    if (!services.includes(serviceOf(table))) continue
    for (const row of added) countRow(effect, table, row, 1)
    for (const row of removed) countRow(effect, table, row, -1)
  }
  return effect
}

function countRow(effect: Effect, table: string, row: StoredRow, change: 1 | -1): void {
  // A key may have expired during the original, whereas a copy keeps it alive.
  if (row['expires'] === true) return
  forEachLeaf(row, table, (leaf, path) => {
    const counts = effect.get(path) ?? new Map<string, number>()
    addCount(counts, String(leaf), change)
    if (counts.size === 0) effect.delete(path)
    else effect.set(path, counts)
  })
}

function addCount(counts: Map<string, number>, value: string, change: number): void {
  const count = (counts.get(value) ?? 0) + change
  if (count === 0) counts.delete(value)
  else counts.set(value, count)
}
