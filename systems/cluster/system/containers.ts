/** The description of a Compose project, which `systems/compose` writes. */
import type { Address, NodeId } from '../../../sim/machine/machine.ts'

export interface ImageOptions {
  readonly optionalPackages?: readonly string[]
  readonly hasDockerCli?: boolean
  /** The module of a user's system, which the image gets with all that it imports. */
  readonly applicationFile?: string
}

/** A service that runs a `petrel` command. */
export interface PetrelService {
  readonly name: NodeId
  readonly command: readonly string[]
  /** Where a service that is not a node reports its health. Nodes have `/readyz` beside their metrics. */
  readonly healthUrl?: string
  /** The file with the bearer token for `healthUrl`. */
  readonly healthTokenFile?: string
  /** The service's name on the nodes' network, if its own name also stands for another network. */
  readonly internalName?: string
  readonly published?: { readonly address: Address; readonly containerPort: number } | undefined
  readonly startsAfter?: readonly string[]
  readonly mounts?: readonly (string | object)[]
  /** Compose attributes that replace the defaults. */
  readonly attributes?: object
}

/** A chart of the dashboard. Its query has a result in a healthy cluster that is in use. */
export interface Panel {
  readonly title: string
  /** In PromQL. */
  readonly query: string
  /** Names each series. Default: its node. */
  readonly legend?: string
  /** One of Grafana's unit ids. Default: a plain number. */
  readonly unit?: 's' | 'bytes' | 'Bps' | 'ops' | 'percentunit'
}

export interface ComposePlan extends ImageOptions {
  readonly system: string
  /** The system's own part of the dashboard. */
  readonly panels: readonly Panel[]
  readonly services: readonly PetrelService[]
  /** Former members. Each keeps a service without containers, so that `up` removes its container, and `down --volumes` its data. */
  readonly removedNodes?: readonly NodeId[]
  readonly networks?: object
  /** The network on which the nodes reach each other. Default: Compose's own. */
  readonly nodeNetwork?: string
  /** Services with other images. Each gets a volume of its own name. */
  readonly otherServices?: Readonly<Record<string, object>>
}
