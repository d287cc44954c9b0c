import { STATUS_CODES } from 'node:http'
import type { Flow } from '../../sim/delivery/connection.ts'
import { Kind } from '../../sim/events/trace.ts'
import type { Fault, FaultNow } from '../../sim/faults/faults.ts'
import { mix, mixText } from '../../sim/random/mix.ts'
import { answerWithError } from '../../sim/traffic/gateway.ts'
import type { World } from '../../sim/world.ts'
import { TEST_NODE } from './test-node.ts'

export const GRACE_MS = 10_000
/** The first id of injected faults, which is above those of planned faults and of `World.inject`. */
const FIRST_ID = 0x1000000
/** TCP backs off exponentially, so it can stay silent for as long again as the outage lasted, plus this. */
const RETRANSMISSION_US = 1_000_000
const HELD_UNTIL_US = Number.MAX_SAFE_INTEGER

/** Injects the faults of a script, and ends them. */
export class Injector {
  /** Until this time, data that faults have held up may still arrive. */
  lateUntilUs = 0
  private readonly world: World
  private readonly deferred: (() => void)[] = []
  private readonly timed: { readonly atUs: number; readonly action: () => void }[] = []
  private readonly counts = new Map<string, number>()

  constructor(world: World) {
    this.world = world
  }

  /** Runs an action after the current event, because a process must not be stopped from within a handler. */
  defer(action: () => void): void {
    this.deferred.push(action)
  }

  /** Like `defer`, but after a delay, for which `withFaults` and `settle` wait. */
  after(ms: number, action: () => void): void {
    const atUs = this.world.nowUs + Math.round(ms * 1000)
    this.timed.push({ atUs, action })
    this.timed.sort((a, b) => a.atUs - b.atUs)
    this.lateUntilUs = Math.max(this.lateUntilUs, atUs + 1)
  }

  get nextActionUs(): number {
    return this.timed[0]?.atUs ?? Infinity
  }

  flush(): void {
    while (this.nextActionUs <= this.world.nowUs) this.timed.shift()!.action()
    while (this.deferred.length > 0) this.deferred.shift()!()
  }

  begin(given: FaultNow): Fault {
    const fault = this.completed(given)
    this.world.faultDriver.begin(fault)
    return fault
  }

  end(fault: Fault): void {
    const { faultDriver, nowUs } = this.world
    faultDriver.end(fault)
    if (fault.kind === 'crash-in-output') this.world.node(fault.node).armedCrash = undefined
    if (!('forMs' in fault) || 'node' in fault) return
    const beganUs = Math.round(fault.atMs * 1000)
    const lastedUs = Math.min(nowUs - beganUs, Math.round(fault.forMs * 1000))
    this.lateUntilUs = Math.max(this.lateUntilUs, beganUs + 2 * lastedUs + RETRANSMISSION_US)
  }

  /** Resets one connection, and with it loses the data that was about to arrive. */
  lose(flow: Flow): void {
    const { world } = this
    const [from, to] = [world.node(flow.from.node.id), world.node(flow.to.node.id)]
    const fault = this.record({ kind: 'stream-reset', from: [from.id], to: [to.id] })
    const { number, cause, bytes } = flow.segments[0]!
    const body = { kind: 'data', socket: flow.to.id, bytes }
    world.record(Kind.drop, to, from, 'tcp data', 0, number, cause, body, { fault, reason: 'connection reset' })
    world.count('stream-reset')
    world.kernels.connections.break(flow)
  }

  /** Holds up one connection, so that others can overtake it. */
  delay(flow: Flow, ms: number): void {
    const link = { from: [flow.from.node.id], to: [flow.to.node.id] }
    this.record({ kind: 'delay', probability: 1, delay: { shape: 'constant', ms }, forMs: ms, ...link })
    this.world.count('delay-constant')
    const segment = flow.segments[0]!
    segment.atUs = this.world.nowUs + Math.round(ms * 1000)
    this.lateUntilUs = Math.max(this.lateUntilUs, segment.atUs)
  }

  /** Holds up one connection until the returned function is called. */
  hold(flow: Flow, name: string): () => void {
    const { world } = this
    const segment = flow.segments[0]!
    segment.atUs = HELD_UNTIL_US
    world.note(world.node(TEST_NODE), 'step', `hold ${name}`)
    return () => {
      world.note(world.node(TEST_NODE), 'step', `release ${name}`)
      segment.atUs = world.nowUs
      world.kernels.connections.schedule(flow)
    }
  }

  /** Acts as a gateway that drops the message and sends the client an error of its own. */
  answer(flow: Flow, status: number): void {
    const { world } = this
    const client = flow.from.id > 0 ? flow.from : flow.to
    const statusText = STATUS_CODES[status] ?? 'Error'
    answerWithError(world, world.node(TEST_NODE), client, { status, statusText, format: 'json' })
  }

  private record(given: FaultNow): number {
    const fault = this.completed(given)
    this.world.record(Kind.fault, undefined, undefined, fault.kind, 0, fault.id, 0, fault, { fault: fault.id })
    return fault.id
  }

  /** The id seeds torn writes and the next process, so it must not change when shrinking removes other faults. */
  private completed(given: FaultNow): Fault {
    const key = JSON.stringify(given)
    const count = this.counts.get(key) ?? 0
    this.counts.set(key, count + 1)
    return { ...given, id: FIRST_ID + (mix(mixText(0, key), count) >>> 4), atMs: this.world.nowMs } as Fault
  }
}
