import { expect, test } from 'vitest'
import { noteConnectAttempt } from '../../../service-checks/agent/reconnects.ts'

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
