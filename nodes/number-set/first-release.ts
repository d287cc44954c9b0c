/** A set of numbers that only grows. Each operation needs a majority of the servers, which keep the set in a journal. */
import type { Context, Disk, Machine, NodeId } from '../../sim/machine/machine.ts'
import { appendRecord, type Journal, openJournal, syncJournal } from '../storage/journal.ts'
import type { FirstMessage } from './messages.ts'

export const JOURNAL_PATH = 'numbers'
/** A client has given up long before this many later operations have begun. */
const MAX_OPEN_OPERATIONS = 32

/** An operation that waits for a majority. */
interface OpenOperation {
  readonly client: NodeId
  readonly replied: Set<NodeId>
  /** What the replies have listed. Null for an addition. */
  readonly numbers: Set<number> | null
}

export interface FirstState {
  readonly numbers: Set<number>
  readonly journal: Journal
  readonly open: Map<number, OpenOperation>
}

export function firstRelease(servers: readonly NodeId[]): Machine<FirstState, FirstMessage> {
  return {
    start: (ctx) => recoverFirst(ctx.disk),
    onMessage: (state, ctx, from, message) => handleFirst(servers, state, ctx, from, message),
  }
}

export function recoverFirst(disk: Disk): FirstState {
  const { journal, records } = openJournal(disk, JOURNAL_PATH)
  return { numbers: new Set(records as readonly number[]), journal, open: new Map() }
}

export function handleFirst(
  servers: readonly NodeId[],
  state: FirstState,
  ctx: Context<FirstMessage, never>,
  from: NodeId,
  message: FirstMessage,
): void {
  const { id } = message
  switch (message.type) {
    case 'Add':
      begin(state, id, from, null)
      for (const server of servers) ctx.send(server, { type: 'Store', id, number: message.number })
      break
    case 'List':
      begin(state, id, from, new Set())
      for (const server of servers) ctx.send(server, { type: 'Fetch', id })
      break
    case 'Store':
      if (!state.numbers.has(message.number)) appendRecord(state.journal, ctx.disk, message.number)
      state.numbers.add(message.number)
      syncJournal(state.journal, ctx.disk)
      ctx.send(from, { type: 'Stored', id })
      break
    case 'Fetch':
      ctx.send(from, { type: 'Numbers', id, numbers: [...state.numbers] })
      break
    case 'Stored':
    case 'Numbers': {
      const operation = state.open.get(id)
      if (operation === undefined) break
      operation.replied.add(from)
      if (message.type === 'Numbers') for (const number of message.numbers) operation.numbers?.add(number)
      if (2 * operation.replied.size <= servers.length) break
      state.open.delete(id)
      ctx.send(operation.client, { type: 'Answer', id, numbers: operation.numbers && [...operation.numbers] })
      break
    }
    case 'Answer':
      break
  }
}

export function begin({ open }: FirstState, id: number, client: NodeId, numbers: Set<number> | null): void {
  open.set(id, { client, replied: new Set(), numbers })
  if (open.size > MAX_OPEN_OPERATIONS) open.delete(open.keys().next().value!)
}
