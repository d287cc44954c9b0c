import { DiskError } from '../../../sim/machine/machine.ts'
import { isWholeRecord } from '../../storage/journal-format.ts'
import { truncateFrom } from '../state/log.ts'
import { formatServer, recordEntries } from '../storage/persistence.ts'
import type { RaftBug } from './bug.ts'

/** Planted bugs in persistence and crash recovery. */
export const storageBugs: readonly RaftBug[] = [
  {
    id: 'S01',
    about: 'A new snapshot is renamed into place before its data is synced',
    violates: 'recoverability',
    rarity: 'common',
    rules: {
      replaceFiles: (disk, replaceSnapshot, replaceJournal) => {
        replaceSnapshot()
        disk.sync()
        replaceJournal()
      },
    },
  },
  {
    id: 'S02',
    about: 'The journal is truncated before the rename of the new snapshot is durable',
    violates: 'no acknowledged write is lost',
    rarity: 'rare',
    rules: {
      replaceFiles: (disk, replaceSnapshot, replaceJournal) => {
        disk.sync()
        replaceSnapshot()
        replaceJournal()
      },
    },
  },
  {
    id: 'S05',
    about: 'Recovery accepts a journal record without checking its length or checksum',
    violates: 'recoverability',
    rarity: 'common',
    rules: {
      isWholeRecord: (bytes, view, offset) =>
        isWholeRecord(bytes, view, offset) || (offset + 16 <= bytes.length && view.getUint32(offset + 4) === offset),
    },
  },
  {
    id: 'S07',
    about: 'After a failed disk write, the leader reuses the index of an entry that it has already sent',
    violates: 'log matching',
    rarity: 'very rare',
    rules: {
      writeOwnEntry: (state, disk, index, entry, replicate) => {
        replicate()
        try {
          recordEntries(state, disk, index, [entry])
        } catch (error) {
          if (!(error instanceof DiskError)) throw error
          truncateFrom(state.log, index)
          state.waiting.delete(index)
        }
      },
    },
  },
  {
    id: 'S08',
    about: 'A server whose journal is missing starts empty and forgets its votes and entries',
    violates: 'election safety',
    rarity: 'rare',
    rules: {
      withoutJournal: (disk, id) => {
        for (const [path, bytes] of formatServer(id)) disk.append(path, bytes)
        return undefined
      },
    },
  },
  {
    id: 'no-quota',
    about: 'Servers accept writes until their disks are full, and then they all stop',
    violates: 'a leader commits in its term',
    rarity: 'rare',
    rules: { quotaOf: () => Infinity },
  },
]
