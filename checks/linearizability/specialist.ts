import type { Entry } from './calls/entry.ts'
import type { Evidence } from './evidence/evidence.ts'
import type { Model } from '../model.ts'

/**
 * A type-specific checker that runs in polynomial time. These are tried before the general search, in the order of
 * `specialists/index.ts`. The first verdict is final, so it must be exact.
 *
 * @param entries the operations on one key, in invocation order. A crashed operation has `returned: Infinity` and no
 * output, and may take effect at any time after its invocation, or never.
 * @param model its `register` or `collection` view gives the object's type and the effect of each call.
 * @returns undefined if the checker does not apply: the type differs, values are not unique, or it cannot place the
 * crashed operations. Detecting that must take at most linear time, with the most common reason tested first.
 */
export type Specialist = <Input, Output>(
  entries: readonly Entry<Input, Output>[],
  model: Model<any, Input, Output>,
) => SpecialistVerdict<Input, Output> | undefined

/** `steps` is a deterministic count of the work done, such as operations examined and comparisons. */
export type SpecialistVerdict<Input = unknown, Output = unknown> =
  | {
      readonly verdict: 'ok'
      readonly steps: number
      /**
       * Computes a linearization on demand. It has all completed operations, and the crashed ones that must have taken
       * effect.
       */
      readonly order: () => readonly Entry<Input, Output>[]
    }
  | {
      readonly verdict: 'violated'
      readonly steps: number
      /**
       * Computes a core on demand: a few entries, in invocation order, whose failure proves that the whole history
       * fails. They may be weakened copies, with `output: undefined` or `returned: Infinity`.
       */
      readonly core: () => readonly Entry<Input, Output>[]
      /** Explains the violation, if the checker can do that better than a search of the core. */
      readonly evidence?: () => Evidence
    }
