/** Gives the machines of a simulated run the context that they have in a model check without a clock. */
import type { AnyMachine, ClientContext, Tagged, TimerName } from '../../../sim/machine/machine.ts'
import type { Protocol } from '../../../sim/machine/protocol.ts'
import type {
  NodeSpec,
  Scenario,
  ScenarioInput,
  Settings,
  PlannedOperation,
  Topology,
} from '../../scenario/scenario.ts'
import { type Chooser, exploredRandom } from './explored-random.ts'

type Context = ClientContext<Tagged, TimerName>

/** Longer than any path takes, so that a timer or a sync happens only when a step says so. */
export const NEVER_MS = 1_000_000

/** A model check takes the first option of each setting that a seed would vary. */
export const chooseFirst: ScenarioInput['choose'] = (_name, options) => options[0]!

export function timelessTopology(
  scenario: Scenario,
  settings: Settings,
  operations: readonly PlannedOperation[],
): Topology {
  return scenario.topology({ settings, operations, choose: chooseFirst, timeless: true })
}

/** The path decides the order and the fate of every message, so all travel as datagrams, which need no connection. */
export function followingPath({ protocol, nodes }: Topology, draws: readonly number[]): Topology {
  let drawsTaken = 0
  const chooser: Chooser = { choose: (count) => (draws[drawsTaken++] ?? 0) % count }
  const types = Object.entries(protocol).map(([name, type]) => [name, { ...type, transport: 'datagram', open: true }])
  return { protocol: Object.fromEntries(types) as Protocol, nodes: nodes.map((spec) => timelessNode(spec, chooser)) }
}

function timelessNode({ id, role, disk, machine: create }: NodeSpec, chooser: Chooser): NodeSpec {
  let incarnation = 0
  const machine = (): AnyMachine => {
    const own = create()
    let drawn = 0
    const random = exploredRandom(chooser, id, ++incarnation, () => drawn++)
    const timeless = (ctx: Context): Context => ({
      self: id,
      now: 0,
      wallClock: 0,
      random,
      disk: ctx.disk,
      history: ctx.history,
      send: (to, message) => ctx.send(to, message),
      setTimer: (timer) => ctx.setTimer(timer, NEVER_MS),
      cancelTimer: (timer) => ctx.cancelTimer(timer),
      introduce: () => {},
      note: (event, detail) => ctx.note(event, detail),
      buggify: () => false,
      outboxLength: () => 0,
      exit: (reason) => ctx.exit(reason),
    })
    return {
      start: (ctx: Context) => own.start(timeless(ctx)),
      onMessage: (state: unknown, ctx: Context, from: string, message: Tagged) =>
        own.onMessage(state, timeless(ctx), from, message),
      onTimer: (state: unknown, ctx: Context, timer: TimerName) => own.onTimer!(state, timeless(ctx), timer),
    }
  }
  return { id, role, machine, ...(disk && { disk }) }
}
