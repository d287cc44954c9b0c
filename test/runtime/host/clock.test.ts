import { expect, test, vi } from 'vitest'
import { HostClock } from '../../../runtime/host/incarnation/clock.ts'

test('the wall clock counts microseconds, and follows the system clock when that is set', () => {
  let [processMs, systemMs] = [10, 5_000]
  vi.spyOn(performance, 'now').mockImplementation(() => processMs)
  vi.spyOn(Date, 'now').mockImplementation(() => Math.floor(systemMs))
  const clock = new HostClock()
  const after = (passedMs: number, setByMs = 0) => {
    processMs += passedMs
    systemMs += passedMs + setByMs
    clock.sample()
    return clock.wallClock
  }
  expect([after(0.25), after(0.5), after(0.25, 60_000), after(1, -3_000)]).toEqual([5_000.25, 5_000.75, 65_001, 62_002])
})
