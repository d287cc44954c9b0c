/** Tries the rivals, clocks and states of a goal, until one of them can be searched. */
import type { Obstacle } from '../../../stores/contract/obstacle.ts'
import { hasOverlapped, type SavedState } from '../hub/requests.ts'
import type { Sendable } from '../trials/calls.ts'
import { type Attempt, type AttemptOptions, type Clock, NOT_APPLICABLE, type SharedKnowledge } from './attempt.ts'
import { GoalSearch, isPlainPass } from './goal-search.ts'
import { type Goal, listRoutes } from './goals.ts'
import { comparesServerClock } from './original-steps.ts'

/** A shortcut may be the real cause of these obstacles. */
const UNEXPLAINED = new Set<Obstacle['kind']>(['memory', 'unawaited write'])
const LEAVES_DAMAGE = new Set<Obstacle['kind']>(['hang', 'changed by trial', 'process ended'])

export async function attemptGoal(goal: Goal, options: AttemptOptions): Promise<Attempt> {
  if (goal.adaptRival === undefined) return await attemptUnderAnyClock(goal, options)
  let wasObstructed = false
  for (const form of goal.adaptRival()) {
    const attempt = await attemptUnderAnyClock({ ...goal, ...form }, options)
    if (attempt.status === 'checked') return attempt
    // A request of another test may lack its mocks or its stores here. The result then lists the pair as not raced.
    if (attempt.status === 'obstructed' && LEAVES_DAMAGE.has(attempt.obstacle.kind)) return attempt
    wasObstructed ||= attempt.status === 'obstructed'
  }
  return { status: 'not applicable', wasObstructed }
}

async function attemptUnderAnyClock(goal: Goal, options: AttemptOptions): Promise<Attempt> {
  let refusal = ''
  let isTooLate = false
  for (const clock of chooseClocks(goal, options.knowledge)) {
    const attempt = await attemptInAnyState(goal, clock, options)
    if (attempt.status === 'checked' && !goal.isGuess) options.knowledge.clocks.set(listRoutes(goal)[0]!, clock)
    if (attempt.status !== 'obstructed' || attempt.obstacle.kind !== 'not repeatable') return attempt
    if (refusal !== '') continue
    refusal = attempt.obstacle.subject!
    isTooLate = attempt.isTooLate === true
  }
  const kind = dependsOnServerClock(goal) ? 'server clock' : 'not repeatable'
  return { status: 'obstructed', obstacle: { kind, subject: refusal }, isTooLate }
}

/** Says why a request no longer succeeds with the steps of its original, on the rows that the original found. */
export async function findRepeatObstacle(request: Sendable, options: AttemptOptions): Promise<Obstacle | undefined> {
  const { before } = request.original
  const goal: Goal = { key: '', requests: [request], states: [before], isGuess: false }
  const [clock] = chooseClocks(goal, options.knowledge)
  const attempt = await new GoalSearch(goal, clock!, options).run(before, 'only repeat')
  if (attempt.isTooLate !== true) return undefined
  if (attempt.status === 'obstructed') return attempt.obstacle
  // A request that has lost a race within its test takes other steps when it runs alone, however early it is repeated.
  return hasOverlapped(request.original) ? undefined : { kind: 'other steps' }
}

function dependsOnServerClock({ requests }: Goal): boolean {
  return requests.some(({ original }) => original.taken.some(comparesServerClock))
}

/**
 * Returns the clocks to try, in order. A store would take a new lease for expired if the application's clock were
 * behind its own.
 */
function chooseClocks(goal: Goal, { clocks }: SharedKnowledge): readonly Clock[] {
  if (goal.requests.some(({ original }) => original.beganAtMs === undefined)) return ['real']
  const known = new Set(listRoutes(goal).map((route) => clocks.get(route)))
  const prefersReal = known.has('real') || (known.has(undefined) && dependsOnServerClock(goal))
  return prefersReal ? ['real', 'original'] : ['original', 'real']
}

async function attemptInAnyState(goal: Goal, clock: Clock, options: AttemptOptions): Promise<Attempt> {
  for (const state of goal.states) {
    const attempt = await attemptInState(goal, clock, state, options)
    if (attempt.status !== 'not applicable') return attempt
  }
  return NOT_APPLICABLE
}

/** Searches with the shortcuts first, and again without any that may have changed the result. */
async function attemptInState(goal: Goal, clock: Clock, state: SavedState, options: AttemptOptions): Promise<Attempt> {
  const search = new GoalSearch(goal, clock, options)
  const attempt = await search.run(state, 'search')
  if (attempt.status === 'obstructed' && !UNEXPLAINED.has(attempt.obstacle.kind)) return attempt
  if (search.hasMissedWrites) return await attemptInState(goal, clock, state, options)
  if (!search.needsStoreClock) return attempt

  const { storeClock } = options.knowledge
  storeClock.require(goal.key)
  const repeated = await attemptInState(goal, clock, state, options)
  if (repeated.status === 'checked' && isPlainPass(repeated.result)) storeClock.noteFalseAlarm()
  return repeated
}
