import { quoted } from '../../reports/text/quoted.ts'
import { warn } from '../../runner/terminal/output.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import type { HostEnd } from '../../runtime/host/incarnation/host.ts'
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { API_TOKEN_FILE, apiTokenOf } from '../cluster/api-token.ts'
import type { Layout } from '../cluster/layout.ts'
import type { ComposePlan, PetrelService } from '../cluster/system/containers.ts'
import type {
  Backups,
  ClientCall,
  ClusterObserver,
  Membership,
  NodeRun,
  SetUpPlan,
  UpSteps,
} from '../cluster/system/membership.ts'
import type { Addresses, ServerWishes, SetUpFlags } from '../cluster/system/options.ts'
import { clientCommandOf, configFlagOf } from '../compose/next-steps.ts'
import { CLIENT_PORT, containerPath } from '../compose/nodes.ts'
import { readPublished, runsInContainers } from '../compose/published.ts'
import { FixedMembership } from '../fixed/membership.ts'
import { readServer } from '../fixed/server-file.ts'
import { backupSource } from './backup.ts'
import { raftHealth } from './health.ts'
import { FileKeeper } from './members/file-keeper.ts'
import { RollbackGuard } from './rollback-guard.ts'
import type { ReplicatedSystem } from './system.ts'
import type { RaftState } from '../../nodes/raft/state/state.ts'
import type { Role } from '../../nodes/system/system.ts'
import { knownClusterOf } from '../cluster/other-cluster.ts'
import { DEFAULT_CLIENT } from '../cluster/shared-options.ts'
import { DEFAULT_RETRY_MS } from '../compose/backup-requests.ts'
import { isInsideContainer } from '../compose/inside.ts'
import { fixedHostOptions } from '../fixed/host-options.ts'
import { credentialOf } from '../fixed/next-steps.ts'
import { placeNodes } from '../fixed/roles.ts'
import { backedUpIn } from './backup-entries.ts'
import { backupRoute } from './backup-over-http.ts'
import { passiveService, type ServiceHost } from '../../runtime/host/services.ts'

/** A Raft cluster. It has a client, which can change its members and take backups. */
export class ReplicatedMembership extends FixedMembership implements Membership<ReplicatedSystem> {
  /** A server that exits by itself has found its disk damaged, and must be replaced. */
  override readonly isCleanExitFinal: boolean = false

  override hostOptions(layout: Layout, system: ReplicatedSystem, self: NodeId, wishes: ServerWishes): HostOptions {
    const { state, role } = readServer(layout, system, self)
    if (role !== undefined) return super.hostOptions(layout, system, self, wishes)
    if (state === 'removed') {
      throw new UsageError(
        'removed',
        `${self} was removed from the cluster. To add it again: petrel client ${system.name} add ${self}.`,
      )
    }
    // The host reaches containers only through HTTP.
    const hasBackupRoute = isInsideContainer() && !hasGateway(system)
    const client = { layout, system, client: DEFAULT_CLIENT }
    const hostRoutes = hasBackupRoute
      ? [backupRoute({ ...client, cluster: knownClusterOf(layout) }, DEFAULT_RETRY_MS)]
      : []
    const options = fixedHostOptions(layout, system, self, wishes, hostRoutes)
    const members = (own: unknown): readonly NodeId[] => (own as RaftState).configuration.servers
    const guard = new RollbackGuard(system.name, self, options.dataDirectory)
    // Service names start with a dot, so they cannot collide with a server's name.
    const services = {
      '.guard': guard,
      '.health': raftHealth(self, () => guard.knownCommit),
      '.backup': backupSource(system.replication),
    }
    return { ...options, cluster: { ...options.cluster, members }, services: { ...services, ...options.services } }
  }

  override async planSetUp(
    layout: Layout,
    system: ReplicatedSystem,
    flags: SetUpFlags,
    planned: Addresses,
  ): Promise<SetUpPlan> {
    if (flags.compose === true && flags.clients === 0)
      throw new UsageError('bad-option', '--compose needs a client for the HTTP API. Remove --clients 0.')
    return super.planSetUp(layout, system, flags, planned)
  }

  override async composePlan(layout: Layout, system: ReplicatedSystem, plan: SetUpPlan): Promise<ComposePlan> {
    const servers = await super.composePlan(layout, system, plan)
    if (!hasGateway(system)) return servers
    // The token must exist on the host, where clients of the API read it.
    apiTokenOf(layout)
    const published = servers.services.filter((service) => service.published !== undefined)
    const http = httpService(system, Object.values(plan.onHost)[published.length]!)
    return { ...servers, services: [...servers.services, http] }
  }

  override nextSteps(layout: Layout, system: ReplicatedSystem): readonly string[] {
    const { examples } = system
    const client = (request: string): string => clientCommandOf(layout, system, request)
    const ofNodes = super.nextSteps(layout, system)
    const gateway = hasGateway(system) ? readPublished(layout)?.at(-1) : undefined
    if (gateway !== undefined) {
      const url = nodeUrl(gateway, 'http')
      return [`curl ${credentialOf(layout)}${examples?.curl(url) ?? url}`]
    }
    if (runsInContainers(layout)) return ofNodes
    const ofGateway = hasGateway(system)
      ? [`${client('--http 8080')}   # serves ${examples ? 'a web page' : 'the routes'}`]
      : []
    return [...ofNodes, client(examples?.request ?? 'status'), ...ofGateway]
  }

  override upSteps(layout: Layout, system: ReplicatedSystem): UpSteps {
    const observe = (): ClusterObserver => {
      const keeper = new FileKeeper(layout, system, (sentence) => warn(sentence))
      return { noted: (_server, event) => keeper.noted(event), close: () => keeper.close() }
    }
    return { ...super.upSteps(layout, system), observe }
  }

  override async runNode(system: ReplicatedSystem, node: NodeRun): Promise<HostEnd | undefined> {
    const { layout, server, log, run } = node
    // The parent of a supervised node, such as `petrel up`, maintains the files of all nodes.
    if (layout === undefined || process.channel !== undefined) return super.runNode(system, node)
    const keeper = new FileKeeper(layout, system, (message) => log.warn({}, message))
    let host: ServiceHost | undefined
    const services = { ...server.services, '.files': { ...passiveService, attach: (own: ServiceHost) => (host = own) } }
    const end = await run({ ...server, services }, (event, detail) => {
      log.info({ note: event, detail }, event)
      keeper.noted(event, (host?.state() as RaftState | undefined)?.configuration?.servers)
    })
    await keeper.close()
    return end
  }

  async runClient(layout: Layout, system: ReplicatedSystem, call: ClientCall): Promise<number> {
    const { replicatedClient } = await import('./client.ts')
    return replicatedClient(layout, system, call)
  }

  override replacementOf(layout: Layout, system: ReplicatedSystem, id: NodeId): string | undefined {
    const isServer = readServer(layout, system, id).role === undefined
    return isServer ? this.memberCommandOf(layout, system, `replace ${id}`) : super.replacementOf(layout, system, id)
  }

  memberCommandOf({ directory }: Layout, system: ReplicatedSystem, request: string): string {
    return `petrel client ${system.name} ${request}${configFlagOf(system)} --directory ${quoted(directory)}`
  }

  backupsOf(system: ReplicatedSystem): Backups {
    const { name, replication } = system
    return {
      exampleRequest: `backup ${name}.backup`,
      unit: replication.definition.backup === undefined ? 'block' : 'key',
      restore: async ({ entries, parameters }, { addresses }) => {
        const { restoredRaftDisks } = await import('./recovery.ts')
        const nodes = placeNodes(system, parameters, Object.keys(addresses))
        const servers = nodes.filter(({ roleName }) => roleName === undefined).map(({ id }) => id)
        return { disks: restoredRaftDisks(servers, backedUpIn(replication, entries)) }
      },
    }
  }
}

function hasGateway({ definition }: ReplicatedSystem): boolean {
  return Object.values(definition.roles).some((role: Role) => role.hasGateway === true)
}

/** The client that serves the HTTP API. */
function httpService({ name, replication }: ReplicatedSystem, address: Address): PetrelService {
  if (replication.statusPath === undefined)
    throw new UsageError('bad-system', `The container of the gateway needs a health check. Give ${name} a statusPath.`)
  return {
    name: 'http',
    command: ['client', name, '--http', `0.0.0.0:${CLIENT_PORT}`, '--allowed-hosts', 'http'],
    healthUrl: `http://127.0.0.1:${CLIENT_PORT}${replication.statusPath}/leader`,
    healthTokenFile: containerPath(name, 'configuration', API_TOKEN_FILE),
    published: { address, containerPort: CLIENT_PORT },
  }
}
