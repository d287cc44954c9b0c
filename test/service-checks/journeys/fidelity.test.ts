/** What a replay sends is what was recorded. */
import { createHash, createHmac, createPrivateKey, sign } from 'node:crypto'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { Catalogue } from '../../../service-checks/journeys/check/catalogue.ts'
import { type EncodedMessage, encodeMessage } from '../../../service-checks/journeys/check/encode-message.ts'
import { RequestBuilder } from '../../../service-checks/journeys/check/request-builder.ts'
import { SecretValues } from '../../../service-checks/journeys/check/secrets.ts'
import type { Journey } from '../../../service-checks/journeys/format/journey.ts'
import { signJwt } from '../../../service-checks/journeys/format/jwt.ts'
import { draftOf, type Exchange } from '../../../service-checks/journeys/import/exchange.ts'
import { journeysOf } from '../../../service-checks/journeys/import/journeys-of.ts'
import { sized } from '../../support/extended.ts'
import { exchange, imported, RECORDED_MS } from './support.ts'

type Variables = Record<string, string>

/** The last request of a journey, if the earlier ones get the responses of `answers`. */
async function replayed(
  journey: Journey,
  answers: readonly Exchange[] = [],
  variables: Variables = {},
  nowMs = RECORDED_MS,
): Promise<EncodedMessage> {
  const secrets = new SecretValues(variables, {}, {})
  const catalogue = new Catalogue([{ name: 'a', path: 'a', journey }])
  const builder = new RequestBuilder(catalogue, 'a', (_, name, resolve) => secrets.valueOf(journey, name, resolve))
  for (const [index, answer] of answers.entries()) builder.responses.set(index, (await draftOf(answer)).values)
  const message = builder.messageOf({ journey: 'a', index: journey.requests.length - 1 })
  return encodeMessage({ baseUrl: 'http://api:3000', headers: journey.headers, nowMs }, message)
}

const suite: typeof exchange = (line, details) => exchange(line, { isFromSuite: true, ...details })
const hmac = (key: string | Buffer, text: string, encoding: 'hex' | 'base64' = 'hex'): string =>
  createHmac('sha256', key).update(text).digest(encoding)

describe('a replayed request', () => {
  /** The id that an earlier response gave, and the value of a secret variable. */
  interface Particulars {
    readonly id: string
    readonly key: string
  }
  const RECORDED: Particulars = { id: 'n4f9a81c2d7e', key: 'Zq7recorded9key' }
  const REPLAYED: Particulars = { id: 'n0b3e55f6a19', key: 'Xw2replayed5key' }
  const ID = '<id>'
  const KEY = '<key>'

  const word = fc.oneof(
    fc.constantFrom(
      ID,
      KEY,
      'password',
      'H264_1080P_60FPS',
      'dev:member',
      'Bearer',
      '{{a.b}}',
      '{{',
      'token=a1b2c3d4e5',
      '007',
    ),
    fc.uuid(),
    fc.base64String({ minLength: 24, maxLength: 44 }).filter((text) => !text.startsWith('eyJ')),
    fc.stringMatching(/^[!-:=?-~]{1,12}$/),
  )
  const ascii = fc.array(word, { minLength: 1, maxLength: 3 }).map((words) => words.join(' '))
  const text = fc.oneof(ascii, fc.string({ unit: 'grapheme', maxLength: 8 }))
  const name = fc.constantFrom('password', 'token', 'api_key', 'key', 'note', 'id', 'user[secret]', '{{a.b}}', ID)
  const pairs = fc.uniqueArray(fc.tuple(name, text), { selector: ([key]) => key, maxLength: 3 })
  const json = fc.dictionary(
    name,
    fc.oneof(text, fc.integer(), fc.boolean(), fc.array(fc.dictionary(name, text), { maxLength: 2 })),
    { maxKeys: 3 },
  )
  const template = fc.record({
    segment: word,
    query: pairs,
    headers: fc.dictionary(
      fc.constantFrom(
        'authorization',
        'x-api-key',
        'x-note',
        'if-none-match',
        'user-agent',
        'accept-language',
        'sec-fetch-site',
      ),
      ascii.filter((value) => value !== '*'),
      { maxKeys: 3 },
    ),
    host: fc.constantFrom('localhost:4123', 'blue.shop.test'),
    origin: fc.constantFrom('http://localhost:4123', 'https://blue.shop.test'),
    cookie: fc.tuple(fc.constantFrom('sid', 'pricing'), word),
    body: fc.oneof(
      fc.record({ json }),
      fc.record({ form: pairs }),
      fc.record({ text }),
      fc.record({ bytes: fc.uint8Array() }),
    ),
  })
  type Template = typeof template extends fc.Arbitrary<infer Value> ? Value : never

  function wireOf(given: Template, { id, key }: Particulars): { target: string; headers: Variables; body: Buffer } {
    const { segment, query, headers, host, origin, cookie, body } = JSON.parse(
      JSON.stringify(given).replaceAll(ID, id).replaceAll(KEY, key),
    ) as Template
    const search = query.length === 0 ? '' : `?${new URLSearchParams(query)}`
    const [type, content] =
      'json' in body
        ? ['application/json', JSON.stringify(body.json)]
        : 'form' in body
          ? ['application/x-www-form-urlencoded', String(new URLSearchParams(body.form))]
          : 'text' in body
            ? ['text/plain', body.text]
            : ['application/octet-stream', Uint8Array.from(Object.values(body.bytes))]
    return {
      target: `/notes/${encodeURIComponent(segment)}${search}`,
      headers: { ...headers, host, origin, cookie: cookie.join('='), 'content-type': type },
      body: Buffer.from(content),
    }
  }

  test('equals the recorded one, apart from references and listed secrets', async () => {
    const creation = ({ id }: Particulars): Exchange => suite('POST /notes', { answer: { id } })
    const property = fc.property(template, async (given) => {
      const { target, headers, body } = wireOf(given, RECORDED)
      const environments = [{ PARTNER_API_KEY: RECORDED.key }]
      const [journey] = await imported([creation(RECORDED), suite(`PUT ${target}`, { headers, body })], {
        environments,
      })
      expect(Object.keys(journey!.secrets ?? { PARTNER_API_KEY: {} })).toEqual(['PARTNER_API_KEY'])
      const sent = await replayed(journey!, [creation(REPLAYED)], { PARTNER_API_KEY: REPLAYED.key })
      expect({ ...sent, body: Buffer.from(sent.body ?? '') }).toEqual(wireOf(given, REPLAYED))
    })
    await fc.assert(property, { seed: 1, numRuns: sized(200, 2000) })
  })

  test('of another client equals the recorded one if its listed secrets are given', async () => {
    const [password, session] = ['Hunter-22!', 'kQzRtXbNwLpYcVmHsJdF']
    const headers = { cookie: `sid=${session}; pricing=wholesale`, 'content-type': 'application/json' }
    const [journey] = await imported([exchange('POST /a', { headers, json: { password, again: password } })])
    expect(await replayed(journey!, [], { JOURNEY_PASSWORD_1: password, JOURNEY_SECRET_1: session })).toEqual({
      target: '/a',
      headers,
      body: JSON.stringify({ password, again: password }),
    })
  })

  test('has its repeated headers, and the types of its parts', async () => {
    const body =
      '--b\r\nContent-Disposition: form-data; name="meta"\r\nContent-Type: application/json\r\n\r\n{}\r\n--b--\r\n'
    const headers: Exchange['headers'] = [
      ['x-role', 'buyer'],
      ['content-type', 'multipart/form-data; boundary=b'],
      ['x-role', 'staff'],
    ]
    const sent = await replayed((await imported([{ ...suite('POST /a', { body }), headers }]))[0]!)
    expect(sent.headers['x-role']).toBe('buyer, staff')
    expect(String(sent.body)).toContain('name="meta"\r\nContent-Type: application/json\r\n\r\n{}')
  })

  test('takes a token from a page that has escaped it', async () => {
    const page = (token: string): Exchange =>
      suite('GET /form', { responseText: `<input value=${token}&#x3D; data-x='>' name=csrf>` })
    const [journey] = await imported([page('a1b2/c3d4+e5'), suite('POST /a', { json: { csrf: 'a1b2/c3d4+e5=' } })])
    expect((await replayed(journey!, [page('f6g7/h8i9+j0')])).body).toBe('{"csrf":"f6g7/h8i9+j0="}')
  })

  test('is sent at the date that the test had faked', async () => {
    const rowsBefore = { postgres: { tables: {} } }
    const journeys = await imported([
      suite('POST /a', { rowsBefore }),
      suite('POST /b', { rowsBefore, fakedMs: Date.UTC(2024, 2, 1) }),
    ])
    expect(journeys.map(({ recordedAt }) => recordedAt!.slice(0, 10))).toEqual(['2026-01-15', '2024-03-01'])
  })
})

describe('a signature', () => {
  const SCHEMES: Readonly<Record<string, (key: string, body: string, seconds: number) => Variables>> = {
    'the body': (key, body) => ({ 'x-hub-signature-256': `sha256=${hmac(key, body)}` }),
    'the body, in base64': (key, body) => ({ 'x-shop-hmac-sha256': hmac(key, body, 'base64') }),
    'a time in the same header': (key, body, time) => ({
      'payment-signature': `t=${time},v1=${hmac(key, `${time}.${body}`)}`,
    }),
    'a time in another header': (key, body, time) => ({
      'x-timestamp': String(time),
      'x-signature': `v0=${hmac(key, `v0:${time}:${body}`)}`,
    }),
    'an id, with a key in base64': (key, body, time) => ({
      'webhook-id': 'msg_1',
      'webhook-timestamp': String(time),
      'webhook-signature': `v1,${hmac(Buffer.from(key, 'base64'), `msg_1.${time}.${body}`, 'base64')}`,
    }),
  }
  const [recordedKey, otherKey] = [btoa('the recorded key'), btoa('the key of the check')]
  const seconds = RECORDED_MS / 1000
  const user = (id: string): Exchange => suite('POST /users', { answer: { id } })
  const bodyFor = (id: string): string => `{\n  "userId": "${id}"\n}`
  const event = (headers: Variables, status = 200): Exchange =>
    suite('POST /events', {
      body: bodyFor('u1a2b3c4d'),
      headers: { ...headers, 'content-type': 'application/json' },
      status,
    })

  test.each(Object.entries(SCHEMES))(
    'over %s follows the body, the key and the time of the check',
    async (_, scheme) => {
      const exchanges = [user('u1a2b3c4d'), event(scheme(recordedKey, bodyFor('u1a2b3c4d'), seconds))]
      const [journey] = await imported(exchanges, { environments: [{ HOOK_SECRET: recordedKey }] })
      const sent = await replayed(journey!, [user('u5e6f7a8b')], { HOOK_SECRET: otherKey }, RECORDED_MS + 900_000)
      expect(sent.headers).toMatchObject(scheme(otherKey, bodyFor('u5e6f7a8b'), seconds + 900))
      expect(String(sent.body)).toBe(bodyFor('u5e6f7a8b'))
    },
  )

  test('that was too old stays too old, and its key may stand in the source', async () => {
    const scheme = SCHEMES['a time in the same header']!
    const source = { having: () => new Set<string>(), keys: () => ['other', 'in the source'] }
    const [journey] = await imported([event(scheme('in the source', bodyFor('u1a2b3c4d'), seconds - 600), 400)], {
      source,
    })
    const sent = await replayed(journey!, [], {}, RECORDED_MS + 900_000)
    expect(sent.headers).toMatchObject(scheme('in the source', bodyFor('u1a2b3c4d'), seconds + 300))
  })

  test('of an unknown scheme keeps its bytes, and is named', async () => {
    const headers = { 'x-signature': hmac(recordedKey, 'something else') }
    const recording = { name: 'tests', streams: [[event(headers)]], environments: [{ HOOK_SECRET: recordedKey }] }
    const { journeys, unknownSignatures } = await journeysOf(recording)
    expect(await replayed(journeys[0]!)).toMatchObject({ headers, body: Buffer.from(bodyFor('u1a2b3c4d')) })
    expect(unknownSignatures).toEqual(['x-signature'])
  })
})

test.each<[string, (id: string, key: string) => string]>([
  ['as Express does', (id, key) => encodeURIComponent(`s:${id}.${hmac(key, id, 'base64').replace('=', '')}`)],
  ['as Hono does', (id, key) => encodeURIComponent(`${id}.${hmac(key, id, 'base64')}`)],
])(
  "a session from before the test, signed %s, follows the check's key and the stand-in of its id",
  async (_, cookieOf) => {
    const token = 'kQzRtXbNwLpYcVmHsJdF'
    const fixtures = { postgres: { tables: { session: [{ token }] } } }
    const request = suite('POST /a', { fixtures, headers: { cookie: `sid=${cookieOf(token, 'the recorded key')}` } })
    const [journey] = await imported([request], { environments: [{ AUTH_SECRET: 'the recorded key' }] })
    const { headers } = await replayed(journey!, [], { AUTH_SECRET: 'another key' })
    expect(headers['cookie']).toBe(`sid=${cookieOf(journey!.secrets!['JOURNEY_SECRET_1']!.standIn!, 'another key')}`)
  },
)

describe('a token that the suite signed', () => {
  const contentFor = (alg: string): string =>
    [{ alg }, { sub: 'a' }].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.')
  async function sentFor(token: string, recorded: Variables, given: Variables): Promise<string> {
    const [journey] = await imported([suite('POST /a', { headers: { authorization: `Bearer ${token}` } })], {
      environments: [recorded],
    })
    return (await replayed(journey!, [], given)).headers['authorization']!.slice('Bearer '.length)
  }

  test('with a key in base64 is signed again', async () => {
    const tokenOf = (key: string): string =>
      `${contentFor('HS256')}.${createHmac('sha256', key).update(contentFor('HS256')).digest('base64url')}`
    expect(
      await sentFor(tokenOf('first key'), { JWT_SECRET: btoa('first key') }, { JWT_SECRET: btoa('second key') }),
    ).toBe(tokenOf('second key'))
  })

  test('with EdDSA is signed again', async () => {
    const [first, second] = [1, 2].map((byte) => {
      const seed = Buffer.concat([Buffer.from('302e020100300506032b657004220420', 'hex'), Buffer.alloc(32, byte)])
      return String(
        createPrivateKey({ key: seed, format: 'der', type: 'pkcs8' }).export({ type: 'pkcs8', format: 'pem' }),
      )
    }) as [string, string]
    const tokenOf = (key: string): string =>
      `${contentFor('EdDSA')}.${sign(null, Buffer.from(contentFor('EdDSA')), key).toString('base64url')}`
    expect(await sentFor(tokenOf(first), { ED_PRIVATE_KEY: first }, { ED_PRIVATE_KEY: second })).toBe(tokenOf(second))
  })

  test('with a key that nobody knows is sent as it was', async () => {
    const token = signJwt({ alg: 'HS256' }, { sub: 'a' }, 'unseen')
    expect(await sentFor(token, {}, {})).toBe(token)
    expect(await sentFor(token, {}, { JOURNEY_SIGNING_KEY: 'given' })).toBe(
      signJwt({ alg: 'HS256' }, { sub: 'a' }, 'given'),
    )
  })
})

describe('a token that no response gave', () => {
  const token = '9f86d081884c7d659a2feaa0c55ad015'
  const rowsWith = (...links: object[]): Exchange['rowsBefore'] => ({ postgres: { tables: { links: links as never } } })
  const ask = (mail?: string): Exchange =>
    suite('POST /links', { rowsBefore: rowsWith(), mails: mail === undefined ? [] : [mail] })
  const enter = (sent: string, row: object): Exchange =>
    suite('POST /enter', { json: { token: sent }, rowsBefore: rowsWith(row) })

  test.each<[string, string, string, (value: string) => string]>([
    [
      'a link',
      token,
      'abcdefabcdefabcdefabcdefabcdefab',
      (value) => `Subject: Hi\r\n\r\nOpen https://a.example/enter?token=${value}.`,
    ],
    [
      'the path of a link',
      token,
      'b'.repeat(32),
      (value) => `Content-Type: text/html\r\n\r\n<a href="https://a.example/#/enter/${value}">Go</a>`,
    ],
    [
      'quoted-printable HTML',
      token,
      'c'.repeat(32),
      (value) =>
        `Content-Type: text/html\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n<a href=3D"https://a.example/?a=3D1&amp;t=3D${value.slice(0, 9)}=\r\n${value.slice(9)}">Go</a>`,
    ],
    ['a code', '482913', '007151', (value) => `Subject: Hi\r\n\r\nSince 2020. Your code is ${value}`],
  ])('is taken from %s in a mail', async (_, recorded, fresh, mailWith) => {
    const journeys = await imported([ask(mailWith(recorded)), enter(recorded, { token: recorded })])
    expect(journeys).toHaveLength(1)
    expect((await replayed(journeys[0]!, [ask(mailWith(fresh))])).body).toBe(JSON.stringify({ token: fresh }))
  })

  test.each([
    ['it', { code: token }],
    ['it as a part of a value', { identifier: `reset-password:${token}` }],
    ['its hash', { hash: createHash('sha256').update(token).digest('base64url') }],
    ['its HMAC', { hash: hmac('key of the links', token) }],
  ])('begins a journey with the rows that have %s', async (_, row) => {
    const journeys = await imported([ask(), enter(token, row)], { environments: [{ APP_SECRET: 'key of the links' }] })
    expect(journeys[1]).toMatchObject({ fixtures: rowsWith(row), requests: [{ json: { token } }] })
  })

  test('begins a journey with the rows that have a short code beside its attempts', async () => {
    expect(await imported([ask(), enter('696173', { value: '696173:0' })])).toHaveLength(2)
  })

  test('begins no journey if the rows do not have it', async () => {
    expect(await imported([ask(), enter(token, { hash: 'of another token' })])).toHaveLength(1)
  })
})
