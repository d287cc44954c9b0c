/** Refuses a scenario whose nodes share state, or whose runs cannot be repeated. */
import { ISOLATION_ADVICE } from '../../explore/scenario/async-nodes.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import type { World } from '../../sim/world.ts'
import { firstDifferentCall } from '../../nodejs/host/calls.ts'
import type { RunInput } from '../run/nodes.ts'
import { listReplicas, type NodeProcess, type RunState } from '../run/process.ts'
import { QuietRun } from './quiet-run.ts'

/** Each event is compared on this many other replicas, in turn, so that the cost does not grow with their number. */
const COMPARED_REPLICAS = 3

/** A replica may have no value while it is catching up. The final check reports a `read` that still throws. */
export function readText(process: NodeProcess): string | undefined {
  const reading = process.read()
  return 'value' in reading ? reading.value : undefined
}

/** Handles an event. No time passes and no message arrives meanwhile, so the other replicas must keep their values. */
export function refuseSharing(state: RunState, handler: NodeProcess, turn: number, handle: () => void): void {
  const all = listReplicas(state).filter((replica) => replica !== handler)
  const others = all
    .slice(0, COMPARED_REPLICAS)
    .map((_, index) => all[(turn * COMPARED_REPLICAS + index) % all.length]!)
  const before = others.map(readText)
  handle()
  const changed = all.find(
    (replica) => others.includes(replica) && readText(replica) !== before[others.indexOf(replica)],
  )
  if (changed === undefined) return
  const { name } = state.definition
  if (readText(changed) !== readText(changed))
    throw new UsageError(
      'bad-scenario',
      `${name}: read of ${changed.role.name} returns another value on each call. It must not change the object.`,
    )
  throw new UsageError(
    'shared-state',
    `${name}: the value of ${changed.id} changed while only ${handler.id} was running, so they share a variable. ${ISOLATION_ADVICE}`,
  )
}

/** The second run does not call `read`, so this also finds one that changes its object. */
export function refuseDifferentRerun(input: RunInput, first: World): void {
  const rerun = (): World => {
    const run = new QuietRun(input, { seed: 1, verify: true })
    run.use(() => run.runTo(input.settings.durationMs))
    return run.world
  }
  const second = rerun()
  if (second.hash.contents!.every((hash, index) => hash === first.hash.contents![index])) return
  const call = firstDifferentCall(rerun, (text) => first.secrets.mask(text))
  const detail = call === undefined ? ' Also make sure that read does not change the object.' : ''
  const where = call === undefined ? '' : `; ${call}`
  throw new UsageError(
    'not-deterministic',
    `${input.definition.name} is not deterministic: two runs of one seed differed${where}. ${ISOLATION_ADVICE}${detail}`,
  )
}
