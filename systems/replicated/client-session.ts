import { join } from 'node:path'
import { randomBytes } from 'node:crypto'
import type { Address, Millis, NodeId, Tagged } from '../../sim/machine/machine.ts'
import { hostMachine, type HostedMachine } from '../../runtime/host/host-machine.ts'
import { silentLog } from '../../runtime/log/log.ts'
import type { PeerServices } from '../../runtime/host/services.ts'
import type { ReplicatedSystem } from './system.ts'
import type { Shown } from '../cluster/system/shown.ts'
import { temporaryFolder, type TemporaryFolder } from '../../runtime/host/data/temporary-folder.ts'
import { readClient, readParameters } from '../cluster/configuration.ts'
import type { Layout } from '../cluster/layout.ts'
import type { KnownCluster } from '../../runtime/net/known-cluster.ts'
import { knownClusterOf } from '../cluster/other-cluster.ts'
import { tlsFor } from '../cluster/tls.ts'
import type { ClientRequest } from './requests.ts'
import type { Answered } from '../../nodes/raft/messages/asking.ts'
import { protocolOf, SystemNode } from '../../nodes/system/system-node.ts'
import { HTTP_SERVICE } from '../../runtime/http/routes-edge.ts'

export interface SessionOptions {
  readonly layout: Layout
  readonly system: ReplicatedSystem
  /** The client whose configuration file is used. */
  readonly client: NodeId
  /** Overrides the server addresses in that file. */
  readonly servers?: Readonly<Record<NodeId, Address>> | undefined
  /** Servers of any other cluster are treated as if they were down. Default: the cluster of `layout`. */
  readonly cluster?: KnownCluster | undefined
  readonly timeoutMs?: Millis | undefined
  /** Other local peers of the client machine, such as a web server. */
  readonly services?: PeerServices
}

const PERSON = 'person'

/** Runs a system's client machine in this process and sends it requests. */
export class ClientSession {
  private readonly node: HostedMachine
  private readonly folder: TemporaryFolder
  private readonly waiting: Map<number, (answer: Tagged) => void>
  private lastId = 0

  private constructor(node: HostedMachine, folder: TemporaryFolder, waiting: ClientSession['waiting']) {
    this.node = node
    this.folder = folder
    this.waiting = waiting
  }

  static async open(options: SessionOptions): Promise<ClientSession> {
    const { layout, system, client, timeoutMs, services = {} } = options
    const servers = options.servers ?? readClient(layout, system, client).servers
    // Servers identify clients by name, and several processes may share one configuration.
    const self = `${client}-${randomBytes(6).toString('hex')}`
    const plan = { servers: Object.keys(servers), parameters: readParameters(layout, system) }
    const member = new SystemNode(system.definition, plan, self)
    const pool = system.replication.poolOf(member.setup, timeoutMs)
    const waiting: ClientSession['waiting'] = new Map()
    const folder = await temporaryFolder('client')
    try {
      const node = await hostMachine({
        self,
        machine: () => (Object.hasOwn(services, HTTP_SERVICE) ? member.gateway(pool) : pool),
        protocol: protocolOf(system.definition, plan.parameters),
        peers: servers,
        log: silentLog,
        clientOf: options.cluster ?? knownClusterOf(layout),
        ...tlsFor(layout),
        dataDirectory: join(folder.path, 'data'),
        services: {
          ...services,
          [PERSON]: {
            start: async () => undefined,
            receive: (message) => {
              waiting.get((message as Answered).id)?.(message)
            },
            stop: async () => undefined,
          },
        },
      })
      return new ClientSession(node, folder, waiting)
    } catch (error) {
      folder.remove()
      throw error
    }
  }

  /** Resolves when the client machine has stopped, for any reason. */
  get ended(): Promise<unknown> {
    return this.node.ended
  }

  /** Whether a request is in flight. */
  get isAsked(): boolean {
    return this.waiting.size > 0
  }

  async ask<Answer = Shown>(request: ClientRequest<Answer>): Promise<Answer> {
    const id = ++this.lastId
    const answer = new Promise<Tagged>((resolve) => this.waiting.set(id, resolve))
    this.node.deliver(PERSON, request.message(id))
    try {
      return request.read(await answer)
    } finally {
      this.waiting.delete(id)
    }
  }

  async close(): Promise<void> {
    await this.node.stop()
    this.folder.remove()
  }
}
