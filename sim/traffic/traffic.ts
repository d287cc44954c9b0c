import type { Flow, Socket } from '../delivery/connection.ts'
import type { Connections } from '../delivery/connections.ts'
import type { ConnectionFault } from '../faults/connection-faults.ts'
import type { Fault } from '../faults/faults.ts'
import type { NodeId, Tagged } from '../machine/machine.ts'
import type { SimulatedNode } from '../node/node.ts'
import type { CallSite } from '../process/call-site.ts'
import type { KernelCall } from '../process/process-kernel.ts'
import { draw, mix } from '../random/mix.ts'
import { Conversation } from './conversation.ts'
import { answerWithError, closeCleanly, type GatewayHost } from './gateway.ts'
import type { Step } from './step.ts'

type FaultOf<Kind extends Fault['kind']> = Extract<Fault, { kind: Kind }>

export interface TrafficOptions {
  /** Host names that stand for several nodes. */
  readonly aliases?: ReadonlyMap<string, readonly NodeId[]> | undefined
  /** Called with the new world, before its first event. */
  watch?(world: TrafficHost): void
}

export interface TrafficObserver {
  /** Called before any fault that is aimed at the step. */
  stepped?(step: Step): void
  /** Called for each write to a connection with another node. */
  sentBytes?(bytes: number): void
  listened?(node: SimulatedNode, port: number): void
  connects?(node: SimulatedNode, peer: SimulatedNode, port: number): void
  /** `step` is the one at which the fault was aimed, if any. */
  faultBegan?(fault: Fault, step: Step | undefined): void
}

/** The parts of the world that `Traffic` uses. */
export interface TrafficHost extends GatewayHost {
  readonly nowUs: number
  readonly seed: number
  readonly nodes: readonly SimulatedNode[]
  readonly kernels: { readonly connections: Connections }
  readonly faultDriver: { reached(step: Step): void }
  find(id: NodeId): SimulatedNode | undefined
}

/** The trace note that names a socket whose connection has died. */
export const DEATH_NOTE = 'connection died'

const STATUS_TEXTS: ReadonlyMap<number, string> = new Map([
  [429, 'Too Many Requests'],
  [502, 'Bad Gateway'],
  [503, 'Service Unavailable'],
  [504, 'Gateway Timeout'],
])

/** Splits what async nodes send and write into steps, and gives the faults of single connections their effect. */
export class Traffic {
  readonly observers: TrafficObserver[] = []
  /** Where the system calls and datagrams that wait in a handler's output were made. */
  readonly sites = new WeakMap<object, CallSite>()
  readonly aliases: ReadonlyMap<string, readonly NodeId[]>
  private readonly host: TrafficHost
  private readonly conversations = new WeakMap<Socket, Conversation>()
  private readonly httpErrors = new Set<FaultOf<'http-error'>>()
  /** How many connections each node has opened to an alias. */
  private readonly routed = new Map<SimulatedNode, number>()

  constructor(host: TrafficHost, { aliases = new Map() }: TrafficOptions) {
    this.host = host
    this.aliases = aliases
  }

  reach(step: Step): void {
    for (const observer of this.observers) observer.stepped?.(step)
    this.host.faultDriver.reached(step)
  }

  sendsDatagram(node: SimulatedNode, peer: SimulatedNode, message: Tagged): void {
    this.reach({ type: 'datagram', name: message.type, node, peer, site: this.sites.get(message) })
  }

  /** Performs a `connect` call. A connection to an alias goes to any of its nodes that listens. */
  connect(node: SimulatedNode, call: Extract<KernelCall, { call: 'connect' }>, cause: number): void {
    const peer = this.route(node, call.to)
    const site = this.sites.get(call)
    for (const observer of this.observers) observer.connects?.(node, peer, call.port)
    if (peer !== node) this.reach({ type: 'connect', name: '', node, peer, site })
    const socket = this.host.kernels.connections.connect(node, call, peer, cause)
    this.conversations.set(socket, new Conversation(socket, site))
  }

  /** Called before a system call other than `connect` takes effect. */
  called(node: SimulatedNode, call: KernelCall): void {
    if (call.call === 'sync-file') this.reach({ type: 'write', name: '', node, site: this.sites.get(call), sync: call })
    if (call.call === 'listen') for (const observer of this.observers) observer.listened?.(node, call.port)
    if (call.call !== 'write') return
    const flow = this.host.kernels.connections.outgoingFlow(node, call.socket)
    if (flow === undefined || flow.from.node === flow.to.node) return
    for (const observer of this.observers) observer.sentBytes?.(call.bytes.length)
    const conversation = this.conversationOf(flow)
    const named = conversation.wrote(flow, call.bytes, this.sites.get(call), this.host.nowUs)
    if (named === undefined) return
    this.reach({ ...named, node, peer: this.host.nodes[flow.to.node.index], conversation })
    if (named.type !== 'request') return
    for (const fault of this.httpErrors) if (covers(fault, conversation)) this.refuse(conversation, fault)
  }

  /** Begins (`on`) or ends a fault. `aimed` is the connection of the step at which it was aimed. */
  apply(fault: Extract<Fault, ConnectionFault>, on: boolean, aimed: Conversation | undefined): void {
    if (fault.kind === 'dead-connection') return this.killConnections(this.host.find(fault.node)!)
    if (fault.kind === 'http-error' && !on) return void this.httpErrors.delete(fault)
    const affected = (aimed === undefined ? this.listOpen() : [aimed]).filter((one) => covers(fault, one))
    for (const conversation of affected)
      if (fault.kind === 'http-error') this.refuse(conversation, fault)
      else if (isIntact(conversation)) closeCleanly(this.host, this.clientOf(conversation), conversation, fault.code)
    if (fault.kind === 'http-error') this.httpErrors.add(fault)
  }

  /** The connections that a `dead-connection` fault of this node affects. */
  listKillable(node: SimulatedNode): readonly Conversation[] {
    return this.listOpen().filter((one) => one.client.node === node && one.isExposed && isIntact(one))
  }

  private conversationOf({ from, to }: Flow): Conversation {
    return this.conversations.get(from.id > 0 ? from : to)!
  }

  private route(client: SimulatedNode, name: NodeId): SimulatedNode {
    const { host } = this
    const members = this.aliases.get(name)?.map((id) => host.find(id)!)
    if (members === undefined) return host.find(name)!
    const listening = members.filter((member) => host.kernels.connections.isListening(member))
    const candidates = listening.length > 0 ? listening : members
    const count = this.routed.get(client) ?? 0
    this.routed.set(client, count + 1)
    return candidates[draw(mix(host.seed, client.key), count) % candidates.length]!
  }

  private refuse(conversation: Conversation, { status }: FaultOf<'http-error'>): void {
    if (!isIntact(conversation) || !conversation.isUnanswered) return
    const error = { status, statusText: STATUS_TEXTS.get(status)!, format: 'html' } as const
    answerWithError(this.host, this.clientOf(conversation), conversation.client, error)
  }

  private killConnections(node: SimulatedNode): void {
    const own = this.listKillable(node)
    for (const { client } of own) {
      this.host.note(node, DEATH_NOTE, { socket: client.id })
      this.host.kernels.connections.kill(client)
    }
    if (own.length > 0) this.host.count('dead-connection')
  }

  private listOpen(): readonly Conversation[] {
    const { nodes, kernels } = this.host
    const established = nodes.flatMap((node) => kernels.connections.socketsOf(node)).filter(({ flows }) => flows)
    return established.flatMap((socket) => this.conversations.get(socket) ?? [])
  }

  private clientOf({ client }: Conversation): SimulatedNode {
    return this.host.nodes[client.node.index]!
  }
}

function covers({ from, to }: FaultOf<'http-error' | 'clean-close'>, conversation: Conversation): boolean {
  const { node, flows } = conversation.client
  return conversation.isExposed && (from?.includes(node.id) ?? true) && (to?.includes(flows!.out.to.node.id) ?? true)
}

/** Whether neither the client nor an earlier fault has ended the connection. */
function isIntact({ client: { isOpen, flows } }: Conversation): boolean {
  return isOpen && !flows!.out.isEnded && flows!.out.droppedUntilUs === undefined && flows!.out.isDead !== true
}
