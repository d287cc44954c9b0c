/** Follows the service tutorial and its sequel in a copy of their project, with a real server for the ordinary tests. */
import { cpSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { blocksOf, patched } from '../docs/blocks.ts'
import { notPrinted } from '../docs/prints.ts'
import { spawnSync } from '../support/child-process.ts'
import { ROOT } from '../support/compiler.ts'
import { POSTGRES_BINS } from '../support/databases.ts'
import { EXTENDED } from '../support/extended.ts'
import { startPostgres } from '../support/real-databases.ts'
import { temporaryFolder } from '../support/temp-folder.ts'

const EXAMPLE = join(ROOT, 'examples/tutorial')
const TUTORIAL = readFileSync(join(ROOT, 'docs/getting-started.md'), 'utf8')
const SEQUEL = readFileSync(join(ROOT, 'docs/guides/journeys.md'), 'utf8')
  .split(/^## /m)
  .find((section) => section.startsWith('An example'))!
const blocksIn = (language: string): readonly string[] =>
  blocksOf(TUTORIAL + SEQUEL)
    .filter((block) => block.language === language)
    .map(({ code }) => code)

function copyOfExample(): string {
  const folder = temporaryFolder()
  cpSync(EXAMPLE, folder, { recursive: true })
  mkdirSync(join(folder, 'node_modules'))
  symlinkSync(ROOT, join(folder, 'node_modules/petrel'))
  for (const name of readdirSync(join(ROOT, 'node_modules')).filter((one) => !one.startsWith('.') && one !== 'petrel'))
    symlinkSync(join(ROOT, 'node_modules', name), join(folder, 'node_modules', name))
  return folder
}

test("the tutorial's code is that of its project", () => {
  const sources = readdirSync(EXAMPLE)
    .filter((name) => name.endsWith('.mjs'))
    .map((name) => readFileSync(join(EXAMPLE, name), 'utf8'))
  expect(blocksIn('js')).toHaveLength(2)
  expect(blocksIn('js').filter((code) => !sources.some((source) => source.includes(code)))).toEqual([])
})

test.runIf(POSTGRES_BINS.length > 0)(
  'the tutorial leads to two findings, and their fixes to a pass',
  async () => {
    const cwd = copyOfExample()
    const { VITEST: _inside, ...inherited } = process.env
    const DATABASE_URL = `${await startPostgres('tutorial-password')}/postgres`
    const env = { ...inherited, NO_COLOR: '1', LC_ALL: 'C.UTF-8', DATABASE_URL, PETREL_POSTGRES_BIN: POSTGRES_BINS[0] }
    /** Runs a command, and returns its output if it has the exit code and prints the lines of `shown`. */
    const expectRun = (command: string, status: number, shown = ''): string => {
      const result = spawnSync('sh', ['-c', command], { cwd, env, encoding: 'utf8' })
      const output = result.stdout + result.stderr
      // The test runner indents a failure's message.
      const unindented = (text: string): string => text.replaceAll(/^ +/gm, '')
      const missing = notPrinted(unindented(shown), unindented(output))
      expect({ status: result.status, missing, output }).toEqual({ status, output })
      return output
    }
    const patch = (name: string, diff: string): void =>
      writeFileSync(join(cwd, name), patched(readFileSync(join(cwd, name), 'utf8'), diff)!)
    const petrel = 'node node_modules/petrel/bin/petrel.js'
    const [race, testPass, recorded, check, crash, simulatedPass] = blocksIn('text')
    const [raceFix, crashFix] = blocksIn('diff')

    expectRun(`${petrel} test -- npm test`, 1, race)
    patch('app.mjs', raceFix!)
    if (EXTENDED) expectRun(`${petrel} test -- npm test`, 0, testPass)

    expectRun(`${petrel} record -- npm test`, 0, recorded)
    expect(notPrinted(check!, readFileSync(join(cwd, 'journeys/check.mjs'), 'utf8'))).toBeUndefined()
    const replay = /Replay: (.*)/.exec(expectRun('node journeys/check.mjs', 1, crash))![1]!
    if (EXTENDED) expectRun(replay, 1)

    patch('db.mjs', crashFix!)
    expectRun(replay, 0)
    if (EXTENDED) expectRun('node journeys/check.mjs', 0, simulatedPass)
  },
  600_000,
)
