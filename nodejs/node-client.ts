import type { AnyMachine, NodeId, PlainData } from '../sim/machine/machine.ts'
import type { ClientSetup } from '../explore/scenario/define-scenario.ts'
import type { Program } from './host/program.ts'
import { machineOf } from './machine.ts'
import { type FileUrl, type NodeProgramOptions, specOf } from './program-options.ts'
import { bugBehind, messageOf } from './client-errors.ts'
import { recordedInput } from '../checks/follow-up.ts'

/** The argument passed to a client function. */
export interface NodeOperation<Input = unknown> {
  /** The operation's number in the workload, unique within the history. */
  readonly id: number
  readonly input: Input
  /** The host names of the servers. In a property's final read, each entry is the one server to ask. */
  readonly servers: readonly NodeId[]
  /** Milliseconds since the client started. */
  readonly now: () => number
  /** Ends the operation as failed. Call it only if the operation certainly had no effect. */
  readonly refuse: (reason?: string) => never
}

/**
 * Performs one operation and returns its result. A failed assertion, a programming error or an unsupported API fails
 * the run. Any other error, such as a network error, leaves the outcome unknown.
 */
export type NodeClientWork<Input = unknown> = (operation: NodeOperation<Input>) => Promise<unknown>

export interface NodeClientOptions extends NodeProgramOptions {
  /** How long to wait for an operation before recording its outcome as unknown. Default: 1000. */
  readonly timeoutMs?: number
}

class Refused extends Error {}

/**
 * Creates a client from an async function: `defineScenario({ client: nodeClient(async ({ input, servers }) => …) })`.
 * Operations run one at a time, no earlier than planned.
 *
 * An inline function gets simulated timers, clocks, randomness and `fetch`. To use `node:net` or other modules, make
 * the function the default export of a file and pass its path.
 */
export function nodeClient<Input = unknown>(
  work: NodeClientWork<Input> | string | FileUrl,
  options: NodeClientOptions = {},
): (setup: ClientSetup) => AnyMachine {
  const call = new Error('called')
  const spec =
    typeof work === 'function'
      ? { ...specOf(undefined, options, call), exports: { default: work } }
      : specOf(work, options, call)
  return (setup) =>
    machineOf(spec, async (load, program) => {
      const { default: ask } = (await load()) as { readonly default?: unknown }
      if (typeof ask !== 'function')
        throw new Error(`${spec.file} must export its client function as the default export`)
      await workThrough(ask as NodeClientWork, setup, program, options.timeoutMs ?? 1000)
    })
}

async function workThrough(
  work: NodeClientWork,
  setup: ClientSetup,
  program: Program,
  timeoutMs: number,
): Promise<void> {
  const { history } = program.ctx
  const now = (): number => program.ctx.now
  const refuse = (reason = 'refused'): never => {
    throw new Refused(reason)
  }
  for (const operation of setup.operations) {
    const { id, input, atMs, idleMs, server } = operation
    if (history.begun(id)) continue
    // Prefer the run's elapsed time: the client's clock resets on a restart, which would repeat the whole wait.
    const waitMs = atMs - (history.elapsedMs?.() ?? now())
    if (waitMs > 0) await program.sleep(waitMs)
    const shiftMs = program.ctx.kernel.choices.beforeRequest(id, idleMs)
    if (shiftMs > 0) await program.sleep(shiftMs)
    history.invoke(id, recordedInput(operation))
    const servers = server === undefined ? setup.servers : setup.servers.map(() => server)
    const response = perform(work, { id, input, servers, now, refuse }, program)
    await withinTime(program, timeoutMs, response).then(
      (output) => program.ctx.history.ok(id, (output ?? null) as PlainData),
      (error: unknown) => program.ctx.history[error instanceof Refused ? 'fail' : 'info'](id, messageOf(error)),
    )
  }
}

/** A bug fails the run even if it shows after the operation has timed out. */
async function perform(work: NodeClientWork, operation: NodeOperation, program: Program): Promise<unknown> {
  try {
    return await work(operation)
  } catch (error) {
    const bug = bugBehind(error)
    if (bug !== undefined) program.fail(bug)
    throw error
  }
}

async function withinTime(program: Program, timeoutMs: number, answer: Promise<unknown>): Promise<unknown> {
  return await new Promise((resolve, reject) => {
    const cancel = program.wake(() => reject(new Error(`no response within ${timeoutMs} ms`)), timeoutMs)
    answer.then(resolve, reject).finally(cancel)
  })
}
