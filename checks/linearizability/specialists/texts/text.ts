import { Cutter } from './cutter.ts'
import { verdictOf } from '../earliest.ts'
import type { Outcome } from '../earliest.ts'
import type { Entry } from '../../calls/entry.ts'
import type { Model, TextView } from '../../../model.ts'
import { NOTHING } from '../../calls/calls.ts'
import { BEGINNING, piecesOf } from './pieces.ts'
import type { Pieces } from './pieces.ts'
import type { RegisterFacts } from '../register-facts.ts'
import { decideRegister } from '../registers/register.ts'
import type { RegisterOutcome } from '../registers/register.ts'
import type { Specialist } from '../../specialist.ts'

/**
 * Checks a string with put and append, if each piece's writer can be identified by value or timing. A read then reveals
 * the order of its writes, which reduces the string to a register that holds the last piece. A put is a write, and an
 * append that was read is a compare-and-set from the previous piece. An unread append is an unobserved write, since
 * only other unobserved writes can follow it before the next put.
 *
 * Takes O(n log n) time plus the total length of the strings read.
 */
export const textOfPieces: Specialist = (entries, model) => {
  const { text } = model
  if (text === undefined) return undefined
  const views = viewsOf(entries, text)
  const initial: unknown = model.init()
  const put: TextView | undefined =
    typeof initial === 'string' && initial !== '' ? { does: 'put', text: initial } : undefined
  const cutter = views && Cutter.of(put === undefined ? views : [put, ...views])
  if (cutter === undefined) return undefined
  return verdictOf(
    entries,
    (some) => decide(some, text, cutter, put),
    (core) => parts(core, text),
  )
}

type TextOf<Input, Output> = NonNullable<Model<unknown, Input, Output>['text']>

/** Returns undefined if any entry is not a string operation. */
function viewsOf<Input, Output>(entries: readonly Entry<Input, Output>[], text: TextOf<Input, Output>) {
  const views: TextView[] = []
  for (const { input, output } of entries) {
    const view = text(input, output)
    if (view === undefined) return undefined
    views.push(view)
  }
  return views
}

/** A non-empty initial string is modelled as a `put` before the history, which is omitted from orders and cores. */
function decide<Input, Output>(
  entries: readonly Entry<Input, Output>[],
  text: TextOf<Input, Output>,
  cutter: Cutter,
  put: TextView | undefined,
): Outcome<Input, Output> {
  const views = viewsOf(entries, text)
  if (views === undefined) return undefined
  const isPut = put !== undefined && entries.length > 0
  const outcome = isPut ? decideViews(behindOne(entries), [put, ...views], cutter) : decideViews(entries, views, cutter)
  if (outcome === undefined) return undefined
  const among = (indexes: readonly number[]) =>
    isPut ? indexes.flatMap((index) => entries[index - 1] ?? []) : indexes.map((index) => entries[index]!)
  return 'core' in outcome ? { core: among(outcome.core) } : { order: () => among(outcome.order()) }
}

/** Prepends a placeholder entry that returns before all others are invoked. Only its ranks matter. */
function behindOne(entries: readonly Entry[]): readonly Entry[] {
  const later = entries.map((entry) => ({ ...entry, invoked: entry.invoked + 2, returned: entry.returned + 2 }))
  return [{ ...entries[0]!, invoked: 0, returned: 1 }, ...later]
}

function decideViews(entries: readonly Entry[], views: readonly TextView[], cutter: Cutter): RegisterOutcome {
  const pieces = piecesOf(entries, views, cutter)
  if (pieces === undefined) return undefined
  if (pieces.conflict.length > 0) return { core: withWitnesses(pieces.conflict, views, pieces) }
  const outcome = decideRegister(entries, registerFacts(views, pieces))
  return outcome !== undefined && 'core' in outcome ? { core: withWitnesses(outcome.core, views, pieces) } : outcome
}

/** Register values are pieces: 0 for the initial string, and otherwise the writer's index plus one. */
function registerFacts(views: readonly TextView[], pieces: Pieces): RegisterFacts {
  const found = new Int32Array(views.length).fill(NOTHING)
  const wrote = new Int32Array(views.length).fill(NOTHING)
  for (let operation = 0; operation < views.length; operation++) {
    const view = views[operation]!
    if (view.does !== 'get') wrote[operation] = operation + 1
    else if (view.text !== undefined) found[operation] = pieces.lastOf(operation) + 1
    const before = view.does === 'append' ? pieces.beforeOf(operation) : undefined
    if (before !== undefined) found[operation] = before + 1
  }
  const foundNot = new Int32Array(views.length).fill(NOTHING)
  return { found, foundNot, wrote, initial: BEGINNING + 1, valueCount: views.length + 1 }
}

/**
 * Extends a core with the operations that justify its register view: for a read, the writers of its pieces and the
 * evidence for them; for an append, the first read that shows its predecessor.
 */
function withWitnesses(core: readonly number[], views: readonly TextView[], pieces: Pieces): number[] {
  const all = new Set<number>()
  const pending = [...core]
  while (pending.length > 0) {
    const index = pending.pop()!
    if (all.has(index)) continue
    all.add(index)
    if (views[index]!.does === 'get') pending.push(...pieces.of(index), ...pieces.knownBy(index))
    else if (views[index]!.does === 'append') pending.push(...pieces.witnessOf(index))
  }
  return [...all].sort((left, right) => left - right)
}

/** The removable operations: reads, and writes whose value appears in no read. */
function parts<Input, Output>(core: readonly Entry<Input, Output>[], text: TextOf<Input, Output>) {
  const views = viewsOf(core, text) ?? []
  const read = views.flatMap((view) => (view.does === 'get' && view.text !== undefined ? [view.text] : []))
  const isUnread = (view: TextView) => view.does === 'get' || !read.some((whole) => whole.includes(view.text))
  return core.filter((_, index) => isUnread(views[index]!)).map((entry) => [entry])
}
