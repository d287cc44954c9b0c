/** How the agent gets along with runners and packages. CI repeats this file with other versions of them. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { sharedServer, startPostgres } from '../../support/real-databases.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { PASSWORD, project, RACE, VITEST } from './support.ts'

const PACKAGES = process.env['PETREL_TEST_SUITE_PACKAGES']
const RUNNERS = {
  node: ['node', '--test'],
  vitest: VITEST,
  jest: ['node', 'node_modules/jest/bin/jest.js', '--config={"testRegex":"spec","transform":{}}'],
  mocha: ['node', 'node_modules/mocha/bin/mocha.js'],
}
const WRAPPED = `express koa hono @trpc/server pg mysql2 mongodb thread-stream sinon cron croner node-cron node-schedule
  bcrypt bcryptjs argon2 @node-rs/argon2 @noble/hashes/scrypt.js @prisma/client/runtime/client`.split(/\s+/)

describe.skipIf(PACKAGES === undefined)('petrel test', () => {
  const server = sharedServer(() => startPostgres(PASSWORD))
  const check = async (command: string[], options: string[] = [], variables = {}) =>
    await (await project(server(), PACKAGES)).check('', command, options, variables)

  test('keeps the deadline and the mocks of a test under vitest', async () => {
    const result = await check([...VITEST, 'deadline.spec'], ['--trials', 'races'])
    const outcome = { status: 'passed', runs: 1, unsupportedPackages: [] }
    expect(result, `${result.stderr}`).toMatchObject({ outcome, findings: [RACE], obstacles: [] })
  })

  test.each(Object.entries(RUNNERS))('names a test that fails only while watched, under %s', async (_, runner) => {
    const { code, outcome, record } = await check([...runner, 'tools/failing.spec.cjs'])
    expect(outcome).toMatchObject({ status: 'undecided', runs: 2, passesWithoutAgent: true, unsupportedPackages: [] })
    expect([code, record.problems[0]]).toEqual([2, expect.stringMatching(/passed without it.*is left alone/)])
  })

  test.each(['vitest', 'jest'] as const)(
    'runs files one at a time in the order of their paths under %s',
    async (runner) => {
      const shop = await project(server(), PACKAGES)
      // Without saved durations, both runners would start with the larger file.
      for (const name of ['a', 'b-is-larger']) {
        const log = `require('node:fs').appendFileSync(process.env.LOG_FILE, '${name} ')`
        const source = `it('logs', async () => { ${log}; await new Promise((done) => setTimeout(done, 1000)); ${log} })`
        writeFileSync(join(shop.folder, `ordered-${name}.spec.cjs`), source)
      }
      await shop.check('', [...RUNNERS[runner], 'ordered-', '--maxWorkers=2'])
      expect(readFileSync(shop.variables.LOG_FILE, 'utf8')).toBe('a a b-is-larger b-is-larger ')
    },
  )

  test('shows the failure of a command that it may not repeat, and does not blame the tests', async () => {
    const shop = await project(server(), PACKAGES)
    const { stdout, stderr } = await shop.start(['test', '--no-rerun', '--', 'node', 'tools/failing.spec.cjs']).ended
    expect(stderr).toContain('somebody is watching')
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(/perhaps only because Petrel.*is left alone/)
  })

  test('checks before a test closes its Fastify application', async () => {
    const result = await check(['node', 'tools/closed-app.cjs'])
    expect(result).toMatchObject({ outcome: { runs: 1 }, findings: [RACE], obstacles: [] })
  })

  test('knows the installed version of each package that it wraps', async () => {
    const installed = WRAPPED.filter((name) => existsSync(join(PACKAGES!, ...name.split('/', 2))))
    const { outcome, stderr } = await check(['node', 'tools/load-packages.mjs', ...installed])
    expect(outcome, `${stderr}`).toMatchObject({ status: 'passed', unsupportedPackages: [] })
  })

  function checkUnknown(name: string, file: string, options: string[]) {
    const folder = temporaryFolder({
      [`node_modules/${name}/package.json`]: '{ "version": "99.0.0" }',
      [`node_modules/${name}/${file}`]: 'exports.mockImplementationOnce = exports.call = function () { return 1 }',
    })
    return check(['node', 'tools/unknown-version.cjs'], options, {
      UNKNOWN_FILE: join(folder, 'node_modules', name, file),
    })
  }

  test('an edit that does not fit concerns only the routes that need it', async () => {
    const { record, findings } = await checkUnknown('jest-mock', 'build/index.js', [])
    const gaps = [{ obstacle: { kind: 'unknown version', subject: 'jest-mock 99.0.0' } }]
    expect([findings, record.routes]).toMatchObject([[RACE], [{ status: 'not checked', gaps }, { gaps: [] }]])
  })

  test('an unknown version of a framework is no pass', async () => {
    const { code, record } = await checkUnknown('hono', 'dist/hono-base.js', ['--trials', 'faults'])
    expect([code, record.problems]).toEqual([2, [expect.stringContaining('hono 99.0.0')]])
  })
})
