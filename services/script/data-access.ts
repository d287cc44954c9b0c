import type { StepRequest } from '../../sim/protocols/steps.ts'
import type { Step } from './step.ts'

/** Tables as the service's `StoreSnapshot` names them, or `'all'` if the step may touch any of them. */
export type TableSet = readonly string[] | 'all'

/** What a step does to the data of the service that answers it. */
export interface DataAccess {
  readonly effect: StepRequest['effect']
  readonly reads: TableSet
  /** The tables that it may write, even if it matched no row this time. A commit has those of its transaction. */
  readonly writes: TableSet
  /** The tables in which the server saw it change a row. Undefined if the server cannot tell. */
  readonly changed: readonly string[] | undefined
}

/** Combines what the requests of a step say with what the server observed, which is complete once they are answered. */
export function accessOf({ request, message }: Step): DataAccess {
  const requests = message?.calls ?? [request]
  const isKnown = requests.every(({ tables }) => tables !== undefined)
  const tables = isKnown ? requests.flatMap((one) => one.tables ?? []) : 'all'
  const isRead = request.effect === 'read' || request.effect === 'routine'
  return { effect: request.effect, reads: tables, writes: isRead ? [] : tables, changed: undefined }
}
