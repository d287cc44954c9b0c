import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { mapMessage } from '../../../service-checks/journeys/format/leaves.ts'
import { filling } from '../../../service-checks/journeys/format/references.ts'
import { routeNameOf } from '../../../service-checks/journeys/format/routes.ts'
import { identityOf } from '../../../service-checks/journeys/import/identity.ts'
import { exchange, imported } from './support.ts'

test('ids, cookies and tokens of earlier responses become references', async () => {
  const [journey] = await imported([
    exchange('POST /users', {
      answer: { id: 1, token: 'tok4f9a81c2' },
      responseHeaders: [['set-cookie', 'sid=a1b2c3d4e5; Path=/']],
    }),
    exchange('GET /form', { responseText: '<input name="_csrf" value="c5rf0123456">' }),
    exchange('POST /orders', { answer: { data: { id: 1 } } }),
    exchange('POST /orders/1/lines?user_id=1', {
      headers: { authorization: 'Bearer tok4f9a81c2', cookie: 'sid=a1b2c3d4e5', 'x-csrf': 'c5rf0123456' },
      json: { userId: '1', productId: 1, quantity: 1 },
    }),
  ])
  expect(journey!.requests[3]).toEqual({
    method: 'POST',
    path: '/orders/{{orders.body.data.id}}/lines',
    query: { user_id: '{{users.body.id}}' },
    headers: { authorization: 'Bearer {{users.body.token}}', 'x-csrf': '{{form.html._csrf}}' },
    cookies: { sid: '{{users.cookie.sid}}' },
    json: { userId: '{{users.body.id | text}}', productId: 1, quantity: 1 },
    status: 200,
  })
})

test('an id of the fixture is not bound to a response that happens to have the same number', async () => {
  const fixtures = { postgres: { tables: { transfers: [{ id: 10_001 }] } } }
  const [journey] = await imported([
    exchange('POST /accounts', { fixtures, answer: { id: 10_001 } }),
    exchange('DELETE /transfers/10001'),
  ])
  expect(journey!.requests[1]).toMatchObject({ path: '/transfers/10001', route: '/transfers/:id' })
})

test("the framework's pattern decides which segments are parameters", async () => {
  const [journey] = await imported([exchange('POST /api/profiles/jake/follow', { pattern: '/:name/follow' })])
  expect(routeNameOf(journey!.requests[0]!)).toBe('POST /api/profiles/:id/follow')
})

test.each([
  ['/api/admin/context', '/', '/api/admin/context'],
  ['/api/admin/context', undefined, '/api/admin/context'],
  ['/internal/admin/projects/default/features', '/features', '/internal/admin/projects/:id/features'],
  ['/profiles/admin/follow', undefined, '/profiles/:id/follow'],
])('with a user called admin, %s with the pattern %s is the route %s', async (path, pattern, route) => {
  const fixtures = { postgres: { tables: { users: [{ username: 'admin' }], projects: [{ id: 'default' }] } } }
  const [journey] = await imported([exchange(`POST ${path}`, { fixtures, pattern })])
  expect(routeNameOf(journey!.requests[0]!)).toBe(`POST ${route}`)
})

test('forms, uploads and GraphQL keep their structure and get references', async () => {
  const form = new FormData()
  form.set('albumId', '7')
  form.set('photo', new Blob([Uint8Array.of(255, 0, 1)], { type: 'image/png' }), 'a.png')
  const upload = new Response(form)
  const [journey] = await imported([
    exchange('POST /graphql', {
      json: { query: 'mutation { made: addAlbum { id } }' },
      answer: { data: { album: { id: 7 } } },
    }),
    exchange('POST /rename', {
      headers: { 'content-type': 'application/x-www-form-urlencoded' },
      body: 'album_id=7&tag=a&tag=b+c',
    }),
    exchange('POST /photos', {
      headers: Object.fromEntries(upload.headers),
      body: new Uint8Array(await upload.arrayBuffer()),
    }),
    exchange('POST /graphql', {
      json: { query: 'mutation { drop(id: 7, count: 7) }' },
      answer: { errors: [{ message: 'no' }] },
    }),
  ])
  const id = '{{addAlbum.body.data.album.id}}'
  expect(journey!.requests.map(routeNameOf)).toEqual([
    'POST /graphql addAlbum',
    'POST /rename',
    'POST /photos',
    'POST /graphql drop',
  ])
  expect(journey!.requests.slice(1)).toMatchObject([
    { form: { album_id: id, tag: ['a', 'b c'] } },
    {
      multipart: [
        { name: 'albumId', text: id },
        { name: 'photo', filename: 'a.png', type: 'image/png', base64: '/wAB' },
      ],
    },
    { json: { query: `mutation { drop(id: ${id}, count: 7) }` }, hasErrors: true },
  ])
})

test('a number that JavaScript would round stays exact, and so does connection: close', async () => {
  const body = '{"amount":12345678901234567890}'
  const headers = { 'content-type': 'application/json', connection: 'close' }
  const [journey] = await imported([exchange('POST /pay', { headers, body })])
  expect(journey!.requests[0]).toMatchObject({ text: body, headers })
})

test('any JSON body is sent again as it was, even if it looks like a reference', async () => {
  const text = fc.string({ unit: fc.constantFrom('{', '}', '{{', '}}', 'a.b', 'braces', ' | url', '"', '\ud800') })
  const body = fc.dictionary(
    fc.constantFrom('a', '__proto__', 'list'),
    fc.oneof(text, fc.array(fc.oneof(text, fc.nat()))),
  )
  await fc.assert(
    fc.property(body, async (json) => {
      const [journey] = await imported([exchange('POST /notes', { json })])
      const sent = mapMessage(
        journey!.requests[0]!,
        filling(() => 'a reference'),
      )
      expect(JSON.stringify(sent.json)).toBe(JSON.stringify(json))
    }),
  )
})

test('two recordings are the same journey unless more than their generated values differs', async () => {
  const identity = async (id: number, digit: string, title: string): Promise<string> => {
    const row = { id, key: digit.repeat(24), created_at: `2026-01-0${digit} 10:00:00+00` }
    const fixtures = { postgres: { tables: { notes: [row] }, sequences: { notes_id_seq: id } } }
    return identityOf(
      (await imported([exchange(`PUT /notes/${id}`, { fixtures, json: { title }, startedMs: id })]))[0]!,
    )
  }
  expect(await identity(5, '1', 'a')).toBe(await identity(90, '2', 'a'))
  expect(await identity(5, '1', 'a')).not.toBe(await identity(5, '1', 'b'))
})
