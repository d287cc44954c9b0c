import { pipelines } from './pipelines.ts'
import type { DeployedSystem } from './cluster/system/system.ts'

/** Loaded on demand, so that a server loads neither the code nor the dependencies of the other systems. */
const loaders = new Map<string, () => Promise<DeployedSystem>>([
  ['raft-kv', async () => (await import('./raft-kv-entry.ts')).raftKvSystem],
  ['dht-kv', async () => (await import('./dht-kv/system.ts')).dhtKvSystem],
  ['distrisearch', async () => (await import('./distrisearch/system.ts')).distriSearchSystem],
])

export const SYSTEM_NAMES: readonly string[] = [...loaders.keys(), ...pipelines.map(({ name }) => name)]

/** Loads a bundled system, or one of the configuration. Rejects with a UsageError that lists the valid names. */
export async function systemOf(name: string, config?: string): Promise<DeployedSystem> {
  return loaders.get(name)?.() ?? (await import('./own/load-system.ts')).loadOwnSystem(name, config, SYSTEM_NAMES)
}
