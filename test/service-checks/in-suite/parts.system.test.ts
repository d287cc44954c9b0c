/** Checks that run in parts: in shards, in workers, or for one finding. */
import { describe, expect, test } from 'vitest'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { sample } from '../../support/extended.ts'
import { sharedServer, startPostgres } from '../../support/real-databases.ts'
import { shellWords } from '../../../nodejs/helpers/command-line.ts'
import { API_KEY, checkOut } from './checkout.ts'
import { PASSWORD, sql, summaryOf, VITEST } from './support.ts'

const PACKAGES = process.env['PETREL_TEST_SUITE_PACKAGES']
const OTHER_TEST = `const { it } = globalThis.it ? globalThis : require('node:test')
it('counts its runs', () => require('node:fs').appendFileSync('runs.log', 'x'))`
const RUNNERS = {
  vitest: VITEST,
  node: ['node', '--test', 'api.spec.cjs', 'other.spec.cjs'],
  jest: ['node', 'node_modules/jest/bin/jest.js', '--config={"testRegex":"spec.cjs","transform":{}}'],
  mocha: ['node', 'node_modules/mocha/bin/mocha.js', '*.spec.cjs'],
}

describe.skipIf(POSTGRES_BINS.length === 0)('petrel test', () => {
  const server = sharedServer(() => startPostgres(PASSWORD))

  test('divides the routes among shards, whose results merge into those of the whole check', async () => {
    const venue = checkOut('venue', server())
    venue.edit('names.cjs', '409 : 500', '409 : 201')
    const files = ['1.json', '2.json', '3.json']
    const shards = []
    for (const [at, file] of files.entries())
      shards.push(await venue.check(['--shard', `${at + 1}/3`, '--output-file', file]))
    expect(shards.map(({ code }) => code).sort()).toEqual([0, 0, 1])
    expect(shards.flatMap(({ stderr }) => stderr.match(/checked \w+ \S+/g) ?? [])).toHaveLength(2)
    expect(files.map(venue.read).join()).not.toContain(API_KEY)

    const whole = await venue.check()
    const merged = summaryOf(await venue.petrel(['merge', '--json', ...files]))
    expect(merged).toMatchObject({ code: 1, findings: whole.findings, record: { routes: whole.record.routes } })
    expect((await venue.petrel(['merge', '1.json', '3.json'])).stderr).toContain('Shards are missing: 2/3')
  })

  test.skipIf(PACKAGES === undefined).each(sample(Object.entries(RUNNERS), 1))(
    'replays a finding under %s with only its test file and its kind of trial',
    async (_name, command) => {
      const venue = checkOut('venue', server(), { packages: PACKAGES! })
      venue.write('other.spec.cjs', OTHER_TEST)
      venue.edit('errors.cjs', '= 500', '= 201')
      const { stdout } = await venue.petrel(['test', '--', ...command])
      const replay = await venue.petrel(shellWords(/npx petrel (test .*--finding.*)/.exec(stdout)![1]!))
      expect(replay).toMatchObject({ code: 1, stdout: expect.stringContaining(' 0 races | ') })
      expect(venue.read('runs.log')).toBe('x')
    },
  )

  test('checks two workers with their own databases at the same time', async () => {
    await sql(`${server()}/postgres`, 'CREATE DATABASE second')
    const command = [
      'sh',
      '-c',
      `WORKER=a node costs/workers.mjs & WORKER=b DATABASE_URL=${server()}/second node costs/workers.mjs && wait $!`,
    ]
    const costs = checkOut('mature', server(), { command })
    expect(await costs.check(['--no-rerun'])).toMatchObject({ code: 0, suite: 'passed' })
  })
})
