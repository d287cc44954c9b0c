import { remark } from '../../checks/remarks.ts'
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

/**
 * Helpers often assert the status or parse the body, which fails for the errors that faults cause. If the service has
 * answered with a success, the helper may instead have found a wrong response.
 */
function noteThrown({ traffic, evidence }: ScriptRun, beganMs: number, what: string): void {
  const { sentMs, receivedMs, status } = traffic.testHttp
  const hasSucceeded = sentMs >= beganMs && receivedMs > sentMs && status !== undefined && status < 400
  if (!hasSucceeded)
    return evidence.remark('warning', remark('judged harmless', `${what}, which counts as an unknown outcome.`))
  evidence.doubt({
    problem: `${what} after a response with status ${status}, which may be wrong.`,
    remedy: 'If the response is right, return it from the operation, and classify it with "outcome".',
  })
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
      if (bug !== undefined) noteThrown(run, beganMs, `${operation} threw "${bug.name}: ${message}"`)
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
    // The status alone makes it a refusal, which is the outcome that allows the least.
    const text = `"outcome" threw "${messageOf(error).slice(0, MAX_MESSAGE_LENGTH)}" for an error response of ${operation}.`
    run.evidence.remark('warning', remark('advice', text))
  }
  mustPass(anOutcome, outcome, 'bad-option', 'the result of "outcome"')
  if (status === spec.operations[operation]!.expectedStatus) outcome = 'ok'
  const text = resultText(response.status, outcome)
  return { ...common, outcome, status: response.status, text, body: response.body }
}
