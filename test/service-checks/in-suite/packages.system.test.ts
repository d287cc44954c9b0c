/** Runners, frameworks and drivers that Petrel does not depend on. `.ci/run` installs them. */
import { existsSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { sharedServer, startPostgres } from '../../support/real-databases.ts'
import { NODE_TEST, PASSWORD, project, RACE, VITEST } from './support.ts'

const PACKAGES = process.env['PETREL_TEST_SUITE_PACKAGES']
/** From version 5 on, Hono has only ES modules, which jest requires only with this flag. */
const JEST_FLAGS = existsSync(`${PACKAGES}/hono/dist/cjs`) ? [] : ['--experimental-vm-modules']
const jest = (file: string) => [
  'node',
  ...JEST_FLAGS,
  'node_modules/jest/bin/jest.js',
  `--config={"testRegex":"${file}","transform":{}}`,
]
const COMMANDS = {
  node: NODE_TEST,
  jest: jest('globals.spec'),
  vitest: [...VITEST, 'globals.spec'],
  mocha: ['node', 'node_modules/mocha/bin/mocha.js', 'mocha.cjs'],
  import: ['node', 'entries.mjs'],
  sandbox: jest('entries.spec'),
}
const ENTRIES =
  'inject-promise inject-chain inject-callback hono-request hono-fetch hono-client next trpc supertest postgres-js'

describe.skipIf(PACKAGES === undefined)('petrel test', () => {
  const server = sharedServer(() => startPostgres(PASSWORD))
  const check = async (hazard: string, command: keyof typeof COMMANDS, variables = {}) =>
    await (await project(server(), PACKAGES)).check(hazard, COMMANDS[command], [], variables)

  test.each([
    ...ENTRIES.split(' ').map((entry) => [entry, 'import'] as const),
    ...['hono-request', 'next', 'trpc'].map((entry) => [entry, 'sandbox'] as const),
    ['once-mocks', 'jest'] as const,
  ])('finds the race of %s with %s', async (hazard, command) => {
    const result = await check(hazard, command)
    expect(result, `${result.stderr}`).toMatchObject({ suite: 'passed', findings: [RACE], obstacles: [] })
  })

  test.each(['node', 'jest', 'vitest', 'mocha'] as const)(
    'a check outlasts the timeout of %s, and sees its mocks',
    async (runner) => {
      const result = await check('mocked-charge', runner, { TIMEOUT_MS: '10000', DELAYS_MS: '[0, 6000, 6000]' })
      expect(result, `${result.stderr}`).toMatchObject({ suite: 'passed', findings: [RACE] })
    },
  )

  test.each([
    ['transaction', []],
    ['half-done', ['half done: POST /take']],
  ])('faults in %s work with a driver that sends Flush and waits before Sync', async (hazard, findings) => {
    const result = await check(hazard, 'node', { DRIVER: 'pg80' })
    expect(result, `${result.stderr}`).toMatchObject({ suite: 'passed', findings, obstacles: [] })
  })
})
