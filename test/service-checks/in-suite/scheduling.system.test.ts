import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { POSTGRES_BINS } from '../../support/databases.ts'
import { EXTENDED } from '../../support/extended.ts'
import { sharedServer, startPostgres } from '../../support/real-databases.ts'
import { PASSWORD, project, RACE, VITEST } from './support.ts'

const PACKAGES = process.env['PETREL_TEST_SUITE_PACKAGES']
const FILES = ['set-ups/flow.spec.cjs', 'set-ups/other.spec.cjs']
const RUNNERS = {
  node: ['node', '--test'],
  vitest: VITEST,
  ...(PACKAGES !== undefined && {
    jest: ['node', 'node_modules/jest/bin/jest.js', '-i', '--config={"testRegex":"spec","transform":{}}'],
    mocha: ['node', 'node_modules/mocha/bin/mocha.js', '--timeout=60000'],
  }),
}

describe.skipIf(POSTGRES_BINS.length === 0)('petrel test', () => {
  const server = sharedServer(() => startPostgres(PASSWORD))
  const check = async (FLOW: string, options: string[] = [], command = ['node', FILES[0]!]) =>
    await (await project(server(), PACKAGES)).check('', command, options, { FLOW })

  test.runIf(EXTENDED).each(Object.entries(RUNNERS))(
    'keeps the last mail of a test, and checks its last request first, under %s',
    async (_name, runner) => {
      const result = await check('last-mail', [], [...runner, FILES[0]!])
      expect(result, `${result.stderr}`).toMatchObject({ code: 0, outcome: { runs: 1 } })
      expect(result.stderr).toMatch(/checked POST \/confirm in[^]*checked POST \/codes in/)
    },
  )

  test.each(Object.entries(RUNNERS))(
    'checks after the body, and repeats only a disturbed file, under %s',
    async (_name, runner) => {
      const shop = await project(server(), PACKAGES)
      const result = await shop.check('', [...runner, ...FILES], [], { FLOW: 'disturbed' })
      expect(result, `${result.stderr}`).toMatchObject({ code: 0, suite: 'disturbed', outcome: { runs: 2 } })
      expect(readFileSync(shop.variables.LOG_FILE, 'utf8').trim().split('\n').sort()).toEqual([
        'mails 1',
        'mails 1',
        'other',
      ])
      expect(result.stderr).toContain('this repeats the whole command')
    },
  )

  test('checks before the teardown removes a stub, at the time of the request', async () => {
    expect(await check('stub-and-short-code')).toMatchObject({ findings: [RACE], outcome: { runs: 1 } })
  })

  test.runIf(EXTENDED)('waits for the body of a test in another process than the server', async () => {
    expect(await check('', [], ['node', 'set-ups/server-process.cjs'])).toMatchObject({
      findings: [RACE],
      outcome: { runs: 1 },
    })
  })

  test('checks at the request in a second run if the body has removed a stub', async () => {
    expect(await check('stub-in-body')).toMatchObject({ findings: [RACE], obstacles: [], outcome: { runs: 2 } })
  })

  test('does not repeat a package script that has another program, unless that is allowed', async () => {
    const shop = await project(server())
    const scripts = { pretest: 'cat package.json >> runs.log', test: `FLOW=stub-in-body node ${FILES[0]}` }
    writeFileSync(join(shop.folder, 'package.json'), JSON.stringify({ scripts }))
    const countRuns = () => readFileSync(join(shop.folder, 'runs.log'), 'utf8').match(/pretest/g)!.length
    const outcome = { runs: 1, rerunPreventedBy: 'other programs', unwatchedPrograms: ['cat'] }
    expect(await shop.check('', ['npm', 'test'])).toMatchObject({ code: 2, outcome })
    expect(countRuns()).toBe(1)
    expect(await shop.check('', ['npm', 'test'], ['--rerun'])).toMatchObject({ findings: [RACE], outcome: { runs: 2 } })
  })

  test('does not repeat a script that runs another program before the tests', async () => {
    const shop = await project(server())
    const script = `const { execSync, spawnSync } = require('node:child_process')
      execSync('echo migrated >> runs.log')
      process.exit(spawnSync('node', ['--test', '${FILES[0]}']).status)`
    writeFileSync(join(shop.folder, 'run-tests.cjs'), script)
    const result = await shop.check('', ['node', 'run-tests.cjs'], [], { FLOW: 'stub-in-body' })
    const outcome = { runs: 1, rerunPreventedBy: 'other programs', unwatchedPrograms: ['run-tests.cjs'] }
    expect(result).toMatchObject({ code: 2, outcome })
    expect(readFileSync(join(shop.folder, 'runs.log'), 'utf8')).toBe('migrated\n')
  })

  test.each([
    ['node -e "" && node --test', 1, ['node']],
    ['node --test', 2, []],
    ['node', 2, []],
  ])('runs the package script `%s` on a failing file %i times', async (runner, runs, unwatchedPrograms) => {
    const shop = await project(server())
    const source = `require('node:test').test('starts a process, and fails', async () => {
      await require('node:events').once(require('node:child_process').spawn(process.execPath, ['-e', ''], { env: {} }), 'exit')
      throw new Error('wrong')
    })`
    writeFileSync(join(shop.folder, 'fails.cjs'), source)
    writeFileSync(join(shop.folder, 'package.json'), JSON.stringify({ scripts: { test: `${runner} fails.cjs` } }))
    expect((await shop.check('', ['npm', 'test'])).outcome).toMatchObject({ runs, unwatchedPrograms })
  })

  test.runIf(EXTENDED)('does not pass a route if its second run is forbidden', async () => {
    const outcome = { runs: 1, rerunPreventedBy: 'option' }
    expect(await check('stub-in-body', ['--no-rerun'])).toMatchObject({ code: 2, obstacles: ['other steps'], outcome })
  })

  test.runIf(EXTENDED)("names the database's clock if a code has expired on it", async () => {
    expect(await check('server-clock', ['--no-rerun'])).toMatchObject({ code: 2, obstacles: ['server clock'] })
  })

  test.runIf(EXTENDED)('passes a route that stores the times of both clocks', async () => {
    expect(await check('two-clocks')).toMatchObject({ code: 0 })
  })

  test.runIf(EXTENDED)(
    'does not take a read for an unchecked write after the budget, if other routes write the same',
    async () => {
      const { record } = await check('counted-read', ['--time-budget', '1ms'])
      expect(record.routes).toMatchObject([
        { gaps: [{ reason: 'bookkeeping' }] },
        { gaps: [{ reason: 'not finished' }] },
      ])
    },
  )

  test.each([...(EXTENDED ? ['lazy-import', 'slow-start'] : []), ...(PACKAGES === undefined ? [] : ['ssl-prefer'])])(
    'finds a race in spite of %s',
    async (setUp) => {
      const result = await check('', [], ['node', 'set-ups/main.cjs', 'effects', setUp])
      expect(result, `${result.stderr}`).toMatchObject({ suite: 'passed', findings: [RACE], obstacles: [] })
      expect(result.stderr).not.toContain('skipped POST')
    },
  )

  test.runIf(EXTENDED)('leaves a quiet step of the command alone', { timeout: 400_000 }, async () => {
    const result = await check('last-mail', [], ['sh', '-c', `node ${FILES[0]} && sleep 185`])
    expect(result).toMatchObject({ code: 0, outcome: { runs: 1, wasStuck: false } })
  })
})
