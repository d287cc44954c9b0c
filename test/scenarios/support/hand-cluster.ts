import type { AlwaysProperty, ClusterView, NodeView } from '../../../checks/property.ts'
import { dictionary } from '../../../nodes/dictionary/dictionary.ts'
import { raftInvariants } from '../../../nodes/raft/properties/invariants.ts'
import type { ClusterChange } from '../../../nodes/raft/messages/cluster-change.ts'
import type { RaftMessage } from '../../../nodes/raft/messages/messages.ts'
import { formatServer } from '../../../nodes/raft/storage/persistence.ts'
import type { RaftOptions } from '../../../nodes/raft/state/raft.ts'
import type { RaftState } from '../../../nodes/raft/state/state.ts'
import { HandDriven, type Message } from '../../nodes/support/hand-driven.ts'
import { raftServerWithBug } from '../../../nodes/raft/bugs/index.ts'

export interface OnTheWay {
  readonly from: string
  readonly to: string
  readonly message: Message
}

type MessageFilter = (envelope: OnTheWay) => boolean

interface ClusterOptions extends Partial<RaftOptions> {
  readonly bug?: string | undefined
  readonly servers?: readonly string[]
  /** Servers that are running but are not yet cluster members. */
  readonly spare?: readonly string[]
}

/** Basic Raft as in the paper. Tests opt in to the extensions from the dissertation. */
const PAPER = { preVote: false, checkQuorum: false, maxRepeatedEntries: 0 }

/**
 * A manually driven cluster. The test decides which timers fire and which messages arrive; the rest stay in flight.
 * Writes are durable immediately. The invariants are checked after each step.
 */
export class HandCluster {
  readonly wire: OnTheWay[] = []
  readonly broken: string[] = []
  /** The messages sent to clients, in order. */
  readonly told: Message[] = []
  private readonly servers = new Map<string, HandDriven<RaftState>>()
  private readonly incarnations = new Map<string, number>()
  private readonly machine: () => ReturnType<typeof raftServerWithBug>
  private readonly watchers: readonly { readonly property: AlwaysProperty; readonly memory: unknown }[]
  private serial = 0

  constructor({ bug, servers = ['n1', 'n2', 'n3', 'n4', 'n5'], spare = [], ...options }: ClusterOptions = {}) {
    this.watchers = raftInvariants.map((property) => ({ property, memory: property.memory() }))
    this.machine = () => raftServerWithBug({ servers, stateMachine: dictionary, bug, ...PAPER, ...options })
    for (const id of [...servers, ...spare]) {
      this.servers.set(id, new HandDriven(this.machine(), id, formatServer(id)))
      this.incarnations.set(id, 1)
    }
  }

  state(id: string): RaftState {
    return this.servers.get(id)!.state
  }

  notes(id: string): readonly string[] {
    return this.servers.get(id)!.ctx.notes
  }

  timer(id: string): number | readonly [number, number] | undefined {
    return this.servers.get(id)!.ctx.timers.get('election')
  }

  /** Advances all clocks. */
  wait(ms: number): void {
    for (const { ctx } of this.servers.values()) ctx.now += ms
  }

  /** Fires a server's election timer. */
  timeout(id: string): void {
    this.carryOut(id, (server) => server.fire('election'))
  }

  heartbeat(id: string): void {
    this.carryOut(id, (server) => server.fire('heartbeat'))
  }

  /** Sends a client write to a server, using a new session each time. */
  ask(id: string, value: string): void {
    const command = { action: 'set', key: 'x', value }
    this.give({ from: 'c1', to: id, message: request(`s${++this.serial}`, command) })
  }

  /** Sends a membership change request to a server. */
  change(id: string, action: ClusterChange['action'], server: string): void {
    const change = { action, server }
    this.give({
      from: 'admin',
      to: id,
      message: { type: 'ClusterRequest', session: 'admin', serial: ++this.serial, change },
    })
  }

  /** Delivers one message. Call it again to duplicate the message. */
  give({ from, to, message }: OnTheWay): void {
    this.carryOut(to, (server) => server.receive(from, message))
  }

  /** Delivers matching messages, including those sent in response, until none remain. */
  deliver(matches: MessageFilter = () => true): void {
    for (let place = this.wire.findIndex(matches); place >= 0; place = this.wire.findIndex(matches)) {
      this.give(this.wire.splice(place, 1)[0]!)
    }
  }

  /** Removes and returns matching in-flight messages, to delay or drop them. */
  take(matches: MessageFilter = () => true): OnTheWay[] {
    const taken = this.wire.filter(matches)
    this.wire.splice(0, this.wire.length, ...this.wire.filter((envelope) => !matches(envelope)))
    return taken
  }

  /**
   * Elects a server in a new term with the votes of `voters`, who receive no other messages. If the server still
   * considers itself leader, it is restarted first.
   */
  elect(id: string, ...voters: string[]): void {
    if (this.state(id).role === 'leader') this.restart(id)
    const latest = Math.max(...[...this.servers.values()].map(({ state }) => state.term))
    while (this.state(id).term <= latest) {
      this.take(({ message }) => message.type === 'RequestVote')
      this.timeout(id)
    }
    const isVote: MessageFilter = ({ from, to, message }) =>
      message.type.startsWith('RequestVote') && (voters.includes(from) || voters.includes(to))
    this.deliver(isVote)
    this.take(({ message }) => message.type.startsWith('RequestVote'))
  }

  restart(id: string): void {
    this.servers.set(id, this.servers.get(id)!.restarted(this.machine()))
    this.incarnations.set(id, this.incarnations.get(id)! + 1)
    this.observe(id)
  }

  get view(): ClusterView {
    const nodes = [...this.servers.keys()].map((id) => this.nodeView(id))
    return { nowMs: 0, nodes, node: (id) => nodes.find((node) => node.id === id) }
  }

  get leaders(): string[] {
    return [...this.servers].filter(([, { state }]) => state.role === 'leader').map(([id]) => id)
  }

  /** Runs a handler and queues the messages it sends. Only messages to itself are delivered immediately. */
  private carryOut(
    id: string,
    act: (server: HandDriven<RaftState>) => readonly { to: string; message: Message }[],
  ): void {
    const sent = [...act(this.servers.get(id)!)]
    this.observe(id)
    for (const { to, message } of sent) {
      if (to === id) this.give({ from: id, to, message })
      else if (this.servers.has(to)) this.wire.push({ from: id, to, message })
      else this.told.push(message)
    }
  }

  private observe(id: string): void {
    const { view } = this
    for (const { property, memory } of this.watchers) {
      if (property.check(view, memory, this.nodeView(id)) === undefined) continue
      if (!this.broken.includes(property.name)) this.broken.push(property.name)
    }
  }

  private nodeView(id: string): NodeView {
    const { state } = this.servers.get(id)!
    return { id, role: 'server', up: true, incarnation: this.incarnations.get(id)!, state }
  }
}

export const between =
  (...ids: string[]): MessageFilter =>
  ({ from, to }) =>
    ids.includes(from) && ids.includes(to)

export const ofType =
  (type: RaftMessage['type']): MessageFilter =>
  ({ message }) =>
    message.type === type

function request(session: string, command: object): Message {
  return { type: 'ClientRequest', session, serial: 1, command }
}
