import { expect, test } from 'vitest'
import { temporaryFolder } from '../support/temp-folder.ts'
import { petrelJson } from './support/petrel.ts'
import { installInto, runPrinted } from './support/projects.ts'

const manifest = (vitest: string) => JSON.stringify({ type: 'module', devDependencies: { petrel: '*', vitest } })
const configured = (options: string) => `export default { test: ${options} }`

test.each([
  ['an include of its own', { 'vite.config.js': configured("{ include: ['src/**/*.spec.ts'] }") }],
  ['browser mode', { 'vitest.config.ts': configured("{ browser: { enabled: true, instances: [{ browser: 'a' }] } }") }],
  ['projects', { 'vitest.config.mjs': configured("{ projects: [{ test: { include: ['a/*.ts'] } }] }") }],
  ['a PostCSS plugin of Next.js', { 'postcss.config.mjs': "export default { plugins: ['@tailwindcss/postcss'] }" }],
])('the printed command runs the test in a project with %s', (_what, files) => {
  const folder = temporaryFolder({ 'package.json': manifest('4'), ...files })
  const { next } = petrelJson(folder, ['init'])
  installInto(folder)
  expect(runPrinted(folder, next[0])).toMatchObject({ status: 0, output: expect.stringContaining('2 passed') })
})

test.each(['--machine', '--async'])('with vitest 2, init %s prints a command that needs no vitest', (way) => {
  const folder = temporaryFolder({ 'package.json': manifest('^2.1.0') })
  const { next, written } = petrelJson(folder, ['init', way])
  expect(written.join()).not.toContain('.test.')
  expect(next[0]).toMatch(/^npx petrel run/)
  installInto(folder)
  expect(runPrinted(folder, `${next[0]} --runs 100`)).toMatchObject({
    status: 0,
    output: expect.stringContaining('PASS'),
  })
})

test('without vitest, the first command installs it', () => {
  const folder = temporaryFolder({ 'package.json': '{ "devDependencies": { "petrel": "*" } }' })
  expect(petrelJson(folder, ['init']).next[0]).toBe('npm install --save-dev vitest@5')
})

test.each([
  ['^3.1.1', 'vitest@3'],
  ['^3.1.1 || ^4.0.0', 'vitest@4'],
  ['>=3', 'vitest@5'],
])('beside a package with the peer range %s, it installs %s', (range, expected) => {
  const folder = temporaryFolder({
    'package.json': '{ "devDependencies": { "petrel": "*", "builder": "1" } }',
    'node_modules/builder/package.json': JSON.stringify({ peerDependencies: { vitest: range } }),
  })
  expect(petrelJson(folder, ['init']).next[0]).toBe(`npm install --save-dev ${expected}`)
})
