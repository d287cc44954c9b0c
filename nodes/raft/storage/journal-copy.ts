import type { PlainData } from '../../../sim/machine/machine.ts'
import { extendFile, prepareFile } from '../../storage/atomic-file.ts'
import { journalImageForNow } from '../../storage/journal.ts'
import { baseAt, entriesBetween, entryAt, lastIndex } from '../state/log.ts'
import { entriesRecord, firstRecords, JOURNAL_PATH } from './persistence.ts'
import { entryBytes, type Raft } from '../state/raft.ts'
import type { JournalCopy, RaftState } from '../state/state.ts'
import { hasDiskRoom } from '../quota/quota.ts'

export type SliceResult = 'more' | 'complete' | 'no room'

/** Prepares a copy of the journal that starts after `index`, or after `baseIndex` if that is later. */
export function beginJournalCopy(state: RaftState, index: number, sliceBytes: number): JournalCopy {
  const { log, commitIndex, term, votedFor } = state
  const { baseIndex } = baseAt(log, index)
  return { length: 0, lastIndex: baseIndex, commitIndex, sliceBytes, recorded: { term, votedFor } }
}

/**
 * Copies the next slice of the log. A complete copy must replace the journal in the same
 * event. Committed entries never change, so they can be copied gradually. The short uncommitted tail goes in the
 * last slice.
 */
export function copySlice(raft: Raft, copy: JournalCopy): SliceResult {
  const { state, ctx } = raft
  const { disk, self } = ctx
  const { log, commitIndex, term, votedFor } = state
  const begins = copy.length === 0
  const records: PlainData[] = begins ? firstRecords(state, self, baseAt(log, copy.lastIndex)) : []
  let last = copy.lastIndex
  for (let bytes = 0; last < commitIndex && bytes < copy.sliceBytes; last++) {
    bytes += entryBytes(raft, entryAt(log, last + 1)!)
  }
  const catchesUp = last >= commitIndex
  if (catchesUp) last = lastIndex(log)
  if (last > copy.lastIndex) {
    records.push(entriesRecord(copy.lastIndex + 1, entriesBetween(log, copy.lastIndex + 1, last)))
  }
  if (catchesUp && !begins && (term !== copy.recorded.term || votedFor !== copy.recorded.votedFor)) {
    records.push(['term', term, votedFor])
  }
  const bytes = journalImageForNow(records, copy.length)
  if (!hasDiskRoom(raft, bytes.length)) return 'no room'
  if (begins) prepareFile(disk, JOURNAL_PATH, bytes)
  else extendFile(disk, JOURNAL_PATH, bytes)
  // Copy at least twice as fast as entries are committed, or the copy might never catch up.
  if (2 * (commitIndex - copy.commitIndex) > last - copy.lastIndex) copy.sliceBytes *= 2
  copy.length += bytes.length
  copy.lastIndex = last
  copy.commitIndex = commitIndex
  return catchesUp ? 'complete' : 'more'
}
