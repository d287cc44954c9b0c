import { quoted } from '../../reports/text/quoted.ts'
import { warn } from '../../runner/terminal/output.ts'
import type { HostOptions } from '../../runtime/host/host-machine.ts'
import type { HostEnd } from '../../runtime/host/incarnation/host.ts'
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { API_TOKEN_FILE, apiTokenFileOf, apiTokenOf } from '../cluster/api-token.ts'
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
import { isInsecure } from '../cluster/tls.ts'
import { clientCommandOf } from '../compose/next-steps.ts'
import { CLIENT_PORT, containerPath } from '../compose/nodes.ts'
import { readPublished } from '../compose/published.ts'
import { FixedMembership } from '../fixed/membership.ts'
import { readServer } from '../fixed/server-file.ts'
import { backupSource } from './backup.ts'
import { raftHealth } from './health.ts'
import { FileKeeper } from './members/file-keeper.ts'
import { RollbackGuard } from './rollback-guard.ts'
import type { ReplicatedSystem } from './system.ts'

/** A Raft cluster. It has a client, which can change its members and take backups. */
export class ReplicatedMembership extends FixedMembership implements Membership<ReplicatedSystem> {
  override hostOptions(layout: Layout, system: ReplicatedSystem, self: NodeId, wishes: ServerWishes): HostOptions {
    const { state } = readServer(layout, system, self)
    if (state === 'removed') {
      throw new UsageError(
        'removed',
        `${self} was removed from the cluster. To add it again: petrel client ${system.name} add ${self}.`,
      )
    }
    const options = super.hostOptions(layout, system, self, wishes)
    const guard = new RollbackGuard(system.name, self, options.dataDirectory)
    // Service names start with a dot, so they cannot collide with a server's name.
    const services = {
      '.guard': guard,
      '.health': raftHealth(self, () => guard.knownCommit),
      '.backup': backupSource(),
    }
    return { ...options, services: { ...services, ...options.services } }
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
    // The token must exist on the host, where clients of the API read it.
    apiTokenOf(layout)
    const servers = await super.composePlan(layout, system, plan)
    const http = httpService(system.name, Object.values(plan.onHost)[0]!)
    return { ...servers, services: [...servers.services, http] }
  }

  override nextSteps(layout: Layout, system: ReplicatedSystem): readonly string[] {
    const client = (request: string): string => clientCommandOf(layout, system.name, request)
    const published = readPublished(layout)?.[0]
    if (published === undefined) return [client('set bird petrel'), `${client('--http 8080')}   # serves a web page`]
    const page = nodeUrl(published, 'http')
    const credential = isInsecure(layout) ? '' : `-u ":$(cat ${quoted(apiTokenFileOf(layout))})" `
    return [`curl ${credential}-X PUT -d '{"value":"petrel"}' '${page}/api/value?key=bird'   # or open ${page}`]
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
    const end = await run(server, (event, detail) => {
      log.info({ note: event, detail }, event)
      keeper.noted(event)
    })
    await keeper.close()
    return end
  }

  async runClient(layout: Layout, system: ReplicatedSystem, call: ClientCall): Promise<number> {
    const { replicatedClient } = await import('./client.ts')
    return replicatedClient(layout, system, call)
  }

  memberCommandOf({ directory }: Layout, { name }: ReplicatedSystem, request: string): string {
    return `petrel client ${name} ${request} --directory ${quoted(directory)}`
  }

  backupsOf({ name }: ReplicatedSystem): Backups {
    return {
      exampleRequest: `backup ${name}.backup`,
      restore: async ({ entries }, { addresses }) => {
        const { restoredRaftDisks } = await import('./recovery.ts')
        return { disks: restoredRaftDisks(Object.keys(addresses), entries) }
      },
    }
  }
}

/** The client that serves the HTTP API. It is the only service that the host reaches. */
function httpService(system: string, address: Address): PetrelService {
  return {
    name: 'http',
    command: ['client', system, '--http', `0.0.0.0:${CLIENT_PORT}`, '--allowed-hosts', 'http'],
    healthUrl: `http://127.0.0.1:${CLIENT_PORT}/api/leader`,
    healthTokenFile: containerPath(system, 'configuration', API_TOKEN_FILE),
    published: { address, containerPort: CLIENT_PORT },
  }
}
