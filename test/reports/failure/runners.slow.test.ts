import { once } from 'node:events'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { petrel } from '../../cli/support/petrel.ts'
import { paymentArguments, paymentProject } from '../../service-checks/script/project.ts'
import { spawn, spawnSync } from '../../support/child-process.ts'

const ENV = { PATH: process.env['PATH'], NO_COLOR: '1' }

const node = (cwd: string, env = {}) =>
  spawnSync(process.execPath, ['test.js'], { cwd, env: { ...ENV, ...env }, encoding: 'utf8' })

test('a failed simulation() says what the fault changed, and opens in the viewer without a config', () => {
  const folder = paymentProject({
    'test.js': `import assert from 'node:assert'
      import { simulation } from 'petrel/testing'
      await simulation(${paymentArguments("name: 'unlisted'").replace('await sim.settle()', "$&; console.log('settled')")})`,
    'terminal.cjs': `const { stdin, stdout } = process
      stdin.isTTY = stdout.isTTY = true
      stdin.resume = () => stdin
      stdin.setRawMode = () => setImmediate(() => [...'wq'].forEach((key) => stdin.emit('data', key)))`,
  })
  const { stderr } = node(folder)
  expect(stderr).toMatch(/extra +api-\d -> bank POST \/charges .*2 such steps instead of 1/)
  const [, token = '', page = ''] = /PETREL_REPLAY=(\S+)[^]*petrel replay (\S+) --watch/.exec(stderr)!
  const viewer = petrel(folder, ['replay', token, '--watch'], { NODE_OPTIONS: '-r ./terminal.cjs' })
  expect(viewer.stdout).toMatch(/key step[^]*POST \/charges[^]*CHANGED/)
  expect(petrel(folder, ['report', page, '--format', 'otlp']).stdout).toContain('"name":"POST /charges"')
  expect(petrel(folder, ['replay', token])).toMatchObject({
    status: 64,
    stderr: expect.stringContaining('PETREL_REPLAY'),
  })
  expect(node(folder, { PETREL_REPLAY: token, FIX: '1' })).toMatchObject({
    status: 0,
    stdout: expect.stringMatching(/[\d.]+ +test +settled/),
  })
})

test('services are left out of V8 coverage, and warn of a deprecation once for all runs', () => {
  const folder = paymentProject({
    'job.js': `import { deprecate } from 'node:util'
      deprecate(function old() { console.log(new Error().stack) }, 'old is old')()`,
    'test.js': `import assert from 'node:assert'
      import { simulation } from 'petrel/testing'
      await simulation({ services: { job: { run: './job.js', ready: 'exit' } }, runs: 3 }, (sim) =>
        assert.match(sim.service('job').output()[1], /\\(.app.job.js:2:/))`,
  })
  const { status, stderr } = node(folder, { NODE_V8_COVERAGE: 'coverage' })
  expect(status).toBe(0)
  expect(stderr.split('old is old').length).toBe(2)
  const coverage = readdirSync(join(folder, 'coverage')).map((name) =>
    readFileSync(join(folder, 'coverage', name), 'utf8'),
  )
  expect(coverage.join().match(new RegExp(`(?<="url":"(?:file://)?${folder}/)\\w+\\.js`, 'g'))).toEqual(['test.js'])
})

test('watch mode reruns a test when a file that its service imports changes', async () => {
  const folder = paymentProject({
    'value.js': `export default 'before'`,
    'job.js': `import value from './value.js'; console.log(value)`,
    'job.test.js': `import { expect, test } from 'vitest'
      import { simulation } from 'petrel/testing'
      test('job', () => simulation({ services: { job: { run: './job.js', ready: 'exit' } }, runs: 1 }, (sim) =>
        expect(sim.service('job').output()).toEqual(['before'])))`,
    // As for an installed package; a linked one would be compiled by Vite.
    'vitest.config.js': 'export default { test: { server: { deps: { external: [/bin.entries.testing.js$/] } } } }',
  })
  const vitest = spawn(process.execPath, ['node_modules/vitest/vitest.mjs', '--watch'], { cwd: folder, env: ENV })
  onTestFinished(() => void vitest.kill())
  let output = ''
  for (const stream of [vitest.stdout, vitest.stderr]) stream.on('data', (data) => (output += String(data)))
  const nextRun = async (): Promise<string> => {
    output = ''
    while (!output.includes('for file changes')) await once(vitest.stdout, 'data')
    return output
  }
  expect(await nextRun()).toContain('1 passed')
  writeFileSync(join(folder, 'value.js'), `export default 'after'`)
  expect(await nextRun()).toContain('1 failed')
})
