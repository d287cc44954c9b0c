import type { PlainData } from '../../../sim/machine/machine.ts'
import { extendFile, prepareFile } from '../../storage/atomic-file.ts'
import { journalImageForNow } from '../../storage/journal.ts'
import { baseAt, entriesBetween, entryAt, lastIndex } from '../state/log.ts'
import { entriesRecord, firstRecords, JOURNAL_PATH } from './persistence.ts'
import { entryBytes, type Raft } from '../state/raft.ts'
import type { JournalCopy, RaftState } from '../state/state.ts'

/** A journal that is to begin behind the entry at the index, or where the log does; nothing of it is written yet. */
export function beginJournalCopy(state: RaftState, index: number, sliceBytes: number): JournalCopy {
  const { log, commitIndex, term, votedFor } = state
  const { baseIndex } = baseAt(log, index)
  return { length: 0, lastIndex: baseIndex, commitIndex, sliceBytes, recorded: { term, votedFor } }
}

/**
 * Copies the next entries of the log. True once the copy holds all that the state does: it must take the journal's place
 * at once. What is committed never changes and is copied in slices; the rest, which a leader keeps short, with the last.
 */
export function copySlice(raft: Raft, copy: JournalCopy): boolean {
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
  if (begins) prepareFile(disk, JOURNAL_PATH, bytes)
  else extendFile(disk, JOURNAL_PATH, bytes)
  // Unless twice as much is copied as comes in meanwhile, the copy catches up late, or never.
  if (2 * (commitIndex - copy.commitIndex) > last - copy.lastIndex) copy.sliceBytes *= 2
  copy.length += bytes.length
  copy.lastIndex = last
  copy.commitIndex = commitIndex
  return catchesUp
}
