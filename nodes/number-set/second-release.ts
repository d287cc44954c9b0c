/**
 * Release 2 of the set sends and stores ranges in place of single numbers. It sends them only to a server that has asked
 * for them. It converts its disk only once it has seen every server run release 2, so an unfinished rollout can be undone.
 */
import type { Context, Disk, Machine, NodeId } from '../../sim/machine/machine.ts'
import {
  appendRecord,
  type Journal,
  JournalDamaged,
  recoverJournal,
  replaceJournal,
  syncJournal,
} from '../storage/journal.ts'
import { begin, type FirstState, handleFirst, JOURNAL_PATH, recoverFirst } from './first-release.ts'
import type { FirstMessage, Message } from './messages.ts'
import { numbersIn, type Range, rangesOf } from './ranges.ts'

export const RANGES_PATH = 'ranges'
export const CONVERTED_NOTE = 'converted its disk'

export interface SecondState extends FirstState {
  /** Replaces the journal of release 1 once the disk is converted. Each record is a list of ranges. */
  rangesJournal: Journal | null
  readonly upgradedServers: Set<NodeId>
}

/** The decisions of the upgrade, which planted bugs replace. */
export interface Rules {
  readonly sendsRanges: (fetch: Extract<Message, { readonly type: 'Fetch' }>) => boolean
  readonly mayConvert: (upgradedServers: ReadonlySet<NodeId>, servers: readonly NodeId[]) => boolean
  readonly convert: (disk: Disk, numbers: ReadonlySet<number>) => Journal
}

const RULES: Rules = {
  sendsRanges: ({ readsRanges }) => readsRanges === true,
  mayConvert: (upgradedServers, servers) => servers.every((server) => upgradedServers.has(server)),
  convert: (disk, numbers) => {
    const journal = saveRanges(disk, numbers)
    removeJournal(disk)
    return journal
  },
}

export function secondRelease(
  servers: readonly NodeId[],
  overrides: Partial<Rules> = {},
): Machine<SecondState, Message> {
  const rules = { ...RULES, ...overrides }

  const noticeUpgraded = (state: SecondState, ctx: Context<Message, never>, server: NodeId): void => {
    state.upgradedServers.add(server)
    if (state.rangesJournal !== null || !rules.mayConvert(state.upgradedServers, servers)) return
    state.rangesJournal = rules.convert(ctx.disk, state.numbers)
    ctx.note(CONVERTED_NOTE)
  }

  return {
    start: (ctx) => recoverSecond(ctx.disk),
    onMessage: (state, ctx, from, message) => {
      const { id } = message
      const asBefore = (known: FirstMessage): void => handleFirst(servers, state, ctx, from, known)
      if (message.type === 'List') {
        begin(state, id, from, new Set())
        for (const server of servers) ctx.send(server, { type: 'Fetch', id, readsRanges: true })
      } else if (message.type === 'Fetch' && rules.sendsRanges(message)) {
        if (message.readsRanges === true) noticeUpgraded(state, ctx, from)
        ctx.send(from, { type: 'Ranges', id, ranges: rangesOf(state.numbers) })
      } else if (message.type === 'Ranges') {
        noticeUpgraded(state, ctx, from)
        asBefore({ type: 'Numbers', id, numbers: numbersIn(message.ranges) })
      } else if (message.type === 'Store' && state.rangesJournal !== null) {
        if (!state.numbers.has(message.number)) appendRecord(state.rangesJournal, ctx.disk, rangesOf([message.number]))
        state.numbers.add(message.number)
        syncJournal(state.rangesJournal, ctx.disk)
        ctx.send(from, { type: 'Stored', id })
      } else asBefore(message)
    },
  }
}

function recoverSecond(disk: Disk): SecondState {
  const converted = recoverJournal(disk, RANGES_PATH)
  // The file has a record before it gets its name.
  if (converted?.records.length === 0) throw new JournalDamaged(RANGES_PATH, 0)
  // A crash during the conversion may have left the old journal, whose numbers the new one has.
  if (converted !== undefined) removeJournal(disk)
  const state = recoverFirst(disk)
  const records = (converted?.records ?? []) as readonly (readonly Range[])[]
  for (const number of records.flatMap(numbersIn)) state.numbers.add(number)
  return { ...state, rangesJournal: converted?.journal ?? null, upgradedServers: new Set() }
}

/** Creates the new journal atomically. */
export function saveRanges(disk: Disk, numbers: ReadonlySet<number>): Journal {
  return replaceJournal(disk, RANGES_PATH, [rangesOf(numbers)])
}

export function removeJournal(disk: Disk): void {
  if (disk.list(JOURNAL_PATH).length > 0) disk.remove(JOURNAL_PATH)
}
