import { cpSync, existsSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ROOT } from '../../support/compiler.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { sql, startPetrel, summaryOf } from './support.ts'

export const API_KEY = 'venue-key-4-tests'
export const CACHE_FILE = 'petrel-reports/cache/petrel-test.json'

/** Copies a folder of cases to a new place. Its `schema.sql` runs outside the suite, so no code shows a change to it. */
export function checkOut(
  cases: string,
  serverUrl: string,
  { cache = '', command = ['node', 'api.spec.cjs'], packages = join(ROOT, 'node_modules') } = {},
) {
  const folder = temporaryFolder({
    'package.json': '{}',
    'package-lock.json': '{}',
    ...(cache && { [CACHE_FILE]: cache }),
  })
  cpSync(join(import.meta.dirname, cases), folder, { recursive: true })
  symlinkSync(packages, join(folder, 'node_modules'))
  const variables = { DATABASE_URL: `${serverUrl}/postgres`, VENUE_API_KEY: API_KEY }
  const read = (file: string) => (existsSync(join(folder, file)) ? readFileSync(join(folder, file), 'utf8') : '')
  const write = (file: string, text: string) => writeFileSync(join(folder, file), text)
  const migrate = () => sql(variables.DATABASE_URL, read('schema.sql'))
  const petrel = async (args: readonly string[], more = {}) => {
    await migrate()
    return await startPetrel(folder, args, { ...variables, ...more }).ended
  }
  return {
    folder,
    variables,
    read,
    write,
    migrate,
    petrel,
    edit: (file: string, from: string, to: string) => write(file, read(file).replace(from, to)),
    check: async (options: readonly string[] = [], more = {}) => {
      const summary = summaryOf(await petrel(['test', '--json', ...options, '--', ...command], more))
      const reused = summary.record.routes!.filter(({ isReused }) => isReused).map(({ name }) => name)
      return { ...summary, reused }
    },
  }
}
