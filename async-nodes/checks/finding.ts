import type { Violation } from '../../checks/verdict.ts'

/** The part of a violation that a check of async nodes supplies. */
export interface Finding extends Pick<Violation, 'shape' | 'kind' | 'place' | 'summary' | 'nodes' | 'isStall'> {
  readonly because?: readonly string[]
  /** The result of `draw.unique()` that it is about. */
  readonly subject?: string
}
