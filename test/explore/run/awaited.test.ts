import { describe, expect, test } from 'vitest'
import { afterwards, always, eventually, type HistoryProperty } from '../../../checks/property.ts'
import { planRun } from '../../../explore/plan/plan-run.ts'
import { executeRun, runInTurns } from '../../../explore/run/run.ts'
import type { Machine } from '../../../sim/machine/machine.ts'
import { echo, type EchoMessage } from '../../runner/vitest/echo.ts'

const END_MS = echo().defaults.durationMs
const LIMIT_MS = 0.6 * END_MS + 30_000

const goneUntil = (backMs: number) => (nowMs: number) => nowMs < 0.9 * END_MS || nowMs > backMs

function planned(holdsAt: (nowMs: number) => boolean, atEnd: boolean) {
  const scenario = echo({
    properties: [eventually('p', ({ nowMs }) => (holdsAt(nowMs) ? undefined : 'not yet'), { atEnd })],
  })
  return [scenario, planRun(scenario, 1, scenario.defaults)] as const
}

describe('an eventually property', () => {
  test.each([
    ['holds at first and then never again', goneUntil(Infinity), 'ok', 'violated'],
    ['first holds just before the end', (nowMs: number) => nowMs > 0.9 * END_MS, 'ok', 'ok'],
    ['first holds soon after the end', (nowMs: number) => nowMs > 1.5 * END_MS, 'ok', 'ok'],
    ['first holds exactly at the recovery limit', (nowMs: number) => nowMs >= LIMIT_MS, 'ok', 'ok'],
    ['first holds after the recovery limit', (nowMs: number) => nowMs > LIMIT_MS, 'violated', 'violated'],
    ['stops holding and recovers soon after the end', goneUntil(1.5 * END_MS), 'ok', 'ok'],
    ['stops holding and recovers after the limit', goneUntil(LIMIT_MS), 'ok', 'violated'],
  ])('gets the right verdict with and without atEnd when it %s', (_what, holdsAt, untilItHolds, atEnd) => {
    expect(executeRun(...planned(holdsAt, false)).verdict).toBe(untilItHolds)
    expect(executeRun(...planned(holdsAt, true)).verdict).toBe(atEnd)
  })

  test('does not change the trace, history or end time by extending recovery', () => {
    const [well, stuck] = [0, Infinity].map((backMs) => executeRun(...planned(goneUntil(backMs), true)))
    expect(stuck!.violations).toMatchObject([{ property: 'p', summary: 'not yet', atMs: END_MS }])
    expect([stuck!.traceHash, stuck!.history, stuck!.virtualMs]).toEqual([well!.traceHash, well!.history, END_MS])
  })

  describe('reports failures during extended recovery at the end of the run, with their actual time', () => {
    const isLate = (nowMs: number) => nowMs > 1.2 * END_MS
    const slow = eventually('p', ({ nowMs }) => (goneUntil(1.5 * END_MS)(nowMs) ? undefined : 'not yet'), {
      atEnd: true,
    })
    const ticking = (tick: (nowMs: number) => void) => (): Machine<object, EchoMessage, 'tick'> => ({
      start: (ctx) => {
        ctx.setTimer('tick', 50)
        return {}
      },
      onMessage: () => {},
      onTimer: (_state, ctx) => {
        tick(ctx.now)
        ctx.setTimer('tick', 50)
      },
    })
    const throwLate = (nowMs: number) => {
      if (isLate(nowMs)) throw new Error('too late')
    }
    const throwing = eventually('p', ({ nowMs }) => throwLate(nowMs) ?? (nowMs < END_MS ? undefined : 'not yet'), {
      atEnd: true,
    })
    const early = always('q', ({ nowMs }) => (isLate(nowMs) ? 'too late' : undefined))

    test.each([
      ['an invariant', [slow, early], () => {}],
      ['a property that throws', [throwing], () => {}],
      ['a node that throws', [slow], throwLate],
    ])('%s', (_what, properties, tick) => {
      const scenario = echo({ properties, server: ticking(tick) })
      const { violations, events } = executeRun(scenario, { ...planRun(scenario, 1, scenario.defaults), faults: [] })
      expect(violations[0]).toMatchObject({
        summary: expect.stringContaining('too late'),
        atMs: END_MS,
        atEvent: events,
      })
      expect(violations[0]!.because).toEqual([
        expect.stringMatching(/^This happened at 6\.\d+ s, in the extended recovery phase/),
      ])
    })
  })

  test.each([
    ['first if it happened earlier', 1_000, ['answers are right', 'p']],
    ['second if it happened at the end', END_MS, ['p', 'answers are right']],
  ])('that fails does not hide a history violation, which is listed %s', (_what, atMs, expected) => {
    const violation = { property: 'answers are right', shape: '', summary: '', because: [], operations: [], atMs }
    const wrong: HistoryProperty = {
      kind: 'history',
      name: violation.property,
      check: () => ({ verdict: 'violated', steps: 0, violations: [violation] }),
    }
    const scenario = echo({ properties: [eventually('p', () => 'not yet'), wrong] })
    const { violations } = executeRun(scenario, planRun(scenario, 1, scenario.defaults))
    expect(violations.map(({ property }) => property)).toEqual(expected)
  })

  test.each([100, 1000, 10_000])('gets maxRecoveryMs to recover in a run of %i ms', (durationMs) => {
    const [scenario] = planned((nowMs) => nowMs > 0.6 * durationMs + 20_000, false)
    const plan = planRun(scenario, 1, { ...scenario.defaults, durationMs })
    expect(executeRun(scenario, plan).verdict).toBe('ok')
    expect(executeRun({ ...scenario, maxRecoveryMs: 19_000 }, plan).verdict).toBe('violated')
  })

  test.each([
    ['only before', (nowMs: number) => nowMs <= END_MS, []],
    ['only after', (nowMs: number) => nowMs > END_MS, [{ operations: [], atMs: END_MS }]],
    ['before and after', () => true, [{ operations: [0], because: [] }]],
  ])(
    'that recovers late is handled together with an end-of-run check that fails %s the recovery',
    (_when, fails, violations) => {
      const late = eventually('p', ({ nowMs }) => (nowMs > 2 * END_MS ? undefined : 'not yet'))
      const final = afterwards('q', (_history, { nowMs }) =>
        fails(nowMs) ? { summary: 'lost', operations: [0] } : undefined,
      )
      const scenario = echo({ properties: [late, final] })
      expect(executeRun(scenario, planRun(scenario, 1, scenario.defaults)).violations).toMatchObject(violations)
    },
  )

  test('gets the same verdict when the run yields to the event loop', () => {
    const turns = runInTurns(...planned(goneUntil(1.5 * END_MS), true))
    let turn = turns.next()
    while (!turn.done) turn = turns.next()
    expect(turn.value.verdict).toBe('ok')
  })

  test('does not fail a truncated run', () => {
    const [scenario, plan] = planned(goneUntil(Infinity), true)
    expect(executeRun(scenario, { ...plan, endMs: END_MS - 1 }).verdict).toBe('ok')
  })
})
