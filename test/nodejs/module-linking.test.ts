import { expect, test } from 'vitest'
import { spawnSync } from '../support/child-process.ts'
import { output, project, runIn } from './support/programs.ts'

const CASES: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'live bindings': {
    'a.js': `
      export let n = 0, { x, y: [z] } = { x: 1, y: [2] }
      if (n === 0) { var nested = 'nested' }
      export { nested, n as 'other name' }
      export function change(x) { x = 9; n++
        ;[z] = [5]; return++n }
      export const loop = (see) => { for (n of [7, 8]) see() }
      export const last = () => n = 3`,
    'b.js': `export * from './a.js'; export * as all from './a.js'; import { n } from './a.js'; export { n as m }; export const x = 'own'`,
    'n1.js': `
      import { n, m, x, z, all, nested, change, loop, last, 'other name' as o } from './b.js'
      console.log(change(), n, m, o, x, z, all.x, nested, Object.keys(all).join())
      loop(() => console.log(n)); last(); console.log(m)`,
  },
  'default exports': {
    'a.js': 'export /* default */ default async function /* ( */ * () {}\n[1].map(String)',
    'b.js': 'export default class {}\n(console.log)(1)',
    'c.js': 'export default (1, function named() {})',
    'n1.js': `console.log(a.name, b.name, c.name, this); import a from './a.js'; import b from './b.js'; import c from './c.js'`,
  },
  cycles: {
    'a.js': `import './b.js'; import { sep } from 'node:path'; export * from './b.js'; export function early() { return sep }`,
    'b.js': `import { early, late as again } from './a.js'; export * from './a.js'; export const late = 1; console.log(early(), again)`,
    'n1.js': `import { late } from './a.js'; console.log(late)`,
  },
  'a cycle with top-level await': {
    'db.js': 'export const db = await new Promise((done) => setTimeout(done, 1, 5))',
    'a.js': `import { db } from './db.js'; import { b } from './b.js'; export const a = db; console.log(b())`,
    'b.js': `import { a } from './a.js'; export const b = () => a`,
    'n1.js': `import './a.js'; console.log('done')`,
  },
  'CommonJS interop': {
    'a.cjs': `exports.__esModule = true; exports.default = 1; exports.named = 2; exports.load = new Function('name', 'return import(name)')`,
    'n1.js': `
      import a, { named } from './a.cjs'
      import Module, { createRequire } from 'node:module'
      const require = createRequire(import.meta.url)
      console.log(a.default, named, (await a.load('./a.cjs')).default === a, (await import('node:os')).default.EOL.length)
      await import('not-installed').catch(({ code }) => console.log(code))
      const resolve = Module._resolveFilename
      Module._resolveFilename = (name, ...rest) => resolve(name === '@a' ? './a.cjs' : name, ...rest)
      console.log(require('@a') === a, delete require.cache[require.resolve('@a')], require('@a') === a)`,
  },
}

test.each(Object.entries(CASES))('modules behave as in Node: %s', async (_name, files) => {
  const folder = project(files)
  const real = spawnSync(process.execPath, ['n1.js'], { cwd: folder, encoding: 'utf8', env: {} })
  expect(real.stderr).toBe('')
  const world = await runIn(folder, ['n1'], { extension: 'js' })
  expect(world.findings).toEqual([])
  expect(output(world)).toEqual(real.stdout.trimEnd().split('\n'))
})
