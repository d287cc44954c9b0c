/** The property that every scenario of a replicated role checks. It finds an `apply` that breaks its two rules. */
import { always, type AlwaysProperty, type NodeView } from '../../checks/property.ts'
import { hashPlain } from '../../sim/encoding/hash.ts'
import type { RaftState } from '../raft/state/state.ts'
import { contentsOf } from '../raft/storage/snapshot.ts'

interface Memory {
  /** The data after each entry, according to the first server that was seen there. */
  readonly seen: Map<number, { readonly server: string; readonly hash: number }>
  /** The last entry and the last snapshot of each server that were checked. */
  readonly checked: Map<string, { readonly applied: number; readonly snapshot: number }>
  /** The hash that each object in a server's Maps had at the last check. */
  readonly values: Map<string, ReadonlyMap<object, number>>
}

const RULES = 'apply must depend on its arguments alone, and replace the values of a Map instead of mutating them'

export function replicasAgree(role: string): AlwaysProperty<Memory> {
  return always(
    'replicas agree',
    (_view, memory, changed) => (changed.role === role && changed.up ? checkServer(memory, changed) : undefined),
    (): Memory => ({ seen: new Map(), checked: new Map(), values: new Map() }),
  )
}

function checkServer({ seen, checked, values }: Memory, { id, state }: NodeView): string | undefined {
  const { lastApplied, data, snapshot } = state as RaftState
  const snapshotIndex = snapshot?.lastIndex ?? 0
  const before = checked.get(id)
  if (before?.applied === lastApplied && before.snapshot === snapshotIndex) return undefined
  checked.set(id, { applied: lastApplied, snapshot: snapshotIndex })

  const compare = (what: string, index: number, own: object): string | undefined => {
    const hash = hashPlain(own, 0)
    const first = seen.get(index) ?? { server: id, hash }
    seen.set(index, first)
    if (first.hash === hash) return undefined
    return `${what} of ${id} after entry ${index} differs from the data that ${first.server} had there: ${RULES}`
  }
  const hasNewSnapshot = snapshot !== null && snapshotIndex !== before?.snapshot
  const ofSnapshot = hasNewSnapshot
    ? compare('the snapshot', snapshotIndex, contentsOf(snapshot.bytes).data)
    : undefined
  return ofSnapshot ?? compare('the data', lastApplied, data) ?? findMutation(values, id, data)
}

/** A mutation spoils a snapshot only while one is being written, which is brief in a run and long in production. */
function findMutation(values: Memory['values'], server: string, data: object): string | undefined {
  const maps = data instanceof Map ? [data] : Object.values(data).filter((field) => field instanceof Map)
  const before = values.get(server)
  const hashes = new Map<object, number>()
  values.set(server, hashes)
  for (const [key, value] of maps.flatMap((map) => [...map])) {
    if (typeof value !== 'object' || value === null) continue
    const hash = hashPlain(value, 0)
    hashes.set(value, hash)
    if ((before?.get(value) ?? hash) !== hash)
      return `apply has mutated the value of the key ${JSON.stringify(key)} in a Map of ${server}, which can spoil a snapshot. Replace the value with a changed copy`
  }
  return undefined
}
