import { actionOf, type Operation } from '../../../../checks/history.ts'
import { type Breach, type HistoryProperty, inHistory } from '../../../../checks/property.ts'

/** A request that is only checked for whether it was authorized. */
export interface RightInput {
  readonly action: 'ask'
  /** Describes the client and its login, such as `a guest`. */
  readonly who: string
  /** Describes the request, such as `to remove an account (DELETE /api/accounts/u1)`. */
  readonly request: string
  readonly mayHave: boolean
}

export interface RightOutput {
  readonly status: number
  /** Private data that leaked in the response to a permitted request. */
  readonly shown?: string
}

/** Includes 404, which hides a resource's existence from unauthorized clients. */
const REFUSALS: ReadonlySet<number> = new Set([401, 403, 404])

export function isRefusal(status: number): boolean {
  return REFUSALS.has(status)
}

/** Whether the request was rate limited or failed, and so says nothing about authorization. */
export function isUndecided(status: number): boolean {
  return status === 429 || status >= 500
}

type Judged = Operation<RightInput, RightOutput>

function firstOf(
  history: readonly Operation[],
  isBroken: (operation: Judged) => string | undefined,
): Breach | undefined {
  for (const operation of history) {
    if (actionOf(operation) !== 'ask' || operation.outcome !== 'ok') continue
    const summary = isBroken(operation as Judged)
    if (summary !== undefined) return { summary, operations: [operation.id] }
  }
  return undefined
}

/** Every node always denies unauthorized requests. */
export const rightsAreKept: HistoryProperty = {
  ...inHistory('no request is served beyond its right', (history) =>
    firstOf(history, ({ input: { who, request, mayHave }, output }) => {
      const { status, shown } = output!
      if (shown !== undefined) return `T1: ${who} asked ${request}, and was shown ${shown}`
      return mayHave || isRefusal(status)
        ? undefined
        : `T1: ${who} asked ${request}, and was served with status ${status}`
    }),
  ),
  prefixClosed: true,
}

/** Accounts are never lost, and a login at one node is valid at all of them. */
export const loginsHold: HistoryProperty = {
  ...inHistory('a login holds at every node until it ends', (history) =>
    firstOf(history, ({ input: { who, request, mayHave }, output }) =>
      mayHave && isRefusal(output!.status)
        ? `T1: ${who} asked ${request}, and was refused with status ${output!.status}`
        : undefined,
    ),
  ),
  prefixClosed: true,
}
