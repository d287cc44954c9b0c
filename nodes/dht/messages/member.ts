import type { NodeId } from '../../../sim/machine/machine.ts'
import type { Position } from '../../ring/ring.ts'

/** A member of the ring, present or past. */
export interface Member {
  /** A random UUID, generated when the node first ran on this disk. */
  readonly id: string
  /** The display name. */
  readonly name: string
  /** The address that messages are sent to. */
  readonly uri: NodeId
  readonly tokens: readonly Position[]
}

/** The maximum number of ring positions per member. */
export const MOST_TOKENS = 1_024
