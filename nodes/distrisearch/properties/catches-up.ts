import { type AlwaysProperty, type ClusterView, eventually, type EventuallyProperty } from '../../../checks/property.ts'
import { followsModel } from '../../node-model.ts'
import { ownersAt, type Position } from '../../ring/ring.ts'
import { valuesOf } from '../../versions/siblings.ts'
import { type FileVersion, isFileKey, isLater, latestOf } from '../files/version.ts'
import { hasHandedOver, wasSkipped } from '../search/catch-up.ts'
import type { SearchNodeState } from '../state/state.ts'
import { searchState } from './search-state.ts'

interface Restart {
  /** The files on which the node was behind all other replicas when it started. */
  missed?: ReadonlyMap<Position, FileVersion>
  circumstances?: string
}

/** An ordinary search trusts a single replica, so a restarted node must first fetch what it missed. */
export const catchesUpFirst: AlwaysProperty = followsModel('a restarted node catches up before it answers searches', {
  stateOf: searchState,
  initial: (): Restart => ({}),
  check: (restart, { id, state, view }) => {
    const missed = (restart.missed ??= missedBy(state, view))
    restart.circumstances ??= circumstancesOf(state, view)
    if (missed.size === 0 || state.catchUp?.isDone === false) return undefined
    restart.missed = new Map()
    if (restart.circumstances !== circumstancesOf(state, view)) return undefined
    const stale = [...missed].find(
      ([position, version]) => isBehind(state, position, version) && !answersAsIncomplete(state, position),
    )
    return stale && `${id} answers searches without revision ${stale[1].revision} of ${stale[1].path}`
  },
})

export const catchUpEnds: EventuallyProperty = eventually('every node that reaches a quorum catches up', (view) => {
  const waiting = view.nodes.find((node) => {
    const state = searchState(node)
    return state?.catchUp?.hasQuorum === true && !state.catchUp.isDone && state.storage.inForce.length > 0
  })
  return waiting && `${waiting.id} is still catching up`
})

function answersAsIncomplete(state: SearchNodeState, position: Position): boolean {
  // A prefix sorts just before the position, so this is a minimal arc around it.
  const arcs = [[position.slice(0, -1), position]] as const
  return wasSkipped(state, arcs) || hasHandedOver(state, arcs)
}

/** A ring change moves files, and a replica that restarts may lose writes that it had not synced. */
function circumstancesOf(state: SearchNodeState, view: ClusterView): string {
  return [state.storage.history.view, ...view.nodes.map(({ incarnation }) => incarnation)].join()
}

function missedBy(state: SearchNodeState, view: ClusterView): ReadonlyMap<Position, FileVersion> {
  const missed = new Map<Position, FileVersion>()
  const { inForce, identity, quorums } = state.storage
  if (inForce.length !== 1) return missed
  const others = view.nodes.flatMap((node) => searchState(node) ?? []).filter((other) => other !== state)
  for (const position of new Set(others.flatMap(({ storage }) => [...storage.items.keys()]))) {
    const owners = ownersAt(inForce[0]!.ring, position, quorums.replicas)
    const replicas = others.filter(({ storage }) => owners.includes(storage.identity.id))
    if (!owners.includes(identity.id) || replicas.length !== quorums.replicas - 1) continue
    const version = versionAt(replicas[0]!, position)
    if (version === undefined || replicas.some((replica) => isBehind(replica, position, version))) continue
    if (isBehind(state, position, version)) missed.set(position, version)
  }
  return missed
}

function isBehind(state: SearchNodeState, position: Position, version: FileVersion): boolean {
  const held = versionAt(state, position)
  return held === undefined || isLater(version, held)
}

function versionAt({ storage }: SearchNodeState, position: Position): FileVersion | undefined {
  const item = storage.items.get(position)
  return item !== undefined && isFileKey(item.key) ? latestOf(valuesOf(item.siblings)) : undefined
}
