import { deadEndsOf } from './attempts.ts'
import type { Calls } from '../calls/calls.ts'
import type { Entry } from '../calls/entry.ts'
import { explain } from './explain.ts'
import type { Violation } from '../../verdict.ts'

export type Evidence = Omit<Violation, 'property'>

/** The search budget per operation of a core, which is enough to find useful partial orders. */
const STEPS_EACH = 10

/**
 * Builds the violation for a core (a minimal non-linearizable subset): its explanation, time and partial orders.
 *
 * @param all the operations on the same key.
 * @param blocked the first return that no order of the whole history gets past, if known. Default: that of the core.
 */
export function violationOf<Input, Output>(
  core: readonly Entry<Input, Output>[],
  all: readonly Entry<Input, Output>[],
  calls: Calls<any, Input, Output>,
  blocked: Entry<Input, Output> | undefined,
): Evidence {
  const { ends, blocked: stuckInCore } = deadEndsOf(core, calls, { stepsLeft: STEPS_EACH * core.length })
  const { shape, summary, because, entries } = explain(core, all, calls.model, ends[0]?.order ?? [])
  const last = core
    .filter(({ returned }) => returned !== Infinity)
    .reduce((left, right) => (left.returned > right.returned ? left : right))
  const stuck = blocked ?? stuckInCore ?? last
  return {
    shape,
    summary,
    because,
    operations: entries.map(({ operation }) => operation.id),
    atMs: last.operation.returnedAtMs,
    atEvent: last.operation.returnedAtEvent,
    blocked: stuck.operation.id,
    attempts: ends.map(({ order, state }) => ({ order: order.map(({ operation }) => operation.id), state })),
  }
}
