import { expect, test } from 'vitest'
import { output, project, run, runIn } from './support/programs.ts'

test.each([
  ['broken.ts', 'const a: number = = 1'],
  ['broken.mjs', 'export const = 1'],
  ['broken.cjs', 'exports.a = = 1'],
  ['broken.tsx', 'export const page = <p id=a />'],
  ['twice.ts', 'let a: number; let a'],
  ['parameter.ts', 'class A { constructor(@Object() name: string) {} }'],
  ['node_modules/broken/index.js', 'exports.a = = 1'],
])('%s does not compile: a finding with file and line, even if the error is caught', async (name, source) => {
  const folder = project({ 'n1.ts': `await import('./${name}').catch(() => {})`, [name]: `\n\n${source}` })
  const { findings } = await runIn(folder, ['n1'])
  expect(findings[0]!.summary).toContain(`SyntaxError: Cannot compile /app/${name}:3:`)
  expect(findings[0]!.thrownAt).toContain(`${folder}/${name}:3:`)
})

test('CommonJS need not be strict, and may return at the top level', async () => {
  const folder = project({ 'n1.cjs': `// nothing to import\nconsole.log(010)\nreturn\nconsole.log('never')` })
  expect(output(await runIn(folder, ['n1'], { extension: 'cjs' }))).toEqual(['8'])
})

test.each([
  ['Atomics.wait for another thread', `Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)`],
  ['a Unix socket (server)', `require('net').createServer().listen('server')`],
  ['Atomics.waitAsync', `Atomics.waitAsync(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1)`],
])('%s is a finding with file and line, even if the error is caught', async (name, call) => {
  const folder = project({ 'n1.cjs': `\ntry { ${call} } catch {}` })
  const { findings } = await runIn(folder, ['n1'], { extension: 'cjs' })
  expect(findings[0]!.summary).toContain(`${name} can't run in the simulated world`)
  expect(findings[0]!.summary).toContain('modules: {')
  expect(findings[0]!.thrownAt).toContain(`${folder}/n1.cjs:2:`)
})

test('a package may probe for an optional feature while it loads', async () => {
  const folder = project({
    'n1.cjs': `console.log(require('probing'))`,
    'node_modules/probing/package.json': '{}',
    'node_modules/probing/fast.node': '',
    'node_modules/probing/index.js': `try { require('./fast.node') } catch { module.exports = 'fallback' }`,
  })
  const world = await runIn(folder, ['n1'], { extension: 'cjs' })
  expect(world.findings).toEqual([])
  expect(output(world)).toEqual(['fallback'])
})

test.each(['process.exit(0)', `throw new Error('second')`])(
  'an exit listener cannot hide an uncaught error by %s',
  async (action) => {
    const { findings } = await run({ n1: `process.on('exit', () => { ${action} }); throw new Error('first')` })
    expect(findings).toMatchObject([{ summary: 'Error: first' }])
  },
)
