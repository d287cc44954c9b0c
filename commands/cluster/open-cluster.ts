import { defaultDirectory, type Layout, layoutOf } from '../../systems/cluster/layout.ts'
import type { DeployedSystem } from '../../systems/cluster/system/system.ts'
import { systemOf } from '../../systems/index.ts'

export interface ClusterFlags {
  readonly config?: string
  readonly directory?: string
  readonly bug?: string
}

/** Loads the system of a command, and finds its directory. */
export async function openCluster(
  name: string,
  { config, directory, bug }: ClusterFlags,
): Promise<{ readonly system: DeployedSystem; readonly layout: Layout }> {
  const plain = await systemOf(name, config)
  const layout = layoutOf(directory ?? defaultDirectory(plain.name))
  plain.upgradeDirectory?.(layout)
  return { system: bug === undefined ? plain : await plain.withBugs(), layout }
}
