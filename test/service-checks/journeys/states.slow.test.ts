import { describe, expect, test, vi } from 'vitest'
import { checkJourneys, postgres, type SimulationSummary } from '../../../runner/testing/index.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { EXTENDED } from '../../support/extended.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { reportOf, useVerboseReports } from '../script/support.ts'

type Options = Partial<Parameters<typeof checkJourneys>[0]>

const SCHEMA = `
  CREATE TABLE users (id serial PRIMARY KEY, email text UNIQUE, misses int DEFAULT 0, credit int DEFAULT 50, admin boolean DEFAULT true);
  CREATE TABLE sessions (token text PRIMARY KEY, owner int);
  CREATE TABLE events (id serial PRIMARY KEY, owner int, seats int);
  CREATE TABLE guests (event int, guest int, PRIMARY KEY (event, guest));
  CREATE TABLE invoices (event int PRIMARY KEY, number int);
  CREATE TABLE notes (event int, author int)`

const post = (path: string, json: object = {}, more: object = {}): object => ({
  method: 'POST',
  path,
  json,
  status: 200,
  ...more,
})
const by = (name: string, more: object = {}): object => ({
  headers: { authorization: `{{${name}.body.token}}` },
  ...more,
})
const signUp = (name: string): object => post('/users', { email: `${name}@example.com`, plan: 'free' })
const enter = (name: string): object[] => [
  signUp(name),
  post('/login', { email: `${name}@example.com`, pin: 1234 }, { as: name }),
]
const withEvent = (seats: number): object[] => [...enter('ann'), post('/events', { seats }, by('ann', { as: 'event' }))]
const onEvent = (action: string, name: string, status = 200): object =>
  post(`/events/{{event.body.id}}/${action}`, {}, by(name, { status }))

const LOGIN = ['POST /users', 'POST /login']
const EVENTS = [...LOGIN, 'POST /events']

interface Case {
  readonly name: string
  readonly route: string
  readonly requests: readonly object[]
  readonly tables?: object
  /** Only to save time. */
  readonly exclude: readonly string[]
  /** What the report says about the requests. */
  readonly says: string
  readonly severity?: 'error' | 'warning'
}

const CASES: readonly Case[] = [
  {
    name: 'the last seat, whose loser signs up later',
    route: 'POST /events/:id/guests',
    requests: [
      ...withEvent(3),
      ...['bob', 'cy', 'dee', 'eve'].flatMap((name, at) => [
        ...enter(name),
        onEvent('guests', name, at < 3 ? 200 : 409),
      ]),
    ],
    exclude: EVENTS,
    says: 'is #15',
  },
  {
    name: 'a second user, who needs another email address',
    route: 'POST /events/:id/guests',
    requests: [...withEvent(1), onEvent('guests', 'ann')],
    exclude: EVENTS,
    says: 'sent by the second user',
  },
  {
    name: 'a refusal that writes',
    route: 'POST /login',
    requests: [...enter('ann'), post('/login', { email: 'ann@example.com', pin: 1 }, { status: 401 })],
    exclude: ['POST /users'],
    says: 'users.misses',
  },
  {
    name: 'two swapped users',
    route: 'POST /demotions',
    requests: [...enter('ann'), ...enter('bob'), post('/demotions', { target: 2 }, by('ann'))],
    exclude: LOGIN,
    says: 'with two users swapped',
  },
  {
    name: 'a second row',
    route: 'POST /events/:id/invoice',
    requests: [...withEvent(1), onEvent('invoice', 'ann')],
    exclude: EVENTS,
    says: 'for the second row',
  },
  {
    name: 'two users who share only a variable',
    route: 'POST /events/:id/notes',
    requests: [...withEvent(1), onEvent('notes', 'ann')],
    exclude: EVENTS,
    says: 'notes',
  },
  {
    name: 'two rows in the opposite order',
    route: 'POST /transfers',
    tables: {
      users: [
        { id: 1, email: 'ann', credit: 9 },
        { id: 2, email: 'bob', credit: 9 },
      ],
    },
    requests: [post('/transfers', { from: 'ann', to: 'bob' })],
    exclude: [],
    says: 'with its two rows swapped',
    // The deadlock leaves the data right.
    severity: 'warning',
  },
  {
    name: 'two users of the fixture',
    route: 'POST /events/:id/guests',
    tables: {
      sessions: [
        { token: 'ann', owner: 1 },
        { token: 'bob', owner: 2 },
      ],
    },
    requests: [
      post('/events', { seats: 1 }, { as: 'event', headers: { authorization: 'ann' } }),
      post('/events/{{event.body.id}}/guests', {}, { headers: { authorization: 'bob' } }),
    ],
    exclude: ['POST /events'],
    says: 'with two users swapped',
  },
]

async function check(
  { requests, tables = {} }: Pick<Case, 'requests' | 'tables'>,
  options: Options = {},
  env: Record<string, string> = {},
): Promise<{ report: string } & SimulationSummary> {
  let summary: SimulationSummary | undefined
  const services = {
    db: postgres({ schema: SCHEMA, binaries: POSTGRES_BINS[0] }),
    api: { run: './apps/club.mjs', env: { DATABASE_URL: 'postgres://postgres@db/postgres', ...env } },
    ...options.services,
  }
  const journeys = temporaryFolder({
    'a.json': JSON.stringify({ version: 1, fixtures: { postgres: { tables } }, requests }),
  })
  const onSummary: Options['onSummary'] = (given) => (summary = given)
  const report = await reportOf(checkJourneys({ name: 'club', journeys, onSummary, ...options, services }))
  return { report, ...summary! }
}

useVerboseReports()

describe.runIf(POSTGRES_BINS.length > 0)('checkJourneys', { timeout: 600_000 }, () => {
  test.each(EXTENDED ? CASES : CASES.slice(0, 4))('finds the race of $name', async (one) => {
    const { route, exclude, says, severity = 'error' } = one
    const options = { exclude, failOn: severity }
    const { report, findings, operations } = await check(one, options)
    expect(findings!.map(({ id }) => id)).toEqual([`race: ${route} || ${route}`])
    expect(report).toContain(says)
    expect(operations!.resetCosts.map(({ kind }) => kind)).not.toContain('expiry')
    if (!EXTENDED && one !== CASES[1]) return
    expect((await check(one, options, { FIXED: '1' })).report).toBe('it passed')
    vi.stubEnv('PETREL_REPLAY', findings![0]!.token)
    expect((await check(one, options)).report).toContain(says)
  })

  test.runIf(EXTENDED)('builds a second user although a store cannot be reset', async () => {
    const database = postgres({ schema: SCHEMA, binaries: POSTGRES_BINS[0] })
    const state: typeof database.state = (...parameters) => {
      const store = database.state!(...parameters)
      return { snapshot: () => store.snapshot() }
    }
    const { report, journeys } = await check(CASES[1]!, { exclude: EVENTS, services: { db: { ...database, state } } })
    expect([journeys!.onlyRecordedStates, report]).toEqual([true, expect.stringContaining('sent by the second user')])
  })

  test('takes only a recorded redirect for a success, and names WebSockets as not checked', async () => {
    const requests = [signUp('ann'), post('/resign', {}, { status: 302, redirect: '/home' })]
    const { report, routes } = await check({ requests }, { exclude: ['POST /users'] }, { SOCKETS: '1' })
    expect(report).toBe('it passed')
    expect(routes).toMatchObject([
      { name: 'POST /resign', status: 'passed' },
      { name: 'POST /users', status: 'excluded', trials: 0 },
      { name: 'WebSocket api', status: 'not checked', gaps: [{ reason: 'websocket' }] },
    ])
  })

  test.runIf(EXTENDED)('says that it has not compared memory and files', async () => {
    const { operations } = await check({ requests: [post('/pictures')] })
    expect(operations!.omissions).toContainEqual({ kind: 'memory', service: 'api' })
  })

  const event = post('/events', { seats: 1 }, { as: 'event' })
  const stale = [
    ['was renamed', 'POST /members', 'not checked', post('/members')],
    ['succeeds without writing', 'POST /settings', 'not checked', post('/settings', {}, { changedRows: true })],
    [
      'had rows that no fixture has',
      'POST /settings',
      'not checked',
      post('/settings', {}, { recordedWith: 'open transaction' }),
    ],
    ['needs a new field', 'POST /users', 'not checked', post('/users', { email: 'ann' })],
    ['lacks its id', 'POST /events/:id/invoice', 'not checked', post('/events/{{event.body.data.id}}/invoice')],
    ['gets a 500 in one test', 'POST /events', 'partly checked', post('/events', { seats: 'many' })],
  ] as const

  test.each(EXTENDED ? stale : stale.slice(0, 2))('is UNKNOWN if a write %s', async (_, name, status, request) => {
    const known = [`race: ${name} || ${name} in users`]
    const { report, routes, warnings } = await check({ requests: [event, request] }, { known })
    expect(report).toContain(`unknown: ${name} could not be checked`)
    expect(routes).toContainEqual(expect.objectContaining({ name, status, gaps: [{ reason: 'does not replay' }] }))
    expect(warnings).toEqual([])
  })

  test('passes once the route that no longer replays is excluded', async () => {
    const requests = [{ ...event, changedRows: true }, post('/settings'), post('/members')]
    expect((await check({ requests }, { exclude: ['* /mem*'] })).report).toBe('it passed')
    expect((await check({ requests }, { exclude: ['*'] })).report).toContain('every writing route is excluded')
    const misspelt = await check({ requests }, { exclude: ['post /members'] }).then(({ report }) => report, String)
    expect(misspelt).toContain('"post /members" in exclude matches no route')
  })
})
