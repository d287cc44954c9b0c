/** Test runners expect a body to run once. They have no public interface for this state, so every part is optional. */
import type { BodyHook } from '../../service-checks/script/test-machine.ts'

export interface ExpectState {
  assertionCalls?: number
  expectedAssertionsNumber?: number | null
  readonly snapshotState?: { readonly _counters?: Map<string, number> }
  /** Where jest keeps the failures of snapshots. */
  readonly suppressedErrors?: unknown[]
}

export interface VitestTask {
  readonly result?: { state: string; errors?: unknown[] | undefined }
  readonly context?: {
    readonly signal?: AbortSignal
    readonly expect?: { getState(): ExpectState }
    readonly _local?: boolean
    onTestFinished?(callback: () => void): void
  }
}

export interface RunnerState {
  readonly expect: readonly (ExpectState | undefined)[]
  readonly task?: VitestTask | undefined
  /** The errors of the running test of jest. */
  readonly errors?: unknown[] | undefined
}

const abandoned = new WeakSet<VitestTask>()

/** Gives each run the assertion and snapshot counters that the first one had, and makes soft assertions fail the run. */
export function bodyHookFor({ expect, task }: RunnerState): BodyHook {
  const states = expect.flatMap((state) =>
    state ? { state, first: { ...state }, counters: [...(state.snapshotState?._counters ?? [])] } : [],
  )
  const result = task?.result
  const [status, errorCount] = [result?.state, result?.errors?.length ?? 0]
  const takeSoftErrors = (): unknown[] => {
    // The test has ended without waiting, and that failure must stay.
    if (task !== undefined && abandoned.has(task)) return []
    const errors = result?.errors?.splice(errorCount) ?? []
    if (errors.length > 0) Object.assign(result!, { state: status }, errorCount === 0 && { errors: undefined })
    return [...errors, ...states.flatMap(({ state }) => state.suppressedErrors?.splice(0) ?? [])]
  }
  return async (body) => {
    for (const { state, first, counters } of states) {
      state.assertionCalls = first.assertionCalls ?? 0
      state.snapshotState?._counters?.clear()
      for (const [name, count] of counters) state.snapshotState!._counters!.set(name, count)
    }
    takeSoftErrors()
    const thrown = await (async () => body())().then(
      () => [],
      (error: unknown) => [error],
    )
    const errors = [...takeSoftErrors(), ...thrown]
    if (errors.length > 0) throw errors[0]
    for (const { state, first } of states) {
      const { expectedAssertionsNumber: expected, assertionCalls } = state
      if (typeof expected !== 'number' || expected === first.expectedAssertionsNumber) continue
      // Reset `expect.assertions()`, because the test body calls it again in each run.
      state.expectedAssertionsNumber = first.expectedAssertionsNumber ?? null
      if (expected !== assertionCalls) throw new Error(`expected ${expected} assertions, but got ${assertionCalls}`)
    }
  }
}

/** Fails the running test if it ends before `work`. node:test needs no help, as it reports the late rejection. */
export async function failIfUnawaited({ task, errors }: RunnerState, error: Error, work: Promise<void>): Promise<void> {
  let isPending = true
  task?.context?.onTestFinished?.(() => {
    if (isPending) abandoned.add(task)
    if (isPending && task.result?.state !== 'fail') throw error
  })
  errors?.push(error)
  try {
    await work
  } finally {
    isPending = false
    if (errors?.includes(error) === true) errors.splice(errors.indexOf(error), 1)
  }
}
