import { expect, test } from 'vitest'
import { Cover } from '../../../service-checks/journeys/check/cover.ts'
import type { ExploredState, AvailableWrite } from '../../../service-checks/journeys/check/effects.ts'

function write(route: string): AvailableWrite {
  return {
    request: { journey: 'a', index: 0 },
    route,
    shape: route,
    outline: route,
    isRepeatable: true,
    redirect: undefined,
  }
}

function state(journey: string, routes: readonly string[], conflicts: readonly [number, number][] = []): ExploredState {
  const pairs = conflicts.map((writes) => ({ writes, isOnSameRow: true }))
  return { journey, prefix: [], writes: routes.map(write), conflicts: pairs }
}

/** Checks all states. `ship` fails in a new world of the journey `broken`. */
function leftOutOf(...states: readonly ExploredState[]): unknown {
  const cover = new Cover(states)
  for (let plans = cover.planStates(); plans.length > 0; plans = cover.planStates())
    for (const plan of plans)
      cover.finish(plan, (label) => (plan.journey === 'broken' && label === 'ship' ? 'fails alone' : undefined))
  return cover.listLeftOut()
}

test('a pair that cannot be raced is listed, although both of its routes are checked', () => {
  expect(leftOutOf(state('broken', ['pay', 'ship'], [[0, 1]]), state('other', ['ship']))).toEqual([
    { routes: ['pay', 'ship'], reason: 'fails alone' },
  ])
})

test('a pair that is raced in a second state is not listed', () => {
  const both = (journey: string): ExploredState => state(journey, ['pay', 'ship'], [[0, 1]])
  expect(leftOutOf(both('broken'), both('other'))).toEqual([])
})

test('the state that adds a route comes before one that adds only pairs', () => {
  const routes = ['pay', 'ship', 'refund', 'cancel']
  const pairs = state('pairs', routes.slice(0, 3), [
    [0, 1],
    [0, 2],
  ])
  const cover = new Cover([
    state('all', routes, [
      [0, 3],
      [1, 3],
    ]),
    pairs,
    state('other', ['sign up']),
  ])
  expect(cover.planStates().map(({ journey }) => journey)).toEqual(['all', 'other', 'pairs'])
})
