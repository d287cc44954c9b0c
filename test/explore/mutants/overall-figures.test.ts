import { expect, test } from 'vitest'
import { overallFigures } from '../../../explore/mutants/overall-figures.ts'
import type { LevelFigures } from '../../../explore/mutants/trial-figures.ts'

/** Statistics for two searches. With `isAtLeast`, one search missed the bug, so the median is a lower bound. */
const trial = (medianRuns: number | null, isAtLeast = false) => ({
  done: medianRuns === null ? 0 : 2,
  found: medianRuns === null ? 0 : isAtLeast ? 1 : 2,
  medianRuns,
  isAtLeast,
})

const level = (strategy: LevelFigures['strategy'], baseline?: LevelFigures['baseline']): LevelFigures => ({
  strategy,
  baseline,
  timesFewer: undefined,
})

test('reports the median across bugs and the speedup over the baseline', () => {
  const levels = [level(trial(4), trial(4)), level(trial(100), trial(900)), level(trial(10), trial(30))]
  expect(overallFigures(levels)).toEqual({
    bugs: 3,
    strategy: { medianRuns: 10, isAtLeast: false, found: 6, done: 6 },
    baseline: { medianRuns: 30, isAtLeast: false, found: 6, done: 6 },
    timesFewer: 3,
    timesFewerBugByBug: 3,
  })
  expect(overallFigures(levels.slice(0, 2))).toMatchObject({
    strategy: { medianRuns: 52 },
    baseline: { medianRuns: 452 },
  })
})

test('a missed bug counts as using its whole run budget, which can make the median a lower bound', () => {
  const beyond = [level(trial(2)), level(trial(3)), level(trial(5000, true))]
  expect(overallFigures(beyond)?.strategy).toEqual({ medianRuns: 3, isAtLeast: false, found: 5, done: 6 })
  const within = [level(trial(100, true)), level(trial(300)), level(trial(5000))]
  expect(overallFigures(within)?.strategy).toMatchObject({ medianRuns: 300, isAtLeast: true })
})

test('omits bugs without a completed search and returns undefined if none remain', () => {
  const levels = [level(trial(4), trial(8)), level(trial(6), trial(null)), level(trial(null), trial(2))]
  expect(overallFigures(levels)).toMatchObject({ bugs: 1, strategy: { medianRuns: 4 }, baseline: { medianRuns: 8 } })
  expect(overallFigures(levels.slice(1))).toBeUndefined()
})

test('reports no speedup without a baseline', () => {
  expect(overallFigures([level(trial(4))])).toEqual({
    bugs: 1,
    strategy: { medianRuns: 4, isAtLeast: false, found: 2, done: 2 },
    baseline: undefined,
    timesFewer: undefined,
  })
})

test('a speedup on only the median bug changes the ratio of medians but not the median of ratios', () => {
  const levels = [level(trial(2), trial(2)), level(trial(10), trial(50)), level(trial(100), trial(100))]
  expect(overallFigures(levels)).toMatchObject({ timesFewer: 5, timesFewerBugByBug: 1 })
})
