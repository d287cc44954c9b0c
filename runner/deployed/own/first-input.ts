import type { AnyMachine, PlainData } from '../../../sim/machine/machine.ts'
import { World } from '../../../sim/world.ts'

const FIRST_MS = 1

/**
 * The input that a new client records for an operation that is due at once. It can differ from the planned one, and a
 * history must have it before a client elsewhere has said what it sent. Undefined if the client begins no operation.
 */
export function firstInputOf(client: AnyMachine): PlainData {
  const world = new World({
    seed: 1,
    protocol: { '*': { transport: 'stream' } },
    nodes: [{ id: 'c1', role: 'client', machine: () => client }],
  })
  world.run(FIRST_MS)
  return world.history.operations[0]?.input
}
