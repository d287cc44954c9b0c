import { STATUS_CODES } from 'node:http'
import { mustPass, oneOf } from '../../sim/validation/checked.ts'
import { bugBehind, messageOf } from '../../nodejs/client-errors.ts'
import type { ScriptRun } from '../script/script-run.ts'
import type { Spec } from '../search/data/spec.ts'
import { type CallResult, HANG_MS, MAX_MESSAGE_LENGTH } from '../search/data/trial.ts'
import type { OperationResponse } from '../search/types.ts'
import { parsedIfJson, toJson } from '../search/data/values.ts'
import { defaultOutcome, resultText } from '../search/run/calls.ts'

const anOutcome = oneOf(['ok', 'refused', 'unknown'])

function isStatus(value: unknown): value is number {
  return typeof value === 'number' && value >= 200 && value in STATUS_CODES
}

/** Normalizes the result of an operation: a response of fetch, axios, got or supertest, or a plain value. */
export async function responseOf(result: unknown): Promise<OperationResponse> {
  const { status: given, statusCode, body, data, text, bodyUsed } = Object(result) as Record<string, unknown>
  const status = [given, statusCode].find(isStatus)
  if (status === undefined) return { status, body: toJson(result) }
  const reader = (typeof text === 'function' ? result : body) as Partial<Response> | undefined
  if (typeof reader?.text === 'function')
    return { status, body: bodyUsed === true ? null : parsedIfJson(await reader.text()) }
  const isPlain = (result as object).constructor?.name === 'Object'
  return { status, body: toJson(data ?? body ?? (isPlain ? result : null)) }
}

/** Resolves with undefined if `work` takes longer. */
export async function within<Result>(
  run: ScriptRun,
  limitMs: number,
  work: Promise<Result>,
): Promise<Result | undefined> {
  let dueUs = run.world.nowUs + 1000 * limitMs
  try {
    return await Promise.race([work, run.until(() => dueUs).then(() => undefined)])
  } finally {
    dueUs = 0
  }
}

/** Calls an operation, and classifies what comes back. */
export async function callOperation(
  run: ScriptRun,
  spec: Spec,
  operation: string,
  context: unknown,
): Promise<CallResult> {
  const beganMs = run.world.nowMs
  const send = async (): Promise<OperationResponse | string> => {
    try {
      const result = await spec.operations[operation]!.run!(context)
      const { sentMs, receivedMs, status } = run.traffic.testHttp
      const response = await responseOf(result)
      if (response.status !== undefined || sentMs < beganMs) return response
      // The operation returned no status, so use that of the last HTTP response that it received, if any.
      return receivedMs > beganMs ? { ...response, status } : 'no response'
    } catch (error) {
      const { response } = Object(error) as { response?: { status?: unknown; statusCode?: unknown } }
      if (isStatus(response?.status ?? response?.statusCode)) return await responseOf(response)
      const bug = bugBehind(error)
      if (bug?.name === 'ReferenceError' || bug?.name === 'UsageError') throw error
      const message = messageOf(error).replaceAll(/\s+/g, ' ').slice(0, MAX_MESSAGE_LENGTH)
      // Helpers often assert the status or parse the body, which fails for the errors that faults cause.
      if (bug !== undefined)
        run.evidence.add('warning', `${operation} threw "${bug.name}: ${message}", which counts as an unknown outcome.`)
      return message
    }
  }
  const response = await within(run, HANG_MS, send())
  const common = { operation, durationMs: run.world.nowMs - beganMs }
  if (typeof response !== 'object')
    return { ...common, outcome: 'unknown', text: response ?? 'no response', hangs: response === undefined }
  const usual = defaultOutcome(response)
  const { status = 200 } = response
  let outcome = usual
  try {
    // Skip the user's `outcome` function for 5xx: it may fail on an error page, or mistake it for a success.
    if (status < 500) outcome = (await spec.outcome?.(response, operation)) ?? usual
  } catch (error) {
    if (usual === 'ok') throw error
    run.evidence.add(
      'warning',
      `"outcome" threw "${messageOf(error).slice(0, MAX_MESSAGE_LENGTH)}" for an error response of ${operation}.`,
    )
  }
  mustPass(anOutcome, outcome, 'bad-option', 'the result of "outcome"')
  if (status === spec.operations[operation]!.expectedStatus) outcome = 'ok'
  const text = resultText(response.status, outcome)
  return { ...common, outcome, status: response.status, text, body: response.body }
}
