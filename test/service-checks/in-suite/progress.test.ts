import { expect, onTestFinished, test, vi } from 'vitest'
import { SuiteProgress } from '../../../commands/test/progress.ts'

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
