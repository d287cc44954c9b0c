import { always, type AlwaysProperty } from '../../../checks/property.ts'
import { digestOf, type History, lacksSomething } from '../state/history.ts'
import { dhtState } from './dht-state.ts'

/** Each node's history at the last check. Histories are immutable, so they are compared by identity. */
type Histories = Map<string, { readonly incarnation: number; readonly history: History }>

/** A running node never loses an event. A crash may lose unsynced events, which were never sent to anyone. */
export const eventsStay: AlwaysProperty<Histories> = always(
  'a node forgets no membership event',
  (_view, seen: Histories, changed) => {
    const history = dhtState(changed)?.history
    const before = seen.get(changed.id)
    if (history === undefined || before?.history === history) return undefined
    seen.set(changed.id, { incarnation: changed.incarnation, history })
    if (before?.incarnation !== changed.incarnation || !lacksSomething(history, digestOf(before.history)))
      return undefined
    return `${changed.id} knew ${before.history.events.length} events, and has forgotten some of them`
  },
  () => new Map(),
  { implementationRule: true },
)

/**
 * Views compare only the set of events. If nodes ordered two events about one member differently, their rings would
 * diverge undetected.
 */
export const sameOrder: AlwaysProperty<Map<string, History>> = always(
  'the same events are applied in the same order',
  (view, seen: Map<string, History>, changed) => {
    const history = dhtState(changed)?.history
    if (history === undefined || seen.get(changed.id) === history) return undefined
    seen.set(changed.id, history)
    const apart = view.nodes.find((node) => {
      const other = dhtState(node)?.history
      return other?.view === history.view && !isSameOrder(history, other)
    })
    return apart === undefined ? undefined : `${changed.id} and ${apart.id} know the same events, in another order`
  },
  () => new Map(),
  { implementationRule: true },
)

function isSameOrder(one: History, other: History): boolean {
  return one.events.every(({ author, serial }, place) => {
    const event = other.events[place]
    return event?.author === author && event.serial === serial
  })
}
