import type { HostOptions } from '../../runtime/host/host-machine.ts'
import type { HostEnd } from '../../runtime/host/incarnation/host.ts'
import { nodeUrl } from '../../runtime/net/addresses/node-url.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import { readParameters } from '../cluster/configuration.ts'
import { dataDirectoryOf, type Layout } from '../cluster/layout.ts'
import type { ComposePlan } from '../cluster/system/containers.ts'
import type {
  Backups,
  ClientCall,
  Membership,
  NodeRun,
  SetUpPlan,
  SetUpSteps,
  UpSteps,
} from '../cluster/system/membership.ts'
import type { Addresses, OwnWords, ServerWishes, SetUpFlags, SetUpOptions, UpFlags } from '../cluster/system/options.ts'
import { clientCommandOf } from '../compose/next-steps.ts'
import { readPublished } from '../compose/published.ts'
import { ringPlan } from './compose-plan.ts'
import { nodeByItself } from './node-by-itself.ts'
import { nodesHere, readOpenNode } from './node-files.ts'
import { type OpenNode, openNodeOptions } from './open-node.ts'
import { ringSetUpSteps } from './open-set-up.ts'
import { runRingNode } from './run-node.ts'
import type { OpenSystem } from './system.ts'
import { ringUpSteps } from './up.ts'

/** A ring whose nodes join and leave while it runs. Code that a node does not need is loaded on demand. */
export class RingMembership implements Membership<OpenSystem> {
  /** A node exits with code 0 after it has left the ring. */
  readonly isCleanExitFinal: boolean = true

  /** Nodes are named by their URLs, so TLS changes the scheme of their names. */
  withTls(system: OpenSystem): OpenSystem {
    return { ...system, scheme: 'https' }
  }

  hasOwnTls({ scheme }: OpenSystem): boolean {
    return scheme === 'https'
  }

  serversHere(layout: Layout, system: OpenSystem): readonly NodeId[] {
    return nodesHere(layout, system).map(({ node }) => node)
  }

  placesOf(layout: Layout, system: OpenSystem, id: NodeId): readonly Address[] {
    return readOpenNode(layout, system, id).listen
  }

  hostOptions(layout: Layout, system: OpenSystem, id: NodeId, wishes: ServerWishes): HostOptions {
    const node: OpenNode = {
      ...readOpenNode(layout, system, id),
      parameters: readParameters(layout, system),
      dataDirectory: dataDirectoryOf(layout, id),
      keyFile: layout.keyFile,
      idFile: layout.idFile,
    }
    return openNodeOptions(system, node, wishes)
  }

  async planSetUp(layout: Layout, system: OpenSystem, flags: SetUpFlags, planned: Addresses): Promise<SetUpPlan> {
    const { planRingSetUp } = await import('./plan-set-up.ts')
    return planRingSetUp(layout, system, flags, planned)
  }

  setUpSteps(layout: Layout, system: OpenSystem, options: SetUpOptions): SetUpSteps {
    return ringSetUpSteps(layout, system, options)
  }

  async composePlan(_layout: Layout, system: OpenSystem, { onHost, folders }: SetUpPlan): Promise<ComposePlan> {
    return ringPlan(system, onHost, folders)
  }

  nextSteps(layout: Layout, system: OpenSystem): readonly string[] {
    const client = (request: string): string => clientCommandOf(layout, system.name, request)
    const published = readPublished(layout)?.[0]
    if (system.access !== undefined) return [`${client('login')}   # prints a link to the web page`]
    const url = published === undefined ? nodesHere(layout, system)[0]?.url : nodeUrl(published, system.scheme)
    // With TLS, a browser would need a client certificate.
    const pageHint = system.scheme === 'http' && url !== undefined ? `   # see the ring at ${url}/ui` : ''
    return [client('set bird petrel') + pageHint]
  }

  upSteps(layout: Layout, system: OpenSystem, flags: UpFlags): UpSteps {
    return ringUpSteps(layout, system, flags)
  }

  runNode(system: OpenSystem, node: NodeRun): Promise<HostEnd | undefined> {
    return runRingNode(system, node)
  }

  standaloneOptions(system: OpenSystem, options: OwnWords & ServerWishes): HostOptions {
    return nodeByItself(system, options)
  }

  async runClient(layout: Layout, system: OpenSystem, call: ClientCall): Promise<number> {
    const { ringClient } = await import('./ring-client.ts')
    return ringClient(layout, system, call)
  }

  backupsOf(system: OpenSystem): Backups | undefined {
    const { name, backupFiles, checkpoints } = system
    if (backupFiles === undefined) return checkpoints
    return {
      exampleRequest: `backup ${name}.backup`,
      restore: async (backup, options) => {
        const { restoredRing } = await import('./backups.ts')
        return restoredRing(system, await backupFiles(), backup, options)
      },
    }
  }
}
