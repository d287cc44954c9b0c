import { describe, expect, test } from 'vitest'
import { Catalogue } from '../../../service-checks/journeys/check/catalogue.ts'
import type { JourneyRequest } from '../../../service-checks/journeys/format/journey.ts'
import {
  boundariesOf,
  type SeenRequest,
  writingRefusalsOf,
} from '../../../service-checks/journeys/rivals/boundaries.ts'
import { Lineage } from '../../../service-checks/journeys/rivals/instances.ts'
import {
  exchangedValues,
  fieldsNamingRows,
  unusedLike,
  withFieldsExchanged,
  withOtherIdempotencyKey,
  withReplacements,
} from '../../../service-checks/journeys/rivals/values.ts'

function seen(route: string, status: number, written: string[], read: string[] = []): SeenRequest {
  const [writtenTables, usedTables] = [written, [...written, ...read]].map((names) => names.map((name) => `db/${name}`))
  const tables = { writtenTables: writtenTables!, usedTables: usedTables! }
  return {
    route,
    status,
    isOk: status < 400,
    isRead: route.startsWith('GET'),
    steps: usedTables!,
    writes: written,
    ...tables,
  }
}

function post(path: string, sender?: string, more: Partial<JourneyRequest> = {}): JourneyRequest {
  return {
    method: 'POST',
    path,
    status: 200,
    cookies: sender === undefined ? undefined : { sid: `{{${sender}.cookie.sid}}` },
    ...more,
  }
}

function enter(name: string): JourneyRequest[] {
  const json = { email: name, password: 'the same' }
  return [post('/users', undefined, { json, as: `${name}User` }), post('/login', undefined, { json, as: name })]
}

function lineageOf(...requests: JourneyRequest[]): Lineage {
  const { entries } = new Catalogue([{ name: 'a', path: 'a', journey: { version: 1, requests } }])
  return new Lineage(entries.map((entry) => ({ ...entry, isOk: true })))
}

describe('a boundary', () => {
  const positionsIn = (...requests: SeenRequest[]): number[][] =>
    boundariesOf([requests], ({ writes }) => writes.length > 0).map(({ last, refused }) =>
      [last, refused].map((one) => requests.indexOf(one)),
    )
  const join = (): SeenRequest => seen('POST /join', 201, ['guests'])
  const full = seen('POST /join', 409, [], ['guests', 'events'])

  test('is the last success of a route and the refusal after it', () => {
    expect(positionsIn(join(), join(), seen('POST /users', 201, ['users']), full)).toEqual([[1, 3]])
    expect(positionsIn(full, join(), join())).toEqual([])
  })

  test('may be a write of another route to a table that the refusal has read', () => {
    expect(positionsIn(seen('POST /close', 200, ['events']), full)).toEqual([[0, 1]])
  })
})

test('a refusal counts as writing unless reads write the same, or the server has failed', () => {
  const wrong = seen('POST /login', 401, ['misses', 'visits'])
  const others = [
    seen('GET /me', 200, ['visits']),
    seen('POST /pay', 400, ['visits']),
    seen('POST /pay', 500, ['orders']),
  ]
  expect(writingRefusalsOf([wrong, ...others])).toEqual([wrong])
})

describe('the requests to repeat', () => {
  const shop = lineageOf(
    ...enter('ann'),
    ...enter('bob'),
    post('/deposits', 'bob'),
    post('/orders', 'bob', { as: 'order' }),
    post('/orders/{{order.body.id}}/lines', 'bob'),
    post('/orders/{{order.body.id}}/payment', 'bob'),
  )

  test("for a second user are the sign-up, the login and that user's preparations", () => {
    expect([shop.secondUser(7, 'same'), shop.secondUser(7, 'own')]).toEqual([
      [2, 3, 4],
      [2, 3, 4, 5, 6],
    ])
    expect(shop.secondUser(0, 'same')).toEqual([])
  })

  test('for a second row are those that made and filled it', () => {
    expect(shop.secondRows(7)).toEqual([{ creator: 'POST /orders', repeats: [5, 6] }])
  })
})

test('two users are swapped with what each has made, but two sessions of one user are not', () => {
  const accounts = [post('/accounts', 'ann'), post('/accounts', 'bob')]
  expect(lineageOf(...enter('ann'), ...enter('bob'), ...accounts, post('/pay', 'ann')).swapsOf(6)).toEqual([
    {
      pairs: [
        [0, 2],
        [1, 3],
        [4, 5],
      ],
    },
  ])
  expect(lineageOf(...enter('ann'), { ...enter('ann')[1]!, as: 'again' }, post('/pay', 'ann')).swapsOf(3)).toEqual([])
})

test("a swap replaces the other user's id, but not a row that has the sender's number", () => {
  const replacements = exchangedValues(new Map([['id', 1]]), new Map([['id', 2]]))
  const request = post('/api/2/teams/1/members/2', 'ann', { route: '/api/2/teams/:id/members/:id', json: { to: 2 } })
  expect(withReplacements(request, replacements)).toMatchObject({ path: '/api/2/teams/1/members/1', json: { to: 1 } })
})

test('the fields that name two changed rows are exchanged', () => {
  const transfer = post('/accounts/7/transfers', undefined, { json: { to: 9, amount: 5 } })
  const fields = fieldsNamingRows(transfer, [{ id: 7 }, { id: 9 }], ['id'])!
  expect(withFieldsExchanged(transfer, fields)).toMatchObject({
    path: '/accounts/9/transfers',
    json: { to: 7, amount: 5 },
  })
  expect(fieldsNamingRows(transfer, [{ id: 7 }, { id: 8 }], ['id'])).toBeUndefined()
})

test('a copy has a name and an idempotency key of its own', () => {
  expect(unusedLike('a@example.com', new Set(['a@example.com', 'b@example.com']))).toBe('c@example.com')
  const { headers } = withOtherIdempotencyKey(
    post('/pay', undefined, { headers: { 'Idempotency-Key': 'k1', 'x-user': 'k1' } }),
  )
  expect(headers).toEqual({ 'Idempotency-Key': 'a1', 'x-user': 'k1' })
})
