import type { Socket } from 'node:net'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { summarize, withError } from '../../../stores/databases/postgres/relay/messages.ts'
import { splitStatements } from '../../../stores/databases/postgres/relay/statements.ts'
import type { TrialResult } from '../../../service-checks/search/data/trial.ts'
import { recognisePeer } from '../../../service-checks/agent/peers.ts'
import { findDoubt } from '../../../service-checks/in-suite/check/doubts.ts'
import { counterInMemory } from '../../../service-checks/in-suite/check/memory.ts'
import { chooseRouteName } from '../../../service-checks/in-suite/check/route-names.ts'
import { routeOf } from '../../../service-checks/in-suite/hub/requests.ts'
import { isTelemetry } from '../../../service-checks/in-suite/hub/telemetry.ts'
import {
  type AgentSettings,
  type CapturedRequest,
  messageReader,
  toBase64,
} from '../../../service-checks/agent/protocol.ts'
import { MockEffects } from '../../../service-checks/in-suite/trials/mock-effects.ts'

const STARTUP = Buffer.from('\0\0\0\x10\0\x03\0\0user\0a\0\0')

function peerAt(remoteAddress: string, bytes: Buffer, allowsRemoteDatabase = false) {
  return recognisePeer({ host: 'db', port: 1 }, { remoteAddress } as Socket, 'client', bytes, {
    allowsRemoteDatabase,
  } as AgentSettings)
}

describe('connections', () => {
  test('a database is relayed only on loopback, or with consent', () => {
    expect(peerAt('127.0.0.1', STARTUP)).toMatchObject({ protocol: 'postgres', isRelayed: true })
    expect(peerAt('192.0.2.1', STARTUP)).toMatchObject({ isRelayed: false, obstacle: { kind: 'remote database' } })
    expect(peerAt('192.0.2.1', STARTUP, true).isRelayed).toBe(true)
  })

  test('a connection that asks for TLS is left alone, with its cause', () => {
    expect(peerAt('::1', Buffer.from('0000000804d2162f', 'hex'))).toMatchObject({
      isRelayed: false,
      obstacle: { kind: 'encrypted database' },
    })
  })

  test('any bytes can be recognised, failed and summarized', async () => {
    const message = fc
      .tuple(fc.constantFrom(...'TDCEZ1'), fc.uint8Array())
      .map(([type, body]) => Buffer.from([type.charCodeAt(0), 0, 0, 0, body.length + 4, ...body]))
    await fc.assert(
      fc.property(fc.array(fc.oneof(message, fc.uint8Array())), (parts) => {
        const bytes = Buffer.concat(parts)
        expect(() => [peerAt('::1', bytes), summarize(bytes), summarize(withError(bytes))]).not.toThrow()
      }),
    )
  })

  test('a semicolon in a literal or a comment does not end a statement', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: fc.constantFrom(...`;'"-/*a\n`) }), (text) => {
        const statements = [`SELECT '${text.replaceAll("'", "''")}'`, `DO $x$${text}$x$`]
        expect(splitStatements(statements.join('; -- ;\n')).map((one) => one.text)).toEqual(statements)
      }),
    )
  })

  test('messages arrive whole, wherever the text is cut', async () => {
    await fc.assert(
      fc.property(fc.array(fc.string()), fc.nat(50), (messages, at) => {
        const [text, received] = [messages.map((one) => `${JSON.stringify(one)}\n`).join(''), [] as unknown[]]
        const read = messageReader((one) => received.push(one))
        for (const part of [text.slice(0, at), text.slice(at)]) read(part)
        expect(received).toEqual(messages)
      }),
    )
  })
})

test.each([
  ['/users/17/', undefined, '', 'POST /users/:id'],
  ['/users.saveFCMToken', '/users.saveFCMToken', '', 'POST /users.saveFCMToken'],
  ['/hooks/a1b2c3', '/hooks/a1b2c3', '', 'POST /hooks/:id'],
  ['/hooks/kJdQpLaZxWmB2nYc', '/hooks/kJdQpLaZxWmB2nYc', '', 'POST /hooks/:id'],
  ['/users/ann/2fa', '/users/:name/2fa', '', 'POST /users/:id/2fa'],
  ['/auth/sign-in?next=1', '/auth/*', '', 'POST /auth/sign-in'],
  ['/', '/drinks/[drink]', '', 'POST /drinks/:id'],
  ['/graphql', undefined, '{"query":"mutation { pay }"}', 'POST /graphql pay'],
])('%s with the pattern %s has the right route', (path, pattern, body, route) => {
  expect(routeOf({ pattern, request: { method: 'POST', path, body: toBase64(body) } } as CapturedRequest).route).toBe(
    route,
  )
})

test('ids are guessed only in the prefix of an Express router', () => {
  const request = { method: 'POST', path: '/teams/4/2fa/ann', body: '' }
  const captured = { pattern: '/teams/4/2fa/:name', routerPattern: '/2fa/:name', request } as CapturedRequest
  expect(routeOf(captured).route).toBe('POST /teams/:id/2fa/:id')
})

test.each([
  [{}, 'POST /auth/2fa'],
  [{ known: ['lost: POST /auth/:id', 'lost: POST /auth/2fa'] }, 'POST /auth/2fa'],
  [{ known: ['lost: POST /auth/:id'] }, 'POST /auth/:id'],
  [{ exclude: ['POST /auth/:id'] }, 'POST /auth/2fa'],
])('with the options %j, a route that version 0.5 took for an id is named %s', (rules, name) => {
  expect(chooseRouteName('POST /auth/2fa', rules)).toBe(name)
})

test.each([
  ['a counter', [9, 8, 7, 6, 5], 'db/t.n'],
  ['a constant', [9, 9], undefined],
  ['a duration', [9, 8, 7, 9, 8], undefined],
])('%s is told from state in memory', async (_, numbers, path) => {
  const runs = numbers.map((n) => ({ changes: { tables: { 'db/t': { added: [{ n }] } } } }) as unknown as TrialResult)
  expect(await counterInMemory(runs.shift()!, async () => runs.shift()!)).toBe(path)
})

test.each([
  ['more often than serially', [1, 1, 2], ['mocks/pay']],
  ['as often as serially', [1, 2, 2], []],
  ['only when something fails', [0, 0, 1], []],
])('a mock that a race calls %s', (_, counts, tables) => {
  const effects = new MockEffects()
  const trials = [
    { kind: 'serial', operations: ['a'] },
    ...['serial', 'race'].map((kind) => ({ kind, operations: ['a', 'a'] })),
  ]
  const results = trials.map((trial, at) =>
    effects.addTo({ trial, changes: { tables: {} } } as never, [
      { id: 0, name: 'pay', caller: undefined, calls: counts[at]! },
    ]),
  )
  expect(Object.keys(results[2]!.changes.tables)).toEqual(tables)
})

describe('doubts about a half-done write', () => {
  const reading = (reads: unknown, to = 'db') => ({ jobs: [{ steps: [{ to, reads, writes: [] }] }] })

  test.each([
    ['nothing else runs', {}, {}, undefined],
    ['a job reads another table', {}, reading(['sessions']), undefined],
    ['a job reads all of another store', {}, reading('all', 'cache'), undefined],
    ['a job reads its table', {}, reading(['orders']), 'timer'],
    ['a job may read any table', {}, reading('all'), 'timer'],
    ['a job could not be run', {}, { jobs: [{}] }, 'timer'],
    ['it has left a timer that reads its table', { timers: [{}] }, {}, 'timer'],
    [
      'it has left a timer that reads another',
      { timers: [{}], changes: { tables: { 'db/carts': {} } } },
      {},
      undefined,
    ],
    ['no timer repairs, and a job could not be run', {}, { jobs: [{}], timersRepair: false }, undefined],
    ['no timer repairs, and it has left one', { timers: [{}] }, { timersRepair: false }, undefined],
  ])('%s', (_, facts, background, kind) => {
    const result = {
      trial: { kind: 'lose' },
      calls: [{}],
      timers: [],
      changes: { tables: { 'db/orders': {} } },
      ...facts,
    }
    const lateSteps = [{ id: 'late', to: 'db', reads: ['orders'], writes: [] }]
    const found = { finding: { symptom: { kind: 'half done' } }, result, lateSteps }
    const { timersRepair, jobs = [] } = background as { timersRepair?: boolean; jobs?: [] }
    const doubt = findDoubt(found as never, jobs, { timersRepair })
    expect(doubt?.kind).toBe(kind)
  })
})

test.each([
  ['/push', '{"streams":[{"stream":{},"values":[]}]}', true],
  ['/otlp', '{"resourceMetrics":[{}]}', true],
  ['/api/7/envelope/?sentry_version=7', '{}\n{}', true],
  ['/broadcasts', '{"streams":[{"title":"live"}]}', false],
  ['/v1/logs', '{"hours":8}', false],
  ['/charges', 'cents=500', false],
])('a call of %s with %s is telemetry: %s', (path, body, expected) => {
  expect(isTelemetry({ path, headers: [], body: Buffer.from(body) })).toBe(expected)
})
