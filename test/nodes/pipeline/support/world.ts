import { type BrokerConfiguration, messageBroker } from '../../../../nodes/broker/broker.ts'
import { isWorthRetrying, MAX_SESSIONS_PER_UPLOAD } from '../../../../nodes/pipeline/client/retries.ts'
import { pipelineClient } from '../../../../nodes/pipeline/client/client.ts'
import type { ClientState } from '../../../../nodes/pipeline/client/state.ts'
import { batchesOf, type Upload } from '../../../../nodes/pipeline/client/uploads.ts'
import type { Pipeline } from '../../../../nodes/pipeline/declaration/pipeline.ts'
import { pipelineProtocol } from '../../../../nodes/pipeline/gateway/protocol.ts'
import type { GatewayOptions, GatewayState } from '../../../../nodes/pipeline/gateway/state.ts'
import type { WorkerState } from '../../../../nodes/pipeline/worker/state.ts'
import type { AnyMachine, PlainData } from '../../../../sim/machine/machine.ts'
import { World } from '../../../../sim/world.ts'
import { shopSums } from './shop-sums.ts'
import { pipelineWorkerWithBug, pipelineGatewayWithBug } from '../../../../nodes/pipeline/bugs/index.ts'
import type { BugOption } from '../../../../nodes/planted-bug.ts'

type Tables = Readonly<Record<string, readonly (readonly string[])[]>>

export function upload(id: number, tables: Tables, { atMs = 0, rowsPerBatch = 3 } = {}): Upload {
  const list = Object.entries(tables).map(([source, rows]) => ({ source, rows }))
  return { id, atMs, input: null, batches: batchesOf(list, rowsPerBatch) }
}

interface Setup {
  readonly pipeline?: Pipeline
  /** Called whenever a node starts. */
  readonly pipelineOf?: (node: string) => Pipeline
  readonly seed?: number
  readonly broker?: BrokerConfiguration
  readonly options?: Partial<GatewayOptions & BugOption>
}

export const WORKERS = ['w1', 'w2']

const OPTIONS = {
  broker: 'broker',
  rowsPerBatch: 2,
  prefetch: 4,
  heartbeatMs: 200,
  backoffMs: [10, 100],
  resumeWithinMs: 2_000,
} as const

/** A broker, a gateway, two workers, and a client for each list of uploads. */
export function worldOf(
  uploads: readonly (readonly Upload[])[],
  { pipeline = shopSums, pipelineOf = () => pipeline, seed = 1, broker, options = {} }: Setup = {},
): World {
  const all = { ...OPTIONS, ...options }
  return new World({
    seed,
    protocol: pipelineProtocol,
    nodes: [
      { id: 'broker', role: 'broker', machine: () => messageBroker(broker) },
      { id: 'gateway', role: 'gateway', machine: () => pipelineGatewayWithBug(pipelineOf('gateway'), all) },
      ...WORKERS.map((id, instance) => ({
        id,
        role: 'worker',
        machine: () => pipelineWorkerWithBug(pipelineOf(id), { ...all, instance }),
      })),
      ...uploads.map((own, place) => ({
        id: `c${place + 1}`,
        role: 'client',
        machine: () =>
          pipelineClient(own, {
            gateway: 'gateway',
            askEveryMs: 300,
            attempts: MAX_SESSIONS_PER_UPLOAD,
            retries: isWorthRetrying,
          }),
      })),
    ],
  })
}

/** Starts a second copy of the first worker on another host. */
export function startCopy(world: World, id: string, options: Partial<GatewayOptions & BugOption> = {}): void {
  const machine = (): AnyMachine => pipelineWorkerWithBug(shopSums, { ...OPTIONS, ...options, instance: 0 })
  world.spawn({ id, role: 'worker', machine })
}

/** The results of an upload or the reason for its failure. Undefined while it is in progress. */
export function resultOf(world: World, client: string, id = 1): PlainData {
  const result = world.state<ClientState>(client)?.results.get(id)
  return result && (result.json === null ? result.reason : (JSON.parse(result.json) as PlainData))
}

export function workersOf(world: World): readonly WorkerState[] {
  return WORKERS.map((id) => world.state<WorkerState>(id)!)
}

export function gatewayOf(world: World): GatewayState {
  return world.state<GatewayState>('gateway')!
}

/** The number of sessions for which worker stages still hold state. */
export function sessionsKept(world: World): number {
  const keepers = workersOf(world).flatMap((worker) => [...worker.store.keepers.values()])
  return keepers.reduce((sum, { sessions }) => sum + sessions.size, 0)
}
