import { afterEach, expect, test, vi } from 'vitest'
import { stayInThisSecond } from '../../../service-checks/agent/one-second.ts'
import { origins } from '../../../service-checks/agent/state.ts'
import { SuiteClock } from '../../../service-checks/agent/suite-clock.ts'
import type { CapturedRequest } from '../../../service-checks/agent/protocol.ts'

afterEach(() => void vi.useRealTimers())

const pause = (isPaused: boolean) => (clock: SuiteClock) => clock.setPaused(isPaused)
const hold = (id: number) => (clock: SuiteClock) =>
  clock.noteSent({ type: 'answered', captured: { id } as CapturedRequest })
const release = (request: number) => (clock: SuiteClock) => clock.noteReceived({ type: 'release', request })
const ask = (socket: number) => (clock: SuiteClock) =>
  clock.noteSent({ type: 'diverted', socket, bytes: '', origin: undefined })
const reply = (socket: number) => (clock: SuiteClock) => clock.noteReceived({ type: 'data', socket, bytes: '' })
const other = (type: 'relaying' | 'relayed') => (clock: SuiteClock) => clock.noteReceived({ type, statement: 1 })

test.each<[string, (number | ((clock: SuiteClock) => void))[], number]>([
  ["the suite's own time", [700], 700],
  ['no pause', [5, pause(true), 9000, pause(false), 5], 10],
  ['no held response', [5, hold(1), 30, hold(2), 30, release(1), 30, release(2), 5], 10],
  ['no relayed statement', [5, ask(1), 3, ask(2), 3, reply(1), 3, reply(2), 5], 10],
  ['no statement of another process', [5, other('relaying'), 30, other('relayed'), 5], 10],
  ['overlapping waits only once', [ask(1), 2, hold(1), 2, reply(1), 2, release(1), 10], 10],
  ['most of a blocking command', [ask(1), 5000, reply(1)], 4900],
])('the clock of intervals counts %s', (_name, events, expectedMs) => {
  let realMs = 0
  const clock = new SuiteClock(() => realMs)
  for (const event of events)
    if (typeof event === 'number') realMs += event
    else event(clock)
  expect(clock.nowMs()).toBe(expectedMs)
})

test('the date of a trial stops at the end of its second, and that of the tests does not', () => {
  vi.useFakeTimers({ now: 60_200, toFake: ['Date'] })
  const read = () => [Date.now(), new Date().getTime(), new Date(5).getTime()]
  const inTrial = () => origins.run({ id: 1, isTrial: true, isOver: false, implementations: new Map() }, read)
  const undo = stayInThisSecond(60_200)
  expect(inTrial()).toEqual([60_200, 60_200, 5])
  vi.advanceTimersByTime(3000)
  expect([inTrial(), read()]).toEqual([
    [60_999, 60_999, 5],
    [63_200, 63_200, 5],
  ])
  undo()
  expect(inTrial()).toEqual([63_200, 63_200, 5])
})
