import { describe, expect, test } from 'vitest'
import { eventually } from '../../../checks/property.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun, runInTurns } from '../../../explore/run/run.ts'
import { echo } from '../../runner/vitest/echo.ts'

const END_MS = echo().defaults.durationMs

const goneUntil = (backMs: number) => (nowMs: number) => nowMs < 0.9 * END_MS || nowMs > backMs

function planned(holdsAt: (nowMs: number) => boolean, atEnd: boolean) {
  const scenario = echo({
    properties: [eventually('p', ({ nowMs }) => (holdsAt(nowMs) ? undefined : 'not yet'), { atEnd })],
  })
  return [scenario, planRun(scenario, 1, scenario.defaults)] as const
}

describe('what the calm must bring', () => {
  test.each([
    ['holds at first and then no more', goneUntil(Infinity), 'ok', 'violated'],
    ['comes just before the end', (nowMs: number) => nowMs > 0.9 * END_MS, 'ok', 'ok'],
    ['would come soon after the end', (nowMs: number) => nowMs > 1.5 * END_MS, 'violated', 'violated'],
    ['holds at first, and would again soon after the end', goneUntil(1.5 * END_MS), 'ok', 'ok'],
    ['holds at first, and would again only after twice the time', goneUntil(2 * END_MS), 'ok', 'violated'],
  ])('where it %s', (_what, holdsAt, untilItHolds, atEnd) => {
    expect(executeRun(...planned(holdsAt, false)).verdict).toBe(untilItHolds)
    expect(executeRun(...planned(holdsAt, true)).verdict).toBe(atEnd)
  })

  test('overtime leaves the run as it was: its trace, its history and its end', () => {
    const [well, stuck] = [0, Infinity].map((backMs) => executeRun(...planned(goneUntil(backMs), true)))
    expect(stuck!.violations).toMatchObject([{ property: 'p', summary: 'not yet', atMs: END_MS }])
    expect([stuck!.traceHash, stuck!.history, stuck!.virtualMs]).toEqual([well!.traceHash, well!.history, END_MS])
  })

  test('a run that gives way now and then comes to the same', () => {
    const turns = runInTurns(...planned(goneUntil(1.5 * END_MS), true))
    let turn = turns.next()
    while (!turn.done) turn = turns.next()
    expect(turn.value.verdict).toBe('ok')
  })

  test('is not missed in a run that was cut short', () => {
    const [scenario, plan] = planned(goneUntil(Infinity), true)
    expect(executeRun(scenario, { ...plan, endMs: END_MS - 1 }).verdict).toBe('ok')
  })
})
