import { readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { raftServer } from '../../nodes/raft/server.ts'
import { lastIndex, termAt } from '../../nodes/raft/state/log.ts'
import type { RaftContext, RaftState } from '../../nodes/raft/state/state.ts'
import { formatServer, JOURNAL_PATH } from '../../nodes/raft/storage/persistence.ts'
import { SNAPSHOT_PATH, type SnapshotContents } from '../../nodes/raft/storage/snapshot.ts'
import { fileImage } from '../../nodes/storage/atomic-file.ts'
import { journalImage } from '../../nodes/storage/journal.ts'
import { plural } from '../../reports/text/words.ts'
import { DataDirectoryInUse, lockDataDirectory } from '../../runtime/host/data/data-lock.ts'
import { diskFolderOf, hasDisk } from '../../runtime/host/data/disk-image.ts'
import type { Disk, NodeId, PlainData } from '../../sim/machine/machine.ts'
import { NotDone } from '../cluster/attempt.ts'
import type { BackupEntry } from '../cluster/backup-file.ts'
import { readMarks } from './rollback-guard.ts'
import { type BackedUp, entriesOf } from './backup-entries.ts'
import { type Replication, SESSION_TTL_MS } from '../../nodes/replicated/replication.ts'
import type { StateMachine } from '../../nodes/raft/messages/state-machine.ts'
import { pathExists } from '../../runtime/disk/io-error.ts'

/** The disks of a new cluster whose first snapshot holds this data. */
export function restoredRaftDisks(
  servers: readonly NodeId[],
  { data, logTimeMs }: BackedUp,
): ReadonlyMap<NodeId, ReadonlyMap<string, Uint8Array>> {
  const contents: SnapshotContents = {
    lastIndex: 1,
    lastTerm: 1,
    stampMs: logTimeMs,
    configuration: { index: 0, servers },
    sessions: new Map(),
    data,
  }
  const snapshot = fileImage(contents as unknown as PlainData)
  return new Map(
    servers.map((id) => {
      const empty = formatServer(id).get(JOURNAL_PATH)!
      const journal = Buffer.concat([
        empty,
        journalImage(
          [
            ['begins', 1, 1, logTimeMs],
            ['term', 1, null],
          ],
          empty.length,
        ),
      ])
      return [
        id,
        new Map([
          [JOURNAL_PATH, journal],
          [SNAPSHOT_PATH, snapshot],
        ]),
      ]
    }),
  )
}

/** What is known about the data of a surviving server. */
export interface Survivor {
  readonly server: NodeId
  /** True if it is no longer a member, so that the cluster has continued without it. */
  readonly wasRemoved: boolean
  readonly lastIndex: number
  readonly lastTerm: number
  /** When its journal file was last modified. */
  readonly lastWrittenAt: string
  /** Entries that are known to have been committed, but are missing from its log. */
  readonly missingEntries: number
  /** Entries at the end of its log that are not known to have been committed. */
  readonly unconfirmedEntries: number
}

/** Reads a stopped server's disk without changing it. The whole log is applied, as any entry may have been committed. */
export async function readSurvivor(
  server: NodeId,
  dataDirectory: string,
  replication: Replication,
  isMarkedRemoved = false,
): Promise<{ readonly entries: Iterable<BackupEntry>; readonly survivor: Survivor }> {
  if (!hasDisk(dataDirectory))
    throw new NotDone(`${dataDirectory} holds no data. Run this on the host of a surviving server`)
  const lock = await lockDataDirectory(dataDirectory).catch((error: unknown) => {
    throw error instanceof DataDirectoryInUse ? new NotDone(`${server} is still running. Stop it first`) : error
  })
  try {
    const folder = diskFolderOf(dataDirectory)
    const state = applyWholeLog(server, folder, replication.stateMachine)
    const { configuration, log, restoredIndex } = state
    const last = lastIndex(log)
    const committed = Math.max(restoredIndex, ...readMarks(dataDirectory).values())
    return {
      entries: entriesOf(replication, state),
      survivor: {
        server,
        wasRemoved: isMarkedRemoved || !configuration.servers.includes(server),
        lastIndex: last,
        lastTerm: termAt(log, last),
        lastWrittenAt: statSync(join(folder, JOURNAL_PATH)).mtime.toISOString(),
        missingEntries: Math.max(0, committed - last),
        unconfirmedEntries: Math.max(0, last - committed),
      },
    }
  } finally {
    lock.unlock()
  }
}

export function describeLoss(survivor: Survivor): readonly string[] {
  const { server, missingEntries, unconfirmedEntries } = survivor
  const entries = (count: number): string => plural(count, 'log entry', 'log entries')
  return [
    ...(survivor.wasRemoved
      ? [
          `Warning: ${server} was removed from the cluster, and has none of the writes since. Use a member if one survives.`,
        ]
      : []),
    `The log of ${server} ends at entry ${survivor.lastIndex} of term ${survivor.lastTerm}, and was last written at ${survivor.lastWrittenAt}.`,
    `Acknowledged writes may be lost: any that the other servers committed without ${server}.`,
    ...(missingEntries > 0 ? [`Known to be lost: at least ${entries(missingEntries)}.`] : []),
    ...(unconfirmedEntries > 0
      ? [`Included, but possibly never acknowledged: the last ${entries(unconfirmedEntries)}.`]
      : []),
    'If several servers survive, use the one with the highest term, then the highest entry.',
  ]
}

function ignore(): void {}

/** Runs the real server with its output discarded, so that repeated commands are deduplicated as they were live. */
function applyWholeLog(self: NodeId, folder: string, stateMachine: StateMachine): RaftState {
  const exists = (path: string): boolean => pathExists(join(folder, path))
  const disk: Disk = {
    read: (path) => (exists(path) ? readFileSync(join(folder, path)) : undefined),
    list: (prefix = '') => [JOURNAL_PATH, SNAPSHOT_PATH].filter((path) => path.startsWith(prefix) && exists(path)),
    append: ignore,
    write: ignore,
    truncate: ignore,
    rename: ignore,
    remove: ignore,
    sync: ignore,
    durableLength: () => Infinity,
    freeBytes: () => Infinity,
  }
  const exit = (reason: string): never => {
    throw new NotDone(`the data of ${self} cannot be read: ${reason}`)
  }
  const outputs = { send: ignore, setTimer: ignore, cancelTimer: ignore, introduce: ignore, note: ignore }
  const ctx = { self, now: 0, disk, exit, buggify: () => false, ...outputs } as unknown as RaftContext
  const machine = raftServer({
    servers: [self],
    stateMachine,
    sessionTtlMs: SESSION_TTL_MS,
    unopenedSessions: true,
    snapshotAfterEntries: Infinity,
  })
  const state = machine.start(ctx)
  const last = lastIndex(state.log)
  machine.onMessage(state, ctx, self, {
    type: 'AppendEntries',
    term: state.term,
    round: 0,
    prevLogIndex: last,
    prevLogTerm: termAt(state.log, last),
    entries: [],
    leaderCommit: last,
  })
  return state
}
