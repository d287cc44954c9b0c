import type { NodeId } from '../../../sim/machine/machine.ts'
import type { Bounds } from '../bounds.ts'
import { type Renaming, renamingsOf } from '../fingerprints/symmetry.ts'
import { ObjectStore } from '../objects/object-store.ts'
import { Mail } from '../state/network.ts'
import type { SmallSystem } from '../system.ts'
import { Budgets } from './budgets.ts'
import { Histories } from './histories.ts'
import { Inboxes } from './inboxes.ts'
import { Nodes } from './nodes.ts'
import { PartKeys } from './part-keys.ts'

/**
 * A state of the whole model, as the ids of its parts: each node, each node's inbox, the history, the fault budget, and
 * the memory of each invariant that has one.
 */
export type Row = Int32Array

/** Where each kind of part begins in a row. The nodes begin at 0. */
export interface Columns {
  readonly inboxes: number
  readonly history: number
  readonly budget: number
  readonly memories: number
}

/** The interned data of one search. */
export interface Parts {
  readonly names: readonly NodeId[]
  readonly places: ReadonlyMap<NodeId, number>
  readonly renamings: readonly Renaming[]
  readonly columns: Columns
  readonly store: ObjectStore
  readonly keys: PartKeys
  readonly mail: Mail
  readonly nodes: Nodes
  readonly inboxes: Inboxes
  readonly histories: Histories
  readonly budgets: Budgets
}

export function createParts({ nodes, protocol, role = 'server' }: SmallSystem, bounds: Bounds): Parts {
  const names = nodes.map(({ id }) => id)
  const members = nodes.flatMap((node, index) => (node.role === role ? [index] : []))
  const renamings = renamingsOf(names, bounds.symmetry ? members : [])
  const readings = renamings.map(({ reading }) => reading)
  const store = new ObjectStore()
  const keys = new PartKeys(renamings.length)
  const mail = new Mail(bounds.network, protocol, names, readings, store)
  const history = 2 * nodes.length
  return {
    names,
    places: new Map(names.map((id, index) => [id, index])),
    renamings,
    columns: { inboxes: nodes.length, history, budget: history + 1, memories: history + 2 },
    store,
    keys,
    mail,
    nodes: new Nodes(store, keys, renamings),
    inboxes: new Inboxes(mail, keys),
    histories: new Histories(keys, renamings),
    budgets: new Budgets(bounds, keys, renamings),
  }
}
