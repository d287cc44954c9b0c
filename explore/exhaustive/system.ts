import type { Property } from '../../checks/property.ts'
import type { Protocol } from '../../sim/machine/protocol.ts'
import type { NodeSpec } from '../scenario/scenario.ts'

/** A model for `exploreAll`: the nodes and the properties to check. */
export interface SmallSystem {
  readonly protocol: Protocol
  readonly nodes: readonly NodeSpec[]
  readonly properties: readonly Property[]
  /** The role of the nodes that may crash and that symmetry reduction treats as interchangeable. Default: `server`. */
  readonly role?: string | undefined
  /**
   * The ids of the workload's operations. `inHistory` properties are checked once all have ended. Without them, those
   * properties are checked in states with no further step.
   */
  readonly operations?: readonly number[] | undefined
}
