import type { Millis } from '../../../sim/machine/machine.ts'
import type { Entry, Outcome } from '../messages/messages.ts'
import type { Raft } from '../state/raft.ts'
import type { RaftState, Session, Waiter } from '../state/state.ts'
import { countCommand } from '../quota/usage.ts'

/**
 * Clients retry unanswered commands, so a command can be appended more than once, by the same leader or by its
 * successor. Duplicates must therefore be detected when an entry is applied, not only when it is proposed. At that
 * point every server has the same session table (section 8; dissertation, section 6.3).
 *
 * If sessions never expire, an unknown session is simply a new one. If they do, it may be an expired one whose command
 * was already executed. So a session is opened by its own log entry and named after that entry's index, and commands of
 * unknown sessions are rejected. Expiry uses log time, so every server drops a session at the same index.
 */
export function isRepeat(session: Session | undefined, serial: number): boolean {
  return session !== undefined && serial <= session.serial
}

const EXPIRED: Outcome = { status: 'session expired' }

/** Applies a committed entry and returns the reply for its client, if any. */
export function applyEntry(raft: Raft, index: number, entry: Entry): Outcome | undefined {
  const { state, ctx } = raft
  const nowMs = raft.rules.sessionClockMs(entry, ctx)
  const expires = raft.options.sessionTtlMs < Infinity
  if (expires) dropExpired(raft, nowMs)
  if (entry.servers !== null) {
    ctx.note('configuration committed', { index, servers: entry.servers })
    return { status: 'ok', answer: null }
  }
  if (entry.command === null) return entry.session === '' ? undefined : openSession(state, index, entry, nowMs)
  return execute(raft, index, entry, nowMs)
}

/** Sessions expire by log time, which is the same on every server. */
export function sessionClockMs(entry: Entry): Millis {
  return entry.stampMs
}

/** Sessions are ordered by last use, so the scan stops at the first one that has not expired. */
function dropExpired(raft: Raft, nowMs: Millis): void {
  const { state, ctx } = raft
  for (const [name, { usedMs }] of state.sessions) {
    if (nowMs - usedMs <= raft.options.sessionTtlMs) return
    state.sessions.delete(name)
    state.expiredSessions++
    ctx.note('session expired', { session: name })
  }
}

/** The index makes the name unique, so a delayed duplicate cannot reopen an expired session. */
function openSession(state: RaftState, index: number, { session }: Entry, usedMs: Millis): Outcome {
  const opened = `${session}.${index}`
  state.sessions.set(opened, { serial: 0, answer: null, usedMs })
  return { status: 'session opened', opened }
}

/**
 * Whether `name` came from `openSession` at an earlier index. A client's own name ends in a random suffix, which
 * contains letters or is too large to be an index.
 */
function wasOpened(name: string, index: number): boolean {
  const [, opening] = /\.(\d+)$/.exec(name) ?? []
  return opening !== undefined && Number(opening) < index
}

/** Sorts sessions by last use. Snapshots from releases without session expiry are not in that order. */
export function sortByLastUse(sessions: RaftState['sessions']): RaftState['sessions'] {
  return new Map([...sessions].sort(([, one], [, other]) => one.usedMs - other.usedMs))
}

/**
 * Executes a command at most once. A duplicate of the session's latest command gets the saved result. An older serial
 * number gets no reply, because its client has moved on.
 */
function execute(
  raft: Raft,
  index: number,
  { session: name, serial, command }: Entry,
  usedMs: Millis,
): Outcome | undefined {
  const { state } = raft
  const { sessions } = state
  const expires = raft.options.sessionTtlMs < Infinity
  const session = sessions.get(name)
  if (session === undefined && expires && (!raft.options.unopenedSessions || wasOpened(name, index))) return EXPIRED
  const repeated = raft.rules.isRepeat(session, serial)
  if (!repeated && state.usage !== undefined) countCommand(raft, state.usage, command!, usedMs)
  const next = repeated
    ? { serial: session!.serial, answer: session!.answer, usedMs }
    : { serial, answer: raft.stateMachine.apply(state.data, command!, usedMs), usedMs }
  if (expires) sessions.delete(name)
  sessions.set(name, next)
  return next.serial === serial ? { status: 'ok', answer: next.answer } : undefined
}

/**
 * An index and a term identify an entry (section 5.3). If the term differs, another leader overwrote the entry that the
 * client was waiting for, and the result belongs to a different request.
 */
export function isAnswerFor(waiter: Waiter, term: number): boolean {
  return waiter.term === term
}
