import { expect, test } from 'vitest'
import { Catalogue } from '../../../service-checks/journeys/check/catalogue.ts'
import type { StatePlan } from '../../../service-checks/journeys/check/cover.ts'
import { landmarksOf, relocated } from '../../../service-checks/journeys/check/landmarks.ts'
import type { JourneyRequest } from '../../../service-checks/journeys/format/journey.ts'

const post = (path: string, more: Partial<JourneyRequest> = {}): JourneyRequest => ({
  method: 'POST',
  path,
  status: 200,
  ...more,
})
const catalogueOf = (journeys: Record<string, readonly [coins: number, ...JourneyRequest[]]>): Catalogue =>
  new Catalogue(
    Object.entries(journeys).map(([name, [coins, ...requests]]) => ({
      name,
      path: name,
      journey: { version: 2, fixtures: { postgres: { tables: { wallets: [{ coins }] } } }, requests },
    })),
  )
const stateAt = (journey: string, prefix: number[], index: number): StatePlan => ({
  journey,
  prefix,
  operations: [{ label: 'POST /spend', choice: { journey, index }, isCheckedAlone: true, derivesArguments: false }],
  pairs: [],
})

const [signUp, spend] = [post('/users'), post('/spend', { json: { amount: 5 } })]
const other = post('/spend', { json: { amount: 0 } })
const recorded = catalogueOf({ 'a.json': [10, signUp, spend] })
const saved = { ...stateAt('a.json', [0], 1), landmarks: landmarksOf(recorded, stateAt('a.json', [0], 1)) }

test('a token finds its requests in a test that has gained others, and not in a similar test', () => {
  const now = catalogueOf({ 'b.json': [99, signUp, other], 'c.json': [10, post('/notes'), signUp, other, spend] })
  expect(relocated(now, saved)).toMatchObject(stateAt('c.json', [1], 3))
  expect(relocated(recorded, saved)).toBe(saved)
})

test('a new request is sent if another one takes a value from it', () => {
  const guarded = { ...spend, headers: { 'x-csrf': '{{form.html.csrf}}' } }
  const now = catalogueOf({ 'b.json': [10, signUp, post('/notes'), post('/form', { as: 'form' }), guarded] })
  expect(relocated(now, saved)).toMatchObject(stateAt('b.json', [0, 2], 3))
})

test.each<[string, Parameters<typeof catalogueOf>[0]]>([
  ['its route is gone', { 'b.json': [10, signUp] }],
  ['only a test with other rows and other arguments has its routes', { 'b.json': [99, signUp, other] }],
])('a token is refused if %s', (_, journeys) => {
  expect(() => relocated(catalogueOf(journeys), saved)).toThrow(
    'No journey has the requests that a token took from a.json',
  )
})
