import { always, type AlwaysProperty } from '../../../checks/property.ts'
import type { Entry } from '../messages/messages.ts'
import { entryAt, lastIndex, type Log, termAt } from '../state/log.ts'
import { sameEntry } from './same-entry.ts'
import { serverState } from './server-state.ts'

/**
 * Invariants of a single server. They fail immediately and at the faulty server. Cluster-wide invariants fail only
 * after more has gone wrong, such as two leaders in one term.
 */

/** A former leader still remembers its vote for itself after a crash (section 5.2). */
export const ownVoteKept: AlwaysProperty<Map<string, number>> = always(
  'a leader keeps its own vote',
  (_view, led: Map<string, number>, changed) => {
    const state = serverState(changed)
    // An empty journal means that recovery failed and the server is about to exit.
    if (state === undefined || state.journal.length === 0) return undefined
    if (state.role === 'leader') {
      led.set(changed.id, state.term)
      return undefined
    }
    const term = led.get(changed.id)
    const isKept = term === undefined || state.term > term || (state.term === term && state.votedFor === changed.id)
    return isKept ? undefined : `${changed.id} led term ${term}, and has forgotten that it voted for itself in it`
  },
  () => new Map(),
  { nodeByNode: true, implementationRule: true },
)

interface Counted {
  readonly term: number
  readonly commitIndex: number
  /** The last committed index that the leader considered durable on its own disk. */
  readonly index: number
}

/** Entries that a leader counted as durable on its own disk survive a crash. Only a later leader may remove them. */
export const ownEntriesKept: AlwaysProperty<Map<string, Counted>> = always(
  'a leader keeps the entries it counted itself for',
  (_view, counted: Map<string, Counted>, changed) => {
    const state = serverState(changed)
    if (state === undefined || state.journal.length === 0) return undefined
    const { term, leadership, commitIndex, log } = state
    const before = counted.get(changed.id)
    if (leadership !== null) {
      if (before?.term !== term || before.commitIndex !== commitIndex)
        counted.set(changed.id, { term, commitIndex, index: Math.min(leadership.durableIndex, commitIndex) })
      return undefined
    }
    return before === undefined || term > before.term || lastIndex(log) >= before.index
      ? undefined
      : `${changed.id} counted itself for entry ${before.index} as leader of term ${before.term}, and has forgotten it`
  },
  () => new Map(),
  { nodeByNode: true, implementationRule: true },
)

interface Applied {
  incarnation: number
  index: number
  /** Undefined if the entry was compacted. */
  entry: Entry | undefined
}

/** An entry that a server has applied is committed, and stays in its log until a snapshot takes its place. */
export const appliedKept: AlwaysProperty<Map<string, Applied>> = always(
  'what a server has applied stays in its log',
  (_view, memory: Map<string, Applied>, changed) => {
    const state = serverState(changed)
    if (state === undefined) return undefined
    const { log, lastApplied } = state
    let last = memory.get(changed.id)
    if (last === undefined) memory.set(changed.id, (last = { incarnation: 0, index: 0, entry: undefined }))
    const { index, entry } = last
    if (last.incarnation === changed.incarnation && lastApplied < index)
      return `${changed.id} had applied entry ${index}, and went back to entry ${lastApplied}`
    if (last.incarnation === changed.incarnation && entry !== undefined && index > log.baseIndex) {
      const present = entryAt(log, index)
      if (present === undefined || !sameEntry(present, entry))
        return `${changed.id} had applied entry ${index} of term ${entry.term}, and removed it`
    }
    last.incarnation = changed.incarnation
    last.index = lastApplied
    last.entry = entryAt(log, lastApplied)
    return undefined
  },
  () => new Map(),
  { nodeByNode: true, implementationRule: true },
)

/** The snapshot and the log agree on the term of the snapshot's last entry (section 7). */
export const logFitsSnapshot: AlwaysProperty = always(
  'a log goes on from its snapshot',
  (_view, _memory, changed) => {
    const state = serverState(changed)
    if (state === undefined || state.snapshot === null) return undefined
    const { lastIndex: index, lastTerm } = state.snapshot
    const term = termAt(state.log, index)
    return term === lastTerm
      ? undefined
      : `${changed.id} has entry ${index} of term ${lastTerm} in its snapshot, and of term ${term} in its log`
  },
  undefined,
  { nodeByNode: true, implementationRule: true },
)

/** The end of a log at the last check, and the index of its latest configuration entry (0 if none). */
interface LogScan {
  length: number
  last: Entry | undefined
  index: number
}

/**
 * A server uses the latest configuration that it holds, committed or not, including after a restart, a snapshot or a
 * log conflict (dissertation, section 4.1). Otherwise its majorities might not overlap those of other servers.
 */
export const latestConfiguration: AlwaysProperty<Map<string, LogScan>> = always(
  'a server goes by its latest configuration',
  (_view, memory: Map<string, LogScan>, changed) => {
    const state = serverState(changed)
    if (state === undefined) return undefined
    let scan = memory.get(changed.id)
    if (scan === undefined) memory.set(changed.id, (scan = { length: 0, last: undefined, index: 0 }))
    updateScan(scan, state.log)
    const latest = Math.max(scan.index, state.snapshot?.configuration.index ?? 0)
    const { index } = state.configuration
    return index === latest
      ? undefined
      : `${changed.id} goes by the configuration of entry ${index}, and its latest is that of entry ${latest}`
  },
  () => new Map(),
  { nodeByNode: true, implementationRule: true },
)

function updateScan(scan: LogScan, log: Log): void {
  const hasOnlyGrown = scan.last !== undefined && entryAt(log, scan.length) === scan.last
  if (!hasOnlyGrown) scan.index = 0
  const length = lastIndex(log)
  for (let index = (hasOnlyGrown ? scan.length : log.baseIndex) + 1; index <= length; index++)
    if (entryAt(log, index)!.servers !== null) scan.index = index
  // A compacted configuration is taken from the snapshot instead.
  if (scan.index <= log.baseIndex) scan.index = 0
  scan.length = length
  scan.last = entryAt(log, length)
}
