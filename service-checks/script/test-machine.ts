import type { AnyMachine } from '../../sim/machine/machine.ts'
import type { Program } from '../../nodejs/host/program.ts'
import type { ProgramSpec } from '../../nodejs/host/program-spec.ts'
import { machineOf } from '../../nodejs/machine.ts'
import { watchAllSettled, watchFetch } from './body-watch.ts'
import { bridgeSockets } from './client-sockets.ts'
import { Controls } from './controls.ts'
import { mistake, thrownFailure, unfinishedFailure } from './failures.ts'
import { type ScriptRun, WAKE_TIMER } from './script-run.ts'
import { testStackFormatter } from './source-maps.ts'
import type { Simulation } from './types.ts'

/** How long promises that the body did not await get to fail. */
const LINGER_US = 2_000_000

export interface Script {
  readonly spec: ProgramSpec
  readonly body: (sim: Simulation, run: ScriptRun) => unknown
  readonly timeLimitMs: number
}

/** Runs a body on behalf of a test runner. */
export type BodyHook = (body: () => unknown) => unknown

/** Set while a test runner's test is running. Such tests take turns. */
export const bodyHook: { current?: BodyHook | undefined } = {}

/** The process in which the body runs. */
export function testMachine(script: Script, run: () => ScriptRun): AnyMachine {
  let program: Program
  const machine = machineOf(script.spec, (_load, started) => runBody(script, run(), (program = started)))
  return {
    ...machine,
    start: (ctx) => {
      // An inline program finds its source lines with the formatter that is installed when it starts.
      const { prepareStackTrace } = Error
      Error.prepareStackTrace = testStackFormatter(script.spec.testScope!)
      try {
        return machine.start(ctx)
      } finally {
        Error.prepareStackTrace = prepareStackTrace
      }
    },
    onTimer: (state, ctx, timer) =>
      timer === WAKE_TIMER ? program.enter(() => run().wake()) : machine.onTimer!(state, ctx, timer),
  }
}

async function runBody({ spec, body, timeLimitMs }: Script, run: ScriptRun, program: Program): Promise<void> {
  const { world, services } = run
  const fail = (error: unknown): void => {
    const failure = thrownFailure(error, program.place)
    const exited = services.replicas.filter(({ node, plan }) => node.ended && plan.ready !== 'exit')
    run.fail({ ...failure, because: [...failure.because, ...exited.flatMap((replica) => services.explain(replica))] })
  }
  const controls = new Controls(run, fail)
  const pending = (): string[] => [...new Set([...controls.pending].map(({ name }) => name))]
  // The process stays alive while the body waits for the simulator.
  program.references++
  program.onUncaught = fail
  if (spec.testScope !== globalThis) program.prototypeOf = (name) => spec.testScope![name as 'Object'].prototype
  bridgeSockets(program)
  if (run.script !== undefined) {
    const [{ within }, watched] = [program, watchAllSettled(run, spec.testScope!)]
    program.within = (turn) => within(() => watched(turn))
    watchFetch(run, spec.testScope!)
  }
  await run.ready(() => services.replicas)

  run.steps = []
  const beganUs = world.nowUs
  let endedUs = Infinity
  void run
    .until(() => (endedUs === Infinity ? beganUs + Math.round(timeLimitMs * 1000) + run.extraUs : Infinity))
    .then(() =>
      run.fail(
        unfinishedFailure((world.nowUs - beganUs) / 1000, pending(), program.references > 1 || controls.sleeping > 0),
      ),
    )
  try {
    await (bodyHook.current ?? ((work) => work()))(() => body(controls.sim, run))
  } catch (error) {
    return fail(error)
  }
  endedUs = world.nowUs

  if (pending().length > 0)
    return run.fail(mistake(`the body returned before ${pending().join(', ')} had finished. Add "await".`))
  await run.until(() => (program.references > 1 || controls.sleeping > 0 ? endedUs + LINGER_US : 0))
  const exit = run.isCheck ? undefined : run.exits.findFailure()
  if (exit !== undefined) return run.fail(exit)
  const [trap] = run.traps
  // Other faults may have kept the request from being sent, so with `withFaults` the sweep decides from all runs.
  if (trap !== undefined && run.evidence.windows === 0)
    return run.fail(
      mistake(
        `${trap.call} matched nothing. Give the method and the path, without the query string, or see sim.steps().`,
      ),
    )
  run.isOver = true
}
