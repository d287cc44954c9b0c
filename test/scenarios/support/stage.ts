import type { AlwaysProperty, ClusterView } from '../../../checks/property.ts'
import { linearizable } from '../../../checks/linearizability/linearizable.ts'
import { dictionary, type DictionaryCommand } from '../../../nodes/dictionary/dictionary.ts'
import { dictionaryAnswerSchema, dictionaryCommandSchema } from '../../../nodes/dictionary/schemas.ts'
import { dictionaryModel } from '../../../nodes/dictionary/model.ts'
import { raftClient } from '../../../nodes/raft/clients/client.ts'
import { raftInvariants } from '../../../nodes/raft/properties/invariants.ts'
import type { RaftMessage } from '../../../nodes/raft/messages/messages.ts'
import { formatServer } from '../../../nodes/raft/storage/persistence.ts'
import { raftProtocol } from '../../../nodes/raft/messages/protocol.ts'
import type { RaftOptions } from '../../../nodes/raft/state/raft.ts'
import { raftSchemas } from '../../../nodes/raft/messages/schemas.ts'
import type { RaftState } from '../../../nodes/raft/state/state.ts'
import type { SimulatedNode } from '../../../sim/node/node.ts'
import type { Packet, RuleVerdict } from '../../../sim/delivery/rules.ts'
import { World } from '../../../sim/world.ts'
import { raftServerWithBug } from '../../../nodes/raft/bugs/index.ts'

export const SERVERS = ['n1', 'n2', 'n3', 'n4', 'n5']
const schemas = raftSchemas(dictionaryCommandSchema, dictionaryAnswerSchema)

export interface StagedOperation {
  readonly client: 'c1' | 'c2'
  readonly at: number
  /** The only server that the client contacts for this operation. */
  readonly server: string
  readonly input: DictionaryCommand
}

export interface Staging {
  readonly bug?: string | undefined
  readonly seed?: number
  /** A fixed election timeout per server, which makes the order of leaders predictable. */
  readonly timeoutsMs: readonly number[]
  readonly operations?: readonly StagedOperation[]
  /** Options for all servers. Defaults to basic Raft, since the dissertation's extensions would disturb the scripts. */
  readonly options?: Partial<RaftOptions>
}

export const PAPER: Partial<RaftOptions> = { preVote: false, checkQuorum: false, maxRepeatedEntries: 0 }

/** Five servers and two clients on lossless 5 ms links. The test injects all faults. */
export class Stage {
  readonly world: World
  /** The violated invariants, in order. */
  readonly broken: string[] = []
  private readonly watchers: readonly { readonly property: AlwaysProperty; readonly memory: unknown }[]

  constructor({ bug, seed = 1, timeoutsMs, operations = [], options = PAPER }: Staging) {
    this.watchers = raftInvariants.map((property) => ({ property, memory: property.memory() }))
    this.world = new World({
      seed,
      protocol: raftProtocol('datagram', schemas, dictionary),
      network: { latencyMs: [5, 5], loss: 0, duplication: 0 },
      syncMs: [1, 1],
      nodes: [
        ...SERVERS.map((id, place) => ({
          id,
          role: 'server',
          disk: formatServer(id),
          machine: () =>
            raftServerWithBug({
              servers: SERVERS,
              stateMachine: dictionary,
              bug,
              electionTimeoutMs: [timeoutsMs[place]!, timeoutsMs[place]!],
              ...options,
            }),
        })),
        ...operations.map(({ client, at, server, input }, place) => ({
          id: `${client}.${place + 1}`,
          role: 'client',
          machine: () =>
            raftClient({
              servers: [server],
              stateMachine: dictionary,
              operations: [{ id: place, atMs: at, input }],
              ...(options.sessionTtlMs === undefined ? {} : { sessionTtlMs: options.sessionTtlMs }),
            }),
        })),
      ],
      observe: (node) => this.observe(node),
    })
  }

  private observe(node: SimulatedNode): void {
    const { view } = this
    for (const { property, memory } of this.watchers) {
      if (property.check(view, memory, node) !== undefined && !this.broken.includes(property.name)) {
        this.broken.push(property.name)
      }
    }
  }

  rule(decide: (packet: Packet<RaftMessage>) => RuleVerdict): void {
    this.world.rule<RaftMessage>(decide)
  }

  get view(): ClusterView {
    const { world } = this
    return { nowMs: world.nowMs, nodes: world.nodes, node: (id) => world.find(id) }
  }

  leads(id: string): boolean {
    return this.server(id)?.role === 'leader'
  }

  /** The state of a server that is up. */
  server(id: string): RaftState | undefined {
    return this.world.state<RaftState>(id)
  }

  /** Steps the world until the condition holds. */
  runUntil(condition: () => boolean): void {
    for (let events = 0; !condition(); events++) {
      if (events === 100_000) throw new Error('the script waits for what never comes')
      this.world.step()
    }
  }

  /** The output of each successful operation, or the outcome of an unsuccessful one. */
  get answers(): readonly unknown[] {
    return [...this.world.history.operations]
      .sort((one, other) => one.id - other.id)
      .map(({ outcome, output }) => (outcome === 'ok' ? output : outcome))
  }

  /** The shape of the first linearizability violation, if there is one. */
  get contradiction(): string | undefined {
    const verdict = linearizable(dictionaryModel).check(this.world.history.operations, this.view)
    return verdict.verdict === 'violated' ? verdict.violations[0]!.shape : undefined
  }
}

export function set(value: string): DictionaryCommand {
  return { action: 'set', key: 'x', value }
}

export const get: DictionaryCommand = { action: 'get', key: 'x' }
