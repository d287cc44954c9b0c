import { unknownName } from '../runner/terminal/suggest.ts'
import { pipelines } from './pipelines.ts'
import type { DeployedSystem } from './cluster/system/system.ts'

/** Loaded on demand, so that a server loads neither the code nor the dependencies of the other systems. */
const loaders = new Map<string, () => Promise<DeployedSystem>>([
  ['raft-kv', async () => (await import('./raft-kv/system.ts')).raftKvSystem],
  ['dht-kv', async () => (await import('./dht-kv/system.ts')).dhtKvSystem],
  ['distrisearch', async () => (await import('./distrisearch/system.ts')).distriSearchSystem],
])

export const SYSTEM_NAMES: readonly string[] = [...loaders.keys(), ...pipelines.map(({ name }) => name)]

/** Loads a system by name. Rejects with a UsageError that lists the valid names. */
export async function systemOf(name: string): Promise<DeployedSystem> {
  return loaders.get(name)?.() ?? unknownName('system', name, SYSTEM_NAMES)
}

/** Loads every bundled system. */
export function loadSystems(): Promise<readonly DeployedSystem[]> {
  return Promise.all([...loaders.values()].map((load) => load()))
}
