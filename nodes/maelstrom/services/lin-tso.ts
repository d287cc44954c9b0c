import type { AnyMachine } from '../../../sim/machine/machine.ts'
import { service } from './service.ts'

/** `lin-tso`: a timestamp oracle that returns consecutive integers. */
export function linTso(): AnyMachine {
  return service<{ next: number }>(
    () => ({ next: 0 }),
    (state, { type }) => (type === 'ts' ? { type: 'ts_ok', ts: state.next++ } : undefined),
  )
}
