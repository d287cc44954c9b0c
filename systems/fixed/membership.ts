import type { HostOptions } from '../../runtime/host/host-machine.ts'
import type { HostEnd } from '../../runtime/host/incarnation/host.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import { dataDirectoryOf, type Layout } from '../cluster/layout.ts'
import type { ComposePlan } from '../cluster/system/containers.ts'
import type { Membership, NodeRun, SetUpPlan, SetUpSteps, UpSteps } from '../cluster/system/membership.ts'
import type { Addresses, ServerWishes, SetUpFlags, SetUpOptions } from '../cluster/system/options.ts'
import { checkSingleCluster } from './founders.ts'
import { fixedHostOptions, systemNodeOf } from './host-options.ts'
import { configuredHere, nodeFilesHere, readServer } from './server-file.ts'
import { fixedSetUpSteps } from './set-up.ts'
import type { DeployedSystem } from '../cluster/system/system.ts'
import { warn } from '../../runner/terminal/output.ts'
import { plainJson } from '../../runner/terminal/plain-json.ts'
import { ownParameters } from '../cluster/configuration.ts'
import { fixedComposePlan } from './compose-plan.ts'
import { httpSteps } from './next-steps.ts'
import { placeNodes, servesHttp } from './roles.ts'
import { quoted } from '../../reports/text/quoted.ts'
import { diskFolderOf } from '../../runtime/host/data/disk-image.ts'

/** A cluster whose nodes and first disks are all created by setup. */
export class FixedMembership implements Membership<DeployedSystem> {
  /** As in simulation, a machine that exits by itself is not restarted. */
  readonly isCleanExitFinal: boolean = true

  withTls<System extends DeployedSystem>(system: System): System {
    return system
  }

  hasOwnTls(): boolean {
    return false
  }

  serversHere(layout: Layout, system: DeployedSystem): readonly NodeId[] {
    return nodeFilesHere(layout, system).flatMap(({ node, state }) => (state === 'removed' ? [] : [node]))
  }

  placesOf(layout: Layout, system: DeployedSystem, id: NodeId): readonly Address[] {
    return readServer(layout, system, id).listen
  }

  hostOptions(layout: Layout, system: DeployedSystem, id: NodeId, wishes: ServerWishes): HostOptions {
    return fixedHostOptions(layout, system, id, wishes)
  }

  replacementOf(layout: Layout, system: DeployedSystem, id: NodeId): string | undefined {
    const { role } = systemNodeOf(layout, system, readServer(layout, system, id))
    if (role.firstDisk !== undefined) return undefined
    return `mkdir -p ${quoted(diskFolderOf(dataDirectoryOf(layout, id)))}, if its machine can do without its data`
  }

  countFurtherPorts(system: DeployedSystem, parameters: unknown, nodes: readonly NodeId[]): number {
    const httpNodes = placeNodes(system, parameters, nodes).filter(({ role }) => servesHttp(role))
    return httpNodes.length + (system.listPeerClients?.(parameters).length ?? 0)
  }

  async planSetUp(
    _layout: Layout,
    _system: DeployedSystem,
    _flags: SetUpFlags,
    planned: Addresses,
  ): Promise<SetUpPlan> {
    return { onHost: planned, folders: [], options: {}, warnings: () => [] }
  }

  setUpSteps(layout: Layout, system: DeployedSystem, options: SetUpOptions): SetUpSteps {
    return fixedSetUpSteps(layout, system, options)
  }

  async composePlan(layout: Layout, system: DeployedSystem, { onHost }: SetUpPlan): Promise<ComposePlan> {
    return fixedComposePlan(layout, system, onHost)
  }

  nextSteps(layout: Layout, system: DeployedSystem): readonly string[] {
    return httpSteps(layout, system)
  }

  upSteps(layout: Layout, system: DeployedSystem): UpSteps {
    const { countParameter } = system
    return {
      use: `Use it with petrel client ${system.name} --directory ${layout.directory}`,
      canMoveServers: true,
      // The cluster of a scenario is reached only through petrel client, which reads the ports from the directory.
      choosesPorts: countParameter !== undefined,
      countServers: () =>
        countParameter === undefined
          ? configuredHere(layout, system).filter(({ state }) => state !== 'removed').length
          : Number(ownParameters(layout)?.[countParameter]),
      setUpOptions: {},
      prepare: () => checkSingleCluster(layout, system),
    }
  }

  async runNode(_system: DeployedSystem, { self, server, log, run }: NodeRun): Promise<HostEnd | undefined> {
    const end = await run(server, (event, detail) => log.info({ note: event, detail: plainJson(detail) }, event))
    if (end.how !== 'exit' || !this.isCleanExitFinal) return end
    warn(`${self} exited: ${end.reason}`)
    return undefined
  }
}
