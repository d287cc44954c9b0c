import type { AnyMachine } from '../../../sim/machine/machine.ts'
import { linKv } from './lin-kv.ts'
import { linTso } from './lin-tso.ts'
import { lwwKv } from './lww-kv.ts'
import { seqKv } from './seq-kv.ts'

/** Maelstrom's built-in services, by node name. */
export const maelstromServices: Readonly<Record<string, () => AnyMachine>> = {
  'lin-kv': linKv,
  'seq-kv': seqKv,
  'lww-kv': lwwKv,
  'lin-tso': linTso,
}
