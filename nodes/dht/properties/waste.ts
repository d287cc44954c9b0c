import { always, type AlwaysProperty, type ClusterView, type NodeView } from '../../../checks/property.ts'
import type { DhtState } from '../state/state.ts'
import { dhtState } from './dht-state.ts'

/**
 * Efficiency properties. Violating them does not produce wrong results. Use them only in fault-free runs, because lost
 * messages cause legitimate retransmission.
 */

/** With one replica, a key moves only to a joining member or from a leaving one (monotonicity in Karger et al.). */
export const noNeedlessMoves: AlwaysProperty<Map<string, Set<string>>> = always(
  'no key moves in vain',
  (view, kept: Map<string, Set<string>>, changed) => {
    const state = dhtState(changed)
    if (state === undefined) return undefined
    const before = kept.get(changed.id)
    const now = new Set(state.items.keys())
    kept.set(changed.id, now)
    const cause = state.history.events.at(-1)?.member.uri
    if (before === undefined || cause === changed.id) return undefined
    for (const position of now) {
      if (before.has(position)) continue
      const from = others(view, changed).find(({ state: { items } }) => items.has(position))
      if (from === undefined || from.id === cause) continue
      return `${state.items.get(position)!.key} moves from ${from.id} to ${changed.id}, and both were there before`
    }
    return undefined
  },
  () => new Map(),
)

/** Anti-entropy sends only the items that the other replica lacks. */
export const onlyMissingSent: AlwaysProperty<Map<string, number>> = always(
  'only what is missing is sent',
  (view, sent: Map<string, number>, changed) => {
    const state = dhtState(changed)
    if (state === undefined) return undefined
    const { repaired } = state.tally
    const given = repaired - (sent.get(changed.id) ?? 0)
    sent.set(changed.id, repaired)
    const missing = others(view, changed).map(({ state: { items } }) => {
      return [...state.items].filter(([position, { digest }]) => items.get(position)?.digest !== digest).length
    })
    // Always allow one item, which the receiver may have got from elsewhere in the meantime.
    const maxMissing = Math.max(0, ...missing)
    if (given <= Math.max(1, maxMissing)) return undefined
    return `${changed.id} sends ${given} keys to another, and nobody lacks ${maxMissing === 0 ? 'any' : `more than ${maxMissing}`}`
  },
  () => new Map(),
)

function others(view: ClusterView, changed: NodeView): readonly { readonly id: string; readonly state: DhtState }[] {
  return view.nodes.flatMap((node) => {
    const state = node.id === changed.id ? undefined : dhtState(node)
    return state === undefined ? [] : [{ id: node.id, state }]
  })
}
