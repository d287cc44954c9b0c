import { expect, test } from 'vitest'
import { type FakeRequest, httpFake, simulation } from '../../../runner/testing/index.ts'
import { sized } from '../../support/extended.ts'
import { reportOf, useTemporaryReports } from '../script/support.ts'
import { checkRoute, notifier } from './support.ts'

const quietly = { runs: 2, onSummary: () => {} }

useTemporaryReports()

test('routes answer on every port and scheme, and their state lasts for one run', () => {
  const bank = httpFake(() => {
    let charges = 0
    return {
      'POST /charges': ({ body }: FakeRequest) => ({ id: ++charges, amount: body.amount }),
      'get /users/:id/cards/:card': ({ params, query }: FakeRequest) => ({ ...params, ...query }),
      'POST /topics/a:publish': 202,
      '/files/*': 'text',
      'DELETE /slow': () => new Promise((resolve) => setTimeout(resolve, 5000)),
      'GET /teapot': () => new Response('tea', { status: 418, headers: { 'x-kind': 'green' } }),
      'GET /broken': () => Response.error(),
    }
  })
  return simulation({ services: { 'api.bank.com': bank }, ...quietly }, async () => {
    const call = async (url: string, method = 'GET', body?: string | URLSearchParams): Promise<string> => {
      const response = await fetch(url, { method, ...(body && { body }) })
      return `${response.status} ${await response.text()}`
    }
    expect(await call('https://api.bank.com/charges', 'POST', '{"amount":5}')).toBe('200 {"id":1,"amount":5}')
    const form = new URLSearchParams({ amount: '6' })
    expect(await call('http://api.bank.com:8080/charges/', 'POST', form)).toBe('200 {"id":2,"amount":"6"}')
    expect(await call('http://api.bank.com/users/a%20b/cards/%?q=1')).toBe('200 {"id":"a b","card":"%","q":"1"}')
    expect(await call('http://api.bank.com/topics/a:publish', 'POST')).toBe('202 ')
    expect(await call('http://api.bank.com/files/a/b', 'PUT')).toBe('200 text')
    const beganMs = Date.now()
    expect([await call('http://api.bank.com/slow', 'DELETE'), Date.now() - beganMs >= 5000]).toEqual(['204 ', true])
    expect((await fetch('http://api.bank.com/teapot')).headers.get('x-kind')).toBe('green')
    await expect(fetch('http://api.bank.com/broken')).rejects.toThrow('fetch failed')
  })
})

test.each(['2', '5', '500'])('a response keeps its status text, and its whole body with the length %s', (length) => {
  const init = { status: 402, statusText: 'Card Declined', headers: { 'content-length': length } }
  const bank = httpFake({ '*': () => new Response('sorry', init) })
  return simulation({ services: { bank }, ...quietly, runs: sized(2, 300) }, async () => {
    const response = await fetch('http://bank/charges')
    const received = [response.statusText, response.headers.get('content-length'), await response.text()]
    expect(received).toEqual(['Card Declined', '5', 'sorry'])
    expect((await fetch('http://bank/charges', { method: 'HEAD' })).headers.get('content-length')).toBe(length)
  })
})

test('a request without a route gets 501, and the test gets no pass', async () => {
  const bank = httpFake({ 'POST /topics/a:publish': 202 })
  const run = simulation({ services: { bank }, ...quietly }, async () => {
    expect((await fetch('http://bank/topics/a:delete', { method: 'POST' })).status).toBe(501)
  })
  expect(await reportOf(run)).toMatch(/verdict is unknown.*has no route for POST \/topics.*Add the route/)
})

test('an error in a route fails the test', async () => {
  const bank = httpFake({ '*': ({ body }) => body.missing.field })
  const run = simulation({ services: { bank }, ...quietly }, (sim) => sim.allSettled([fetch('http://bank/')]))
  expect(await reportOf(run)).toMatch(/bank.*Cannot read properties of undefined/)
})

test('the timeline shows the response of a fake, whichever port was called', async () => {
  const run = simulation({ services: { bank: httpFake({ '*': 418 }) }, ...quietly }, async () => {
    expect((await fetch('http://bank:8080/tea')).ok).toBe(true)
  })
  expect(await reportOf(run)).toMatch(/TRACE.*GET \/tea.*418/)
})

test.each([
  [{ 'POST https://bank/charges': {} }, 'is not a route'],
  [{ 'GET /a?b=1': {} }, 'is not a route'],
  [{ 'GET /a': 42 }, 'not a status'],
  [{ 'GET /a': new Response() }, 'can be read only once'],
  [[{}], 'handlers of msw 2 or 3'],
  ['/a', 'takes routes'],
])('httpFake(%j) is refused', (responses, message) => {
  expect(() => httpFake(responses as never)).toThrow(message)
})

test('checkOperations compares the calls of an inline fake without the option "fakes"', async () => {
  const api = notifier({ TARGET: 'http://crm/contacts' })
  const { report } = await checkRoute('/call-and-log', { services: { bank: httpFake(), crm: httpFake(), api } })
  expect(report).toMatch(/lost: order.*crm\/POST \/contacts/)
})
