/**
 * The first round of a ranked search. Members count the query's words in each section of the ring, so that all of them
 * can score with the same totals in the second round.
 */
import { fullTextIndex } from '../../full-text/full-text-index.ts'
import { addStatistics, NO_FILES, type Statistics } from '../../full-text/statistics.ts'
import { isInAny } from '../files/folders.ts'
import type { Arc } from '../messages/messages.ts'
import type { Search } from '../messages/requests.ts'
import type { SearchNode } from '../state/search-node.ts'
import type { Gathering, Part } from '../state/state.ts'
import { findArc } from './sections.ts'

/**
 * A `Look` for this file type, which no file has, asks for counts. Nodes before version 0.7 would ignore a new message
 * or field, and seem to be down. This way they reply at once with no hits, which shows that they cannot count.
 */
const COUNTING_TYPE = '/count'

export function needsCounts({ options }: SearchNode, { words, list, uploads }: Search): boolean {
  return options.ranksGlobally && list === undefined && uploads === undefined && words.trim() !== ''
}

export function toCountingSearch({ trace: _trace, ...search }: Search): Search {
  return { ...search, types: [COUNTING_TYPE] }
}

export function isCountingSearch({ types }: Search): boolean {
  return types?.length === 1 && types[0] === COUNTING_TYPE
}

/** Returns the statistics of each arc. Only files that the user may read count, so scores say nothing about others. */
export function countHere(
  { state }: SearchNode,
  arcs: readonly Arc[],
  { words, within }: Search,
): readonly Statistics[] {
  const { files } = state
  const isReadable = (id: string): boolean => within === undefined || isInAny(within, files.get(id)!.file)
  return fullTextIndex(files).count(words, arcs.length, (id) => (isReadable(id) ? findArc(id, arcs) : undefined))
}

/** Adds up one replica's counts for each section. Returns undefined if a member that replied cannot count. */
export function sumCounts({ parts }: Gathering): Statistics | undefined {
  if (parts.some(({ counts }) => counts === 'unsupported')) return undefined
  const upToDate = parts.filter(({ outcome }) => outcome === 'answered')
  const bySection = new Map([...selectCounts(parts), ...selectCounts(upToDate)])
  return [...bySection.values()].reduce(addStatistics, NO_FILES)
}

/** Takes the replica with the most files, because a section's new owner may still be fetching them. */
function selectCounts(parts: readonly Part[]): ReadonlyMap<number, Statistics> {
  const bySection = new Map<number, Statistics>()
  for (const { sections, counts } of parts) {
    if (counts === undefined || counts === 'unsupported') continue
    for (const [index, section] of sections.entries()) {
      const counted = counts[index] ?? NO_FILES
      if (counted.files >= (bySection.get(section)?.files ?? 0)) bySection.set(section, counted)
    }
  }
  return bySection
}
