import { expect, test } from 'vitest'
import { sortCalls, tabulateEffects } from '../../../service-checks/search/run/fake-effects.ts'
import { recorded, serial, specWith } from './support/records.ts'
import { verdict } from './support/verdicts.ts'

function exchange(method: string, path: string, body: object, answer: object = {}) {
  const response = { headers: [], body: Buffer.from(JSON.stringify(answer)) }
  return { from: 'api', to: 'bank', method, path, headers: {}, body: JSON.stringify(body), status: 200, response }
}

const CHARGE = exchange('POST', '/charges', { order: 7, amount: 500 }, { id: 'ch_12' })
const refund = (body: object, path = '/refunds') => exchange('POST', path, body)

test.each([
  ['the id in the response', [refund({ charge: 'ch_12' })], 'pass'],
  ['the id in the request', [refund({ order: 7, reference: 'own_99' })], 'pass'],
  ['an id that it has looked up', [exchange('GET', '/payments', {}, ['py_3']), refund({ payment: 'py_3' })], 'pass'],
  ['no id', [refund({ reason: 'failed' })], 'pass'],
  ['the id in its path', [refund({}, '/refunds/ch_12')], 'pass'],
  ['another id in its path', [refund({}, '/refunds/ch_13')], 'half done'],
  ['another charge of the same amount', [refund({ charge: 'ch_1', amount: 500 })], 'half done'],
  ['another order', [refund({ orderId: 8 })], 'half done'],
])('a refund with %s', (_, later, expected) => {
  const spec = specWith({ compensations: { 'bank/POST /charges': 'bank/POST /refunds*' } })
  const usual = serial(['a'], tabulateEffects('bank', sortCalls([CHARGE], []).effects))
  const result = recorded('lose', ['a 500'], tabulateEffects('bank', sortCalls([CHARGE, ...later], []).effects))
  expect(verdict(result, [usual], spec)).toBe(expected)
})
