/** Runs Petrel's helpers, such as routes and calls to outside services, inside a node's machine. */
import type { AnyMachine, Context, Millis, NodeId, Random, Tagged, TimerName } from '../../sim/machine/machine.ts'
import { refusePromise } from '../../sim/machine/promise.ts'
import { ForwardingContext } from '../forwarding-context.ts'
import type { Protocol } from '../../sim/machine/protocol.ts'

/** A peer inside a machine. It gets what the machine sends to its name, and starts when it is first needed. */
export interface Part extends AnyMachine {
  /** Whether a message from outside the node is for this part. */
  readonly takes?: (from: NodeId, message: Tagged) => boolean
}

/** The name by which parts know their machine. Like the names of services, it cannot be that of a node. */
export const MACHINE = '.machine'

/** The parts keep their states in this field, so that properties and recordings see the machine's own state. */
interface WithParts {
  $parts?: Record<string, unknown>
}

/** Undefined until the part has started. */
export function partStateIn(nodeState: object, name: string): unknown {
  return (nodeState as WithParts).$parts?.[name]
}

interface PartTimer extends Tagged {
  readonly $part: string
  readonly timer: TimerName
}

type AnyContext = Context<Tagged, TimerName>
type Delay = Millis | readonly [min: Millis, max: Millis]

interface InnerMessage {
  readonly from: string
  readonly to: string
  readonly message: Tagged
}

/** Reached only by a machine that answers each immediate answer with a new call. */
const MAX_ANSWERS_PER_EVENT = 10_000
const CALLS: ReadonlySet<string> = new Set(['fetch', 'propose'])
const STOP: Tagged = { type: 'stop' }

/**
 * A part handles a message of the machine at once, so its outputs keep their place among the machine's own. What it
 * sends to the machine is handled in the same event, after the running handler. At a graceful stop, the part with an
 * `onStop` finishes first.
 */
export function withParts(machine: AnyMachine, parts: ReadonlyMap<string, Part>, protocol: Protocol = {}): AnyMachine {
  if (parts.size === 0) return machine
  let exchange: Exchange | undefined
  const begin = (state: WithParts, ctx: AnyContext): Exchange => {
    if (exchange?.outer !== ctx) exchange = new Exchange(machine, parts, protocol, ctx)
    return exchange.begin(state)
  }
  const hasStop = [machine, ...parts.values()].some(({ onStop }) => onStop !== undefined)
  return {
    start: (ctx) => begin({}, ctx).start(),
    onMessage: (state, ctx, from, message) => begin(state, ctx).onMessage(from, message),
    onTimer: (state, ctx, timer) => begin(state, ctx).onTimer(timer),
    onPeer: (state, ctx, peer, status) => begin(state, ctx).onPeer(peer, status),
    onStop: hasStop ? (state, ctx) => begin(state, ctx).onStop() : undefined,
  }
}

/** Carries the messages between a machine and its parts. Between two events it holds nothing that matters. */
class Exchange {
  readonly outer: AnyContext
  private readonly machine: AnyMachine
  private readonly parts: ReadonlyMap<string, Part>
  private readonly protocol: Protocol
  private readonly machineContext: MachineContext
  private readonly contexts = new Map<string, PartContext>()
  private readonly forParts: InnerMessage[] = []
  private readonly forMachine: InnerMessage[] = []
  private state: WithParts = {}

  constructor(machine: AnyMachine, parts: ReadonlyMap<string, Part>, protocol: Protocol, outer: AnyContext) {
    this.protocol = protocol
    this.machine = machine
    this.parts = parts
    this.outer = outer
    this.machineContext = new MachineContext(outer, this)
    for (const name of parts.keys()) this.contexts.set(name, new PartContext(outer, this, name))
  }

  begin(state: WithParts): this {
    this.state = state
    // A handler that threw may have left messages.
    if (this.forParts.length > 0) this.forParts.length = 0
    if (this.forMachine.length > 0) this.forMachine.length = 0
    return this
  }

  start(): unknown {
    const early = this.state
    this.state = this.machine.start(this.machineContext)
    refusePromise(this.state, 'start', this.outer.self)
    // A machine that stores its whole state brings back the parts of its last process.
    if (this.state?.$parts !== undefined) delete this.state.$parts
    if (early.$parts !== undefined) Object.assign(this.partStates(), early.$parts)
    this.finish()
    return this.state
  }

  onMessage(from: NodeId, message: Tagged): void {
    const to = this.findTaker(from, message)
    if (to === undefined) this.tellMachine(from, message)
    else this.forParts.push({ from, to, message })
    this.finish()
  }

  onTimer(timer: TimerName): void {
    if (typeof timer === 'object' && '$part' in timer) {
      const { $part: name, timer: own } = timer as PartTimer
      this.parts.get(name)!.onTimer!(this.stateOf(name), this.contexts.get(name), own)
    } else if (this.machine.onTimer === undefined) throw new TypeError('a timer has come, and there is no onTimer')
    else refusePromise(this.machine.onTimer(this.state, this.machineContext, timer), 'onTimer', this.outer.self)
    this.finish()
  }

  onPeer(peer: NodeId, status: 'up' | 'down'): void {
    refusePromise(this.machine.onPeer?.(this.state, this.machineContext, peer, status), 'onPeer', this.outer.self)
    for (const [name, state] of Object.entries(this.state?.$parts ?? {}))
      this.parts.get(name)?.onPeer?.(state, this.contexts.get(name), peer, status)
    this.finish()
  }

  onStop(): void {
    const [name, part] = [...this.parts].find(([, { onStop }]) => onStop !== undefined) ?? []
    if (name === undefined) this.stopMachine(MACHINE)
    else part!.onStop!(this.stateOf(name), this.contexts.get(name))
    this.finish()
  }

  stopMachine(from: string): void {
    this.forMachine.push({ from, to: MACHINE, message: STOP })
  }

  /** Returns false if the receiver is outside the node. A part's own name stands for the real thing of that name. */
  post(from: string, to: NodeId, message: Tagged): boolean {
    if (to === MACHINE && from !== MACHINE) this.forMachine.push({ from, to, message })
    else if (to !== from && this.parts.has(to)) this.forParts.push({ from, to, message })
    else return false
    return true
  }

  /** Without this, the error for a misspelt name would blame the protocol. */
  refuseStrayCall(to: NodeId, { type }: Tagged): void {
    if (!CALLS.has(type) || Object.hasOwn(this.protocol, type)) return
    const names = [...this.parts.keys()].filter((name) => !name.startsWith('.')).join(', ') || 'none'
    throw new TypeError(
      `"${type}" was sent to ${to}, which is no replicated role or outside service. There are: ${names}`,
    )
  }

  runParts(): void {
    for (let next = this.forParts.shift(); next !== undefined; next = this.forParts.shift()) {
      const { from, to, message } = next
      this.parts.get(to)!.onMessage(this.stateOf(to), this.contexts.get(to), from, message)
    }
  }

  private finish(): void {
    this.runParts()
    for (let count = 0; this.forMachine.length > 0; count++) {
      const { from, message } = this.forMachine.shift()!
      if (count === MAX_ANSWERS_PER_EVENT)
        throw new Error(`the machine keeps calling ${from}, which answers at once. Repeat a refused call after a timer`)
      this.tellMachine(from, message)
    }
  }

  private tellMachine(from: NodeId, message: Tagged): void {
    const { machine, machineContext: ctx, state } = this
    if (message !== STOP) refusePromise(machine.onMessage(state, ctx, from, message), 'onMessage', ctx.self)
    else if (machine.onStop === undefined) ctx.exit('it was asked to stop')
    else refusePromise(machine.onStop(state, ctx), 'onStop', ctx.self)
  }

  private findTaker(from: NodeId, message: Tagged): string | undefined {
    for (const [name, part] of this.parts) if (part.takes?.(from, message) === true) return name
    return undefined
  }

  private stateOf(name: string): unknown {
    return (this.partStates()[name] ??= this.parts.get(name)!.start(this.contexts.get(name)))
  }

  private partStates(): Record<string, unknown> {
    const { state } = this
    if (state?.$parts !== undefined) return state.$parts
    const isRecord = Object.prototype.toString.call(state) === '[object Object]'
    if (!isRecord)
      throw new TypeError('the state of a machine with routes or calls must be an object, such as { jobs }')
    return (state.$parts = {})
  }
}

class MachineContext extends ForwardingContext<Tagged, TimerName> {
  private readonly exchange: Exchange

  constructor(outer: AnyContext, exchange: Exchange) {
    super(outer)
    this.exchange = exchange
  }

  override send(to: NodeId, message: Tagged): void {
    if (this.exchange.post(MACHINE, to, message)) return this.exchange.runParts()
    this.exchange.refuseStrayCall(to, message)
    this.outer.send(to, message)
  }
}

class PartContext extends ForwardingContext<Tagged, TimerName> {
  private readonly exchange: Exchange
  private readonly name: string

  constructor(outer: AnyContext, exchange: Exchange, name: string) {
    super(outer)
    this.exchange = exchange
    this.name = name
  }

  override get random(): Random {
    return this.outer.random.named(`${this.name}/`)
  }

  override send(to: NodeId, message: Tagged): void {
    if (!this.exchange.post(this.name, to, message)) this.outer.send(to, message)
  }

  override setTimer(timer: TimerName, after: Delay): void {
    this.outer.setTimer(this.outerTimer(timer), after)
  }

  override cancelTimer(timer: TimerName): void {
    this.outer.cancelTimer(this.outerTimer(timer))
  }

  /** The part has finished its work, so the machine's own stop begins. */
  override exit(): void {
    this.exchange.stopMachine(this.name)
  }

  private outerTimer(timer: TimerName): PartTimer {
    return { type: `${this.name}/${typeof timer === 'string' ? timer : timer.type}`, $part: this.name, timer }
  }
}

/** Ids start at random, so that an answer to an earlier process of the node matches no new call. */
export function drawFirstId({ random }: Pick<AnyContext, 'random'>): number {
  return random.integer(0, 0x3fff_ffff) * 0x10_0000
}
