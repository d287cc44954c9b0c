/** Words what a serial run gives and what the trial gave, as Expected and Received. */
import type { CallSummary, OperationFinding } from '../../results/operation-results.ts'
import { isAnyTime } from '../../../sim/encoding/time-cells.ts'
import { omitQueueIndexes } from './queued-jobs.ts'
import { clip } from '../../../reports/text/text.ts'
import { plural } from '../../../reports/text/words.ts'
import { brief, describeRemainder, pathText, sidesOf, type Sides } from './differences.ts'

export interface Comparison {
  readonly expected: readonly string[]
  readonly received: readonly string[]
}

/** Fits one line, with its label and a count. */
const COMPACT_ROW_LENGTH = 56

type ShownDifference = OperationFinding['differences'][number]

/** A group of differences with the same wording, which is shown once with a count. */
interface Entry extends Sides {
  readonly difference: ShownDifference
  readonly times: number
}

/**
 * Returns what a finding shows as expected and received. Beyond `maxDifferences`, each further table still gets one
 * entry, and the remaining paths are named.
 */
export function comparisonOf(finding: OperationFinding, maxDifferences: number, isCompact = false): Comparison {
  const entries = listEntries(omitQueueIndexes(finding.differences)).map((entry) =>
    isCompact ? clipRow(entry) : entry,
  )
  const isFirstOfTable = (entry: Entry): boolean =>
    entry === entries.find(({ difference }) => difference.table === entry.difference.table)
  const shown = entries.filter(
    (entry, index) => index < maxDifferences || (isFirstOfTable(entry) && entry.difference.isMinor !== true),
  )
  const responses = ofResponses(finding)
  // After a refusal, the differences themselves are what remains.
  const changes = finding.symptom.kind === 'half done' ? finding.remainingChanges : []
  const remainders = [...new Set(sortByRelevance(changes ?? []).map(describeRemainder))]
  return {
    expected: [...new Set([...responses, ...shown].map(({ expected }) => expected))],
    received: [
      ...responses.map(({ received }) => received),
      ...remainders.slice(0, maxDifferences).map((text) => `remains: ${text}`),
      ...shown.map(({ received, times }) => (times === 1 ? received : `${received} (${times} times)`)),
      ...nameOmitted(entries.filter((entry) => !shown.includes(entry))),
    ],
  }
}

/** It matters more that a row is missing or extra than what it holds. */
function clipRow(entry: Entry): Entry {
  if (entry.difference.column !== undefined) return entry
  const [expected, received] = [entry.expected, entry.received].map((text) => clip(text, COMPACT_ROW_LENGTH, '…'))
  return { ...entry, expected: expected!, received: received! }
}

function rankDifference({ isMinor, now, serial }: ShownDifference): number {
  if (isMinor === true) return 2
  return Number(isAnyTime(now) || isAnyTime(serial))
}

/** Times come after other data, because they often differ only as a consequence. Logs come last. */
export function sortByRelevance(differences: readonly ShownDifference[]): readonly ShownDifference[] {
  return [...differences].sort((a, b) => rankDifference(a) - rankDifference(b))
}

function listEntries(differences: readonly ShownDifference[]): readonly Entry[] {
  const entries = new Map<string, Entry>()
  for (const difference of sortByRelevance(differences)) {
    const sides = sidesOf(difference)
    const key = JSON.stringify(sides)
    entries.set(key, { ...sides, difference, times: 1 + (entries.get(key)?.times ?? 0) })
  }
  return [...entries.values()]
}

function nameOmitted(omitted: readonly Entry[]): readonly string[] {
  if (omitted.length === 0) return []
  const paths = new Set(omitted.map(({ difference }) => pathText(difference)))
  return [`and ${plural(omitted.length, 'more difference')} in ${[...paths].join(', ')}`]
}

function ofResponses({
  check,
  symptom,
  trial: { calls },
  serialCalls = [],
  remains = [],
}: OperationFinding): readonly Sides[] {
  const textsOf = (some: readonly CallSummary[]): string[] =>
    some.map(({ response, body }) =>
      body === undefined ? response : `${response} ${brief(JSON.stringify(body), false)}`,
    )
  const [expected, received] = [textsOf(serialCalls), textsOf(calls)]
  if (symptom.kind === 'half done')
    return [
      { expected: 'no change, or all of these', received: `${received.at(-1)}, and changes to ${remains.join(', ')}` },
    ]
  const isSame = [...expected].sort().join() === [...received].sort().join()
  if (check !== 'race' || isSame || expected.length !== received.length) return []
  const label = received.length === 1 ? 'response' : 'responses'
  return [{ expected: `${label} ${expected.join(' and ')}`, received: `${label} ${received.join(' and ')}` }]
}
