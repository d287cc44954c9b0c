/** Which calls a trial makes, and what their responses promise. The judge relies on both, so all executors share them. */
import type { CallResult, Changes, Trial, TrialResult } from '../data/trial.ts'
import type { OperationOutcome, OperationResponse } from '../types.ts'

/** A trial in progress. */
export interface Caller {
  /** Why a service has not come back. */
  readonly outage?: string | undefined
  call(label: string): Promise<CallResult>
  pause(ms: number): Promise<void>
  /** Closes the idle connections that would decide which replica gets the next call. */
  disconnect?(): Promise<void>
  /** Waits for background work. `shortWaitMs` replaces the wait of the trial. */
  settle(shortWaitMs?: number): Promise<void>
  /** Stands in for a long wait on a real clock. Returns false if the trial has left nothing that could expire. */
  expireLeases?(): Promise<boolean>
  readChanges(): Promise<Changes>
}

const FIRST_RETRY_MS = 500
/** A pooled connection that a fault has broken may fail one more request. */
export const LATER_ATTEMPTS = 3
export const HOLDING_KINDS = new Set<Trial['kind']>(['race', 'background', 'delay', 'replicas'])

export function defaultOutcome({ status = 200, body }: OperationResponse): OperationOutcome {
  if (status >= 400) return status < 500 && status !== 408 ? 'refused' : 'unknown'
  // GraphQL and JSON-RPC do not say whether an error came before or after the work.
  return body?.errors?.[0]?.message !== undefined || (body?.jsonrpc !== undefined && body.error) ? 'unknown' : 'ok'
}

export function resultText(status: number | undefined, outcome: OperationOutcome): string {
  if (status === undefined) return outcome
  return status < 400 && outcome !== 'ok' ? `${status} (${outcome})` : String(status)
}

export async function callInTurn(caller: Caller, { operations, gapMs = 0 }: Trial): Promise<CallResult[]> {
  const calls: CallResult[] = []
  for (const operation of operations) {
    if (calls.length > 0) {
      await caller.pause(gapMs)
      await caller.disconnect?.()
    }
    calls.push(await caller.call(operation))
  }
  return calls
}

/** Repeats the first call with a growing pause, as a client does that needs a response. */
export async function retry(caller: Caller, calls: CallResult[], settleMs: number): Promise<readonly CallResult[]> {
  // Only a refusal of the first attempt is final. A later one can mean that the first is still in progress.
  for (let waitMs = FIRST_RETRY_MS; waitMs < settleMs; waitMs *= 2) {
    if (calls.at(-1)!.outcome === 'ok' || calls[0]!.outcome === 'refused') break
    await caller.pause(waitMs)
    await caller.disconnect?.()
    calls.push(await caller.call(calls[0]!.operation))
  }
  const isLockedOut = calls.length > 1 && calls.at(-1)!.outcome !== 'ok'
  if (isLockedOut && (await caller.expireLeases?.())) calls.push(await caller.call(calls[0]!.operation))
  return calls
}

/** Checks that the services still work, or reads an idle system a second time. */
export async function followUp(
  caller: Caller,
  { kind, operations, target, laterWaitMs }: Trial,
  calls: readonly CallResult[],
  changes: Changes,
): Promise<TrialResult['later']> {
  if (kind === 'race') {
    // The call that lost a race may have run error handling that no serial run reaches.
    const loser = calls.find(({ outcome, hangs }) => outcome !== 'ok' && hangs !== true)
    if (loser === undefined) return undefined
    const call = await caller.call(loser.operation)
    await caller.settle()
    return { call, changes }
  }
  const isIdle = kind === 'serial' && operations.length === 0
  const hadFault = target !== undefined && !HOLDING_KINDS.has(kind)
  if (caller.outage !== undefined || (!isIdle && !hadFault)) return undefined
  let call = isIdle ? undefined : await callAgain(caller, operations[0]!)
  const isAfterExpiry = call !== undefined && call.outcome !== 'ok' && (await caller.expireLeases?.()) === true
  if (isAfterExpiry) call = await caller.call(operations[0]!)
  await caller.settle(laterWaitMs)
  return { call, changes: await caller.readChanges(), ...(isAfterExpiry && { isAfterExpiry }) }
}

async function callAgain(caller: Caller, label: string): Promise<CallResult> {
  for (let attempt = 1; ; attempt++) {
    const call = await caller.call(label)
    if (call.outcome !== 'unknown' || call.hangs === true || attempt === LATER_ATTEMPTS) return call
    await caller.pause(FIRST_RETRY_MS)
  }
}
