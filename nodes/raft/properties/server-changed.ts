import type { Gate } from '../../../checks/property.ts'
import { entryAt, lastIndex } from '../state/log.ts'
import type { Entry } from '../messages/messages.ts'
import { answeredAhead } from './leader-rules.ts'
import { serverState } from './server-state.ts'
import type { RaftState } from '../state/state.ts'
import { hasStanding, type Standing, standingOf } from './standing.ts'

/** All of a server that its invariants and sightings look at. */
interface Look {
  readonly standing: Standing
  length: number
  last: Entry | undefined
  commitIndex: number
  lastApplied: number
  waiting: number
}

/**
 * Opens where something of a server changed that the properties behind it look at. A heartbeat and its answer change
 * nothing of it, and they are most of what happens. A property that looks at more must not stand behind this gate.
 */
export const serverChanged: Gate<Map<string, Look>> = {
  memory: () => new Map(),
  opens: (looks, changed) => {
    if (changed.role !== 'server') return false
    const state = serverState(changed)
    // Down: some properties look at how it ended.
    if (state === undefined) return true
    const look = looks.get(changed.id)
    if (look === undefined || !hasStanding(look.standing, changed, state))
      looks.set(changed.id, lookAt(standingOf(changed, state), state))
    else if (isAsBefore(look, state)) return state.leadership !== null && answeredAhead(state.leadership) !== undefined
    else lookAgain(look, state)
    return true
  },
}

/** Opens where the standing of a server changed, for properties that look at nothing else. */
export const standingChanged: Gate<Map<string, Standing>> = {
  within: serverChanged,
  memory: () => new Map(),
  opens: (standings, changed) => {
    const state = serverState(changed)
    if (state === undefined) return true
    const before = standings.get(changed.id)
    if (before !== undefined && hasStanding(before, changed, state)) return false
    standings.set(changed.id, standingOf(changed, state))
    return true
  },
}

/** Opens where a server that leads changed. */
export const leaderChanged: Gate<undefined> = {
  within: serverChanged,
  memory: () => undefined,
  opens: (_memory, changed) => serverState(changed)?.role === 'leader',
}

function isAsBefore(look: Look, state: RaftState): boolean {
  const length = lastIndex(state.log)
  return (
    look.commitIndex === state.commitIndex &&
    look.length === length &&
    look.last === entryAt(state.log, length) &&
    look.lastApplied === state.lastApplied &&
    look.waiting === state.waiting.size
  )
}

function lookAt(standing: Standing, state: RaftState): Look {
  const look = { standing, length: 0, last: undefined, commitIndex: 0, lastApplied: 0, waiting: 0 }
  lookAgain(look, state)
  return look
}

/** Most events that open the gate leave the standing as it was. */
function lookAgain(look: Look, state: RaftState): void {
  look.length = lastIndex(state.log)
  look.last = entryAt(state.log, look.length)
  look.commitIndex = state.commitIndex
  look.lastApplied = state.lastApplied
  look.waiting = state.waiting.size
}
