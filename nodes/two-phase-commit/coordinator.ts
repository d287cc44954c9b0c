import type { AnyPlainData, Context, Machine, Millis, NodeId } from '../../sim/machine/machine.ts'
import { appendRecord, type Journal, openJournal, syncJournal } from '../storage/journal.ts'
import type { Message, Posting } from './messages.ts'
import { coordinatorRules, type CoordinatorRules } from './rules.ts'

export interface CoordinatorOptions {
  /** How long participants may take to vote. */
  readonly voteTimeoutMs: Millis
  /** The delay before an unacknowledged commit is resent. */
  readonly retryMs: Millis
}

interface Undecided {
  readonly client: NodeId
  readonly participants: readonly NodeId[]
  /** The participants that have not voted yet. */
  readonly awaited: Set<NodeId>
}

export interface CoordinatorState {
  /** Records each commit decision, and its end once all participants have acknowledged it. */
  readonly journal: Journal
  readonly undecided: Map<number, Undecided>
  /** For each committed transaction, the participants that have not acknowledged it yet. */
  readonly committed: Map<number, Set<NodeId>>
}

export type CoordinatorTimer = 'retry' | { readonly type: 'vote'; readonly id: number }
export type CoordinatorContext = Context<Message, CoordinatorTimer>

const PATH = 'decisions'

/**
 * Two-phase commit with presumed abort (Mohan, Lindsay and Obermarck, TODS 11:4, 1986). The coordinator commits if all
 * participants vote yes. Only commits are logged, so an unknown transaction is treated as aborted.
 */
export function coordinator(
  options: CoordinatorOptions,
  overrides: Partial<CoordinatorRules> = {},
): Machine<CoordinatorState, Message, CoordinatorTimer> {
  const rules = { ...coordinatorRules, ...overrides }

  const resendCommits = ({ committed }: CoordinatorState, ctx: CoordinatorContext): void => {
    for (const [id, awaited] of committed)
      for (const participant of awaited) ctx.send(participant, { type: 'Decision', id, committed: true })
    if (committed.size > 0) ctx.setTimer('retry', options.retryMs)
  }
  const decide = (state: CoordinatorState, ctx: CoordinatorContext, id: number, committed: boolean): void => {
    const { client, participants } = state.undecided.get(id)!
    state.undecided.delete(id)
    ctx.cancelTimer({ type: 'vote', id })
    const announce = (): void => {
      for (const participant of participants) ctx.send(participant, { type: 'Decision', id, committed })
    }
    if (committed) {
      state.committed.set(id, new Set(participants))
      rules.recordThenTell(() => record(state, ctx, ['commit', id, participants]), announce)
      ctx.setTimer('retry', options.retryMs)
    } else announce()
    ctx.send(client, { type: 'Transferred', id, committed })
  }

  return {
    start: (ctx) => {
      const { journal, records } = openJournal(ctx.disk, PATH)
      const state: CoordinatorState = { journal, undecided: new Map(), committed: decisionsIn(records) }
      resendCommits(state, ctx)
      return state
    },
    onMessage: (state, ctx, from, message) => {
      const { id } = message
      switch (message.type) {
        case 'Transfer':
          begin(state, ctx, from, id, message.postings)
          ctx.setTimer({ type: 'vote', id }, options.voteTimeoutMs)
          break
        case 'Vote': {
          const awaited = state.undecided.get(id)?.awaited
          if (awaited === undefined) answer(state, ctx, from, id)
          else if (!message.yes) decide(state, ctx, id, false)
          else if (awaited.delete(from) && awaited.size === 0) decide(state, ctx, id, true)
          break
        }
        case 'Inquiry':
          if (!state.undecided.has(id)) answer(state, ctx, from, id)
          break
        case 'Done':
          finish(state, ctx, from, id)
          break
      }
    },
    onTimer: (state, ctx, timer) => {
      if (timer === 'retry') resendCommits(state, ctx)
      else if (state.undecided.has(timer.id)) decide(state, ctx, timer.id, false)
    },
  }
}

function begin(
  { undecided }: CoordinatorState,
  ctx: CoordinatorContext,
  client: NodeId,
  id: number,
  postings: readonly Posting[],
): void {
  const participants = postings.map(({ node }) => node)
  undecided.set(id, { client, participants, awaited: new Set(participants) })
  for (const { node, account, amount } of postings) ctx.send(node, { type: 'Prepare', id, account, amount })
}

/** Sends a transaction's outcome. If it is not known to be committed, it is presumed aborted. */
function answer({ committed }: CoordinatorState, ctx: CoordinatorContext, to: NodeId, id: number): void {
  ctx.send(to, { type: 'Decision', id, committed: committed.has(id) })
}

function finish(state: CoordinatorState, ctx: CoordinatorContext, participant: NodeId, id: number): void {
  const awaited = state.committed.get(id)
  if (awaited === undefined || !awaited.delete(participant) || awaited.size > 0) return
  state.committed.delete(id)
  // No sync is needed: if this record is lost, the commit is just sent and acknowledged again.
  appendRecord(state.journal, ctx.disk, ['end', id])
}

function record({ journal }: CoordinatorState, { disk }: CoordinatorContext, decision: AnyPlainData): void {
  appendRecord(journal, disk, decision)
  syncJournal(journal, disk)
}

function decisionsIn(records: readonly unknown[]): Map<number, Set<NodeId>> {
  const committed = new Map<number, Set<NodeId>>()
  for (const [kind, id, participants] of records as readonly [string, number, readonly NodeId[]][]) {
    if (kind === 'commit') committed.set(id, new Set(participants))
    else committed.delete(id)
  }
  return committed
}
