import { always, type AlwaysProperty, type ClusterView } from '../../../checks/property.ts'
import { countedIsHeld, heldByMajority } from './counted-is-held.ts'
import { durability } from './durability-invariant.ts'
import { entryAt, lastIndex, termAt } from '../state/log.ts'
import type { Entry } from '../messages/messages.ts'
import { appliedKept, latestConfiguration, logFitsSnapshot, ownEntriesKept, ownVoteKept } from './kept-word.ts'
import { leaderRules } from './leader-rules.ts'
import { sameEntry } from './same-entry.ts'
import { after, Changed } from './server-changed.ts'
import { serverState } from './server-state.ts'
import { snapshotSafety } from './snapshot-invariant.ts'
import { voteAskedFor, voteKept, votesCounted } from './votes.ts'
import type { RaftState } from '../state/state.ts'

/**
 * Raft's five safety properties (section 5, figure 3), checked across the whole cluster. They can run after every
 * event, so each remembers what it has seen and checks only what changed.
 */

/** At most one leader is elected in a term. */
export const electionSafety: AlwaysProperty<Map<number, string>> = always(
  'election safety',
  (_view, leaders: Map<number, string>, changed) => {
    const state = serverState(changed)
    if (state === undefined || state.role !== 'leader') return undefined
    const leader = leaders.get(state.term)
    if (leader === undefined) leaders.set(state.term, changed.id)
    return leader === undefined || leader === changed.id
      ? undefined
      : `${leader} and ${changed.id} both lead in term ${state.term}`
  },
  () => new Map(),
)

/** The end of a server's log at the last check. */
interface Seen {
  incarnation: number
  term: number
  length: number
  last: Entry | undefined
}

function remembered(memory: Map<string, Seen>, id: string): Seen {
  let seen = memory.get(id)
  if (seen === undefined) {
    seen = { incarnation: 0, term: 0, length: 0, last: undefined }
    memory.set(id, seen)
  }
  return seen
}

function remember(seen: Seen, state: RaftState, incarnation: number): void {
  seen.incarnation = incarnation
  seen.term = state.term
  seen.length = lastIndex(state.log)
  seen.last = entryAt(state.log, seen.length)
}

/** Whether the log seen at the last check is still a prefix of the current log, ignoring compacted entries. */
function isStillPrefix(seen: Seen, { log }: RaftState): boolean {
  return lastIndex(log) >= seen.length && (seen.length <= log.baseIndex || entryAt(log, seen.length) === seen.last)
}

/** A leader never overwrites or removes entries of its log. */
export const leaderAppendOnly: AlwaysProperty<Map<string, Seen>> = always(
  'leader append-only',
  (_view, memory: Map<string, Seen>, changed) => {
    const state = serverState(changed)
    if (state === undefined || state.role !== 'leader') return undefined
    const seen = remembered(memory, changed.id)
    const sameLeadership = seen.term === state.term && seen.incarnation === changed.incarnation
    if (sameLeadership && !isStillPrefix(seen, state)) {
      return `${changed.id} changed entry ${seen.length} of its log while it led term ${state.term}`
    }
    if (!sameLeadership || lastIndex(state.log) !== seen.length) remember(seen, state, changed.incarnation)
    return undefined
  },
  () => new Map(),
  { nodeByNode: true },
)

/** The first entry seen with a given index and term, and its predecessor's term. All logs must agree with it. */
interface Known {
  readonly entry: Entry
  readonly previousTerm: number
  readonly holder: string
}

interface LogMatchingMemory {
  readonly seen: Map<string, Seen>
  /** For each log index, one item per term. */
  readonly known: (Known[] | undefined)[]
}

/**
 * If two logs have an entry with the same index and term, they are identical up to that entry. By induction, it is
 * enough to compare that entry and the term of the one before it.
 */
export const logMatching: AlwaysProperty<LogMatchingMemory> = always(
  'log matching',
  (_view, memory: LogMatchingMemory, changed) => {
    const state = serverState(changed)
    if (state === undefined) return undefined
    const seen = remembered(memory.seen, changed.id)
    const length = lastIndex(state.log)
    const isPrefix = isStillPrefix(seen, state)
    if (isPrefix && length === seen.length) return undefined
    // If the log was truncated or overwritten, check all of it again.
    const from = Math.max(isPrefix ? seen.length : 0, state.log.baseIndex)
    for (let index = from + 1; index <= length; index++) {
      const violation = matchEntry(memory.known, changed.id, state, index)
      if (violation !== undefined) return violation
    }
    remember(seen, state, changed.incarnation)
    return undefined
  },
  () => ({ seen: new Map(), known: [] }),
)

function matchEntry(
  known: LogMatchingMemory['known'],
  id: string,
  state: RaftState,
  index: number,
): string | undefined {
  const entry = entryAt(state.log, index)!
  const previousTerm = termAt(state.log, index - 1)
  const atIndex = known[index]
  const same = atIndex?.find(({ entry: { term } }) => term === entry.term)
  if (same === undefined) {
    const first = { entry, previousTerm, holder: id }
    if (atIndex === undefined) known[index] = [first]
    else atIndex.push(first)
    return undefined
  }
  return same.previousTerm === previousTerm && sameEntry(same.entry, entry)
    ? undefined
    : `the logs of ${same.holder} and ${id} differ at or before entry ${index} of term ${entry.term}`
}

interface CompletenessMemory {
  /** At `index - 1`: the term of the committed entry (0 if unknown) and of the leader that committed it. */
  readonly committed: { readonly term: number; readonly byTerm: number }[]
  /** The last term in which each server was checked as leader. */
  readonly ledTerm: Map<string, number>
}

/** A committed entry is in the log of every leader of a later term. */
export const leaderCompleteness: AlwaysProperty<CompletenessMemory> = always(
  'leader completeness',
  (view, memory: CompletenessMemory, changed) => {
    const state = serverState(changed)
    if (state === undefined || state.role !== 'leader') return undefined
    const { committed, ledTerm } = memory
    if (ledTerm.get(changed.id) !== state.term) {
      ledTerm.set(changed.id, state.term)
      const missing = missingIn(state, memory, 1)
      if (missing > 0) return `${changed.id} leads term ${state.term} without the committed entry ${missing}`
    }
    if (state.commitIndex <= committed.length) return undefined
    const from = committed.length + 1
    while (committed.length < state.commitIndex) {
      committed.push({ term: termAt(state.log, committed.length + 1), byTerm: state.term })
    }
    return laterLeaderWithout(view, memory, from)
  },
  () => ({ committed: [], ledTerm: new Map() }),
)

/** Returns the first committed index missing from a leader's log, or 0. Compacted entries count as present. */
function missingIn({ log, term: ledTerm }: RaftState, { committed }: CompletenessMemory, from: number): number {
  for (let index = Math.max(from, log.baseIndex, 1); index <= committed.length; index++) {
    const { term, byTerm } = committed[index - 1]!
    if (byTerm < ledTerm && term > 0 && termAt(log, index) !== term) return index
  }
  return 0
}

/** Checks all current leaders, because an old leader can still commit after a newer one was elected. */
function laterLeaderWithout(view: ClusterView, memory: CompletenessMemory, from: number): string | undefined {
  for (const node of view.nodes) {
    const state = serverState(node)
    if (state === undefined || state.role !== 'leader') continue
    const missing = missingIn(state, memory, from)
    if (missing > 0) return `${node.id} leads term ${state.term} without the committed entry ${missing}`
  }
  return undefined
}

interface AppliedMemory {
  /** By index, the entry and the first server to apply it. Undefined if it was compacted before it was checked. */
  readonly applied: ({ readonly entry: Entry; readonly by: string } | undefined)[]
  readonly upTo: Map<string, { incarnation: number; index: number }>
}

/** No two servers apply different entries at the same index. */
export const stateMachineSafety: AlwaysProperty<AppliedMemory> = always(
  'state machine safety',
  (_view, { applied, upTo }: AppliedMemory, changed) => {
    const state = serverState(changed)
    if (state === undefined) return undefined
    let own = upTo.get(changed.id)
    if (own === undefined || own.incarnation !== changed.incarnation) {
      own = { incarnation: changed.incarnation, index: 0 }
      upTo.set(changed.id, own)
    }
    own.index = Math.max(own.index, state.restoredIndex, Math.min(state.log.baseIndex, state.lastApplied))
    while (own.index < state.lastApplied) {
      const entry = entryAt(state.log, ++own.index)
      if (entry === undefined) return `${changed.id} applied entry ${own.index}, which its log has not`
      const first = applied[own.index]
      if (first === undefined) applied[own.index] = { entry, by: changed.id }
      else if (!sameEntry(first.entry, entry))
        return `${first.by} and ${changed.id} applied different entries at index ${own.index}`
    }
    return undefined
  },
  () => ({ applied: [], upTo: new Map() }),
)

/** A server's term never decreases between restarts (section 5.1). */
export const termMonotonicity: AlwaysProperty<Map<string, { incarnation: number; term: number }>> = always(
  'term monotonicity',
  (_view, terms: Map<string, { incarnation: number; term: number }>, changed) => {
    const state = serverState(changed)
    if (state === undefined) return undefined
    const last = terms.get(changed.id)
    if (last === undefined || last.incarnation !== changed.incarnation) {
      terms.set(changed.id, { incarnation: changed.incarnation, term: state.term })
      return undefined
    }
    if (state.term < last.term) return `${changed.id} went back from term ${last.term} to term ${state.term}`
    last.term = state.term
    return undefined
  },
  () => new Map(),
  { nodeByNode: true, implementationRule: true },
)

/** A server can restart after any crash, unless a disk fault damaged its synced data. */
export const recoverability: AlwaysProperty = always('recoverability', (_view, _memory, changed) =>
  changed.role === 'server' && changed.exitReason !== undefined && changed.diskHarmed !== true
    ? `${changed.id} stays away, though its disk kept every promise: ${changed.exitReason}`
    : undefined,
)

/** All Raft invariants. The first violation is the one reported, so causes are listed before their consequences. */
export const raftInvariants: readonly AlwaysProperty[] = [
  ...after(Changed.standing, [ownVoteKept, voteKept, voteAskedFor, votesCounted, electionSafety, logFitsSnapshot]),
  ...after(Changed.leadersLog | Changed.leadersCommit | Changed.leadersRounds, [leaderRules]),
  ...after(Changed.leadersCommit, [countedIsHeld, ownEntriesKept]),
  ...after(Changed.commit, [heldByMajority]),
  ...after(Changed.leadersLog, [leaderAppendOnly]),
  ...after(Changed.log | Changed.commit, [appliedKept]),
  ...after(Changed.log, [logMatching, latestConfiguration]),
  ...after(Changed.leadersCommit, [leaderCompleteness]),
  ...after(Changed.commit, [stateMachineSafety]),
  ...after(Changed.standing, [snapshotSafety, termMonotonicity, recoverability]),
  ...after(Changed.recovery, [durability]),
]
