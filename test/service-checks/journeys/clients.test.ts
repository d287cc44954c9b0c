import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Catalogue } from '../../../service-checks/journeys/check/catalogue.ts'
import { unreachedRoutes } from '../../../service-checks/journeys/check/openapi.ts'
import { signJwt } from '../../../service-checks/journeys/format/jwt.ts'
import { isDeclaredRead, routeNameOf } from '../../../service-checks/journeys/format/routes.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { exchange, imported } from './support.ts'

test("a browser's form keeps its link, its origin and its redirect, whatever the address of the service", async () => {
  const id = '0b9f3c52-7e41-4d8a-b6c3-5a1e9d27f480'
  const headers = {
    host: 'localhost:4000',
    origin: 'http://localhost:4000',
    referer: 'http://localhost:4000/home',
    accept: 'text/html,application/xhtml+xml,application/xml;q=0.9,image/avif,*/*;q=0.8',
  }
  const [journey] = await imported([
    exchange('GET /home', { responseText: `<form action="/posts/${id}/likes"></form>` }),
    exchange(`POST /posts/${id}/likes`, {
      headers,
      status: 303,
      responseHeaders: [['location', `/posts/${id}?new=1`]],
    }),
  ])
  expect(journey!.requests[1]).toEqual({
    method: 'POST',
    path: '/posts/{{home.html.link.0}}/likes',
    headers: { ...headers, origin: '/', referer: '/home' },
    status: 303,
    redirect: '/posts/*?new',
  })
})

test.each<[string, object]>([
  ['a named operation', { json: { query: 'query A { posts } mutation B { star { id } }', operationName: 'B' } }],
  ['a batch', { json: [{ query: 'mutation { first: star }' }] }],
  ['a fragment', { json: { query: '# {\nmutation($a: In = { b: 1 }) { ...F } fragment F on Mutation { star }' } }],
  ['a persisted query', { json: { operationName: 'star', extensions: { persistedQuery: { version: 1 } } } }],
  ['an upload', { multipart: [{ name: 'operations', text: '{"query":"mutation($f: Upload!) { star(file: $f) }"}' }] }],
])('the GraphQL mutation of %s has its own route', (_form, body) => {
  const request = { method: 'POST', path: '/graphql', ...body }
  expect([routeNameOf(request), isDeclaredRead(request)]).toEqual(['POST /graphql star', false])
})

test('the id in a token is that of a user, not that of the latest row', async () => {
  const authorization = `Bearer ${signJwt({ alg: 'HS256' }, { id: 2 }, 'key')}`
  const [journey] = await imported([
    exchange('POST /users', { answer: { id: 2 } }),
    exchange('POST /notes', { answer: { id: 2 } }),
    exchange('POST /notes', { headers: { authorization } }),
  ])
  expect(journey!.secrets!['JOURNEY_TOKEN_1']!.jwt!.claims).toEqual({ id: '{{users.body.id}}' })
})

test('the path items of an OpenAPI document can be references', () => {
  const folder = temporaryFolder({
    'api.yaml': "paths: { /a: { $ref: '#/items/a' }, /b: { $ref: b.yaml } }\nitems: { a: { post: {} } }",
    'b.yaml': 'put: {}',
    'broken.yaml': "paths: { /a: { $ref: '#/gone' } }",
  })
  const unreached = (name: string): string[] => unreachedRoutes(join(folder, name), new Catalogue([]))
  expect(unreached('api.yaml')).toEqual(['POST /a', 'PUT /b'])
  expect(() => unreached('broken.yaml')).toThrow('refers to #/gone')
})

test('an OpenAPI document may begin with a byte order mark, and its server may have variables', () => {
  const servers = [
    {
      url: 'http://{host}/{version}/',
      variables: { host: { default: 'a' }, version: { default: 'v1', enum: ['v1', 'v2'] } },
    },
  ]
  const paths = { '/carts': { post: {} }, '/orders': { post: {} }, '/users': { post: {} } }
  const folder = temporaryFolder({ 'api.json': `\uFEFF${JSON.stringify({ servers, paths })}` })
  const requests = ['/v1/carts', '/v2/orders', '/v3/users'].map((path) => ({ method: 'POST', path, status: 200 }))
  const catalogue = new Catalogue([{ name: 'a', path: 'a', journey: { version: 2, requests } }])
  expect(unreachedRoutes(join(folder, 'api.json'), catalogue)).toEqual(['POST /users'])
})
