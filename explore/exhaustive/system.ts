import type { Property } from '../../checks/property.ts'
import type { Protocol } from '../../sim/machine/protocol.ts'
import type { Deployment } from '../../sim/sockets/deployment.ts'
import type { NodeSpec, PlannedOperation, Scenario, Settings } from '../scenario/scenario.ts'

/** A model for `exploreAll`: the nodes and the properties to check. */
export interface SmallSystem {
  readonly protocol: Protocol
  readonly nodes: readonly NodeSpec[]
  readonly properties: readonly Property[]
  /** `false` delivers the messages that sockets would refuse. Default: true. */
  readonly socketRules?: boolean | undefined
  readonly deployment?: Deployment | undefined
  /** The role of the nodes that may crash and that symmetry reduction treats as interchangeable. Default: `server`. */
  readonly role?: string | undefined
  /**
   * The ids of the workload's operations. `inHistory` properties are checked once all have ended. Without them, those
   * properties are checked in states with no further step.
   */
  readonly operations?: readonly number[] | undefined
}

/** What a model was made from, which the simulator needs in order to run it. */
export interface Origin {
  readonly scenario: Scenario
  readonly settings: Settings
  readonly seed: number
  readonly operations: readonly PlannedOperation[]
}

/** The origin of each model. The key is the model's list of nodes, so that a copy with other nodes has no origin. */
const origins = new WeakMap<SmallSystem['nodes'], Origin & Pick<SmallSystem, 'protocol' | 'properties'>>()

export function rememberOrigin({ nodes, protocol, properties }: SmallSystem, origin: Origin): void {
  origins.set(nodes, { ...origin, protocol, properties })
}

/** Undefined for a model that was written by hand. */
export function originOf({ nodes, protocol, properties }: SmallSystem): Origin | undefined {
  const origin = origins.get(nodes)
  if (origin === undefined || origin.protocol !== protocol) return undefined
  if (origin.properties === properties) return origin
  return { ...origin, scenario: { ...origin.scenario, properties: () => properties } }
}
