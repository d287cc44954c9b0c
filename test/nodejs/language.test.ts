import { describe, expect, test } from 'vitest'
import { output, project, run, runIn } from './support/programs.ts'

describe('the modules of a program', () => {
  test('are TypeScript, ES modules, CommonJS, JSON and packages, and each is loaded once', async () => {
    const folder = project({
      'n1.ts': `
        import assert from 'node:assert'
        import { add } from './add.js'
        import { add as again } from './add.ts'
        import legacy, { twice } from './legacy.cjs'
        import settings from './settings.json'
        import whole, { named } from 'some-package'
        assert(add === again)
        console.log(add(1, 2), twice(4), legacy.twice(5), settings.name, named, whole.named)
        console.log(import.meta.url, process.argv[1])`,
      'add.ts': `export const add = (a: number, b: number): number => a + b`,
      'legacy.cjs': `undeclared = 2; exports.twice = (n) => n * undeclared`,
      'settings.json': `{ "name": "settings" }`,
      'node_modules/some-package/package.json': `{ "main": "main.js" }`,
      'node_modules/some-package/main.js': `module.exports = { named: 'a package' }`,
    })
    expect(output(await runIn(folder, ['n1']))).toEqual([
      '3 8 10 settings a package a package',
      'file:///app/n1.ts /app/n1.ts',
    ])
  })

  test('support top-level await, which delays their importers', async () => {
    const folder = project({
      'n1.ts': `import { value } from './slow.ts'; console.log(value, performance.now())`,
      'slow.ts': `
        import { setTimeout } from 'node:timers/promises'
        export const value = await setTimeout(100, 'slow')`,
    })
    expect(output(await runIn(folder, ['n1']))).toEqual(['slow 100'])
  })

  test('can all be CommonJS', async () => {
    const folder = project({
      'package.json': '{}',
      'n1.js': `
        const { join } = require('path')
        const other = require('./other')
        console.log(join('a', 'b'), other, require.main === module, __filename)
        import('./other.js').then((loaded) => console.log(loaded.default))`,
      'other.js': `module.exports = 'other'`,
    })
    expect(output(await runIn(folder, ['n1'], { extension: 'js' }))).toEqual(['a/b other true /app/n1.js', 'other'])
  })

  test('do not leak globals to other programs or the host', async () => {
    const world = await run({ n1: `globalThis.left = 1`, n2: `setTimeout(() => console.log(typeof left), 10)` })
    expect(output(world, 'n2')).toEqual(['undefined'])
    expect('left' in globalThis).toBe(false)
  })
})

describe('time and randomness in a program', () => {
  test('clocks show virtual time', async () => {
    const source = `
      console.log(new Date().toISOString(), Date.now(), new Date() instanceof Date, new Intl.DateTimeFormat('en', { timeZone: 'UTC' }).format())
      setTimeout(() => console.log(Date.now(), performance.now(), process.uptime()), 1500)`
    expect(output(await run({ n1: source }))).toEqual([
      '2023-11-14T22:13:20.000Z 1700000000000 true 11/14/2023',
      '1700000001500 1500 1.5',
    ])
  })

  test('random values depend only on the seed and the node', async () => {
    const source = `
      import { randomBytes, randomInt, randomUUID } from 'node:crypto'
      console.log(Math.random(), randomUUID(), randomInt(1000), randomBytes(4).toString('hex'), crypto.randomUUID(), process.pid)`
    const [one, again, other] = await Promise.all([1, 1, 2].map((seed) => run({ n1: source, n2: source }, { seed })))
    expect(output(again!)).toEqual(output(one!))
    expect(output(other!)).not.toEqual(output(one!))
    expect(output(one!, 'n2')).not.toEqual(output(one!, 'n1'))
  })

  test('Date.now follows a clock jump on the node', async () => {
    const source = `setInterval(() => console.log(Date.now() - 1_700_000_000_000), 1000)`
    const world = await run(
      { n1: source },
      { untilMs: 2500, faults: [{ id: 1, kind: 'clock-jump', node: 'n1', byMs: 60_000, atMs: 1500 }] },
    )
    expect(output(world)).toEqual(['1000', '62000'])
  })
})

test("stack traces contain only the program's files, with their simulated paths", async () => {
  const source = `
    import { readFileSync } from 'node:fs'
    function fail() { throw new Error('mine') }
    for (const action of [fail, () => readFileSync('missing')]) try { action() } catch ({ stack }) { console.log(stack) }`
  expect(output(await run({ n1: source }))).toEqual([
    'Error: mine',
    expect.stringMatching(/^ {4}at fail \(\/app\/n1\.ts:3:\d+\)$/),
    expect.stringMatching(/^ {4}at \/app\/n1\.ts:4:\d+$/),
    "Error: ENOENT: no such file or directory, open 'missing'",
    expect.stringMatching(/^ {4}at .*\/app\/n1\.ts:4:\d+\)?$/),
    expect.stringMatching(/^ {4}at \/app\/n1\.ts:4:\d+$/),
  ])
})

describe('the event loop', () => {
  test('runs callbacks in the same order as Node', async () => {
    const source = `
      setTimeout(() => console.log('timeout'), 0)
      setImmediate(() => console.log('immediate'))
      queueMicrotask(() => console.log('microtask'))
      Promise.resolve().then(() => console.log('promise'))
      process.nextTick(() => console.log('tick'))
      console.log('at once')`
    expect(output(await run({ n1: source }))).toEqual([
      'at once',
      'microtask',
      'promise',
      'tick',
      'immediate',
      'timeout',
    ])
  })

  test('supports clearing, repeating, refreshing and aborting timers', async () => {
    const source = `
      import { setInterval as each, setTimeout as sleep } from 'node:timers/promises'
      clearTimeout(setTimeout(() => console.log('never'), 10))
      const late = setTimeout(() => console.log('put off to', performance.now()), 50)
      setTimeout(() => late.refresh(), 30)
      const controller = new AbortController()
      setTimeout(() => controller.abort(), 90)
      let rounds = 0
      for await (const round of each(10, 'round')) if (++rounds === 3) break
      console.log(rounds, 'rounds by', performance.now())
      await sleep(1000, null, { signal: controller.signal }).catch((error) => console.log(error.name, error.code))`
    expect(output(await run({ n1: source }))).toEqual(['3 rounds by 30', 'put off to 80', 'AbortError ABORT_ERR'])
  })

  test("drives Node's streams and events", async () => {
    const source = `
      import { once, EventEmitter } from 'node:events'
      import { Readable } from 'node:stream'
      import { pipeline } from 'node:stream/promises'
      const emitter = new EventEmitter()
      setTimeout(() => emitter.emit('ready', 'now'), 5)
      console.log(await once(emitter, 'ready'))
      for await (const part of Readable.from(['a', 'b'])) console.log(part)
      await pipeline(Readable.from(['c']), async function* (all) { for await (const one of all) yield one + one }, async (all) => { for await (const one of all) console.log(one) })
      console.log(await new Blob(['text']).text())`
    expect(output(await run({ n1: source }))).toEqual(["[ 'now' ]", 'a', 'b', 'cc', 'text'])
  })
})
