import assert from 'node:assert/strict'
import { expect, test } from 'vitest'
import { checkOperations, httpFake } from '../../../runner/testing/index.ts'
import { checkRoute, notifier } from '../fakes/support.ts'
import { reportOf, useTemporaryReports } from '../script/support.ts'

const bank = httpFake()

useTemporaryReports()

test('a check has no verdict if a service exits with an error without any fault, unless it is meant to', async () => {
  const checkWith = async (options: object) =>
    (await checkRoute('/call-and-exit', { services: { bank, api: { ...notifier(), ...options } } })).report
  expect(await checkWith({})).toMatch(/verdict is unknown.*api exited with an error without any fault/)
  expect(await checkWith({ restartOnCrash: true })).toBe('it passed')
})

test('an assertion in an operation is a doubt if it fails for a success, and not for an error response', async () => {
  const checkWith = (verify: (response: Response, durationMs: number) => void) => {
    const order = async () => {
      const beganMs = Date.now()
      const response = await fetch('http://api/call-and-log', { method: 'POST' })
      verify(response, Date.now() - beganMs)
      return response
    }
    return reportOf(checkOperations({ services: { bank, api: notifier() }, operations: { order }, onSummary() {} }))
  }
  const mustBeQuick = await checkWith((_response, durationMs) => assert.ok(durationMs < 10_000, 'too slow'))
  expect(mustBeQuick).toMatch(/verdict is unknown.*too slow" after a response with status 200/)
  expect(await checkWith((response) => assert.equal(response.status, 200))).toBe('it passed')
})
