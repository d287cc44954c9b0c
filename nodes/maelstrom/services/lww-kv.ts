import type { AnyMachine, PlainData } from '../../../sim/machine/machine.ts'
import { keyOf, onKey } from './key-values.ts'
import { service } from './service.ts'

const REPLICAS = 5

interface Replica {
  /** The Lamport clock that timestamps writes. */
  clock: number
  readonly values: Map<string, { readonly value: PlainData; readonly at: number }>
}

/**
 * `lww-kv`: a last-write-wins store with independent replicas. Each request first merges one random replica into
 * another, then runs on a random replica.
 */
export function lwwKv(): AnyMachine {
  return service<readonly Replica[]>(
    () => Array.from({ length: REPLICAS }, () => ({ clock: 0, values: new Map() })),
    (replicas, request, _from, { random }) => {
      merge(random.pick(replicas), random.pick(replicas))
      const replica = random.pick(replicas)
      const key = keyOf(request)
      // Maelstrom's lww-kv ignores this option.
      const outcome = onKey({ ...request, create_if_not_exists: false }, replica.values.get(key))
      if (outcome?.written !== undefined) replica.values.set(key, { ...outcome.written, at: replica.clock++ })
      return outcome?.answer
    },
  )
}

function merge(into: Replica, from: Replica): void {
  into.clock = Math.max(into.clock, from.clock)
  for (const [key, theirs] of from.values) {
    const own = into.values.get(key)
    if (own === undefined || own.at < theirs.at) into.values.set(key, theirs)
  }
}
