import { join } from 'node:path'
import { expect, test } from 'vitest'
import { bringUp } from '../../commands/service/repair.ts'
import { placeTest } from '../../commands/service/test-runner.ts'
import { project, projectWithPackages } from '../nodejs/support/programs.ts'

const LISTEN = "(await import('node:http')).createServer((_, response) => response.end()).listen(3000)"

async function broughtUp(files: Readonly<Record<string, string>>) {
  const folder = project(files)
  const { detected, trial } = await bringUp(folder, true)
  expect(trial).toMatchObject({ obstacles: [], status: 200 })
  return { folder, ...detected, notes: [...trial.notes].join('\n') }
}

test('prefers "main" to a file that only exports a function that listens', async () => {
  const { api, folder } = await broughtUp({
    'package.json': '{ "type": "module", "main": "./dist/src/index.js" }',
    'src/index.ts': "import { start } from './server.ts'; await start()",
    'src/server.ts': `export const start = async () => ${LISTEN}`,
  })
  expect(api.run).toBe(join(folder, 'src/index.ts'))
})

test('tries the next entry file together with another NODE_ENV', async () => {
  const { api, env, folder, notes } = await broughtUp({
    '.env.test': 'NODE_ENV=test',
    'server.js': `export const start = async () => ${LISTEN}`,
    'index.js': "import { start } from './server.js'; if (process.env.NODE_ENV !== 'test') await start()",
  })
  expect([api.run, env['NODE_ENV']]).toEqual([join(folder, 'index.js'), 'development'])
  expect(notes).toMatch(/runs index\.js[^]*NODE_ENV to development/)
})

test('tries the next env file', async () => {
  const server = `if (process.env.MODE === 'serve') ${LISTEN}`
  const { api } = await broughtUp({ '.env.test': 'MODE=unit', 'env-example': 'MODE=serve', 'server.js': server })
  expect(api.envFile).toBe('env-example')
})

test('fills blank variables, and those that an error names', async () => {
  const { env, notes } = await broughtUp({
    '.env.example': 'PAYMENT_KEY=\nJWT_SECRET=short',
    'server.js': `const { PAYMENT_KEY, JWT_SECRET, CALLBACK_URL } = process.env
      if (!PAYMENT_KEY) throw new Error('No API key was provided')
      if (JWT_SECRET.length < 32) throw new Error('JWT_SECRET is too short')
      if (!URL.canParse(CALLBACK_URL)) throw new Error('CALLBACK_URL is not a URL');
      ${LISTEN}`,
  })
  expect(Object.keys(env)).toEqual(['PORT', 'PAYMENT_KEY', 'JWT_SECRET', 'CALLBACK_URL'])
  expect(notes).toContain('PAYMENT_KEY, JWT_SECRET, CALLBACK_URL')
})

test('declares the outside hosts that the service needs to start', async () => {
  const { fakes } = await broughtUp({
    'server.js': `import { get } from 'node:https'
      await (await fetch('https://keys.example.com/jwks')).json()
      await new Promise((resolve) => get('https://flags.example.com/', resolve));
      ${LISTEN}`,
  })
  expect(fakes).toEqual(['keys.example.com', 'flags.example.com'])
})

test('prints a repeated error once, and names the blank variables', async () => {
  const folder = project({
    '.env.example': 'PAYMENT_KEY=',
    'server.js': 'console.error(`[${process.pid}] ${Date.now()} The licence has expired`); process.exit(1)',
  })
  const { detected, trial } = await bringUp(folder, true)
  expect(trial.obstacles.join().match(/licence has expired/g)).toHaveLength(1)
  expect([...trial.notes].join()).toContain('blank in .env.example: PAYMENT_KEY')
  expect(detected.env).toEqual({ PORT: '3000' })
})

test.each([
  ["{ include: ['checks/**/*.spec.ts'] }", { runner: 'vitest', path: 'checks/simulation.spec.ts' }],
  ["{ setupFiles: ['connect.ts'] }", { runner: 'node', path: 'test/simulation.mjs' }],
])("places the test where vitest's configuration %s allows", (config, placement) => {
  const folder = projectWithPackages({ 'vitest.config.mjs': `console.log('{'); export default { test: ${config} }` })
  expect(placeTest(folder, { devDependencies: { vitest: '^4' } }, true)).toMatchObject(placement)
})

test.each([
  [{ testMatch: ['**/__tests__/**/*.test.js'] }, '', '__tests__/simulation.test.js'],
  [{ testRegex: ['.*\\.spec\\.js$'] }, 'src', 'src/simulation.spec.js'],
])("places the test where jest's configuration %j finds it", (settings, rootDir, path) => {
  // What `jest --showConfig` prints.
  const defaults = { testMatch: [], testRegex: [], testPathIgnorePatterns: ['/node_modules/'], setupFilesAfterEnv: [] }
  const folder = project({
    'node_modules/jest/bin/jest.js': `const roots = [require('path').resolve('${rootDir}')]
      console.log(JSON.stringify({ configs: [{ ...${JSON.stringify({ ...defaults, ...settings })}, roots }] }, null, 2))`,
  })
  expect(placeTest(folder, { devDependencies: { jest: '^29' } }, false)).toMatchObject({ runner: 'jest', path })
})

test('moves the service off a port that fetch refuses', async () => {
  const { env } = await broughtUp({
    '.env.example': 'PORT=6000',
    'server.js': LISTEN.replace('3000', 'process.env.PORT'),
  })
  expect(env).toEqual({ PORT: '3000' })
})

test('says which example file to copy', async () => {
  const folder = project({ 'server.js': "import './src/config.ts'", 'src/config.ts.example': '' })
  expect((await bringUp(folder, true)).trial.notes).toContain(
    'src/config.ts does not exist. Copy src/config.ts.example to it.',
  )
})
