/** Sets up the directory of `petrel up` if it has to, and checks the flags against it. */
import { isDeepStrictEqual } from 'node:util'
import { quoted } from '../../reports/text/quoted.ts'
import { print } from '../../runner/terminal/output.ts'
import { isLoopback } from '../../runtime/net/addresses/loopback.ts'
import type { Address, NodeId } from '../../sim/machine/machine.ts'
import { UsageError } from '../../sim/validation/usage-error.ts'
import { isSetUp, readParameters, serversHere } from '../../systems/cluster/configuration.ts'
import type { Layout } from '../../systems/cluster/layout.ts'
import { isFree } from '../../systems/cluster/setup/plan-addresses.ts'
import { parseParameters, planCluster } from '../../systems/cluster/setup/plan-cluster.ts'
import { setUp } from '../../systems/cluster/setup/set-up.ts'
import type { UpSteps } from '../../systems/cluster/system/membership.ts'
import type { DeployedSystem } from '../../systems/cluster/system/system.ts'

interface SetUpWishes {
  readonly nodes?: number
  readonly basePort?: number
  readonly parameters?: string
  readonly tls?: boolean
}

export async function serversFor(
  layout: Layout,
  system: DeployedSystem,
  steps: UpSteps,
  options: SetUpWishes,
): Promise<readonly NodeId[]> {
  if (!isSetUp(layout)) await setUpNew(layout, system, steps, options)
  else if (options.parameters !== undefined) await refuseOtherParameters(layout, system, options.parameters)
  readParameters(layout, system)
  const servers = serversHere(layout, system)
  steps.checkFlags?.(servers)
  const count = steps.countServers?.() ?? servers.length
  if (options.nodes !== undefined && options.nodes !== count) {
    throw new UsageError(
      'other-nodes',
      `${layout.directory} is set up with ${count} servers, not ${options.nodes}. Omit --nodes, or use another --directory.`,
    )
  }
  const places = servers.flatMap((id) => system.membership.placesOf(layout, system, id))
  if (steps.choosesPorts === true && places.every(isLoopback)) await moveIfNeeded(layout, system, places, options)
  else refuseOtherPorts(layout, system, steps, { count, firstPort: firstPortOf(places) }, options)
  return servers
}

async function setUpNew(layout: Layout, system: DeployedSystem, steps: UpSteps, options: SetUpWishes): Promise<void> {
  const { nodes: servers, basePort, parameters: parametersFile, tls } = options
  const planned = await planCluster(layout, system, { servers, basePort, parametersFile })
  setUp(layout, system, { ...planned, clients: system.defaultClients, tls, ...steps.setUpOptions })
  print(`${system.name} is set up in ${layout.directory}`)
}

/** The same command can be repeated, but it does not change a cluster. */
async function refuseOtherParameters(layout: Layout, system: DeployedSystem, file: string): Promise<void> {
  const { parameters } = await planCluster(layout, system, { parametersFile: file })
  const wanted = parseParameters(system, { ...system.definition.defaultParameters, ...parameters })
  if (isDeepStrictEqual(wanted, readParameters(layout, system))) return
  throw new UsageError(
    'set-up-otherwise',
    `${layout.directory} is set up with other parameters. Edit ${layout.parametersFile}, and omit --parameters.`,
  )
}

function firstPortOf(places: readonly Address[]): number {
  return Math.min(...places.map(({ port }) => port))
}

async function moveIfNeeded(
  layout: Layout,
  system: DeployedSystem,
  places: readonly Address[],
  { basePort }: SetUpWishes,
): Promise<void> {
  const areFree = await Promise.all(places.map(({ host, port }) => isFree(host, port)))
  const staysPut = basePort === undefined ? areFree.every(Boolean) : basePort === firstPortOf(places)
  if (staysPut) return
  const { addresses } = await planCluster(layout, system, { basePort })
  setUp(layout, system, { addresses, clients: 0, force: true })
}

/** Ports cannot change after setup, because every server's configuration lists them all. */
function refuseOtherPorts(
  layout: Layout,
  system: DeployedSystem,
  { canMoveServers }: UpSteps,
  { count, firstPort }: { readonly count: number; readonly firstPort: number },
  { basePort }: SetUpWishes,
): void {
  if (basePort === undefined || basePort === firstPort) return
  const setupAgain = `petrel setup ${system.name} --servers ${count} --base-port ${basePort} --directory ${quoted(layout.directory)} --force`
  const advice = canMoveServers ? `move the servers with ${setupAgain}` : 'use another --directory'
  throw new UsageError(
    'other-ports',
    `${layout.directory} is set up with ports starting at ${firstPort}, not ${basePort}. Omit --base-port, or ${advice}.`,
  )
}
