import type { Machine, NodeId } from '../../sim/machine/machine.ts'
import { isWholeRecord } from '../storage/journal-format.ts'
import {
  isReplyToTerm,
  matchIndexAfter,
  onAppendEntriesReply,
  onInstallSnapshotReply,
  onLeaderDurable,
} from './acknowledgement.ts'
import { introduceUnknown } from './state/introductions.ts'
import { writeOwnEntry } from './replication/append.ts'
import { withoutBugs } from './state/hooks.ts'
import { committedUpTo } from './replication/commit.ts'
import { writeSlice } from './storage/compaction.ts'
import {
  answerVote,
  campaign,
  countVote,
  onRequestVote,
  onRequestVoteReply,
  requestVotes,
  startElection,
  tally,
} from './election/election.ts'
import { configurationAt, mayCampaign } from './state/configuration.ts'
import { onAppendEntries } from './replication/follower.ts'
import { continueStop, finishStop, holdRequest, onStop } from './election/graceful-stop.ts'
import { onInstallSnapshot, goesOnBehind } from './replication/install-snapshot.ts'
import { propose, proposeSession } from './election/leader.ts'
import {
  checkTransfer,
  onTimeoutNow,
  transferLeadership,
  sendTimeoutNowIfCaughtUp,
} from './election/leadership-transfer.ts'
import { holds, isUpToDate, lastIndex } from './state/log.ts'
import { addServer, checkJoining, mayChangeConfiguration, removeServer } from './membership.ts'
import type {
  AppendEntries,
  AppendEntriesReply,
  ClientRequest,
  ClusterRequest,
  Durable,
  OpenSession,
  RaftMessage,
  ServerMessage,
} from './messages/messages.ts'
import {
  discardTemporaryFiles,
  persistThenSend,
  recoverServer,
  replaceFiles,
  rewriteJournal,
  withoutJournal,
} from './storage/persistence.ts'
import { onPreVote, onPreVoteReply, requestPreVotes, startPreVote } from './election/pre-vote.ts'
import { checkQuorum, hasQuorum, majority } from './state/quorum.ts'
import { optionsOf, type Raft, type RaftOptions, type RaftSetup, type Rules } from './state/raft.ts'
import { onRead, onReadIndex, onReadIndexReply, readIndex, readRound } from './replication/read-index.ts'
import { refer, refusePermanently } from './state/replies.ts'
import { broadcastAppendEntries, setNextIndex } from './replication/replication.ts'
import { armElection } from './state/roles.ts'
import { isAnswerFor, isRepeat, sessionClockMs } from './clients/sessions.ts'
import { restore } from './storage/snapshot.ts'
import { answerStatus } from './status.ts'
import {
  emptyState,
  type Leadership,
  type RaftContext,
  type RaftState,
  type RaftTimer,
  type Stopping,
} from './state/state.ts'
import { requestRefusal } from './messages/refusal.ts'
import type { StateMachine } from './messages/state-machine.ts'
import { onUnsafeChange } from './state/safety.ts'
import { onQuota, quotaOf } from './quota/quota.ts'
import { beginUsage } from './quota/usage.ts'

const correctRules: Rules = {
  ...withoutBugs,
  majority,
  tally,
  isUpToDate,
  campaign,
  answerVote,
  isInLog: holds,
  acknowledge: persistThenSend,
  committedUpTo,
  matchIndexAfter,
  setNextIndex,
  isReplyToTerm,
  hasQuorum,
  mayChangeConfiguration,
  isRepeat,
  isAnswerFor,
  readIndex,
  readRound,
  writeOwnEntry,
  sessionClockMs,
  goesOnBehind,
  replaceFiles,
  isWholeRecord,
  withoutJournal,
  onUnsafeChange,
  quotaOf,
}

export interface RaftServerConfiguration<Data extends object> extends Partial<RaftOptions> {
  /**
   * The initial members. Use the same list on every server, including those that join later. Membership changes are
   * stored in the log.
   */
  readonly servers: readonly NodeId[]
  /** Additional servers whose addresses are known without the log. */
  readonly known?: readonly NodeId[]
  readonly stateMachine: StateMachine<Data>
}

/**
 * A Raft server, following Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm" (2014). Section
 * numbers in comments refer to that paper. The server exits if its disk was not initialized by `formatServer` or its
 * journal is damaged. A leader that is told to stop hands over before it exits.
 */
export function raftServer<Data extends object>(
  configuration: RaftServerConfiguration<Data>,
  overrides?: Partial<Rules>,
): Machine<RaftState<any>, RaftMessage, RaftTimer> {
  const { servers, known = servers, stateMachine } = configuration
  const setup: RaftSetup = {
    servers,
    known,
    stateMachine,
    options: optionsOf(configuration),
    rules: overrides === undefined ? correctRules : { ...correctRules, ...overrides },
  }
  // `state` and `ctx` stay the same until a restart, so cache the object instead of allocating one per event.
  let last: Raft | undefined
  const raftOf = (state: RaftState, ctx: RaftContext): Raft =>
    last?.state === state && last.ctx === ctx ? last : (last = createRaft(setup, state, ctx))
  return {
    start: (ctx) => start(setup, ctx),
    onMessage: (state, ctx, from, message) => {
      if (state.stopping !== undefined) onMessageWhileStopping(raftOf(state, ctx), state.stopping, from, message)
      else if (!hasFailedRecovery(state)) onMessage(raftOf(state, ctx), from, message)
    },
    onTimer: (state, ctx, timer) => onTimer(raftOf(state, ctx), timer),
    onStop: (state, ctx) => onStop(raftOf(state, ctx)),
  }
}

/** Whether recovery failed. The exit waits for the node's pending output, and messages are ignored until then. */
function hasFailedRecovery({ journal }: RaftState): boolean {
  return journal.path === ''
}

function createRaft(
  { servers, known, stateMachine, options, rules }: RaftSetup,
  state: RaftState,
  ctx: RaftContext,
): Raft {
  return { servers, known, stateMachine, options, rules, state, ctx }
}

/** Recovers the term, vote, log and snapshot from disk, and starts as a follower (section 5.1, figure 2). */
function start(setup: RaftSetup, ctx: RaftContext): RaftState {
  const { servers, stateMachine, rules } = setup
  const recovered = recoverServer(rules, ctx.disk, ctx.self)
  const data: object = stateMachine.empty()
  if (typeof recovered === 'string') {
    ctx.exit(recovered)
    return emptyState({ path: '', length: 0, syncedLength: 0 }, data, servers)
  }
  const { term, votedFor, log, journal, snapshot, contents } = recovered
  const state = emptyState(journal, data, servers, log)
  const raft = createRaft(setup, state, ctx)
  armElection(raft)
  state.term = term
  state.votedFor = votedFor
  state.recorded = { term, votedFor }
  state.configuration = configurationAt(raft, log, null, lastIndex(log))
  if (snapshot !== null) restore(raft, snapshot, contents!)
  introduceUnknown(raft, state.configuration.addresses)
  if (rules.quotaOf(raft) < Infinity) {
    // A crash during a snapshot leaves files whose space may be needed.
    discardTemporaryFiles(ctx.disk)
    beginUsage(state)
  }
  if (recovered.outdated) rewriteJournal(raft)
  if (term > 0) ctx.note('recovered', { term, lastIndex: lastIndex(log), snapshotIndex: state.restoredIndex })
  return state
}

function onTimer(raft: Raft, timer: RaftTimer): void {
  const { state, ctx } = raft
  if (timer === 'stop') {
    finishStop(raft, 'no server took over in time')
  } else if (timer === 'election') {
    if (state.leadership !== null) onLeaderTimeout(raft, state.leadership)
    else if (!mayCampaign(state, ctx.self)) return
    else if (raft.options.preVote) startPreVote(raft)
    else startElection(raft, false)
  } else if (state.leadership !== null) {
    onHeartbeat(raft, state.leadership)
  } else if (state.role === 'candidate') {
    requestVotes(raft)
  } else if (state.role === 'pre-candidate') {
    requestPreVotes(raft)
  }
}

/** Once per election timeout, the leader checks for a stalled transfer, a stalled join and a lost quorum. */
function onLeaderTimeout(raft: Raft, leadership: Leadership): void {
  const { ctx } = raft
  armElection(raft)
  checkTransfer(raft, leadership)
  checkJoining(ctx, leadership)
  checkQuorum(raft, leadership)
}

function onHeartbeat(raft: Raft, leadership: Leadership): void {
  broadcastAppendEntries(raft, leadership)
  // The previous TimeoutNow may have been lost.
  for (const follower of leadership.followers) sendTimeoutNowIfCaughtUp(raft, leadership, follower)
}

function onMessage(raft: Raft, from: NodeId, message: RaftMessage): void {
  const { state } = raft
  switch (message.type) {
    // The most frequent types come first. Non-members are accepted here too (see the default case).
    case 'AppendEntries':
      onAppendEntries(raft, from, message)
      break
    case 'AppendEntriesReply':
      onAppendEntriesReply(raft, from, message)
      break
    case 'ClientRequest':
      onClientRequest(raft, from, message)
      break
    case 'OpenSession':
      onOpenSession(raft, from, message)
      break
    case 'Status':
      answerStatus(raft, from, message)
      break
    case 'ClientReply':
    case 'StatusReply':
    case 'Ask':
    case 'Answered':
    case 'Withdraw':
      break
    case 'Durable':
      onDurable(raft, message)
      break
    case 'NextSlice':
      if (state.underWay?.lastIndex === message.lastIndex) writeSlice(raft, state.underWay)
      break
    case 'ClusterRequest':
      onClusterRequest(raft, from, message)
      break
    // Accept non-members, because this server's configuration may be behind or ahead (dissertation, section 4.1).
    default:
      onServerMessage(raft, from, message)
  }
}

function onMessageWhileStopping(raft: Raft, stopping: Stopping, from: NodeId, message: RaftMessage): void {
  if (message.type === 'ClientRequest' || message.type === 'OpenSession' || message.type === 'ClusterRequest') {
    holdRequest(raft, stopping, { client: from, session: message.session, serial: message.serial })
    return
  }
  onMessage(raft, from, message)
  continueStop(raft, stopping)
}

function onServerMessage(
  raft: Raft,
  from: NodeId,
  message: Exclude<ServerMessage, AppendEntries | AppendEntriesReply>,
): void {
  switch (message.type) {
    case 'InstallSnapshot':
      onInstallSnapshot(raft, from, message)
      break
    case 'InstallSnapshotReply':
      onInstallSnapshotReply(raft, from, message)
      break
    case 'RequestVote':
      onRequestVote(raft, from, message)
      break
    case 'RequestVoteReply':
      onRequestVoteReply(raft, from, message)
      break
    case 'PreVote':
      onPreVote(raft, from, message)
      break
    case 'PreVoteReply':
      onPreVoteReply(raft, from, message)
      break
    case 'TimeoutNow':
      onTimeoutNow(raft, message)
      break
    case 'ReadIndex':
      onReadIndex(raft, from, message)
      break
    case 'ReadIndexReply':
      onReadIndexReply(raft, message)
      break
    case 'Quota':
      beginUsage(raft.state)
      onQuota(raft, from, message)
      break
  }
}

/** Handles a client request. Only the leader accepts writes; other servers redirect to it (section 8). */
function onClientRequest(raft: Raft, client: NodeId, message: ClientRequest): void {
  const { state, ctx } = raft
  const request = { client, session: message.session, serial: message.serial }
  const refusal = requestRefusal(raft.stateMachine, message)
  if (refusal !== undefined) refusePermanently(ctx, request, refusal)
  else if (raft.stateMachine.readOnly(message.command)) onRead(raft, request, message.command)
  else if (state.leadership !== null) propose(raft, state.leadership, client, message)
  else refer(raft, request)
}

function onClusterRequest(raft: Raft, client: NodeId, message: ClusterRequest): void {
  const { state } = raft
  const { session, serial, change } = message
  const waiter = { client, session, serial, term: state.term }
  const { leadership } = state
  if (leadership === null) refer(raft, waiter)
  else if (change.action === 'add server') addServer(raft, leadership, change, waiter)
  else if (change.action === 'remove server') removeServer(raft, leadership, change.server, waiter)
  else transferLeadership(raft, leadership, change.server, waiter)
}

function onOpenSession(raft: Raft, client: NodeId, message: OpenSession): void {
  const { state } = raft
  const { session, serial } = message
  if (state.leadership !== null) proposeSession(raft, state.leadership, client, message)
  else refer(raft, { client, session, serial })
}

/** A sync has completed, so the candidate's own vote or the leader's own entries now count toward a majority. */
function onDurable(raft: Raft, message: Durable): void {
  const { state, ctx } = raft
  if (message.term !== state.term) return
  if (state.role === 'candidate') countVote(raft, ctx.self)
  else if (state.leadership !== null) onLeaderDurable(raft, state.leadership, message.index)
}
