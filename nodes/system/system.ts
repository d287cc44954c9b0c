/** The one definition of a system, from which its scenarios, its processes and its replays are built. */
import type { Property } from '../../checks/property.ts'
import type { AnyMachine, NodeId, PlainData } from '../../sim/machine/machine.ts'
import type { Protocol, Schema } from '../../sim/machine/protocol.ts'
import type { Outside } from './http/outside-part.ts'
import type { Http } from './http/routes-part.ts'
import type { Part } from './parts.ts'
import type { Erased } from './erased.ts'

/** All that determines a node's machine, besides its name. It is plain data, because recordings store it. */
export interface NodePlan<Parameters = unknown> {
  readonly parameters: Parameters
  /** Default: the role that has a node of this name, or else the first. */
  readonly role?: string | undefined
  /** The nodes with which the first role began. */
  readonly servers?: readonly NodeId[] | undefined
  /** The nodes of the first role whose addresses are configured, if they differ from `servers`. */
  readonly known?: readonly NodeId[] | undefined
  /** The nodes of the further roles. */
  readonly others?: Readonly<Record<string, readonly NodeId[]>> | undefined
  readonly bug?: string | undefined
  /** The heap limit of the node's process. A simulated node has none. */
  readonly heapBytes?: number | undefined
  /** How many nodes of the first role share the node's disk. Default: 1. */
  readonly serversOnDisk?: number | undefined
}

/** The arguments for creating a node's machine. */
export interface NodeSetup<Parameters = unknown> {
  readonly id: NodeId
  readonly parameters: Parameters
  /** The names of a role's nodes. */
  readonly nodes: (role: string) => readonly NodeId[]
  /** The id of the planted bug to enable. */
  readonly bug: string | undefined
  /** Production takes the first option, and each simulated run takes any. Use it to make rare steps frequent. */
  readonly choose: <Option>(name: string, options: readonly [Option, ...Option[]]) => Option
  /** @internal */
  readonly plan: NodePlan<Parameters>
}

export interface Gauge<Parameters = Erased> {
  readonly help: string
  /** With a label, such as `queue`, `read` returns a number for each of its values. */
  readonly label?: string
  readonly read: (state: Erased, parameters: Parameters) => number | ReadonlyMap<string, number>
}

/** Nodes that run the same machine. */
export interface Role<Parameters = Erased> {
  /** The number of nodes. `--nodes` changes that of the first role. */
  readonly count: number
  /** Creates the machine at each start. */
  readonly machine: (setup: NodeSetup<Parameters>) => AnyMachine
  /** Default: `n1`, `n2` and so on for the first role, and `worker1` for a further role `worker`. */
  readonly nameOf?: (index: number) => NodeId
  /** The messages that the role adds to the system's protocol. */
  readonly protocol?: Protocol
  /** The files of a new node. A node that has lost its disk does not get them again. */
  readonly firstDisk?: (id: NodeId) => ReadonlyMap<string, Uint8Array>
  readonly http?: Http | ((setup: NodeSetup<Parameters>) => Http)
  /** Says why the node cannot serve clients now, which makes `/readyz` answer 503. */
  readonly whyNotReady?: (state: Erased, parameters: Parameters) => string | undefined
  /** Values for `/metrics`, by their Prometheus names. */
  readonly gauges?: Readonly<Record<string, Gauge<Parameters>>>
  /** Properties that every scenario of the system checks. */
  readonly properties?: (role: string) => readonly Property[]
  /** @internal Runs inside each node that sends to the role's name. It also gets the questions of the role's routes. */
  readonly client?: (setup: NodeSetup<Parameters>) => Part
  /** @internal True if `petrel client --http` serves the routes, and the role's nodes do not. */
  readonly hasGateway?: boolean
  /** @internal What a deployment needs to know of a role that `replicated` has made. */
  readonly replication?: object
}

export type Roles<Parameters> = Readonly<Record<string, Role<Parameters>>>

export interface SystemDefinition<Parameters> {
  /** The name on the command line. Use lower-case letters, digits and `-`. */
  readonly name: string
  readonly about?: string
  /** The schema of `params.json`. What it returns must be plain data. */
  readonly parameters?: Schema<Parameters>
  /** What `petrel setup` writes to `params.json`, and what scenarios start from. */
  readonly defaultParameters?: Readonly<Record<string, PlainData>>
  readonly protocol?: Protocol
  readonly roles:
    | Roles<NoInfer<Parameters>>
    | ((parameters: NoInfer<Parameters>, bug?: string) => Roles<NoInfer<Parameters>>)
  /** The outside services. A machine calls one by sending `fetch` to its name. */
  readonly outside?: Readonly<Record<string, (parameters: NoInfer<Parameters>) => Outside>>
}

export interface System<Parameters = Erased> extends SystemDefinition<Parameters> {
  readonly parameters: Schema<Parameters>
  /** The file that has called `defineSystem`, if it is a user's. */
  readonly definedIn: string | undefined
}

export function isSystem(value: unknown): value is System {
  return typeof value === 'object' && value !== null && 'roles' in value && 'definedIn' in value
}
