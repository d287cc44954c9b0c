import type { AnyPlainData, NodeId } from '../../../sim/machine/machine.ts'
import { prepareFile, publishFile } from '../../storage/atomic-file.ts'
import {
  appendRecord,
  JournalDamaged,
  journalImage,
  openJournal,
  type Recovered,
  syncJournal,
} from '../../storage/journal.ts'
import type { Tally } from '../messages/messages.ts'
import type { Monitor, MonitorContext, MonitorState, Tallies } from './monitor.ts'

const PATH = 'revivals'

const keyOf = ({ node, by }: Pick<Tally, 'node' | 'by'>): string => `${node} by ${by}`

/** How often the node was revived since it was last up for long, whoever did it. */
export function triesOf(tallies: Tallies, node: NodeId): number {
  let tries = 0
  for (const tally of tallies.values()) if (tally.node === node) tries += tally.revivals - tally.settled
  return tries
}

/** How often the node was ever revived, whoever did it. */
export function revivalsOf(tallies: Tallies, node: NodeId): number {
  let revivals = 0
  for (const tally of tallies.values()) if (tally.node === node) revivals += tally.revivals
  return revivals
}

/** What changes as this monitor revives the node. */
export function oneMore({ state, ctx }: Monitor, node: NodeId): readonly Tally[] {
  const tally = state.tallies.get(keyOf({ node, by: ctx.self })) ?? { node, by: ctx.self, revivals: 0, settled: 0 }
  return [{ ...tally, revivals: tally.revivals + 1 }]
}

/** What changes as the node is seen up for long. */
export function settledNow(tallies: Tallies, node: NodeId): readonly Tally[] {
  return [...tallies.values()]
    .filter((tally) => tally.node === node && tally.settled < tally.revivals)
    .map((tally) => ({ ...tally, settled: tally.revivals }))
}

/** Takes over what is known of the nodes that are watched here. True where that was something new. */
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

/** Those of the tallies that tell something which is not known. */
export function newIn(known: Tallies, tallies: readonly Tally[]): readonly Tally[] {
  return tallies.filter((tally) => {
    const { revivals, settled } = known.get(keyOf(tally)) ?? { revivals: 0, settled: 0 }
    return tally.revivals > revivals || tally.settled > settled
  })
}

export function talliesOf(list: readonly Tally[]): Map<string, Tally> {
  return new Map(list.map((tally) => [keyOf(tally), tally]))
}

/** At this length the journal begins anew, with what is known by then. */
const REPLACE_AT_BYTES = 64 * 1024

/**
 * What is said after this waits until all tallies are durable. They go to a journal, as records that are written one soon
 * after the other share a sync: a leader that revives many nodes at once would otherwise answer no ping meanwhile, and be
 * taken for dead itself.
 */
export function saveTallies({ state, ctx }: Monitor): void {
  const tallies = [...state.tallies.values()] as AnyPlainData
  if (state.journal.length < REPLACE_AT_BYTES) {
    appendRecord(state.journal, ctx.disk, tallies)
    syncJournal(state.journal, ctx.disk)
    return
  }
  const image = journalImage([tallies])
  prepareFile(ctx.disk, PATH, image)
  ctx.disk.sync()
  publishFile(ctx.disk, PATH)
  ctx.disk.sync()
  state.journal = { path: PATH, length: image.length, syncedLength: image.length }
}

/** The journal, and the tallies of the nodes that are still watched. */
export function readTallies({
  options,
  ctx,
}: Pick<Monitor, 'options' | 'ctx'>): Pick<MonitorState, 'journal' | 'tallies'> {
  const { journal, records } = openWhole(ctx)
  const tallies = (records.at(-1) ?? []) as unknown as readonly Tally[]
  const watched = new Set(options.nodes.map(({ node }) => node))
  return { journal, tallies: talliesOf(tallies.filter(({ node }) => watched.has(node))) }
}

/** A damaged journal is no reason to leave nodes unwatched: the other monitors know what it held. */
function openWhole(ctx: MonitorContext): Recovered {
  try {
    return openJournal(ctx.disk, PATH)
  } catch (error) {
    if (!(error instanceof JournalDamaged)) throw error
    ctx.note('revivals forgotten', { why: error.message })
    ctx.disk.remove(PATH)
    return openJournal(ctx.disk, PATH)
  }
}
