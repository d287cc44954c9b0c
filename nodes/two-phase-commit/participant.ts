import type { Machine, Millis, NodeId } from '../../sim/machine/machine.ts'
import { appendRecord, openJournal, syncJournal } from '../storage/journal.ts'
import type { Message } from './messages.ts'
import {
  type Change,
  type ParticipantContext,
  participantRules,
  type ParticipantState,
  type ParticipantRules,
} from './rules.ts'

export interface ParticipantOptions {
  readonly coordinator: NodeId
  /** The initial balance of each account. */
  readonly balances: Readonly<Record<string, number>>
  /** How long to wait for a decision before asking for it. */
  readonly inquireAfterMs: Millis
}

const PATH = 'ledger'

/**
 * A participant that stores accounts. After voting yes it can neither commit nor abort by itself, since the others may
 * have done either. It blocks for as long as the coordinator is down.
 */
export function participant(
  options: ParticipantOptions,
  overrides: Partial<ParticipantRules> = {},
): Machine<ParticipantState, Message, 'in doubt'> {
  const { coordinator, inquireAfterMs } = options
  const rules = { ...participantRules, ...overrides }

  const vote = (state: ParticipantState, ctx: ParticipantContext, id: number, change: Change): void => {
    const yes = canPrepare(state, change)
    if (yes) {
      state.prepared.set(id, change)
      appendRecord(state.journal, ctx.disk, ['prepared', id, change])
      rules.keepPromise(state.journal, ctx)
      ctx.setTimer('in doubt', inquireAfterMs)
    }
    ctx.send(coordinator, { type: 'Vote', id, yes })
  }

  return {
    start: (ctx) => {
      const { journal, records } = openJournal(ctx.disk, PATH)
      const state: ParticipantState = {
        journal,
        balances: new Map(Object.entries(options.balances)),
        prepared: new Map(),
        committed: new Set(),
      }
      for (const [kind, id, change] of records as unknown as readonly [string, number, Change][]) {
        if (kind === 'prepared') state.prepared.set(id, change)
        else settle(state, id, kind === 'committed')
      }
      if (state.prepared.size > 0) ctx.setTimer('in doubt', inquireAfterMs)
      return state
    },
    onMessage: (state, ctx, _from, message) => {
      if (message.type === 'Prepare') vote(state, ctx, message.id, message)
      else if (message.type === 'Decision') applyDecision(state, ctx, coordinator, message.id, message.committed)
    },
    onTimer: (state, ctx) => {
      rules.whenInDoubt(state, (id) => {
        ctx.note('is in doubt')
        ctx.send(coordinator, { type: 'Inquiry', id })
      })
      if (state.prepared.size > 0) ctx.setTimer('in doubt', inquireAfterMs)
    },
  }
}

/** Whether the account exists, has enough funds and is not locked by another transfer. */
function canPrepare({ balances, prepared }: ParticipantState, { account, amount }: Change): boolean {
  const balance = balances.get(account)
  if (balance === undefined || balance + amount < 0) return false
  for (const change of prepared.values()) if (change.account === account) return false
  return true
}

function applyDecision(
  state: ParticipantState,
  ctx: ParticipantContext,
  coordinator: NodeId,
  id: number,
  committed: boolean,
): void {
  if (state.prepared.has(id)) {
    appendRecord(state.journal, ctx.disk, [committed ? 'committed' : 'aborted', id])
    settle(state, id, committed)
  }
  if (!committed) return
  // Sync before acknowledging, because the coordinator then forgets the transaction and would report it aborted.
  syncJournal(state.journal, ctx.disk)
  ctx.send(coordinator, { type: 'Done', id })
}

function settle({ balances, prepared, committed }: ParticipantState, id: number, isCommitted: boolean): void {
  const change = prepared.get(id)
  if (change === undefined || !prepared.delete(id) || !isCommitted) return
  balances.set(change.account, balances.get(change.account)! + change.amount)
  committed.add(id)
}
