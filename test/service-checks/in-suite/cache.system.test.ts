import { describe, expect, test } from 'vitest'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { EXTENDED, sized } from '../../support/extended.ts'
import { sharedServer, startPostgres } from '../../support/real-databases.ts'
import { writeFiles } from '../../support/temp-folder.ts'
import { API_KEY, CACHE_FILE, checkOut } from './checkout.ts'
import { PASSWORD, VITEST } from './support.ts'

const PACKAGES = process.env['PETREL_TEST_SUITE_PACKAGES']
const [NAMES, SEATS] = ['POST /names', 'POST /seats']

const EDITS: [what: string, edit: [file: string, from: string, to: string], reused: string[]][] = [
  ['a handler that swallows an error', ['names.cjs', '409 : 500', '409 : 201'], [SEATS]],
  ['code that only trials run', ['errors.cjs', '?? FAILURE_STATUS', '?? 201'], [NAMES]],
  ['a constant', ['errors.cjs', '= 500', '= 201'], []],
  ['a dropped index', ['schema.sql', ' UNIQUE', ''], []],
  ['other starting rows', ['schema.sql', '1, 50', '1, 1'], []],
]
const FURTHER_EDITS: typeof EDITS = [
  ['a data file', ['reserved.txt', '0', '49'], []],
  ['a file that only trials load', ['conflicts.cjs', "error.code === '23505'", 'true'], [SEATS]],
  ['a lazy set-up by another route', ['policy.cjs', "existsSync('lenient')", 'true'], []],
  ['a file that now exists', ['lenient', '', ''], []],
]

describe.skipIf(POSTGRES_BINS.length === 0)('petrel test --cache', () => {
  const server = sharedServer(() => startPostgres(PASSWORD))
  let cache = ''

  /** Returns a new checkout, with the cache of another. */
  async function checkOutWithCache() {
    if (cache === '') {
      const first = checkOut('venue', server())
      expect(await first.check(['--cache'])).toMatchObject({ code: 0, reused: [] })
      cache = first.read(CACHE_FILE)
    }
    return checkOut('venue', server(), { cache })
  }

  test('makes no trial in another checkout, after changes to unused code and variables', async () => {
    const venue = await checkOutWithCache()
    venue.edit('seats.cjs', 'plenty', 'many')
    const { stderr, ...result } = await venue.check(['--cache'], { UNREAD: '1', GITHUB_RUN_ID: '2' })
    expect(stderr).toBe('petrel: running the tests\n')
    expect(result).toMatchObject({ code: 0, reused: [NAMES, SEATS] })
  })

  test.each(sized(EDITS, [...EDITS, ...FURTHER_EDITS]))('finds the bug of %s', async (_what, edit, reused) => {
    const venue = await checkOutWithCache()
    venue.edit(...edit)
    expect(await venue.check(['--cache'])).toMatchObject({ code: 1, suite: 'passed', reused })
  })

  test('finds the bug of a variable that only trials read', async () => {
    const venue = await checkOutWithCache()
    expect(await venue.check(['--cache'], { FAILURE_STATUS: '201' })).toMatchObject({ code: 1 })
  })

  test('ignores a damaged cache, saves no secret, and fails with a reused finding', async () => {
    const venue = await checkOutWithCache()
    venue.edit(CACHE_FILE, '"trials":', '"trails":')
    venue.edit('schema.sql', ' UNIQUE', '')
    const first = await venue.check(['--cache'])
    expect(first.stderr).toContain('the cache is not used, because it is damaged')
    for (const secret of [API_KEY, PASSWORD, venue.folder]) expect(venue.read(CACHE_FILE)).not.toContain(secret)
    const second = await venue.check(['--cache'])
    expect(second).toMatchObject({ code: 1, reused: [NAMES, SEATS] })
    expect(second.record.findings).toEqual(first.record.findings)
  })

  test.each([
    ['package-lock.json', '{"version":2}'],
    ['petrel-test.json', '{"prune":false}'],
  ])('checks again after a change to %s', async (file, text) => {
    const venue = await checkOutWithCache()
    venue.write(file, text)
    expect(await venue.check(['--cache', '--route', SEATS])).toMatchObject({ code: 0, reused: [] })
  })

  test.each(['cjs', 'mjs'])('finds the bug of an edit to a %s file in node_modules', async (extension) => {
    const file = `src/node_modules/statuses.${extension}`
    const withPackage = (status: number, earlier = '') => {
      const venue = checkOut('venue', server(), { cache: earlier })
      const source = extension === 'cjs' ? `exports.failure = ${status}` : `export const failure = ${status}`
      writeFiles(venue.folder, { [file]: source })
      venue.edit('errors.cjs', '= 500', `= require('./${file}').failure`)
      return venue
    }
    const first = withPackage(500)
    await first.check(['--cache'])
    const saved = first.read(CACHE_FILE)
    expect(await withPackage(500, saved).check(['--cache'])).toMatchObject({ code: 0, reused: [NAMES, SEATS] })
    expect(await withPackage(201, saved).check(['--cache'])).toMatchObject({ code: 1, reused: [] })
  })

  const RUNNERS = {
    jest: ['node', 'node_modules/jest/bin/jest.js', '--config={"testRegex":"api.spec"}'],
    ...(EXTENDED && { vitest: VITEST, mocha: ['node', 'node_modules/mocha/bin/mocha.js', 'api.spec.cjs'] }),
  }
  test.skipIf(PACKAGES === undefined).each(Object.entries(RUNNERS))(
    'follows the code under %s',
    async (_name, command) => {
      const first = checkOut('venue', server(), { command, packages: PACKAGES! })
      await first.check(['--cache'], { GITHUB_RUN_ID: '1' })
      const venue = checkOut('venue', server(), { command, packages: PACKAGES!, cache: first.read(CACHE_FILE) })
      venue.edit(...EDITS[1]![1])
      const result = await venue.check(['--cache'], { GITHUB_RUN_ID: '2' })
      expect(result, `${result.stderr}`).toMatchObject({ code: 1, reused: [NAMES] })
    },
  )
})
