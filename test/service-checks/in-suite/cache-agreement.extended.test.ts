/** Makes seeded edits that keep the tests of a case green, and compares the cached check with a full one. */
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import seedrandom from 'seedrandom'
import { describe, expect, test } from 'vitest'
import { spawnSync } from '../../support/child-process.ts'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { sharedServer, startPostgres } from '../../support/real-databases.ts'
import { CACHE_FILE, checkOut } from './checkout.ts'
import { PASSWORD } from './support.ts'

const MUTATIONS: [RegExp, string[]][] = [
  [/\b[245]0\d\b/g, ['201', '409', '500', '503']],
  [/(?<![$.])\b\d\d?\b/g, ['0', '1', '2', '49']],
  [/(?<!\{ |const |env\.)\bBUG\b/g, ['true']],
  [/ UNIQUE| PRIMARY KEY|FOR UPDATE| AND state = '\w+'/g, ['']],
  [/'BEGIN'/g, ["'SELECT 1'"]],
  [/(?<=if \()/g, ['false && ', 'true || ']],
  [/ (?:===|<=|>) /g, [' !== ', ' < ', ' >= ']],
  [/\bthrow error/g, ['return {}']],
  [/\bexistsSync/g, ['!existsSync']],
  [/(?<=[)>] \{)\n/g, ['\n// A comment.\n']],
]
const VENUE_FILES = readdirSync(join(import.meta.dirname, 'venue'))
const CASES = [
  { cases: 'venue', main: 'api.spec.cjs', files: VENUE_FILES, edits: 55 },
  ...['separate-tests', 'one-route', 'mocked-charge'].map((name) => {
    const main = `rules/${name}.mjs`
    return { cases: 'mature', main, files: [main, 'kit.mjs'], edits: 15 }
  }),
]

function listMutants(file: string, source: string) {
  const texts = MUTATIONS.flatMap(([pattern, replacements]) =>
    [...source.matchAll(pattern)].flatMap(({ 0: found, index }) =>
      replacements.map((replacement) => source.slice(0, index) + replacement + source.slice(index + found.length)),
    ),
  )
  return texts.filter((text) => text !== source).map((text) => ({ file, text }))
}

function describeVerdict({ code, record }: Awaited<ReturnType<ReturnType<typeof checkOut>['check']>>) {
  const findings = record.findings.map(({ id, severity, location }) => [id, severity, location?.line])
  return { code, findings, routes: record.routes!.map(({ name, status }) => [name, status]) }
}

describe.skipIf(POSTGRES_BINS.length === 0)('the cache changes no verdict', () => {
  const server = sharedServer(() => startPostgres(PASSWORD))

  test.each(CASES)('in $edits edits of $main', { timeout: 1_800_000 }, async ({ cases, main, files, edits }) => {
    const command = ['node', main]
    const first = checkOut(cases, server(), { command })
    expect((await first.check(['--cache'])).code).toBe(0)
    const random = seedrandom(main)
    const mutants = files.flatMap((file) => listMutants(file, first.read(file)))
    const counts = { edits: 0, withReuse: 0, failing: 0 }
    while (counts.edits < edits) {
      const { file, text } = mutants.splice(Math.floor(random() * mutants.length), 1)[0]!
      const edited = checkOut(cases, server(), { command, cache: first.read(CACHE_FILE) })
      edited.write(file, text)
      await edited.migrate()
      const plain = spawnSync(process.execPath, [main], { cwd: edited.folder, env: edited.variables, timeout: 20_000 })
      if (plain.status !== 0) continue

      const cached = await edited.check(['--cache'])
      expect.soft(describeVerdict(cached), `${file}:\n${text}`).toEqual(describeVerdict(await edited.check()))
      counts.edits++
      counts.withReuse += Number(cached.reused.length > 0)
      counts.failing += Number(cached.code === 1)
    }
    process.stdout.write(`${main}: ${JSON.stringify(counts)}\n`)
    expect(counts.withReuse).toBeGreaterThan(0)
  })
})
