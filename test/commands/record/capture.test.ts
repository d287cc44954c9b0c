import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { type RowLine, RowReader, RowWriter } from '../../../service-checks/agent/recorder/row-files.ts'
import { wireFormOf } from '../../../service-checks/agent/recorder/wire-form.ts'
import { commonestValues, concealed, isForService, withServiceNames } from '../../../commands/record/check/variables.ts'
import { omissionTexts, problemTexts } from '../../../commands/record/gaps.ts'
import { trpcPathIn } from '../../../commands/record/trpc-path.ts'
import type { JourneysResult } from '../../../service-checks/results/journey-results.ts'
import { brokenJourneyNotes } from '../../../service-checks/reports/journeys/notes.ts'
import { MYSQL } from '../../../stores/databases/mysql/definition.ts'
import { POSTGRES } from '../../../stores/databases/postgres/definition.ts'
import { FieldRules } from '../../../service-checks/journeys/import/secrets/field-rules.ts'
import type { Entry } from '../../../service-checks/agent/entries/originals.ts'

describe('the files of rows', () => {
  function writer() {
    const lines: RowLine[] = []
    return { lines, rows: new RowWriter((more) => lines.push(...JSON.parse(JSON.stringify(more)))) }
  }

  test('give back each fixture', async () => {
    const rows = fc.array(fc.record({ id: fc.nat(3), note: fc.constantFrom('a', null) }, { noNullPrototype: true }))
    const fixture = fc.record({ tables: fc.record({ a: rows, b: rows }), sequences: fc.record({ a: fc.nat(2) }) })
    await fc.assert(
      fc.property(fc.array(fixture), async (fixtures) => {
        const [file, reader] = [writer(), new RowReader()]
        const ids = fixtures.map((one) => file.rows.store(one).id)
        await reader.read(file.lines)
        expect(ids.map((id) => reader.fixture(id))).toEqual(fixtures)
      }),
    )
  })

  test('hold a row once, and threads share their tables', async () => {
    const towns = Array.from({ length: 500 }, (_, id) => ({ id }))
    const [files, reader] = [[writer(), writer()], new RowReader()]
    const ids = files.flatMap(({ rows }) => [1, 2, 3].map((n) => rows.store({ tables: { towns, carts: [{ n }] } }).id))
    for (const { lines } of files) await reader.read(lines)
    expect(files[0]!.lines.filter(({ type }) => type === 'row')).toHaveLength(503)
    expect(new Set(ids.map((id) => reader.fixture(id).tables['towns'])).size).toBe(1)
  })
})

describe('a request that used no socket', () => {
  const formOf = (entry: Entry, pattern: string, path: string, method = 'POST') =>
    wireFormOf(
      { entry, pattern, routerPattern: undefined },
      {
        request: { method, path, headers: [], body: '' },
        response: { status: 200, headers: [], body: btoa('{"id":7}') },
        clientPort: undefined,
        obstacle: undefined,
      },
    )
  const handler = (params: unknown): Entry => ({
    kind: 'handler',
    host: 'shop',
    isImitation: false,
    context: { params },
  })

  test.each([
    ['/api/items/[id]', '/?a=1', Promise.resolve({ id: 'a b' }), '/api/items/a%20b?a=1', '/api/items/:id'],
    ['/api/items/[id]', '/api/items/3', undefined, '/api/items/3', '/api/items/:id'],
    ['/api/auth/[...all]', '/api/auth/sign/in', undefined, '/api/auth/sign/in', undefined],
    ['/files/[[...path]]', '/', { path: ['a', 'b'] }, '/files/a/b', undefined],
  ])(
    'to the route file %s, with the URL %s, gets the path that leads there',
    async (file, url, params, target, pattern) => {
      expect(await formOf(handler(params), file, url)).toMatchObject({ target, pattern, headers: [['host', 'shop']] })
    },
  )

  test('is left out if the handler got an imitation of a Request', async () => {
    expect(await formOf({ kind: 'handler', host: '', isImitation: true, context: {} }, '/a', '/')).toBe(
      'imitated request',
    )
  })

  test("to a tRPC procedure has the format of its router's transformer", async () => {
    const wrapping = { serialize: (json: unknown) => ({ json }) }
    const entry: Entry = { kind: 'procedure', input: 1, transformer: { input: wrapping, output: wrapping } }
    const responseText = '{"result":{"data":{"json":{"id":7}}}}'
    expect(await formOf(entry, '/a.b', '/a.b')).toMatchObject({ bodyBase64: btoa('{"json":1}'), responseText })
    expect(await formOf(entry, '/a.b', '/a.b', 'GET')).toMatchObject({ target: '/a.b?input=%7B%22json%22%3A1%7D' })
  })

  test.each([
    ["app.use('/trpc', cors(), trpcExpress.createExpressMiddleware({ router }))", '/trpc'],
    ["app.use('/api/trpc/*', trpcServer({ router }))", '/api/trpc'],
    ['fetchRequestHandler({ endpoint: "/api/trpc", req })', '/api/trpc'],
    ["server.register(fastifyTRPCPlugin, { prefix: '/v1', trpcOptions })", '/v1'],
    ['createHTTPServer({ router })', '/'],
    ['export default createNextApiHandler({ router })', '/api/trpc'],
    ['app.use(PATH, createExpressMiddleware({ router }))', undefined],
  ])('finds the path of the tRPC router in %s', (text, path) => {
    expect(trpcPathIn([{ path: 'src/pages/api/trpc/[trpc].ts', text }])).toBe(path)
  })
})

test.each([
  [POSTGRES, '430000000a424547494e005a0000000554', true],
  [POSTGRES, '5a0000000549', false],
  [POSTGRES, '3100000004', undefined],
  [MYSQL, '0700000100000003000000', true],
  [MYSQL, '0700000100000002000000', false],
  [MYSQL, '0100000101', undefined],
])("a server's reply tells whether a transaction is open (%#)", ({ session }, hex, expected) => {
  expect(session!.isInTransaction(Buffer.from(hex, 'hex'))).toBe(expected)
})

test('omissions are counted by cause, and an embedded database is named with the way out', () => {
  expect(omissionTexts(['large body', 'unknown tRPC path', 'large body'])).toEqual([
    expect.stringContaining('2 requests with a body'),
    expect.stringMatching(/1 call of a tRPC caller.*--trpc-path/),
  ])
  expect(problemTexts([{ kind: 'embedded database', packageName: '@electric-sql/pglite' }])).toEqual([
    expect.stringMatching(/@electric-sql\/pglite.*Record the tests against a PostgreSQL/),
  ])
})

test.each([
  ['mocks', 'unauthorized', /probably of the login.*petrel test/],
  ['mocks', 'not found', /The route may have changed/],
  ['open transaction', 'not found', /inside a transaction of the test.*commit/],
  ['embedded database', 'server error', /embedded database.*database server/],
  ['embedded database', 'rate limit', /Raise the rate limit/],
] as const)('a check explains a request that was recorded with %s and is now %s', (recordedWith, kind, text) => {
  const request = { journey: 'a', position: 1, route: 'POST /a', recordedStatus: 201, recordedRedirect: undefined }
  const broken: JourneysResult['broken'] = [{ ...request, response: '400', cause: { kind }, recordedWith }]
  expect(brokenJourneyNotes({ broken } as JourneysResult)).toEqual([expect.stringMatching(text)])
})

describe('the variables of a written check', () => {
  const conceal = (variables: Record<string, string>, published: string[] = [], choices = {}) =>
    concealed(variables, { rules: new FieldRules(choices), publishedAmong: () => new Set(published) })

  test("are those that most requests had, without the tools' own", () => {
    const [usual, rare] = [
      { LIMIT: '5', npm_command: 'test', BASE_URL: '/', NODE_ENV: 'test' },
      { LIMIT: '1', FLAG: 'on' },
    ]
    expect(commonestValues([rare, usual, usual])).toEqual({ FLAG: 'on', LIMIT: '5', NODE_ENV: 'test' })
  })

  test("include the shell's only if the project names them", () => {
    const shell = { REGION: 'eu', DESKTOP: 'x', LIMIT: '1' }
    const used = Object.entries({ ...shell, LIMIT: '2' }).filter(([name, value]) =>
      isForService(name, value, shell, new Set(['REGION'])),
    )
    expect(used.map(([name]) => name)).toEqual(['REGION', 'LIMIT'])
  })

  test.each([
    ['JWT_SECRET', '@', 'abc'],
    ['BROKER', 'https://me:@@broker.example', 'pw1'],
    ['MAPS_URL', 'https://maps.example/?api_key=@', 'letmein'],
    ['STRIPE', '@', ['sk', 'test', 'OnlyForThisTest'].join('_')],
    ['HEADERS', 'Authorization: Bearer @', 'letmein-please'],
    ['PARTNER', 'id=@', '9f8a7c6b5d4e3f2a1b0c'],
    ['ACCOUNT', '{"key":"@"}', 'Ab+/'.repeat(60)],
  ])('have a stand-in for the secret in %s, unless the user keeps it', (name, form, secret) => {
    const variables = { [name]: form.replace('@', secret), AUTH: 'off', REGION: 'eu-west-1' }
    const { values, replaced } = conceal(variables)
    expect([JSON.stringify(values).includes(secret), replaced]).toEqual([false, [name]])
    expect(conceal(variables, [], { keep: [name] }).values).toEqual(variables)
  })

  test('include the name under which the service reads a variable of the tests', () => {
    const variables = { TEST_DATABASE_URL: 'a', TEST_SEED: 'b' }
    expect(withServiceNames(variables, (name) => name === 'DATABASE_URL')).toEqual({ ...variables, DATABASE_URL: 'a' })
  })

  test('keep a committed secret, unless the user masks it', () => {
    const variables = { JWT_SECRET: 'for-tests' }
    expect(conceal(variables, ['for-tests']).values).toEqual(variables)
    expect(conceal(variables, ['for-tests'], { mask: ['JWT_SECRET'] }).replaced).toEqual(['JWT_SECRET'])
  })
})
