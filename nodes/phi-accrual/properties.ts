import { always, type AlwaysProperty, type ClusterView } from '../../checks/property.ts'
import type { Millis, NodeId } from '../../sim/machine/machine.ts'
import type { WatcherState } from './watcher.ts'

export const WATCHER_ROLE = 'watcher'

function suspectedIn(view: ClusterView): ReadonlySet<NodeId> | undefined {
  const watcher = view.nodes.find(({ role }) => role === WATCHER_ROLE)
  return (watcher?.state as WatcherState | undefined)?.suspected
}

export const noFalseAlarm: AlwaysProperty = always('nobody who lives is suspected', (view) => {
  const suspected = suspectedIn(view)
  const living = view.nodes.find(({ id, up }) => up && suspected?.has(id) === true)
  return living === undefined ? undefined : `${living.id} is suspected and lives`
})

/** A dead node is suspected within `withinMs`. Checked after every event on any node. */
export function noticedWithin(withinMs: Millis): AlwaysProperty<Map<NodeId, Millis>> {
  return always<Map<NodeId, Millis>>(
    'who is dead is soon suspected',
    (view, diedMs) => {
      const suspected = suspectedIn(view)
      for (const { id, up } of view.nodes) {
        if (up) diedMs.delete(id)
        else if (!diedMs.has(id)) diedMs.set(id, view.nowMs)
        const silentMs = view.nowMs - (diedMs.get(id) ?? view.nowMs)
        if (silentMs > withinMs && suspected?.has(id) === false)
          return `${id} has been dead for ${silentMs.toFixed(0)} ms and is not suspected`
      }
      return undefined
    },
    () => new Map(),
  )
}
