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

export function needsCounts({ words, list, uploads }: Search): boolean {
  return list === undefined && uploads === undefined && words.trim() !== ''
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

/** Adds up one replica's counts for each section. */
export function sumCounts({ parts }: Gathering): Statistics {
  const upToDate = parts.filter(({ outcome }) => outcome === 'answered')
  const bySection = new Map([...selectCounts(parts), ...selectCounts(upToDate)])
  return [...bySection.values()].reduce(addStatistics, NO_FILES)
}

/** Takes the replica with the most files, because a section's new owner may still be fetching them. */
function selectCounts(parts: readonly Part[]): ReadonlyMap<number, Statistics> {
  const bySection = new Map<number, Statistics>()
  for (const { sections, counts } of parts) {
    if (counts === undefined) continue
    for (const [index, section] of sections.entries()) {
      const counted = counts[index] ?? NO_FILES
      if (counted.files >= (bySection.get(section)?.files ?? 0)) bySection.set(section, counted)
    }
  }
  return bySection
}
