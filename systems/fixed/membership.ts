import type { HostOptions } from '../../runtime/host/host-machine.ts'
import type { HostEnd } from '../../runtime/host/incarnation/host.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import type { Layout } from '../cluster/layout.ts'
import type { ComposePlan } from '../cluster/system/containers.ts'
import type { Membership, NodeRun, SetUpPlan, SetUpSteps, UpSteps } from '../cluster/system/membership.ts'
import type { Addresses, ServerWishes, SetUpFlags, SetUpOptions } from '../cluster/system/options.ts'
import { nodeService } from '../compose/nodes.ts'
import { checkSingleCluster } from './founders.ts'
import { fixedHostOptions } from './host-options.ts'
import { configuredHere, readServer } from './server-file.ts'
import { fixedSetUpSteps } from './set-up.ts'
import type { FixedSystem } from './system.ts'

/** A cluster whose nodes and first disks are all created by setup. */
export class FixedMembership implements Membership<FixedSystem> {
  readonly isCleanExitFinal: boolean = false

  withTls<System extends FixedSystem>(system: System): System {
    return system
  }

  hasOwnTls(): boolean {
    return false
  }

  serversHere(layout: Layout, system: FixedSystem): readonly NodeId[] {
    return configuredHere(layout, system).flatMap(({ node, state }) => (state === 'removed' ? [] : [node]))
  }

  placesOf(layout: Layout, system: FixedSystem, id: NodeId): readonly Address[] {
    return readServer(layout, system, id).listen
  }

  hostOptions(layout: Layout, system: FixedSystem, id: NodeId, wishes: ServerWishes): HostOptions {
    return fixedHostOptions(layout, system, id, wishes)
  }

  async planSetUp(_layout: Layout, _system: FixedSystem, _flags: SetUpFlags, planned: Addresses): Promise<SetUpPlan> {
    return { onHost: planned, folders: [], options: {}, warnings: () => [] }
  }

  setUpSteps(layout: Layout, system: FixedSystem, options: SetUpOptions): SetUpSteps {
    return fixedSetUpSteps(layout, system, options)
  }

  async composePlan(_layout: Layout, { name, panels }: FixedSystem, { onHost }: SetUpPlan): Promise<ComposePlan> {
    const services = Object.keys(onHost).map((node) => nodeService(name, node, [node]))
    return { system: name, panels, services }
  }

  nextSteps(_layout: Layout, _system: FixedSystem): readonly string[] {
    return []
  }

  upSteps(layout: Layout, system: FixedSystem): UpSteps {
    return {
      use: `Use it with petrel client ${system.name} --directory ${layout.directory}`,
      canMoveServers: true,
      setUpOptions: {},
      prepare: () => checkSingleCluster(layout, system),
    }
  }

  runNode(_system: FixedSystem, { server, log, run }: NodeRun): Promise<HostEnd | undefined> {
    return run(server, (event, detail) => log.info({ note: event, detail }, event))
  }
}
