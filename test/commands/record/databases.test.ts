import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { loginReader, parseDatabaseUrl, withPassword } from '../../../stores/databases/stores.ts'
import { databasesOf } from '../../../commands/record/record.ts'

// These tests only parse addresses. Nothing connects to them.
const options = (url: string) => ({ output: 'journeys', fixtures: true, database: [url] })

test.each(['postgres://db.example/app', 'mysql://127.0.0.1.example/app', 'mongodb://localhost@db.example/app'])(
  '%s is read only with --allow-remote-database',
  (url) => {
    expect(() => databasesOf(options(url))).toThrow(/not on a loopback address/)
    expect(databasesOf({ ...options(url), allowRemoteDatabase: true })).toHaveLength(1)
  },
)

test.each([
  ['postgres://localhost/app?host=db.example', 'localhost'],
  ['mysql://root@[::1]:3307/app', '::1'],
  ['postgres://%2Frun%2Fpostgresql/app', '/run/postgresql'],
])('%s is read at %s', (url, host) => {
  expect(databasesOf(options(url))).toMatchObject([{ host, database: 'app' }])
})

test.each(['mongodb+srv://user:hunter22@db.example/app', 'postgres://user:hunter22@localhost'])(
  '%s is refused without repeating its password',
  (url) => {
    expect(() => databasesOf(options(url))).toThrow(/^--database needs(?!.*hunter22)/)
  },
)

test.each([
  ['postgres://app:hunter22@localhost/app', 'postgres://app@localhost/app'],
  ['postgres://localhost/app?user=app&password=hunter22', 'postgres://localhost/app?user=app'],
])('the password of %s is refused as an argument, and taken from a variable', (url, withoutPassword) => {
  expect(() => databasesOf(options(url))).toThrow(/^--database has a password(?!.*hunter22)/)
  const [address] = databasesOf(options(withoutPassword))!
  expect(withPassword(address!, [{ DATABASE_URL: url }])).toMatchObject({ user: 'app', password: 'hunter22' })
})

test('a connection gets the password that is configured for its server and user', () => {
  const address = parseDatabaseUrl('postgres://app@127.0.0.1/app_test_2')!
  const variables = {
    PRODUCTION: 'postgres://app:remote@db.example/app',
    ADMIN: 'postgres://admin:other@localhost/app',
  }
  expect(withPassword(address, [variables]).password).toBeUndefined()
  expect(withPassword(address, [variables, { URL: 'postgres://app:local@localhost/app' }])).toMatchObject({
    password: 'local',
    database: 'app_test_2',
  })
})

test('no bytes that a program sends make the search for a login throw', async () => {
  const framed = fc.tuple(fc.uint8Array({ maxLength: 80, size: 'max' }), fc.nat(2)).map(([body, kind]) => {
    const bytes = Buffer.concat([Buffer.alloc(40), body])
    if (kind === 0) bytes.writeBigUInt64BE((BigInt(bytes.length) << 32n) + (3n << 16n))
    if (kind === 1) bytes.writeBigUInt64LE(BigInt(bytes.length - 4) + (0x208n << 32n))
    return kind === 2 ? Buffer.concat([body, Buffer.from('\x02$db\0'), body.subarray(0, 3)]) : bytes
  })
  await fc.assert(
    fc.property(
      fc.oneof(
        framed,
        fc.uint8Array().map((bytes) => Buffer.from(bytes)),
      ),
      (bytes) => {
        // The others begin a connection to MongoDB and to Redis.
        for (const first of [
          bytes,
          Buffer.from('100000000000000000000000dd070000', 'hex'),
          Buffer.from('*2\r\n$4\r\nAUTH\r\n'),
        ])
          expect(() => [first, bytes].map(loginReader())).not.toThrow()
      },
    ),
  )
})

test('a remote server gets only the password of a URL that names it', () => {
  const address = parseDatabaseUrl('postgres://app@staging.example/app')!
  const others = { PRODUCTION: 'postgres://app:other@production.example/app', DB_PASSWORD: 'other' }
  expect(withPassword(address, [others]).password).toBeUndefined()
  expect(withPassword(address, [others, { URL: 'postgres://app:own@staging.example/app' }]).password).toBe('own')
})
