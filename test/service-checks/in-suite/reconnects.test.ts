import { expect, test } from 'vitest'
import { noteConnectAttempt } from '../../../service-checks/agent/reconnects.ts'
import { peekNextOriginId, TrialTraffic } from '../../../service-checks/in-suite/trials/traffic.ts'

const BROKER = 'broker:5672'

function endAfterAttempts(attempts: number, isTrial = true) {
  const origin = { id: 7, isTrial, isOver: false, implementations: new Map() }
  for (let attempt = 0; attempt < attempts; attempt++) expect(noteConnectAttempt(origin, BROKER)).toBeUndefined()
  origin.isOver = true
  return origin
}

test.each([1, 30])('allows ten reconnects after a trial with %i attempts', (attempts) => {
  const origin = endAfterAttempts(attempts)
  for (let reconnect = 0; reconnect < 10; reconnect++)
    expect(noteConnectAttempt(origin, BROKER)).toEqual({ originId: 7, isEndless: false })
  expect(noteConnectAttempt(origin, BROKER)).toEqual({ originId: 7, isEndless: true })
})

test('treats a connection to a server that the trial has not tried as new work', () => {
  const origin = endAfterAttempts(1)
  expect(noteConnectAttempt(origin, 'mail:25')).toBeUndefined()
  expect(noteConnectAttempt(origin, 'mail:25')).toBeUndefined()
})

test('leaves the connections of the tests alone', () => {
  expect(noteConnectAttempt(endAfterAttempts(1, false), BROKER)).toBeUndefined()
  expect(noteConnectAttempt(undefined, BROKER)).toBeUndefined()
})

test.each([
  { opener: 'earlier goal', writer: 'earlier goal', obstacles: 0 },
  { opener: 'earlier goal', writer: 'current trial', obstacles: 1 },
  { opener: 'same goal', writer: 'same goal', obstacles: 1 },
] as const)(
  'counts $obstacles obstacles if the $writer writes on a reconnect of the $opener',
  ({ opener, writer, obstacles }) => {
    const startTrial = (firstOriginId: number) =>
      new TrialTraffic({ firstOriginId } as never, { kind: 'serial', operations: [] })
    const earlierId = startTrial(peekNextOriginId()).addCall([])
    const firstOriginId = peekNextOriginId()
    const sameGoalId = startTrial(firstOriginId).addCall([])
    const traffic = startTrial(firstOriginId)
    const ids = { 'earlier goal': earlierId, 'same goal': sameGoalId, 'current trial': traffic.addCall([]) }
    const link = { peer: { reconnectOriginId: ids[opener] } }
    traffic.obstructed({ kind: 'unrecorded call' }, { link, origin: { id: ids[writer], isTrial: true } } as never)
    expect(traffic.obstacles).toHaveLength(obstacles)
  },
)
