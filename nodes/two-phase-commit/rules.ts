import type { Context } from '../../sim/machine/machine.ts'
import { type Journal, syncJournal } from '../storage/journal.ts'
import type { Message } from './messages.ts'

/** The coordinator behaviour that atomicity depends on. A planted bug replaces it. */
export interface CoordinatorRules {
  /** Makes the decision durable before sending it to any participant. */
  readonly recordThenTell: (record: () => void, tell: () => void) => void
}

export const coordinatorRules: CoordinatorRules = {
  recordThenTell: (record, tell) => {
    record()
    tell()
  },
}

export interface Change {
  readonly account: string
  readonly amount: number
}

export interface ParticipantState {
  readonly journal: Journal
  readonly balances: Map<string, number>
  /** In-doubt transactions: this node voted yes and is waiting for the outcome. Their accounts are locked. */
  readonly prepared: Map<number, Change>
  /** Transactions that were committed here. */
  readonly committed: Set<number>
}

export type ParticipantContext = Context<Message, 'in doubt'>

/** The participant behaviour that atomicity depends on. */
export interface ParticipantRules {
  /** Makes a prepared transaction durable before voting yes. */
  readonly keepPromise: (journal: Journal, ctx: ParticipantContext) => void
  /** Called when a decision is overdue. */
  readonly whenInDoubt: (state: ParticipantState, inquire: (id: number) => void) => void
}

export const participantRules: ParticipantRules = {
  keepPromise: (journal, { disk }) => syncJournal(journal, disk),
  whenInDoubt: ({ prepared }, inquire) => prepared.forEach((_change, id) => inquire(id)),
}
