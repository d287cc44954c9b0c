import type { SimulatedNode } from '../node/node.ts'

/** Hears what a handler does, and then of its end. */
export interface StepObserver {
  /** `kind` is an `OutputKind`. For a message, `to` is the index of its receiver. */
  emitted(kind: number, to: number, body: unknown): void
  noted(note: string): void
  /** Called before any output takes effect. `trigger` is the type of a message or timer, or the name of the handler. */
  ended(node: SimulatedNode, trigger: string): void
}
