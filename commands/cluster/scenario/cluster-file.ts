import { join } from 'node:path'
import { z } from 'zod'
import { address, readChecked } from '../../../systems/cluster/configuration.ts'
import { defaultDirectory, type Layout, layoutOf } from '../../../systems/cluster/layout.ts'
import { writeJson } from '../../../systems/cluster/setup/write-json.ts'
import type { PlannedOperation, Scenario, Settings, Topology } from '../../../explore/scenario/scenario.ts'
import { topologyOf } from '../../../explore/scenario/topology.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { TIMEOUT_FACTOR } from '../../../runner/chaos/system-under-test.ts'
import { protectFolder } from '../../../runtime/disk/protect-folder.ts'
import { formatAddress } from '../../../runtime/net/addresses/address-text.ts'
import { pathExists } from '../../../runtime/disk/io-error.ts'

/** Every process builds the topology for itself, so all must make the choices of the same seed. */
export const SEED = 1

const clusterSchema = z.strictObject({
  scenario: z.string(),
  nodes: z.int().positive(),
  bug: z.string().optional(),
  peers: z.record(z.string(), address),
})

/** What the processes of a scenario's cluster must agree on. */
export type ClusterFile = z.output<typeof clusterSchema>

export function layoutFor({ name }: Scenario, directory: string | undefined): Layout {
  return layoutOf(directory ?? defaultDirectory(name))
}

function pathOf({ configuration }: Layout): string {
  return join(configuration, 'cluster.json')
}

export function readCluster(layout: Layout, { name }: Scenario): ClusterFile {
  if (!pathExists(pathOf(layout)))
    throw new UsageError(
      'no-configuration',
      `${layout.directory} has no cluster of ${name}. Start one with petrel up ${name}, or use another --directory.`,
    )
  const cluster = readChecked(pathOf(layout), clusterSchema, name)
  if (cluster.scenario === name) return cluster
  throw new UsageError(
    'other-system',
    `${layout.directory} belongs to ${cluster.scenario}, not ${name}. Use another --directory.`,
  )
}

export function writeCluster(layout: Layout, cluster: ClusterFile): void {
  const peers = Object.entries(cluster.peers).map(([id, at]) => [id, formatAddress(at)])
  protectFolder(layout.configuration)
  writeJson(pathOf(layout), { ...cluster, peers: Object.fromEntries(peers) })
}

export function settingsOf({ defaults }: Scenario, { nodes, bug }: Pick<ClusterFile, 'nodes' | 'bug'>): Settings {
  return { ...defaults, nodes, ...(bug !== undefined && { bug }) }
}

export function realTopology(
  scenario: Scenario,
  settings: Settings,
  operations: readonly PlannedOperation[] = [],
): Topology {
  return topologyOf(scenario, SEED, settings, operations, TIMEOUT_FACTOR)
}
