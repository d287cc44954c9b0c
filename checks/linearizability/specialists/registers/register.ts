import { blocksOf } from './blocks.ts'
import { verdictOf } from '../earliest.ts'
import type { Outcome } from '../earliest.ts'
import type { Entry } from '../../calls/entry.ts'
import { withLoose } from './loose.ts'
import type { RegisterView } from '../../../model.ts'
import { samePlain } from '../../../plain.ts'
import { NOBODY, readsFromOf } from '../reads-from.ts'
import type { ReadsFrom } from '../reads-from.ts'
import { registerFactsOf } from '../register-facts.ts'
import type { RegisterFacts, RegisterOf } from '../register-facts.ts'
import type { Specialist } from '../../specialist.ts'
import { byZone } from './zones.ts'

/**
 * Checks a register whose read values were each written once, in O(n log n) time. This is section 4 of P. Gibbons and
 * E. Korach, "Testing shared memories", 1997, with compare-and-set (their read-modify-write) and crashed operations.
 *
 * A crashed write counts as returning at infinity if an operation that certainly took effect read its value. Otherwise
 * it is assumed not to have happened, which no read can detect (but a failed compare-and-set might; see below).
 *
 * Read-only operations with an unknown source, such as a failed compare-and-set or a read of a repeated value, are
 * omitted at first. A violation without them is final. Otherwise they are inserted into the order found. If they do not
 * fit, another order might work, so this checker gives no verdict.
 */
export const uniqueWriteRegister: Specialist = (entries, { register, init }) => {
  if (register === undefined) return undefined
  return verdictOf(
    entries,
    (some) => decide(some, register, init()),
    (core) => parts(core, register),
  )
}

function decide<Input, Output>(
  entries: readonly Entry<Input, Output>[],
  register: RegisterOf<Input, Output>,
  initial: unknown,
): Outcome<Input, Output> {
  const facts = registerFactsOf(entries, register, initial)
  const outcome = facts && decideRegister(entries, facts)
  if (outcome === undefined) return undefined
  const entryOf = (operation: number) => entries[operation]!
  if ('core' in outcome) return { core: outcome.core.map(entryOf) }
  return { order: () => outcome.order().map(entryOf) }
}

/** Like `Outcome`, with operations as indexes of entries. */
export type RegisterOutcome =
  | { readonly order: () => readonly number[] }
  | { readonly core: readonly number[] }
  | undefined

/** Returns an order or a core, or undefined if the reads-from relation is too ambiguous to decide. */
export function decideRegister(entries: readonly Entry[], facts: RegisterFacts): RegisterOutcome {
  const readsFrom = readsFromOf(entries, facts)
  if (readsFrom === undefined) return undefined
  const violated = (conflict: readonly number[]) => ({ core: coreOf(conflict, readsFrom) })
  if (readsFrom.unwritten !== NOBODY) return violated([readsFrom.unwritten])
  const blocks = blocksOf(entries, readsFrom)
  if (blocks.conflict.length > 0) return violated(blocks.conflict)
  const zones = byZone(blocks.list)
  if ('conflict' in zones) {
    return violated(zones.conflict.flatMap(({ firstReturned, lastInvoked }) => [firstReturned, lastInvoked]))
  }
  const order = () => zones.flatMap((block) => blocks.operationsOf(block))
  if (readsFrom.loose.length === 0) return { order }
  const whole = withLoose(order(), readsFrom.loose, entries, facts)
  return whole && { order: () => whole }
}

/**
 * Extends a conflict with the writes that it read from and, for crashed writes, the reads that prove they happened.
 * Other reads change nothing and other writes are not observed, so they can be omitted.
 */
function coreOf(conflict: readonly number[], { source, observer }: ReadsFrom): number[] {
  const core = new Set<number>()
  const pending = [...conflict]
  while (pending.length > 0) {
    const operation = pending.pop()!
    if (operation < 0 || core.has(operation)) continue
    core.add(operation)
    pending.push(source[operation]!, observer[operation]!)
  }
  return [...core].sort((left, right) => left - right)
}

/** The operations whose written value, if any, is not read within the core. */
function parts<Input, Output>(
  core: readonly Entry<Input, Output>[],
  register: RegisterOf<Input, Output>,
): readonly (readonly Entry<Input, Output>[])[] {
  const views = core.map(({ input, output }) => register(input, output))
  const isFound = ({ wrote }: RegisterView) =>
    wrote !== undefined && views.some(({ found }) => found !== undefined && samePlain(found, wrote))
  return core.filter((_, operation) => !isFound(views[operation]!)).map((entry) => [entry])
}
