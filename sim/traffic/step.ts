import type { StepType } from '../faults/step-aims.ts'
import type { SimulatedNode } from '../node/node.ts'
import type { CallSite } from '../process/call-site.ts'
import type { Conversation } from './conversation.ts'

/** Something that a node does, and at which a fault can be aimed. */
export interface Step {
  readonly type: StepType
  readonly name: string
  readonly node: SimulatedNode
  /** The node that it is sent to. */
  readonly peer?: SimulatedNode | undefined
  readonly site?: CallSite | undefined
  /** The system call of a write. */
  readonly sync?: { readonly request: number; readonly path: string | undefined }
  readonly conversation?: Conversation | undefined
}
