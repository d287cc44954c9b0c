/** A cluster as the manual sets it up on several hosts: one `petrel node` to a host, and a desk for its operator. */
import { DESK_ROLE, SPARE_ROLE } from '../../../explore/scenario/deployed.ts'
import type { NodeId } from '../../../sim/machine/machine.ts'
import type { Actor } from '../site/actor.ts'
import type { Deployment } from '../site/driver.ts'
import { SERVES_AGAIN } from '../site/exits.ts'
import { DIRECTORY, type Files, filesOfNode, filesUnder } from '../site/files.ts'
import { describeReply } from '../site/http.ts'
import type { Site } from '../site/site.ts'

export const NODE_PORT = 7101
/** The host on which the cluster was set up. */
export const ADMIN = 'admin'
/** The host of a cluster that is restored from a backup. */
export const RESTORED = 'restored'
const METRICS_PORT = 9101
const READY_TIMEOUT_MS = 3000

export interface ClusterOptions {
  readonly system: string
  /** Those of the first role come first. Each runs on the host of its name. */
  readonly nodes: readonly { readonly id: NodeId; readonly role: string }[]
  /** The names of further hosts that get the configuration, for commands. */
  readonly desks: readonly NodeId[]
  /** Options of `petrel setup`. */
  readonly setUpWords: readonly string[]
  /** Options of every command. */
  readonly commonWords?: readonly string[]
  /** Options of `petrel node`. */
  readonly nodeWords?: (id: NodeId) => readonly string[]
}

export class Cluster {
  readonly options: ClusterOptions
  /** The nodes that must serve in the end. */
  readonly members: Set<NodeId>
  readonly servers: readonly NodeId[]
  /** The host of a node that the operator adds. */
  readonly spare: NodeId

  constructor(options: ClusterOptions) {
    const { nodes } = options
    this.options = options
    this.members = new Set(nodes.map(({ id }) => id))
    this.servers = nodes.filter(({ role }) => role === nodes[0]!.role).map(({ id }) => id)
    this.spare = `n${this.servers.length + 1}`
  }

  get hosts(): Deployment['hosts'] {
    const { nodes, desks } = this.options
    const spares = [this.spare, RESTORED].filter((id) => !nodes.some((node) => node.id === id))
    return [
      ...nodes,
      ...spares.map((id) => ({ id, role: SPARE_ROLE })),
      ...[ADMIN, ...desks].map((id) => ({ id, role: DESK_ROLE })),
    ]
  }

  /** The members of the first role. */
  get currentServers(): readonly NodeId[] {
    return [...this.servers, this.spare].filter((id) => this.members.has(id))
  }

  get setUpCommand(): readonly string[] {
    const { nodes, setUpWords } = this.options
    const hosts = nodes.map(({ id }) => id).join()
    const places = ['--nodes', `${this.servers.length}`, '--host', hosts, '--base-port', `${NODE_PORT}`]
    return this.words('setup', [...places, ...setUpWords])
  }

  words(command: string, more: readonly string[], directory: string = DIRECTORY): readonly string[] {
    const { system, commonWords = [] } = this.options
    return [command, system, ...more, '--directory', directory, ...commonWords]
  }

  /** @param ownFiles what a host has besides its part of the cluster's directory */
  begin(site: Site, files: Files, ownFiles: (host: NodeId) => Files = () => new Map()): void {
    site.install(ADMIN, files)
    const configuration = filesUnder(files, `${DIRECTORY}/configuration`)
    for (const id of this.options.desks) site.install(id, new Map([...configuration, ...ownFiles(id)]))
    for (const id of this.members) this.startNode(site, id, new Map([...filesOfNode(files, id), ...ownFiles(id)]))
  }

  startNode(site: Site, id: NodeId, files: Files): void {
    const { nodeWords } = this.options
    const words = this.words('node', [id, '--metrics', `0.0.0.0:${METRICS_PORT}`, ...(nodeWords?.(id) ?? [])])
    site.install(id, files)
    site.start(id, { kind: 'node', words })
  }

  async awaitReady(actor: Actor): Promise<void> {
    for (const host of this.members)
      await actor.insist(SERVES_AGAIN, `${host} is ready`, async () => {
        const reply = await actor.request(
          { host, port: METRICS_PORT },
          { method: 'GET', path: '/readyz' },
          READY_TIMEOUT_MS,
        )
        return reply.status === 200 ? undefined : `/readyz gives ${describeReply(reply)}`
      })
  }
}
