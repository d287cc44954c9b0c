import { type ClusterView, eventually, type EventuallyProperty, type NodeView } from '../../../checks/property.ts'
import { COMPUTER_ROLE, computerState, leadersIn, monitorState, recentRestarts } from './looking.ts'

/** Checks run every 100 ms. A condition is stable once it has held for this many in a row. */
const STABLE_CHECKS = 8
/** A host that is down for this many consecutive checks counts as permanently lost. */
const LOST_AFTER_CHECKS = 10

interface Streaks {
  held: number
  /** The number of consecutive checks for which each host has been down. */
  readonly down: Map<string, number>
}

type Check = (view: ClusterView, down: ReadonlyMap<string, number>) => string | undefined

function eventuallyStable(name: string, check: Check, stableChecks = STABLE_CHECKS): EventuallyProperty<Streaks> {
  return eventually(
    name,
    (view, _history, streaks: Streaks) => {
      for (const { id, up } of computersIn(view)) streaks.down.set(id, up ? 0 : (streaks.down.get(id) ?? 0) + 1)
      const missing = check(view, streaks.down)
      streaks.held = missing === undefined ? streaks.held + 1 : 0
      return missing ?? (streaks.held < stableChecks ? 'it has come only just now' : undefined)
    },
    { memory: () => ({ held: 0, down: new Map() }) },
  )
}

function notRevived(view: ClusterView, down: ReadonlyMap<string, number>, maxRevivals = 0): string | undefined {
  for (const node of computersIn(view)) {
    const state = computerState(node)
    if (state === undefined) {
      if (down.get(node.id)! < LOST_AFTER_CHECKS) return `${node.id} is down`
    } else if (!state.isBroken) {
      const { process } = state
      if (process?.hangs === false || (process?.startedBy !== 'itself' && isGivenUp(view, node.id, maxRevivals)))
        continue
      return `${node.id} ${process === undefined ? 'does not run' : 'hangs'}`
    }
  }
  return undefined
}

/** Whether a monitor has given up on the node after using all its restart attempts. */
function isGivenUp(view: ClusterView, node: string, maxRevivals: number): boolean {
  return view.nodes
    .map(monitorState)
    .some((state) => state?.watches.get(node)?.givenUp === true && recentRestarts(state.tallies, node) >= maxRevivals)
}

const notLed: Check = (view) => {
  const monitors = computersIn(view).flatMap((node) => {
    const state = monitorState(node)
    return state === undefined || computerState(node)!.process!.hangs ? [] : [{ id: node.id, state }]
  })
  const highest = monitors.at(-1)
  if (highest === undefined) return 'no monitor runs'
  const leaders = leadersIn(view)
  if (leaders.length !== 1) return `${leaders.length} monitors lead`
  const astray = monitors.find(({ state }) => state.leader !== highest.id)
  return astray === undefined ? undefined : `${astray.id} does not follow ${highest.id}`
}

/** Every crashed or hung process is restarted, unless it is in a crash loop or its host is permanently lost. */
export function allRevived(maxRevivals: number): EventuallyProperty<Streaks> {
  return eventuallyStable('every node is up again', (view, down) => notRevived(view, down, maxRevivals))
}

/** Eventually the highest-ranked running monitor is the leader, and all others follow it. */
export const oneLeader: EventuallyProperty<Streaks> = eventuallyStable('one monitor leads', notLed)

/** Variants that need only one successful check, for stepping through a run. */
export const atThisMoment: readonly EventuallyProperty<Streaks>[] = [
  eventuallyStable('every node is up', notRevived, 1),
  eventuallyStable('one monitor leads', notLed, 1),
]

function computersIn(view: ClusterView): readonly NodeView[] {
  return view.nodes.filter(({ role }) => role === COMPUTER_ROLE)
}
