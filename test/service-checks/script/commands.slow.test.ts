import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import * as testing from '../../../runner/testing/index.ts'
import { petrel, petrelJson } from '../../cli/support/petrel.ts'
import { spawnSync } from '../../support/child-process.ts'
import { paymentArguments, paymentProject } from './project.ts'
import { EXTENDED } from '../../support/extended.ts'

function shell(cwd: string, command: string): { readonly status: number | null; readonly output: string } {
  const { PATH, VITEST_MODULE_DIRECTORIES } = process.env
  const env = { PATH, VITEST_MODULE_DIRECTORIES, HOME: cwd, NO_COLOR: '1', npm_config_offline: 'true' }
  const { status, stdout, stderr } = spawnSync('sh', ['-c', command], { cwd, env, encoding: 'utf8' })
  return { status, output: stdout + stderr }
}

test.each([
  ['vitest', 'npx vitest run'],
  ['node:test', 'node --test test/*.test.js'],
])('%s prints a replay command that works as printed', (runner, command) => {
  const folder = paymentProject({
    'test/a payment.test.js': `import assert from 'node:assert'
      import { test } from '${runner}'
      import { simulation } from 'petrel/testing'
      test("it's charged $1 (once)", () => simulation(${paymentArguments('runs: 50')}))
      test('another test', () => assert.fail('not selected'))`,
  })
  mkdirSync(join(folder, 'node_modules/.bin'))
  symlinkSync('../vitest/vitest.mjs', join(folder, 'node_modules/.bin/vitest'))
  const [replay] = /PETREL_REPLAY=.*/.exec(shell(folder, command).output)!
  const again = shell(folder, replay)
  expect(again).toMatchObject({ status: 1, output: expect.stringMatching(/the response to POST \/charges .* is lost/) })
  expect(again.output).not.toContain('belongs to another test')
  expect(shell(folder, `FIX=1 ${replay}`).status).toBe(0)
})

test('petrel/testing has the same exports through import and require', () => {
  const script =
    'import("petrel/testing").then((esm) => console.log(Object.keys(esm).join(), Object.keys(require("petrel/testing")).join()))'
  const names = Object.keys(testing).sort().join()
  expect(shell(paymentProject(), `node -e '${script}'`).output).toContain(`${names} ${names}`)
})

test('a script test can be sharded, reported, replayed and kept in the corpus', () => {
  const folder = paymentProject()
  const run = (line: string) => petrel(folder, line.split(' '))
  expect(run('run --runs 24 --shard 1/2 --jobs 2 --html a.html --output-file a.txt').status).toBe(1)
  expect(readFileSync(join(folder, 'a.html'), 'utf8')).toContain('payment')
  expect(run('corpus add a.txt').status).toBe(0)
  const api = join(folder, 'src/api.ts')
  const code = readFileSync(api, 'utf8').replace("process.env['IDEMPOTENT']", 'true')
  writeFileSync(api, code)
  expect(run('replay a.txt').stdout).toContain('GONE')
  expect(run('corpus run')).toMatchObject({ status: 0, stdout: expect.stringContaining('FIXED') })
  writeFileSync(api, code.replace('/charges', '/v2/charges'))
  expect(run('replay a.txt').stdout).toContain('DIVERGED')
  expect(run('corpus run')).toMatchObject({ status: 2, stdout: expect.stringContaining('DIVERGED') })
  expect(run('run --nemesis kill')).toMatchObject({ status: 64, stderr: expect.stringContaining('does not apply') })
})

test('init finds the source of the service and writes a test that passes, despite an internal port and no home page', () => {
  const folder = paymentProject({
    'package.json': '{ "scripts": { "start": "node dist/web.js" } }',
    'src/web.ts':
      "import { createServer } from 'node:http'\ncreateServer().listen(0)\n" +
      'setTimeout(() => createServer((_, response) => response.writeHead(404).end()).listen(8123), 100)',
  })
  const { next } = petrelJson(folder, ['init', '--service'])
  expect(shell(folder, next.at(-1))).toMatchObject({ status: 0, output: expect.stringContaining('pass 1') })
  expect(petrel(folder, ['init', '--service', 'missing.ts']).status).toBe(64)
})

test('--watch steps through a run of programs', () => {
  const folder = paymentProject({
    'terminal.cjs': `const { stdin, stdout } = process
      stdin.isTTY = stdout.isTTY = true
      stdin.resume = () => stdin
      stdin.setRawMode = () => setImmediate(() => [...'gnennnnnnnnnq'].forEach((key) => stdin.emit('data', key)))`,
  })
  const { status, stdout } = petrel(folder, ['run', '--watch'], { NODE_OPTIONS: '-r ./terminal.cjs' })
  expect(status).toBe(0)
  expect(stdout).toMatch(/key step 2 of[^]*POST \/orders[^]*event 9 of[^]*api-1[^]*To see this run again/)
})

test.runIf(EXTENDED)('merged shards with several workers give the same result as a single process', () => {
  const folder = paymentProject()
  const run = (line: string) => JSON.parse(petrel(folder, `${line} --json --no-shrink`.split(' ')).stdout)
  const { traceHash, coverage, failures } = run('run --runs 26 --seed 5 --jobs 1')
  for (const shard of [1, 2]) run(`run --runs 26 --seed 5 --jobs 2 --shard ${shard}/2 --output-file ${shard}.json`)
  expect(run('merge 1.json 2.json')).toMatchObject({ traceHash, coverage, failures: [{ token: failures[0].token }] })
  expect(run(`run --seed ${failures[0].seed}`).failures[0].token).toBe(failures[0].token)
})

test('vitest fails a simulation that is not awaited, and keeps one snapshot for all runs', () => {
  const folder = paymentProject({
    'a.test.js': `import { expect, test } from 'vitest'
      import { simulation } from 'petrel/testing'
      test('snapshot', () => simulation({ runs: 3 }, () => expect(1).toMatchSnapshot()))
      test('forgotten', () => { simulation({ runs: 3 }, () => {}) })`,
  })
  const { output } = shell(folder, 'node node_modules/vitest/vitest.mjs run')
  expect(output).toMatch(/1 failed \| 1 passed/)
  expect(output).toContain('Return or await the promise')
  expect(readFileSync(join(folder, '__snapshots__/a.test.js.snap'), 'utf8').match(/exports/g)).toHaveLength(1)
})
