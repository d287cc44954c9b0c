import { runInNewContext } from 'node:vm'
import { expect, onTestFinished, test } from 'vitest'
import { origins } from '../../../service-checks/agent/state.ts'
import { SuiteClock } from '../../../service-checks/agent/suite-clock.ts'
import type { CapturedRequest } from '../../../service-checks/agent/protocol.ts'
import { installTrialClock, setTrialClock } from '../../../service-checks/agent/trial-clock.ts'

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

test('a trial has its own date, which can stop, and the tests keep the real one', () => {
  const realm = runInNewContext('globalThis') as typeof globalThis
  installTrialClock(realm)
  onTestFinished(() => setTrialClock(undefined))
  const read = () => [realm.Date.now(), new realm.Date().getTime(), new realm.Date(5).getTime()]
  const inTrial = () => origins.run({ id: 1, isTrial: true, isOver: false, implementations: new Map() }, read)
  const beganMs = Date.now()
  setTrialClock({ offsetMs: -beganMs, stopsAtMs: undefined })
  expect(inTrial()[1]).toBeLessThanOrEqual(Date.now() - beganMs)
  setTrialClock({ offsetMs: 0, stopsAtMs: 60_999 })
  expect(inTrial()).toEqual([60_999, 60_999, 5])
  expect(read()[1]).toBeGreaterThanOrEqual(beganMs)
  expect(new realm.Date().constructor).toBe(realm.Date)
})
