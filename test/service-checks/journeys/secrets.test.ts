import { createHash, createHmac } from 'node:crypto'
import { describe, expect, test } from 'vitest'
import type { Journey, Row } from '../../../service-checks/journeys/format/journey.ts'
import { signJwt } from '../../../service-checks/journeys/format/jwt.ts'
import type { Exchange } from '../../../service-checks/journeys/import/exchange.ts'
import { journeysOf, type Recording } from '../../../service-checks/journeys/import/journeys-of.ts'
import type { PasswordHasher } from '../../../service-checks/journeys/import/secrets/password-hashes.ts'
import { exchange, imported, RECORDED_MS } from './support.ts'

const base64 = (text: string): string => Buffer.from(text).toString('base64')
const hex = (text: string): string => Buffer.from(text).toString('hex')
const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex')
const withRow = (row: Record<string, unknown>): Pick<Exchange, 'fixtures'> => ({
  fixtures: { postgres: { tables: { users: [row] } } },
})
/** As a test suite sends it, against rows that it has inserted itself. */
const fromSuite = (exchanges: readonly Exchange[], more: Partial<Recording> = {}): Promise<Journey[]> =>
  imported(
    exchanges.map((one) => ({ ...one, isFromSuite: true })),
    { initialRows: [], ...more },
  )
const rowsOf = ([journey]: readonly Journey[]): unknown => journey!.fixtures!.postgres!.tables['users']
const FORM = { 'content-type': 'application/x-www-form-urlencoded' }
const multipart = (head: string, content: string): Exchange =>
  exchange('POST /a', {
    headers: { 'content-type': 'multipart/form-data; boundary=b' },
    body: `--b\r\nContent-Disposition: form-data; ${head}\r\n\r\n${content}\r\n--b--\r\n`,
  })

/** Everything that a reader of the files could decode. */
async function readable(exchanges: readonly Exchange[], environments: Record<string, string>[] = []): Promise<string> {
  const text = JSON.stringify(await imported(exchanges, { environments }))
  const decoded = (text.match(/[\w+/-]{8,}/g) ?? []).flatMap((word) => [
    Buffer.from(word, 'base64'),
    Buffer.from(word.replace(/^0?x/, ''), 'hex'),
  ])
  return [text, ...decoded].join('\n')
}

const NAMED: Readonly<Record<string, (secret: string) => Exchange>> = {
  'a bearer token': (secret) => exchange('POST /a', { headers: { authorization: `Bearer ${secret}` } }),
  'basic authentication': (secret) =>
    exchange('POST /a', { headers: { authorization: `Basic ${base64(`ada:${secret}`)}` } }),
  'the user of basic authentication': (secret) =>
    exchange('POST /a', { headers: { authorization: `Basic ${base64(`${secret}:`)}` } }),
  'a header': (secret) => exchange('POST /a', { headers: { 'x-api-key': secret } }),
  'a cookie': (secret) => exchange('POST /a', { headers: { cookie: `lang=en; visitor=${secret}` } }),
  'a query': (secret) => exchange(`POST /a?access_token=${encodeURIComponent(secret)}`),
  'a path': (secret) => exchange(`POST /reset-token/${encodeURIComponent(secret)}`),
  'a JSON body': (secret) => exchange('POST /a', { json: { user: [{ newPassword: secret, again: secret }] } }),
  'a form': (secret) => exchange('POST /a', { headers: FORM, body: `user[password]=${encodeURIComponent(secret)}` }),
  'a multipart form': (secret) => multipart('name="secret"', secret),
  'a GraphQL argument': (secret) =>
    exchange('POST /a', { json: { query: `mutation { login(password: "${secret}") }` } }),
  XML: (secret) => exchange('POST /a', { body: `<login><password>${secret}</password></login>` }),
  'a URL in a body': (secret) => exchange('POST /a', { json: { hook: `https://h.example/x?token=${secret}` } }),
  'a row': (secret) => exchange('POST /a', withRow({ api_key: secret })),
  'JSON in a row': (secret) => exchange('POST /a', withRow({ settings: JSON.stringify({ clientSecret: secret }) })),
  'a row that a response repeats': (secret) =>
    exchange('GET /a', { ...withRow({ token: secret }), answer: { token: secret } }),
}

const UNNAMED: typeof NAMED = {
  'any header': (secret) => exchange('POST /a', { headers: { 'x-note': `of ${secret}!` } }),
  'any path': (secret) => exchange(`POST /a/${encodeURIComponent(secret)}`),
  'any field': (secret) => exchange('POST /a', { json: { note: `see ${secret}`, encoded: base64(secret) } }),
  'a key of a body': (secret) => exchange('POST /a', { json: { [secret]: 1 } }),
  'a file name': (secret) => multipart(`name="file"; filename="${secret}"`, 'text'),
  'a binary upload': (secret) => multipart('name="file"; filename="a"', `\0${secret}`),
  'any column': (secret) => exchange('POST /a', withRow({ note: secret, bytes: `\\x${hex(secret)}` })),
  'the claims of a token': (secret) =>
    exchange('POST /a', { headers: { authorization: `Bearer ${signJwt({ alg: 'HS256' }, { note: secret }, 'k')}` } }),
}

describe.each(['Zq7planted9value', 'pl4nted/va+lue=x9'])('the secret %s', (secret) => {
  test.each(Object.entries(NAMED))(
    'of another client or of earlier rows stays out if it is in %s',
    async (_place, plant) => {
      expect(await readable([plant(secret)])).not.toMatch(/pl.nted/)
    },
  )

  test.each(Object.entries(NAMED))('of the suite is test data if it is in %s', async (_place, plant) => {
    const [journey] = await fromSuite([plant(secret)])
    expect(journey!.secrets).toBeUndefined()
    expect(JSON.stringify(journey)).toMatch(/pl.nted/)
  })

  test.each(Object.entries(NAMED))('is test data if the source has it and it is in %s', async (_place, plant) => {
    const source = { having: (values: readonly string[]) => new Set(values), keys: () => [] }
    expect(JSON.stringify(await imported([plant(secret)], { source }))).toMatch(/pl.nted/)
  })

  test.each(Object.entries({ ...NAMED, ...UNNAMED }))(
    'of the environment stays out if it is in %s',
    async (_place, plant) => {
      expect(await readable([{ ...plant(secret), isFromSuite: true }], [{ PARTNER_API_KEY: secret }])).not.toMatch(
        /pl.nted/,
      )
    },
  )
})

// They are put together here, so that no scanner takes this file for a leak.
test.each(['sk_live_', 'ghp_', 'whsec_', 'xoxb-'])(
  "a provider's key that begins with %s never stays",
  async (prefix) => {
    const key = `${prefix}Zq7planted9Va1ue`
    const source = { having: (values: readonly string[]) => new Set(values), keys: () => [] }
    const [journey] = await fromSuite(
      [exchange('POST /a', { ...withRow({ note: key }), json: { note: `use ${key}.` } })],
      { source },
    )
    expect(JSON.stringify(journey)).not.toContain('planted')
    expect(journey!.secrets!['JOURNEY_SECRET_1']!.standIn).toMatch(new RegExp(`^${prefix}\\w{16}$`))
  },
)

test('what only looks random is listed and not changed, whoever sends it', async () => {
  const json = {
    preset: 'H264_1080P_60FPS',
    voucher: 'E2E_7F3A9C1B_SALE',
    iban: 'GB00TEST00000012345678',
    sha256: sha256('hello there'),
    packageId: 'spkg_Zq7a81Kd0w9Xb2',
    script: 'npm_package_version sk-learn-something-today',
  }
  const row = { id: json.packageId, key: 'i18n_word_quota', share: 'kQzRtXbNwLpYcVmHsJdF' }
  const request = exchange('POST /a', { ...withRow(row), json, headers: { cookie: 'pricing=wholesale' } })
  const { journeys, randomFields, namedFields } = await journeysOf({
    name: 'tests',
    streams: [[request]],
    environments: [],
  })
  expect(journeys[0]).toMatchObject({
    ...withRow(row),
    secrets: undefined,
    requests: [{ json, cookies: { pricing: 'wholesale' } }],
  })
  expect(randomFields).toEqual(expect.arrayContaining(['body.sha256', 'body.voucher', 'users.share']))
  expect(randomFields).not.toContain('body.packageId')
  expect(namedFields).toEqual([])
})

test("the suite's own credentials are listed", async () => {
  const request = exchange('POST /a', {
    isFromSuite: true,
    headers: { authorization: 'Bearer dev:member' },
    json: { password: 'a-b-c-d' },
  })
  const { journeys, namedFields } = await journeysOf({ name: 'tests', streams: [[request]], environments: [] })
  expect(journeys[0]!.requests[0]!.headers).toEqual({ authorization: 'Bearer dev:member' })
  expect(namedFields).toEqual(['body.password', 'header.authorization'])
})

describe('in rows that were there beforehand', () => {
  const token = 'Zq7sent9byTheSuite'
  const scrypt = createHash('shake256', { outputLength: 96 }).digest('base64')

  test.each<[string, Row]>([
    ['a hash in JSON', { details: JSON.stringify({ password: scrypt }) }],
    ['a hash that names its algorithm', { token: `$argon2id$v=19$m=65536,t=3,p=4$${scrypt.slice(0, 40)}` }],
    ['a token next to its salt', { token: sha256('a'), salt: 'abcdef12' }],
    ['the hash of a token that is sent', { api_key: sha256(token) }],
    ['its HMAC', { access_key: createHmac('sha512', 'salt-of-the-tokens').update(token).digest('hex') }],
    ['the name of a setting', { key: 'plugin_i18n_default_locale', value: '"en"' }],
    ['a schema', { fields: { password: 'string', sessionToken: 'string', email: 'string' } }],
    ['a translation', { texts: '{"password":"Your password","token":"Ticket"}', note: 'Use Bearer authentication.' }],
    ['a policy', { password_policy: 'strict', auth_password_policy: '/^.{8,}$/', token_count: 12_345, token: 12_345 }],
    ["the project's name, which is its database's password too", { key: 'orchard_schema', plugin: 'orchard' }],
  ])('%s stays', async (_, row) => {
    const environments = [
      { API_TOKEN_SALT: 'salt-of-the-tokens', DATABASE_URL: 'postgres://app:orchard@localhost/orchard' },
    ]
    const request = exchange('POST /a', { ...withRow(row), headers: { authorization: `Bearer ${token}` } })
    expect(rowsOf(await fromSuite([request], { initialRows: [request.fixtures!], environments }))).toEqual([row])
  })

  test.each<[string, Row, RegExp]>([
    ['a code', { password_reset_code: sha256('a') }, /^[\da-f]{64}$/],
    ['bytes', { totp_secret: `\\x${sha256('a')}` }, /^\\x[\da-f]{64}$/],
    [
      'a UUID',
      { token: '0b9f3c52-7e41-4d8a-b6c3-5a1e9d27f480' },
      /^[\da-f]{8}-[\da-f]{4}-4[\da-f]{3}-b[\da-f]{3}-[\da-f]{12}$/,
    ],
    ['a key with words', { api_key: 'pat_eu_Zq7planted9Va1ue' }, /^pat_eu_[A-Z][a-z]\d\w{13}$/],
    ['a key in upper case', { totp_secret: 'JBSWY3DPEHPK3PXP' }, /^[A-Z2-7]{16}$/],
    ['an array', { recovery_codes: '{k7d2-x9q4,"a1 b2",m3n4-p5q6}' }, /^\{\w{4}-\w{4},"a1 b2",\w{4}-\w{4}\}$/],
    ['JSON', { credentials: '{"on":true,"smtp":{"pass":"Zq7planted"}}' }, /^\{"on":true,"smtp":\{"pass":"\w{10}"\}\}$/],
    ['the value of a setting', { value: 'Zq7planted9value', key: 'mail_api_key' }, /^\w{16}$/],
  ])('%s gets a stand-in of the same form', async (_, row, form) => {
    const [[column, value]] = Object.entries(row) as [[string, string]]
    const fixtures = {
      postgres: { tables: { users: [row] }, columnTypes: { users: { recovery_codes: 'list' as const } } },
    }
    const journeys = await fromSuite([exchange('POST /a', { fixtures })], { initialRows: [fixtures] })
    const standIn = (rowsOf(journeys) as Row[])[0]![column]
    expect(standIn).toMatch(form)
    expect(standIn).not.toBe(value)
    expect(journeys[0]!.maskedColumns).toEqual([`users.${column}`])
  })

  test('an enum stays, even under the name of a secret', async () => {
    const row = { secret: 'strict' }
    const fixtures = { postgres: { tables: { users: [row] }, columnTypes: { users: { secret: 'other' as const } } } }
    const recording = {
      name: 'tests',
      streams: [[exchange('POST /a', { fixtures })]],
      environments: [],
      mask: ['secret'],
    }
    const { journeys, unmaskable } = await journeysOf(recording)
    expect([rowsOf(journeys), unmaskable]).toEqual([[row], ['users.secret']])
  })

  test('a key has the same stand-in where the suite sends it', async () => {
    const request = exchange('POST /a', { ...withRow({ token }), headers: { authorization: `Bearer ${token}` } })
    const [journey] = await fromSuite([request], { initialRows: [request.fixtures!] })
    const reference = '{{secret.JOURNEY_SECRET_1}}'
    expect(journey).toMatchObject({
      ...withRow({ token: reference }),
      requests: [{ headers: { authorization: `Bearer ${reference}` } }],
    })
  })
})

describe('the user', () => {
  const row = { email: 'ada@clinic.example', api_key: 'Zq7planted9value', profile: '{"born":"Lyon","pin":"4711"}' }
  const request = exchange('POST /a', {
    ...withRow(row),
    json: { user: { email: row.email, age: 47 } },
    headers: { 'x-api-key': row.api_key },
  })

  test('can keep a field, whose value then stays everywhere, and a variable', async () => {
    const [journey] = await imported([request], {
      keep: ['users.api_key', 'PROFILE', 'mail_secret'],
      environments: [{ MAIL_SECRET: row.email }],
    })
    expect(journey).toMatchObject({ ...withRow(row), requests: [{ headers: { 'x-api-key': row.api_key } }] })
  })

  test('can mask any field, whose value then has one stand-in everywhere', async () => {
    const [journey] = await fromSuite([request], { mask: ['users.email', 'profile.born', 'body.*.age'] })
    expect(JSON.stringify(journey)).not.toMatch(/ada|clinic|Lyon|"age":47/)
    const [stored] = rowsOf([journey!]) as Row[]
    expect(journey!.requests[0]!.json).toEqual({
      user: { email: stored!['email'], age: expect.stringMatching(/\| number\}\}$/) },
    })
    expect(stored).toMatchObject({ api_key: row.api_key, profile: expect.stringContaining('"pin":"4711"') })
  })

  test('can make an exception, and is told of a name that fits nothing', async () => {
    const choices = { mask: ['users', 'emial'], keep: ['users.profile'] }
    const { journeys, unusedPatterns } = await journeysOf({
      name: 'tests',
      streams: [[request]],
      environments: [],
      ...choices,
    })
    expect(JSON.stringify(journeys)).not.toContain('clinic')
    expect(rowsOf(journeys)).toMatchObject([{ profile: row.profile }])
    expect(unusedPatterns).toEqual(['emial'])
  })
})

describe.each(['opensesame', 'k3y9x'])('the short key %s', (secret) => {
  // A key and a file name cannot hold a reference, and a stand-in would not decode like the key.
  const unreachable = new Set(['a key of a body', 'a file name', 'a binary upload', 'any column', 'any field'])
  const places = Object.entries({
    ...NAMED,
    ...UNNAMED,
    'a sentence': (value: string) =>
      exchange('POST /a', { ...withRow({ note: `use ${value}.` }), json: [`(${value})`] }),
  }).filter(([place]) => !unreachable.has(place))

  test.each(places)('of the environment stays out if it is in %s', async (_place, plant) => {
    expect(await readable([plant(secret)], [{ PARTNER_API_KEY: secret }])).not.toContain(secret)
  })

  test.each(places)('that the service accepts in a header stays out if it is also in %s', async (_place, plant) => {
    expect(await readable([NAMED['a header']!(secret), plant(secret)])).not.toContain(secret)
  })
})

test.each(['a bearer token', 'the user of basic authentication', 'a header', 'a query', 'a row', 'JSON in a row'])(
  'a short word stays out of the files if it is in %s',
  async (place) => expect(await readable([NAMED[place]!('zebra')])).not.toContain('zebra'),
)

test('a short session has one stand-in in its cookie and its row', async () => {
  const [journey] = await imported([
    exchange('POST /a', { ...withRow({ sid: 'abcd' }), headers: { cookie: 'sid=abcd' } }),
  ])
  const sid = '{{secret.JOURNEY_SECRET_1}}'
  expect(journey).toMatchObject({ ...withRow({ sid }), requests: [{ cookies: { sid } }] })
})

test('a word that is a secret does not change routes, longer words, symbols or refused values elsewhere', async () => {
  const json = { kind: 'library2 sublibrary', token: 'USDC', state: 'invalid' }
  const refused = exchange('POST /a', { headers: { authorization: 'Bearer invalid' }, status: 401 })
  const [journey] = await imported([exchange('POST /api/library/books', { pattern: '/books', json }), refused], {
    environments: [{ DB_PASSWORD: 'library' }],
  })
  expect(journey!.requests[0]).toMatchObject({ path: '/api/library/books', json })
})

test('the secret variables whose values remain are named', async () => {
  const environments = [{ DB_PASSWORD: 'root', PIN_SECRET: 'admin', API_KEY: 'opensesame', JWT_SECRET: 'secret' }]
  const keptIn = async (json: object): Promise<readonly string[]> =>
    (await journeysOf({ name: 'tests', streams: [[exchange('POST /a', { json })]], environments })).keptVariables
  expect(await keptIn({ role: 'admin', note: 'opensesame in the roots' })).toEqual(['PIN_SECRET'])
  expect(await keptIn({ opensesame: 1 })).toEqual(['API_KEY'])
})

test('ids, names, times, files and what a service derives are not taken for credentials', async () => {
  const file = createHash('shake256', { outputLength: 600 }).digest('base64')
  const id = '0b9f3c52-7e41-4d8a-b6c3-5a1e9d27f480'
  const json = {
    owner: id,
    clientId: 'V1StGXR8_Z5jdHi6B',
    email: 'ada@example.com',
    file,
    wrapped: file.replaceAll(/.{76}/g, '$&\n'),
    at: '2026-01-15T12:00:00.000Z',
    query: 'mutation { enable2faForUser(algorithm: "aes-256-gcm") { internationalization hasVerifiedEmailAddress } }',
  }
  const row = {
    id,
    path: `user-${id}`,
    salt: sha256('salt'),
    avatar: sha256(json.email),
    file: '\\x9f86d081884c7d659a',
  }
  const [journey] = await imported([exchange(`POST /oauth2callback/${id}`, { ...withRow(row), json })])
  expect(journey).toMatchObject({ ...withRow(row), requests: [{ path: `/oauth2callback/${id}`, json }] })
})

test('the id of a session in a fixture is a credential', async () => {
  const fixtures = { postgres: { tables: { sessions: [{ id: 'Zq7planted9value' }] } } }
  expect(await readable([exchange('POST /a', { fixtures })])).not.toContain('planted')
})

test('a password that equals a name or a short number is replaced only where it is a password', async () => {
  const [first, second, third] = [1, 2, 3].map((count) => `{{secret.JOURNEY_PASSWORD_${count}}}`)
  const [journey] = await imported([
    exchange('POST /new_password', { json: { new_password: 'new_password', field: 'new_password' } }),
    exchange('POST /verify/123456', { json: { password: '123456', confirm: '123456', tel: '0123456', sum: 123_456 } }),
    exchange('POST /graphql', { json: { query: 'mutation { login(password: "password") { passwordAge } }' } }),
  ])
  expect(journey!.requests).toMatchObject([
    { path: '/new_password', json: { new_password: first, field: 'new_password' } },
    { path: '/verify/123456', json: { password: second, confirm: second, tel: '0123456', sum: 123_456 } },
    { json: { query: `mutation { login(password: "${third}") { passwordAge } }` } },
  ])
})

test('a variable is read from the environment, and any other secret has a stand-in of the same form', async () => {
  const json = { password: 'Hunter-22', key: 'from-the-environment' }
  const [journey] = await imported([exchange('POST /a', { json })], { environments: [{ API_KEY: json.key }] })
  expect(journey!.requests[0]!.json).toEqual({ password: '{{secret.JOURNEY_PASSWORD_1}}', key: '{{secret.API_KEY}}' })
  expect(journey!.secrets).toEqual({
    API_KEY: {},
    JOURNEY_PASSWORD_1: { standIn: expect.stringMatching(/^(?=.*[a-z])(?=.*[A-Z])(?=.*\d)(?=.*\W).{9}$/) },
  })
})

test('a password that is a word does not change the path or other fields', async () => {
  const [journey] = await imported([
    exchange('POST /password', { json: { grant_type: 'password', password: 'password' } }),
  ])
  expect(journey!.requests[0]).toMatchObject({
    path: '/password',
    json: { grant_type: 'password', password: '{{secret.JOURNEY_PASSWORD_1}}' },
  })
})

test.each([200, 403])('the hashes in a fixture accept the stand-ins of a request with status %i', async (status) => {
  const salted = (password: string): string => `$test$salt$${sha256(`salt${password}`)}`
  const hasher: PasswordHasher = {
    recognises: (hash) => hash.startsWith('$test$'),
    matches: async (hash, password) => hash === salted(password),
    rehash: async (_hash, password) => salted(password),
  }
  const row = withRow({ name: 'ada', password: salted('password1'), token: sha256('reset0123456') })
  const [journey] = await imported(
    [exchange('POST /a', { ...row, status, json: { name: 'ada', password: 'password1', token: 'reset0123456' } })],
    {
      hashers: [hasher],
    },
  )
  const [password, token] = Object.values(journey!.secrets!).map(({ standIn }) => standIn!)
  expect(journey!.fixtures!.postgres!.tables['users']).toEqual([
    { name: 'ada', password: salted(password!), token: sha256(token!) },
  ])
})

test.each<[string, string, (token: string) => Record<string, string>]>([
  ['with a slash', 'Zq7planted9/Va1ue+xyz==', (token) => ({ authorization: `Bearer ${token}` })],
  ['with a bar', '12|Zq7planted9Va1ueAbCd', (token) => ({ authorization: `Bearer ${token}` })],
  ['that is sent as a cookie', 'Zq7planted9Va1ueAbCd', (token) => ({ cookie: `token=${token}` })],
])('a token from a login %s becomes a reference', async (_, token, headersOf) => {
  const exchanges = [exchange('POST /login', { answer: { token } }), exchange('POST /a', { headers: headersOf(token) })]
  const text = await readable(exchanges)
  expect(text).toContain('{{login.body.token}}')
  expect(text).not.toContain('planted')
})

test("a provider's key stays out of later fixtures although a response showed it first", async () => {
  const key = 'sk_live_Zq7planted9Va1ue'
  const exchanges = [exchange('GET /settings', { answer: { key } }), exchange('POST /a', withRow({ api_key: key }))]
  expect(await readable(exchanges)).not.toContain('planted')
})

test('a session that an earlier test was given stays usable', async () => {
  const cookie = 's%3Asession0123456789ab.signature42'
  const [, journey] = await imported([
    exchange('POST /login', { responseHeaders: [['set-cookie', `sid=${cookie}`]] }),
    exchange('POST /a', { ...withRow({ sid: 'session0123456789ab' }), headers: { cookie: `sid=${cookie}` } }),
  ])
  expect(journey).toMatchObject({
    ...withRow({ sid: 'session0123456789ab' }),
    requests: [{ cookies: { sid: cookie } }],
  })
})

test('a token that a client signed becomes its claims, with the name of its key', async () => {
  const call = (key: string, lifetimeSeconds: number, status: number): Exchange => {
    const token = signJwt({ alg: 'HS256' }, { sub: 3, exp: RECORDED_MS / 1000 + lifetimeSeconds }, key)
    return exchange('POST /a', { headers: { authorization: `Bearer ${token}` }, status })
  }
  const exchanges = [
    call('secret', 60, 200),
    call('secret', -60, 401),
    call('wrong', 60, 401),
    call('in the source', 60, 200),
    call('in the source', 30, 404),
  ]
  const [journey] = await imported(exchanges, { environments: [{ JWT_SECRET: 'secret' }] })
  const tokens = Object.values(journey!.secrets!).flatMap(({ jwt }) =>
    jwt === undefined ? [] : [[jwt.key, jwt.claims['exp']]],
  )
  expect(tokens).toEqual([
    ['JWT_SECRET', 60],
    ['JWT_SECRET', -60],
    ['JOURNEY_WRONG_KEY', 60],
    ['JOURNEY_SIGNING_KEY', 60],
    ['JOURNEY_SIGNING_KEY', 30],
  ])
  expect(JSON.stringify(journey)).not.toContain('eyJ')
})
