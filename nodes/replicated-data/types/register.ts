import type { NodeId } from '../../../sim/machine/machine.ts'

/**
 * A last-writer-wins register. It uses a Lamport clock, because a node's wall clock can be behind a value that it has
 * read. Ties are broken by node name.
 */
export interface Register {
  readonly value: string
  readonly time: number
  readonly by: NodeId
}

export const newRegister: Register = { value: '', time: 0, by: '' }

export function write({ time }: Register, self: NodeId, value: string): Register {
  return { value, time: time + 1, by: self }
}

export function mergeRegisters(one: Register, other: Register): Register {
  return other.time > one.time || (other.time === one.time && other.by > one.by) ? other : one
}
