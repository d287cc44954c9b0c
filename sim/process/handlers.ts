import type { AnyMachine, PlainData, Tagged } from '../machine/machine.ts'
import { hashPlain } from '../encoding/hash.ts'
import type { TypeInfo } from '../network/network.ts'
import type { ArmedTimer, SimulatedNode } from '../node/node.ts'
import { refusePromise } from '../machine/promise.ts'
import type { TraceHash } from '../events/run-record.ts'
import { Kind } from '../events/trace.ts'
import { StateHashes } from './state-hashes.ts'
import type { StepObserver } from './step-observer.ts'

/** The parts of the world needed to run handlers. */
export interface HandlerHost {
  readonly hash: TraceHash
  readonly outputs: { carryOut(node: SimulatedNode): void; keepDiskOnly(node: SimulatedNode): void }
  readonly processes: { stopAfter(node: SimulatedNode, error: unknown): void }
  readonly observe: ((node: SimulatedNode) => void) | undefined
  readonly stepObserver: StepObserver | undefined
  record(
    kind: number,
    node: SimulatedNode,
    peer: SimulatedNode | undefined,
    label: string,
    labelNumber: number,
    number: number,
    cause: number,
    body?: unknown,
  ): number
}

/** Calls one of a machine's handlers and returns its result. */
export type Handler = (machine: AnyMachine, context: unknown) => unknown

/** Runs handlers one at a time and executes their output. An uncaught error stops the node. */
export class Handlers {
  /** The node whose handler runs now. */
  handling: SimulatedNode | undefined
  /** The node whose handler has returned, and whose output is being executed. The observer hears of it afterwards. */
  finishing: SimulatedNode | undefined
  /** The peer whose message or connection status is being handled, and that input. Properties read them. */
  peer: SimulatedNode | undefined
  input: Tagged | 'up' | 'down' | undefined
  readonly stateHashes: StateHashes = new StateHashes()
  private readonly host: HandlerHost

  constructor(host: HandlerHost) {
    this.host = host
  }

  run(node: SimulatedNode, handler: Handler, name: keyof AnyMachine): void {
    this.handling = node
    let returned: unknown
    let thrown: unknown
    let threw = false
    try {
      returned = handler(node.machine!, node.context)
    } catch (error) {
      thrown = error
      threw = true
    }
    if (returned !== undefined) refusePromise(returned, name, node.id)
    this.finish(node, name, threw, thrown)
  }

  /** Records a delivery and calls `onMessage`. */
  receive(
    node: SimulatedNode,
    from: SimulatedNode,
    type: TypeInfo,
    message: Tagged,
    number: number,
    cause: number,
  ): void {
    const { host } = this
    host.record(Kind.deliver, node, from, type.name, type.number, number, cause, message)
    if (host.hash.contents !== undefined) host.hash.addContent(hashPlain(message as unknown as PlainData, 0))
    this.handling = node
    this.peer = from
    this.input = message
    let returned: unknown
    let thrown: unknown
    let threw = false
    try {
      returned = node.machine!.onMessage(node.state, node.context, from.id, message)
    } catch (error) {
      thrown = error
      threw = true
    }
    if (returned !== undefined) refusePromise(returned, 'onMessage', node.id)
    this.finish(node, type.name, threw, thrown)
  }

  /** Records a timer event and calls `onTimer`. */
  wake(node: SimulatedNode, { timer, key, label, cause }: ArmedTimer): void {
    this.host.record(Kind.timer, node, undefined, key, label, 0, cause, timer)
    this.handling = node
    const trigger = typeof timer === 'string' ? timer : timer.type
    let returned: unknown
    try {
      const machine = node.machine!
      if (machine.onTimer === undefined) throw new TypeError(`the timer ${key} has come, and there is no onTimer`)
      returned = machine.onTimer(node.state, node.context, timer)
    } catch (error) {
      this.finish(node, trigger, true, error)
      return
    }
    if (returned !== undefined) refusePromise(returned, 'onTimer', node.id)
    this.finish(node, trigger, false, undefined)
  }

  peerChanged(node: SimulatedNode, peer: SimulatedNode, status: 'up' | 'down'): void {
    if (!node.up) return
    this.host.record(status === 'up' ? Kind.peerUp : Kind.peerDown, node, peer, status, 0, peer.index, 0)
    if (node.machine!.onPeer === undefined) return
    this.peer = peer
    this.input = status
    this.run(node, (machine, context) => machine.onPeer!(node.state, context, peer.id, status), 'onPeer')
  }

  private finish(node: SimulatedNode, trigger: string, threw: boolean, thrown: unknown): void {
    const { host } = this
    this.handling = undefined
    host.stepObserver?.ended(node, trigger)
    this.finishing = node
    if (threw) {
      host.outputs.keepDiskOnly(node)
      host.processes.stopAfter(node, thrown)
    } else host.outputs.carryOut(node)
    this.finishing = undefined
    if (host.hash.contents !== undefined) this.stateHashes.add(node, host.hash)
    if (host.observe !== undefined) host.observe(node)
    this.peer = undefined
  }
}
