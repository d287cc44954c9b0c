import { hashPlain } from '../../../sim/encoding/hash.ts'
import { always, type AlwaysProperty } from '../../../checks/property.ts'
import { serverState } from './server-state.ts'
import type { Snapshot } from '../state/state.ts'

interface Known {
  /** The hash of the data and the sessions. */
  readonly hash: number
  readonly by: string
}

interface SnapshotMemory {
  /** The snapshot that each server was last seen with, and in which incarnation. */
  readonly seen: Map<string, { incarnation: number; snapshot: Snapshot | null }>
  /** The state machine's hash, by the snapshot's last index. */
  readonly known: Map<number, Known>
  /** The hash of the snapshot's bytes, by its last index. */
  readonly taken: Map<number, { readonly bytesHash: number; readonly by: string }>
}

/**
 * State machine safety across snapshots (figure 3): restoring a snapshot gives the same state as applying its entries,
 * and all snapshots at one index are identical. Checked whenever a server has a new snapshot.
 */
export const snapshotSafety: AlwaysProperty<SnapshotMemory> = always(
  'snapshot safety',
  (_view, { seen, known, taken }: SnapshotMemory, changed) => {
    const state = serverState(changed)
    if (state === undefined || state.snapshot === null) return undefined
    const { id, incarnation } = changed
    const { snapshot } = state
    const last = seen.get(id)
    if (last?.snapshot === snapshot && last.incarnation === incarnation) return undefined
    seen.set(id, { incarnation, snapshot })
    const { lastIndex, bytes } = snapshot
    const bytesHash = hashPlain(bytes, 0)
    const first = taken.get(lastIndex)
    if (first === undefined) taken.set(lastIndex, { bytesHash, by: id })
    else if (first.bytesHash !== bytesHash)
      return `the snapshots of ${first.by} and ${id} up to entry ${lastIndex} differ`
    // If later entries are already applied, the state cannot be compared with the snapshot.
    if (state.lastApplied !== lastIndex) return undefined
    const hash = hashPlain([state.data, state.sessions], 0)
    const there = known.get(lastIndex)
    if (there === undefined) known.set(lastIndex, { hash, by: id })
    else if (there.hash !== hash) return `${there.by} and ${id} are in different states at entry ${lastIndex}`
    return undefined
  },
  () => ({ seen: new Map(), known: new Map(), taken: new Map() }),
)
