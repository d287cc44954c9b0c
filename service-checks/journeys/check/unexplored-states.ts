/** Describes states from the replays alone, where no exploration has tried their writes. */
import type { PlannedRequest } from './catalogue.ts'
import type { AvailableWrite, Conflict, ExploredState } from './effects.ts'
import type { GuessedPair, GuessedState } from './guessed-states.ts'
import { outlineOf, type Played, shapeOf, type State, type Survey } from './survey.ts'

/** For each kind of write that no exploration has found, returns the state in which it was recorded. */
export function listRecordedStates(survey: Survey, explored: readonly ExploredState[]): ExploredState[] {
  const exploredWrites = explored.flatMap(({ writes }) => writes)
  const knownShapes = new Set(exploredWrites.map(({ shape }) => shape))
  const states: ExploredState[] = []
  for (const requests of survey.played.values()) {
    const writes = requests.filter(isWrite)
    for (const [position, write] of writes.entries()) {
      if (knownShapes.has(write.shape)) continue
      knownShapes.add(write.shape)
      states.push(describeRecordedState(survey, write, writes[position + 1]))
    }
  }
  return states
}

type RecordedWrite = Played & { readonly shape: string }

function isWrite(request: Played): request is RecordedWrite {
  return request.shape !== undefined
}

function describeRecordedState(survey: Survey, write: RecordedWrite, next: RecordedWrite | undefined): ExploredState {
  const state = survey.stateBefore(write.journey, write.index)
  const canSendNext = next !== undefined && next.needs.every((need) => need < write.index)
  if (!canSendNext) return { ...state, writes: [describeRecordedWrite(write)], conflicts: [] }

  // The next write may work here too. If it does not, the check of the state leaves it out.
  const conflict: Conflict = { writes: [0, 1], isOnSameRow: false }
  return { ...state, writes: [write, next].map(describeRecordedWrite), conflicts: [conflict] }
}

function describeRecordedWrite(write: RecordedWrite): AvailableWrite {
  return {
    request: { journey: write.journey, index: write.index },
    route: write.route,
    shape: write.shape,
    outline: outlineOf(write.route, write.writtenTables),
    isRepeatable: undefined,
    redirect: write.request.redirect,
  }
}

/** Takes guesses on trust. Without a database to reset, only the check of a state can show if its requests work. */
export function assumeGuessedStates(survey: Survey, guesses: readonly GuessedState[]): ExploredState[] {
  const states: ExploredState[] = []
  for (const { pairs, ...state } of guesses) {
    for (const pair of pairs) {
      if (pair.isIncidental === true || pair.purpose.kind === 'reversed') continue
      states.push(assumePair(survey, state, pair))
    }
  }
  return states
}

function assumePair(survey: Survey, state: State, { purpose, first, second }: GuessedPair): ExploredState {
  const firstWrite = assumeWrite(survey, first, first)
  if (second === undefined) return { ...state, writes: [firstWrite], conflicts: [] }

  const secondWrite = assumeWrite(survey, second, first)
  const writes = [firstWrite, secondWrite].map((write) => ({ ...write, isOnlyRival: true }))
  const conflict: Conflict = { writes: [0, 1], isOnSameRow: false, purpose }
  return { ...state, writes, conflicts: [conflict] }
}

/**
 * Describes a write that has not been tried. A request may have been refused when it was recorded, so it is assumed to
 * write as a `model` of its route does.
 */
function assumeWrite(survey: Survey, request: PlannedRequest, model: PlannedRequest): AvailableWrite {
  const playedRequest = survey.played.get(request.journey)![request.index]!
  const playedModel = survey.played.get(model.journey)![model.index]!
  const { route } = playedRequest
  const played = playedModel.route === route ? playedModel : playedRequest
  return {
    request,
    route,
    shape: shapeOf(route, played.writes),
    outline: outlineOf(route, played.writtenTables),
    isRepeatable: undefined,
    redirect: played.request.redirect,
    isGuess: true,
  }
}
