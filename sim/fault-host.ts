import type { Fault } from './faults/faults.ts'
import type { Connections } from './delivery/connections.ts'
import type { Millis, NodeId } from './machine/machine.ts'
import type { EventQueue } from './events/event-queue.ts'
import type { Network } from './network/network.ts'
import type { RestartPolicy, SimulatedNode, NodeSpec } from './node/node.ts'
import type { StartRequest } from './process/processes.ts'
import type { DownLimit } from './faults/down-limit.ts'
import type { TabHost } from './process/tabs.ts'
import type { Traffic } from './traffic/traffic.ts'

export type FaultOf<Kind extends Fault['kind']> = Extract<Fault, { readonly kind: Kind }>

/** The parts of the world that the fault driver uses. */
export interface FaultHost extends TabHost {
  readonly nowUs: number
  readonly seed: number
  calm: boolean
  readonly queue: EventQueue
  readonly nodes: readonly SimulatedNode[]
  readonly network: Network
  readonly streams: { reset(from: SimulatedNode, to: SimulatedNode): boolean; linksChanged(): void }
  readonly kernels: { readonly connections: Pick<Connections, 'reset' | 'cut' | 'dropIdle' | 'release'> }
  readonly traffic?: Pick<Traffic, 'apply' | 'observers'> | undefined
  readonly delivery: { unclogged(): void; onSend: ((from: SimulatedNode, type: string) => void) | undefined }
  readonly options: {
    readonly protocol: object
    readonly downLimit?: DownLimit | undefined
    readonly spawn?: (index: number) => NodeSpec
    readonly changeMembers?: (fault: FaultOf<'members'>) => readonly NodeSpec[]
  }
  readonly scheduler: { list(choice: FaultOf<'choice'>): void }
  readonly processes: {
    readonly versions: { install(node: SimulatedNode, how: RestartPolicy): void }
    deploy(node: SimulatedNode, fault: FaultOf<'deploy'>): void
    crash(node: SimulatedNode, power: boolean, reason: string, fault: number | undefined): boolean
    keepWrites?(node: SimulatedNode, count: number): void
    startIn(node: SimulatedNode, afterMs: Millis, request: StartRequest): void
    restartLater(node: SimulatedNode, cause: number, how: RestartPolicy): void
  }
  find(id: NodeId): SimulatedNode | undefined
  spawn(spec: NodeSpec): SimulatedNode
  count(effect: string): void
  record(
    kind: number,
    node: SimulatedNode | undefined,
    peer: undefined,
    label: string,
    labelNumber: number,
    number: number,
    cause: number,
    body?: unknown,
    more?: { fault?: number | undefined },
  ): number
}
