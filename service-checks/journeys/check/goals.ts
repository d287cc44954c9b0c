/** Lists what is worth checking in each state. */
import type { AvailableWrite, Conflict, ExploredState } from './effects.ts'
import type { Purpose } from './guessed-states.ts'

/** One write to check on its own, or two to race, in one state. */
export interface Goal {
  /** Goals with the same key check the same thing, so one of them is enough. */
  readonly key: string
  readonly writes: readonly [AvailableWrite] | readonly [AvailableWrite, AvailableWrite]
  readonly purpose?: Purpose | undefined
}

interface PairGoal extends Goal {
  readonly writes: readonly [AvailableWrite, AvailableWrite]
  readonly conflict: Conflict
}

/**
 * Lists the goals of each state. A pair is a goal only in the states where its conflict is strongest. Elsewhere it
 * would be a weaker test.
 */
export function listGoalsByState(states: readonly ExploredState[]): Map<ExploredState, Goal[]> {
  const bestRanks = new Map<string, number>()
  for (const { key, conflict } of states.flatMap(listPairGoals)) {
    const bestSoFar = bestRanks.get(key) ?? 0
    bestRanks.set(key, Math.max(bestSoFar, rankConflict(conflict)))
  }

  const goalsByState = new Map<ExploredState, Goal[]>()
  for (const state of states) {
    const strongestPairs = listPairGoals(state).filter(
      ({ key, conflict }) => rankConflict(conflict) === bestRanks.get(key),
    )
    goalsByState.set(state, [...listSingleGoals(state), ...strongestPairs])
  }
  return goalsByState
}

/** Finds the routes with two recorded requests that change the same row. Such a route needs no derived arguments. */
export function findRoutesWithRecordedRivals(states: readonly ExploredState[]): Set<string> {
  const routes = new Set<string>()
  for (const { writes, conflict, purpose } of states.flatMap(listPairGoals)) {
    const [first, second] = writes
    const isRecorded = purpose === undefined
    if (isRecorded && conflict.isOnSameRow && first.route === second.route) routes.add(first.route)
  }
  return routes
}

export function listRoutes(goal: Goal): string[] {
  return goal.writes.map(({ route }) => route).sort()
}

/** Returns the writes that the goals check on their own, as opposed to in a pair. */
export function listSingleWrites(goals: readonly Goal[]): AvailableWrite[] {
  return goals.filter(({ writes }) => writes.length === 1).map(({ writes }) => writes[0])
}

function listSingleGoals(state: ExploredState): Goal[] {
  const writes = state.writes.filter(({ isOnlyRival }) => isOnlyRival !== true)
  return writes.map((write) => ({
    key: JSON.stringify([write.shape, write.isRepeatable, write.request.expectedStatus]),
    writes: [write],
  }))
}

function listPairGoals(state: ExploredState): PairGoal[] {
  return state.conflicts.map((conflict) => {
    const { purpose } = conflict
    const first = state.writes[conflict.writes[0]]!
    const second = state.writes[conflict.writes[1]]!
    const outlines = [first.outline, second.outline].sort()
    return { key: JSON.stringify([outlines, purpose]), writes: [first, second], purpose, conflict }
  })
}

/** The higher the rank of a conflict, the more a race of its two writes can show. */
function rankConflict({ isOnSameRow, isDisjoint }: Conflict): number {
  const mayShareRows = isDisjoint !== true
  return Number(isOnSameRow) + Number(mayShareRows)
}
