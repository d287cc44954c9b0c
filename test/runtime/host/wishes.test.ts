import { stat } from 'node:fs'
import { expect, test, vi } from 'vitest'
import { wishes } from '../../../runtime/host/wishes.ts'

test('signals in quick succession count as one interrupt, and a later signal as another', async () => {
  vi.useFakeTimers()
  const isNewInterrupt = wishes()
  expect([isNewInterrupt(), isNewInterrupt()]).toEqual([true, false])
  await vi.advanceTimersByTimeAsync(400)
  expect(isNewInterrupt()).toBe(false)
  await vi.advanceTimersByTimeAsync(200)
  expect([isNewInterrupt(), isNewInterrupt()]).toEqual([true, false])
  vi.useRealTimers()
})

test('a signal that was delayed by a blocked event loop does not count as a new interrupt', async () => {
  const isNewInterrupt = wishes()
  expect(isNewInterrupt()).toBe(true)
  // File system callbacks run in the same event loop phase as signal handlers.
  const delivered = new Promise<boolean>((resolve) => stat('.', () => resolve(isNewInterrupt())))
  const startedMs = performance.now()
  while (performance.now() - startedMs < 700);
  expect(await delivered).toBe(false)
})
