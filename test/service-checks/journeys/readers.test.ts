import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { zipSync } from 'fflate'
import { describe, expect, test } from 'vitest'
import { Catalogue } from '../../../service-checks/journeys/check/catalogue.ts'
import { mapMessage } from '../../../service-checks/journeys/format/leaves.ts'
import { parseJourney } from '../../../service-checks/journeys/format/read.ts'
import { filling } from '../../../service-checks/journeys/format/references.ts'
import type { Exchange } from '../../../service-checks/journeys/import/exchange.ts'
import { parseHar } from '../../../service-checks/journeys/import/har.ts'
import { readHar } from '../../../service-checks/journeys/import/har-file.ts'
import { identityOf } from '../../../service-checks/journeys/import/identity.ts'
import { UsageError } from '../../../sim/validation/usage-error.ts'
import { sized } from '../../support/extended.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { imported } from './support.ts'

function entry(line: string, request: object = {}, response: object = {}): object {
  const [method, url] = line.split(' ')
  return {
    startedDateTime: '2026-01-15T12:00:00.000Z',
    request: { method, url, headers: [{ name: ':authority', value: 'x' }], ...request },
    response: { status: 200, headers: [], content: {}, ...response },
  }
}

const har = (...entries: object[]): string => JSON.stringify({ log: { entries } })

const SESSION = har(
  entry('GET http://localhost:3000/app.js'),
  entry('GET data:image/png;base64,AAAA'),
  entry('POST https://analytics.example/collect'),
  entry('OPTIONS http://localhost:3000/login'),
  entry(
    'POST http://localhost:3000/login',
    { postData: { mimeType: 'application/x-www-form-urlencoded', params: [{ name: 'password', value: 'hunter22' }] } },
    {
      status: 302,
      headers: [
        { name: 'Set-Cookie', value: 'theme=dark\nsid=a1b2c3d4e5' },
        { name: 'Location', value: '/users/4' },
      ],
    },
  ),
  entry('GET http://localhost:3000/users/4', { cookies: [{ name: 'sid', value: 'a1b2c3d4e5' }] }, { status: 304 }),
  entry(
    'POST http://localhost:3000/notes',
    { postData: { mimeType: 'application/json', text: '{"title":"a"}' } },
    { content: { encoding: 'base64', text: btoa('{"id":9}') } },
  ),
  entry('DELETE http://localhost:3000/notes/9'),
  entry('POST http://localhost:3000/aborted', {}, { status: 0 }),
)

const JOURNEY = {
  version: 1,
  recordedAt: '2026-01-15T12:00:00Z',
  secrets: { KEY: {}, TOKEN: { jwt: { header: { alg: 'HS256' }, claims: { sub: '{{user.body.id}}' }, key: 'KEY' } } },
  fixtures: { postgres: { tables: { users: [{ id: 1, key: '{{secret.KEY}}' }] }, sequences: { ids: 1 } } },
  requests: [
    {
      as: 'user',
      method: 'POST',
      path: '/users',
      multipart: [{ name: 'a', text: 'b' }],
      query: { a: ['b'] },
      status: 201,
    },
    {
      method: 'PUT',
      path: '/users/{{user.body.id}}',
      headers: { authorization: '{{secret.TOKEN}}' },
      json: {},
      status: 200,
    },
  ],
}

/** The JSON text with some of its values replaced or removed, or cut short. */
function damaged(original: string): fc.Arbitrary<string> {
  const value = fc.oneof(
    fc.jsonValue({ maxDepth: 2 }),
    fc.constantFrom(undefined, '{{', '{{a.b}}', '%', '//', 'secret', 1e30, 'http://a/%'),
  )
  const edited = fc.array(fc.tuple(fc.nat(150), value), { minLength: 1, maxLength: 3 }).map((edits) => {
    const replacements = new Map(edits)
    let count = 0
    return (
      JSON.stringify(
        JSON.parse(original, (_key, item) => (replacements.has(++count) ? replacements.get(count) : item)),
      ) ?? ''
    )
  })
  return fc.oneof(
    { weight: 9, arbitrary: edited },
    fc.nat(original.length).map((length) => original.slice(0, length)),
  )
}

async function expectOnlyUsageErrors(text: fc.Arbitrary<string>, read: (text: string) => unknown): Promise<void> {
  const property = fc.property(text, async (one) => {
    try {
      await read(one)
    } catch (error) {
      if (!(error instanceof UsageError)) throw error
    }
  })
  await fc.assert(property, { numRuns: sized(200, 20_000) })
}

describe('a HAR file', () => {
  test('gives the API requests of a browser session', async () => {
    const { exchanges, skipped } = parseHar(SESSION, 'a.har')
    expect(skipped).toEqual(['asset', 'other host', 'preflight', 'no response'])
    expect((await imported(exchanges))[0]!.requests).toEqual([
      {
        as: 'login',
        method: 'POST',
        path: '/login',
        form: { password: '{{secret.JOURNEY_PASSWORD_1}}' },
        status: 302,
        redirect: '/users/*',
      },
      { method: 'GET', path: '/users/{{login.location.id}}', cookies: { sid: '{{login.cookie.sid}}' }, status: 200 },
      { as: 'notes', method: 'POST', path: '/notes', json: { title: 'a' }, status: 200 },
      { method: 'DELETE', path: '/notes/{{notes.body.id}}', status: 200 },
    ])
  })

  describe('from Playwright', () => {
    const attaching = (file: string): string =>
      har(
        entry(
          'POST http://localhost/items',
          { bodySize: 11, postData: { text: '', _file: file } },
          { content: { _file: 'b2.json' } },
        ),
      )
    const files = { 'a.har': attaching('a1.json'), 'a1.json': '{"count":2}', 'b2.json': '{"id":7}' }

    test.each(['a.har', 'a.zip'])('has the bodies that are attached to %s', (name) => {
      const folder = temporaryFolder(files)
      const zipped = zipSync(Object.fromEntries(Object.entries(files).map(([file, text]) => [file, Buffer.from(text)])))
      writeFileSync(join(folder, 'a.zip'), zipped)
      const [{ body, responseText }] = readHar(join(folder, name)).exchanges as [Exchange]
      expect([String(body), responseText]).toEqual([files['a1.json'], files['b2.json']])
    })

    test.each(['../a1.json', '.env', 'gone.json'])('does not get a body from %s', (file) => {
      const folder = temporaryFolder({ ...files, 'in/a.har': attaching(file), 'in/.env': 'A=1' })
      expect(() => readHar(join(folder, 'in/a.har'))).toThrow('lacks the bodies of its requests')
    })

    test('is refused if its ZIP file is cut short', () => {
      expect(() => readHar(join(temporaryFolder({ 'a.zip': 'PK\u0003\u0004' }), 'a.zip'))).toThrow('damaged ZIP file')
    })
  })

  test('is recognised as exported without credentials or content', () => {
    const lacking = { lacksCredentials: true, lacksResponseBodies: true }
    expect(parseHar(har(entry('POST https://a.example/notes')), 'a.har')).toMatchObject(lacking)
    expect(parseHar(SESSION, 'a.har')).toMatchObject({ lacksCredentials: false, lacksResponseBodies: false })
  })

  test.each([
    ['a Content-Length of 0', { headers: [{ name: 'Content-Length', value: '0' }], content: { size: -1 } }, false],
    ['a size of 0', { content: { size: 0 } }, false],
    ['an empty text', { content: { size: -1, text: '' } }, false],
    ['a size but no text', { content: { size: 9 } }, true],
    ['a size and an empty text', { content: { size: 9, text: '' } }, true],
    ['only a Content-Length', { headers: [{ name: 'Content-Length', value: '9' }], content: { size: 0 } }, true],
  ])('lacks response bodies only if they were not empty: %s', (_what, response, isMissing) => {
    const text = har(entry('POST https://a.example/notes', {}, response))
    expect(parseHar(text, 'a.har').lacksResponseBodies).toBe(isMissing)
  })

  test.each([
    ['X-Nomad-Token', '', false],
    ['X-API-Key', '', false],
    ['Accept', '?access_token=a1b2c3d4', false],
    ['Accept', '?pageToken=a1b2c3d4', true],
    ['X-CSRF-Token', '', true],
  ])('with the header %s and the query "%s" lacks credentials: %s', (name, query, lacksCredentials) => {
    const text = har(entry(`POST https://a.example/notes${query}`, { headers: [{ name, value: 'a1b2c3d4' }] }))
    expect(parseHar(text, 'a.har')).toMatchObject({ lacksCredentials })
  })

  test('from Chrome is recognised as lacking its uploads and the pages that the browser has left', () => {
    const header = (name: string, value: string): object[] => [{ name, value }]
    const post = (path: string, type: string, postData?: object): object => ({
      request: {
        method: 'POST',
        url: `https://a.example${path}`,
        headers: header('Content-Type', type),
        bodySize: 0,
        postData,
      },
      response: { status: 302 },
    })
    const page = (content: object): object => ({
      request: { method: 'GET', url: 'https://a.example/' },
      response: { status: 200, headers: header('Content-Type', 'text/html'), content },
    })
    const forms = [
      post('/posts', 'application/x-www-form-urlencoded', { text: 'title=a' }),
      post('/files', 'multipart/form-data; boundary=b'),
    ]
    expect(parseHar(har(page({ size: 9 }), ...forms), 'a.har')).toMatchObject({
      lacksPages: true,
      skipped: ['missing body'],
    })
    expect(parseHar(har(page({ size: 0, text: '' }), ...forms), 'a.har').lacksPages).toBe(false)
    expect(parseHar(har(page({ size: 3, text: '<p>' }), ...forms), 'a.har').lacksPages).toBe(false)
  })

  test.each([
    ['{"log": "hunter22', /^a.har is not JSON\. If the export/],
    ['{"item": []}', /no log.entries/],
    [har({ request: {} }), /no valid method and URL in entry 1/],
    [har(entry('GET https://a.example/')), /no completed request that writes/],
    [
      har(entry('POST https://a.example/'), entry('POST https://b.example/')),
      /a.example \(1\), b.example \(1\). Choose one with --host/,
    ],
  ])('is refused with its cause: %s', (text, message) => {
    expect(() => parseHar(text, 'a.har')).toThrow(message)
  })

  test('that is damaged is refused, or else gives a valid journey', () =>
    expectOnlyUsageErrors(damaged(SESSION), async (text) => {
      const { exchanges } = parseHar(text, 'a.har')
      await expect(imported(exchanges)).resolves.toHaveLength(1)
    }))
})

describe('a journey file', () => {
  const withRequest = (fields: object): object => ({
    version: 1,
    requests: [{ method: 'POST', path: '/', status: 200, ...fields }],
  })

  test.each([
    [{ version: 3 }, /has format 3.*Upgrade Petrel/],
    [{ log: {} }, /is a HAR file/],
    [withRequest({ stauts: 200 }), /requests\[0\].stauts.*did you mean status/],
    [withRequest({ path: '@elsewhere/' }), /a path that starts with a slash/],
    [withRequest({ path: '/{{order.body.id}}' }), /refers to order in request 1, but no earlier request/],
    [withRequest({ text: '{{order}}' }), /malformed reference in request 1/],
    [withRequest({ text: '{{secret.KEY}}' }), /does not list it in "secrets"/],
    [withRequest({ text: '', json: {} }), /several bodies/],
    [withRequest({ json: JSON.parse('['.repeat(200) + ']'.repeat(200)) }), /more than 100 levels/],
    [{ ...JOURNEY, secrets: { KEY: JOURNEY.secrets.TOKEN, TOKEN: JOURNEY.secrets.TOKEN } }, /does not list such a key/],
    [
      { version: 1, requests: Array.from({ length: 10_001 }, () => ({ method: 'GET', path: '/', status: 200 })) },
      /more than 10000 requests/,
    ],
  ])('is refused with its mistake (%#)', (data, message) => {
    expect(() => parseJourney(JSON.stringify(data), 'a.json')).toThrow(message)
  })

  test('of format 1 has no references in the names of its fields', () => {
    const text = JSON.stringify(withRequest({ json: { '{{name}}': 1 } }))
    expect(
      mapMessage(
        parseJourney(text, 'a.json').requests[0]!,
        filling(() => ''),
      ).json,
    ).toEqual({ '{{name}}': 1 })
  })

  test('that is damaged is refused, or else can be used', async () => {
    expect(parseJourney(JSON.stringify(JOURNEY), 'a.json')).toEqual(JOURNEY)
    await expectOnlyUsageErrors(damaged(JSON.stringify(JOURNEY)), (text) => {
      const journey = parseJourney(text, 'a.json')
      return [identityOf(journey), new Catalogue([{ name: 'a', path: 'a', journey }])]
    })
  })
})
