import type { AnyPlainData, NodeId } from '../../../sim/machine/machine.ts'
import {
  appendRecord,
  JournalDamaged,
  lastIntactRecord,
  openJournal,
  type Recovered,
  replaceJournal,
  syncJournal,
} from '../../storage/journal.ts'
import type { Tally } from '../messages/messages.ts'
import type { Monitor, MonitorContext, MonitorState, Tallies } from './monitor.ts'

const PATH = 'revivals'

const keyOf = ({ node, by }: Pick<Tally, 'node' | 'by'>): string => `${node} by ${by}`

/** Counts a node's restarts by all monitors since it was last stable. */
export function triesOf(tallies: Tallies, node: NodeId): number {
  let tries = 0
  for (const tally of tallies.values()) if (tally.node === node) tries += tally.revivals - tally.settled
  return tries
}

/** Counts all of a node's restarts by all monitors. */
export function revivalsOf(tallies: Tallies, node: NodeId): number {
  let revivals = 0
  for (const tally of tallies.values()) if (tally.node === node) revivals += tally.revivals
  return revivals
}

/** Returns the update that records one more restart by this monitor. */
export function oneMore({ state, ctx }: Monitor, node: NodeId): readonly Tally[] {
  const tally = state.tallies.get(keyOf({ node, by: ctx.self })) ?? { node, by: ctx.self, revivals: 0, settled: 0 }
  return [{ ...tally, revivals: tally.revivals + 1 }]
}

/** Returns the updates that reset a stable node's recent restart count. */
export function settledNow(tallies: Tallies, node: NodeId): readonly Tally[] {
  return [...tallies.values()]
    .filter((tally) => tally.node === node && tally.settled < tally.revivals)
    .map((tally) => ({ ...tally, settled: tally.revivals }))
}

/** Merges the counts of watched nodes. Returns whether anything changed. */
export function learn({ state, options }: Pick<Monitor, 'state' | 'options'>, tallies: readonly Tally[]): boolean {
  let isNew = false
  for (const tally of newIn(state.tallies, tallies)) {
    if (!options.nodes.some(({ node }) => node === tally.node)) continue
    const known = state.tallies.get(keyOf(tally))
    state.tallies.set(keyOf(tally), {
      ...tally,
      revivals: Math.max(tally.revivals, known?.revivals ?? 0),
      settled: Math.max(tally.settled, known?.settled ?? 0),
    })
    isNew = true
  }
  return isNew
}

/** Returns the tallies that are ahead of the known ones. */
export function newIn(known: Tallies, tallies: readonly Tally[]): readonly Tally[] {
  return tallies.filter((tally) => {
    const { revivals, settled } = known.get(keyOf(tally)) ?? { revivals: 0, settled: 0 }
    return tally.revivals > revivals || tally.settled > settled
  })
}

export function talliesOf(list: readonly Tally[]): Map<string, Tally> {
  return new Map(list.map((tally) => [keyOf(tally), tally]))
}

/** The journal is compacted at this size. */
const REPLACE_AT_BYTES = 64 * 1024

/**
 * Persists all tallies. Later messages wait for the sync. A journal is used because appends in quick succession share a
 * sync; otherwise a leader restarting many nodes would miss its own pings and be considered dead.
 */
export function saveTallies({ state, ctx }: Monitor): void {
  const tallies = [...state.tallies.values()] as AnyPlainData
  if (state.journal.length >= REPLACE_AT_BYTES) {
    state.journal = replaceJournal(ctx.disk, PATH, copiesOf(tallies))
    return
  }
  for (const copy of copiesOf(tallies)) appendRecord(state.journal, ctx.disk, copy)
  syncJournal(state.journal, ctx.disk)
}

/** A monitor that had to forget a damaged record would restart a crash-looping node too often, so each is stored twice. */
function copiesOf(tallies: AnyPlainData): readonly AnyPlainData[] {
  return [tallies, tallies]
}

/** Opens the journal and recovers the tallies of the nodes that are still watched. */
export function readTallies({
  options,
  ctx,
}: Pick<Monitor, 'options' | 'ctx'>): Pick<MonitorState, 'journal' | 'tallies'> {
  const { journal, records } = openOrSalvage(ctx)
  const tallies = (records.at(-1) ?? []) as unknown as readonly Tally[]
  const watched = new Set(options.nodes.map(({ node }) => node))
  return { journal, tallies: talliesOf(tallies.filter(({ node }) => watched.has(node))) }
}

/** Continues with what is left of a damaged journal. A monitor that exited could not restart the others. */
function openOrSalvage(ctx: MonitorContext): Pick<Recovered, 'journal' | 'records'> {
  try {
    return openJournal(ctx.disk, PATH)
  } catch (error) {
    if (!(error instanceof JournalDamaged)) throw error
    const latest = lastIntactRecord(ctx.disk.read(PATH)!, PATH)
    ctx.note(latest === undefined ? 'revivals forgotten' : 'revivals salvaged', { why: error.message })
    const tallies = latest ?? []
    return { journal: replaceJournal(ctx.disk, PATH, copiesOf(tallies)), records: [tallies] }
  }
}
