import { createHash } from 'node:crypto'
import { describe, expect, test } from 'vitest'
import type { Fixtures, Journey, Row } from '../../../service-checks/journeys/format/journey.ts'
import { signJwt } from '../../../service-checks/journeys/format/jwt.ts'
import type { Exchange } from '../../../service-checks/journeys/import/exchange.ts'
import type { Recording } from '../../../service-checks/journeys/import/journeys-of.ts'
import type { PasswordHasher } from '../../../service-checks/journeys/import/secrets/password-hashes.ts'
import { exchange, imported } from './support.ts'

const sha256 = (text: string): string => createHash('sha256').update(text).digest('hex')
const fixturesOf = (users: readonly Row[]): Fixtures => ({ postgres: { tables: { users } } })
const usersOf = (journey: Journey): readonly Row[] => journey.fixtures!.postgres!.tables['users']!

function fromSuite(exchanges: readonly Exchange[], more: Partial<Recording>): Promise<Journey[]> {
  return imported(
    exchanges.map((one) => ({ ...one, isFromSuite: true })),
    more,
  )
}

describe('rows from before the recording', () => {
  const hashOf = (password: string): string => `$2b$10$${sha256(password).slice(0, 53)}`
  const hasher: PasswordHasher = {
    recognises: (hash) => hash.startsWith('$2b$'),
    matches: async (hash, password) => hash === hashOf(password),
    rehash: async (_hash, password) => hashOf(password),
  }
  const ada = { id: 1, email: 'ada.king@mailhost.dev', password_hash: hashOf('of the tests'), role: 'member' }
  const bob = { id: 2, email: 'bob@mailhost.dev', password_hash: hashOf('a real one'), role: 'member' }
  const fixtures = fixturesOf([ada, bob, { id: 3, note: `Write to ${bob.email}.`, email: 'eve@example.com' }])
  const record = async (json: object, more: Partial<Recording> = {}): Promise<Journey> =>
    (await fromSuite([exchange('POST /login', { json, fixtures })], { initialRows: [fixtures], ...more }))[0]!

  test('lose their e-mail addresses and password hashes, which keep their form', async () => {
    const journey = await record({})
    for (const value of [ada.email, bob.email, ada.password_hash.slice(7, 30), bob.password_hash.slice(30)])
      expect(JSON.stringify(journey)).not.toContain(value)
    const [, other, third] = usersOf(journey)
    expect(other).toMatchObject({
      email: expect.stringMatching(/^[a-z]{3}@mailhost\.dev$/),
      password_hash: expect.stringMatching(/^\$2b\$10\$\w{53}$/),
    })
    expect(third).toMatchObject({ note: `Write to ${other!['email']}.`, email: 'eve@example.com' })
    expect(journey.maskedColumns).toEqual(['users.email', 'users.note', 'users.password_hash'])
  })

  test('still let a test log in', async () => {
    const journey = await record({ email: ada.email, password: 'of the tests', role: 'member' }, { hashers: [hasher] })
    const [own, other] = usersOf(journey)
    expect(journey.requests[0]!.json).toMatchObject({ email: own!['email'] })
    expect(own!['password_hash']).toBe(ada.password_hash)
    expect(other!['password_hash']).not.toBe(bob.password_hash)
    expect(JSON.stringify(journey)).not.toContain(ada.email)
  })

  describe('with the password of a secret variable', () => {
    const login = { email: bob.email, password: 'a real one' }
    const more = { hashers: [hasher], environments: [{ LOGIN_PASSWORD: login.password }] }

    test('get the hash of a stand-in, which the login sends', async () => {
      const journey = await record(login, more)
      const name = 'JOURNEY_PASSWORD_LOGIN_PASSWORD'
      expect(journey.requests[0]!.json).toMatchObject({ password: `{{secret.${name}}}` })
      expect(usersOf(journey)[1]!['password_hash']).toBe(hashOf(journey.secrets![name]!.standIn!))
      expect(JSON.stringify(journey)).not.toContain(bob.password_hash)
    })

    test('keep the hash if Git has that password', async () => {
      const journey = await record(login, {
        ...more,
        source: { having: () => new Set([login.password]), keys: () => [] },
      })
      expect(usersOf(journey)[1]!['password_hash']).toBe(bob.password_hash)
    })
  })

  describe('with a hash that no library knows', () => {
    const keyOf = (password: string): string => sha256(`salt ${password}`)
    const salted = `scrypt$salt$${Buffer.from(keyOf('the right one'), 'hex').toString('base64')}`

    test.each<[string, string, string, string, Partial<Recording>]>([
      ['keep', 'its password', salted, 'the right one', {}],
      ['keep', 'the password of an unsalted hash', sha256('the right one'), 'the right one', {}],
      ['lose', 'a wrong password', salted, 'a wrong one', {}],
      ['lose', 'a secret password', salted, 'the right one', { environments: [{ PASSWORD: 'the right one' }] }],
    ])('%s it if a login has sent %s', async (outcome, _, hash, password, more) => {
      const rows = fixturesOf([{ name: 'ada', password: hash }])
      const login = exchange('POST /login', {
        json: { name: 'ada', password },
        fixtures: rows,
        derivedKeys: [keyOf(password)],
      })
      const journeys = await fromSuite([login], { initialRows: [rows], ...more })
      expect(JSON.stringify(journeys).includes(hash)).toBe(outcome === 'keep')
    })
  })

  test.each<[string, Partial<Recording>]>([
    ['are in Git', { source: { having: (values) => new Set(values), keys: () => [] } }],
    ['the user keeps', { keep: ['users'] }],
    ['the tests have inserted', { initialRows: [] }],
  ])('keep the values that %s', async (_, more) => {
    expect(usersOf(await record({}, more))).toEqual(fixtures.postgres!.tables['users'])
  })
})

describe('a token that one test gets and a later one sends', () => {
  const SECRET = 'q7Lk2Zp9Xw4Tn8Vb3Rc6'
  const record = (token: string, rows: readonly Row[], more: Partial<Recording> = {}): Promise<Journey[]> => {
    const headers = { authorization: `Bearer ${token}` }
    const exchanges = [
      exchange('POST /login', { answer: { token }, fixtures: fixturesOf([]) }),
      exchange('POST /orders', { headers }),
      exchange('POST /refunds', { headers, fixtures: fixturesOf(rows) }),
    ]
    return fromSuite(exchanges, { initialRows: [], ...more })
  }

  test.each<[string, string, (secret: string) => string]>([
    ['a row has it', SECRET, (secret) => secret],
    ['a row has its hash', SECRET, sha256],
    ['a row has the hash of a part', `17|${SECRET}`, sha256],
  ])('gets a stand-in that fits if %s', async (_, token, stored) => {
    const journeys = await record(token, [{ session: stored(SECRET) }])
    const [first, later] = journeys
    const [name, { standIn }] = Object.entries(later!.secrets!)[0]!
    const reference = `{{secret.${name}}}`
    expect(JSON.stringify(journeys)).not.toContain(SECRET)
    expect(first!.requests[1]!.headers).toEqual({ authorization: 'Bearer {{login.body.token}}' })
    expect(JSON.stringify(later)).toContain(`Bearer ${token.replace(SECRET, reference)}`)
    expect(String(usersOf(later!)[0]!['session']).replace(reference, standIn!)).toBe(stored(standIn!))
  })

  test('is signed again if it is a JWT, even with an unknown key', async () => {
    const token = signJwt({ alg: 'HS256' }, { sub: 1 }, 'a key that Petrel does not see')
    const journeys = await record(token, [])
    expect(JSON.stringify(journeys)).not.toContain(token.split('.')[2])
    expect(journeys[1]!.secrets).toHaveProperty('JOURNEY_SIGNING_KEY')
  })

  test('stays if the user keeps its field', async () => {
    expect(JSON.stringify(await record(SECRET, [], { keep: ['header.authorization'] }))).toContain(SECRET)
  })
})
