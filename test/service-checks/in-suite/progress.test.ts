import { expect, onTestFinished, test, vi } from 'vitest'
import { SuiteProgress } from '../../../commands/test/progress.ts'
import { Ledger } from '../../../service-checks/in-suite/check/ledger.ts'
import { Scheduler } from '../../../service-checks/in-suite/check/scheduler.ts'
import { TimeBudget } from '../../../service-checks/in-suite/check/time-budget.ts'

test('a route is named as slow once, after its own check has taken a minute', () => {
  const now = vi.spyOn(performance, 'now').mockReturnValue(0)
  onTestFinished(() => now.mockRestore())
  const progress = new SuiteProgress()
  const say = vi.spyOn(progress, 'say').mockImplementation(() => {})
  const countHintsAt = (atMs: number, route: string) => {
    now.mockReturnValue(atMs)
    progress.trialBegan([route])
    return say.mock.calls.filter(([text]) => text.includes('--exclude')).length
  }
  expect([0, 59_000, 60_000, 130_000].map((atMs) => countHintsAt(atMs, 'POST /import'))).toEqual([0, 0, 1, 1])
  expect(countHintsAt(140_000, 'POST /orders')).toBe(1)
})

test('a pair that comes too late ends its check, so that its time is not added to the next', async () => {
  const progress = { trialBegan: vi.fn<() => void>(), attempted: vi.fn<() => void>() }
  const options = {
    ledger: new Ledger({}),
    budget: new TimeBudget(Infinity, {}, () => 0),
    progress,
    control: { isStopping: () => false },
  }
  vi.spyOn(options.ledger.wrongGuesses, 'has').mockReturnValue(false)
  const scheduler = new Scheduler({} as never, options as never, [])
  scheduler['verifyRequests'] = async () => ({ kind: 'other steps' })
  const original = { route: 'POST /orders', captured: { app: 1 } }
  const goal = { key: 'pair', requests: [{ original }, { original }], states: [], isGuess: true }
  await scheduler['pursue']({ goal, request: original, setupRequests: [] } as never, true, [])
  expect(progress.attempted).toHaveBeenCalledOnce()
})
