import { describe, expect, test } from 'vitest'
import { sample } from '../support/extended.ts'
import { executeRun, planRun } from '../../index.ts'
import { notes, output, project, run, runIn } from './support/programs.ts'
import { tcpStore } from './support/tcp-store.ts'

const exits = (world: Awaited<ReturnType<typeof run>>): readonly (string | undefined)[] =>
  world.trace!.events.filter(({ kind }) => kind === 'exit' || kind === 'crash').map(({ reason }) => reason)

describe('program termination', () => {
  test('exits after beforeExit when the event loop is empty', async () => {
    const source = `
      let more = true
      process.on('beforeExit', () => { if (more) setTimeout(() => console.log('one more'), 10); more = false })
      process.on('exit', (code) => console.log('exit', code))
      setTimeout(() => {}, 60_000).unref()`
    const world = await run({ n1: source })
    expect(output(world)).toEqual(['one more', 'exit 0'])
    expect(exits(world)).toEqual(['exit code 0'])
    expect(world.findings).toEqual([])
  })

  test('process.exit stops the program immediately', async () => {
    const source = `
      setTimeout(() => console.log('never'), 10)
      try { process.exit(3) } catch { console.log('not caught') } finally { console.log('nor this') }`
    const world = await run({ n1: source })
    expect(output(world)).toEqual([])
    expect(exits(world)).toEqual(['exit code 3'])
    expect(world.findings).toEqual([])
  })

  test('a signal terminates the program unless it is handled', async () => {
    const source = `
      process.once('SIGTERM', (signal) => {
        console.log('heard', signal)
        process.kill(process.pid, 'SIGTERM')
      })
      process.kill(process.pid, 'SIGTERM')`
    const world = await run({ n1: source })
    expect(output(world)).toEqual(['heard SIGTERM'])
    expect(exits(world)).toEqual(['exit code 143'])
  })

  test.each([
    ['error', `setTimeout(() => { throw new RangeError('too far') }, 10)`, 'RangeError: too far'],
    ['rejection', `setTimeout(async () => { throw new Error('nobody caught this') }, 10)`, 'Error: nobody caught this'],
    [
      'ES5-style error',
      `function Old(message) { this.message = message; Error.captureStackTrace(this) }; Old.prototype = Object.create(Error.prototype); setTimeout(() => { throw new Old('too old') }, 10)`,
      'Error: too old',
    ],
    ['error at load time', `undefined.name`, "TypeError: Cannot read properties of undefined (reading 'name')"],
  ])('an uncaught %s is reported with its line', async (_what, source, summary) => {
    const { findings } = await run({ n1: `// a line before\n${source}` })
    expect(findings).toMatchObject([{ property: 'no machine throws', summary }])
    expect(findings[0]!.thrownAt).toMatch(/n1\.ts:2:\d+$/)
  })

  test('an ENOSPC error is not a finding, even if only its message remains', async () => {
    const world = await run({
      n1: `setTimeout(() => { throw new Error('ENOSPC: no space left on device, write') }, 10)`,
    })
    expect(world.findings).toEqual([])
    expect(exits(world)).toEqual(['exit code 1: ENOSPC: no space left on device, write'])
  })

  test('a disk error wrapped in a custom property is not a finding', async () => {
    const cause = `Object.assign(new Error('i/o error'), { code: 'EIO' })`
    const world = await run({ n1: `throw Object.assign(new Error('Failed to flush'), { errorOnFsync: ${cause} })` })
    expect(exits(world)).toEqual(['exit code 1: Failed to flush'])
    expect(world.findings).toEqual([])
  })

  test('uncaughtException and unhandledRejection handlers keep the program running', async () => {
    const source = `
      process.on('uncaughtException', (error, origin) => console.log(origin, error.message))
      process.on('unhandledRejection', (reason) => console.log('rejected', reason))
      setTimeout(() => { throw new Error('thrown') }, 10)
      Promise.reject('no')`
    const world = await run({ n1: source })
    expect(output(world)).toEqual(['rejected no', 'uncaughtException thrown'])
    expect(world.findings).toEqual([])
  })

  test.each(
    sample(
      [
        ['a loop', `for (;;) {}`],
        ['a loop that awaits resolved values', `(async () => { for (;;) await null })()`],
        ['a promise chain', `const again = () => Promise.resolve().then(again); again()`],
        ['a nextTick chain', `const again = () => process.nextTick(again); again()`],
        ['a microtask chain', `const again = () => queueMicrotask(again); again()`],
        ['an async recursion', `const again = async () => { await null; return again() }; again()`],
        ['a loop that catches everything', `for (;;) try { for (;;) {} } catch {}`],
        ['a busy wait for the clock', `const end = Date.now() + 10; while (Date.now() < end);`],
      ],
      4,
    ),
  )('%s is reported with its line if it never ends', async (_what, source) => {
    const { findings } = await run({ n1: `\n\n${source}` })
    expect(findings[0]!.summary).toContain('a loop goes on for ever')
    expect(findings[0]!.thrownAt).toMatch(/n1\.ts:3:\d+$/)
  })
})

test('writes to file descriptors 1 and 2 are captured as output', async () => {
  const source = `
    import { write, writeSync } from 'node:fs'
    writeSync(2, 'at once')
    write(1, 'later\\nin lines', () => console.log('written'))`
  expect(output(await run({ n1: source }))).toEqual(['at once', 'later', 'in lines', 'written'])
})

test("an endless loop in a package is reported at the program's call site", async () => {
  const folder = project({
    'n1.js': `import spin from 'spinning'\n\nspin()`,
    'node_modules/spinning/package.json': '{}',
    'node_modules/spinning/index.js': `module.exports = () => { while (true); }`,
  })
  const { findings } = await runIn(folder, ['n1'], { extension: 'js' })
  expect(findings[0]!.summary).toContain('a loop goes on for ever')
  expect(findings[0]!.thrownAt).toMatch(/n1\.js:3:\d+$/)
})

test.each([
  ['a literal', `void /^(a+)+$/.test(text)`],
  ['the RegExp constructor', `text.split(new RegExp('(a|a)*c'))`],
  ['a string pattern', `text.match('(a+)+$')`],
])('catastrophic regular expression backtracking is reported with its line: %s', async (_how, source) => {
  const { findings } = await run({ n1: `const text = 'a'.repeat(50) + 'b'\n\n${source}` })
  expect(findings[0]!.summary).toMatch(/the regular expression \/.+\/ goes back and forth for ever/)
  expect(findings[0]!.thrownAt).toMatch(/n1\.ts:3:\d+$/)
})

test('guarded regular expressions give the same results as in Node', async () => {
  const source = `
    const text = 'one, two  three,four; five'
    const words = /(?:\\w+,?)+/g
    const all = [...text.matchAll(words)].map(({ 0: word, index }) => word + index)
    console.log(all.join(), text.match(words).length, text.replace(words, '-'), text.split(/(?:[, ]+;?)+/).join('|'))
    console.log(words.exec(text)[0], words.lastIndex, words.test(text), Object.keys(words).length, words instanceof RegExp)
    const minified=()=>{return/(x+)+/.exec('a long text with xx in it')}
    console.log(minified().index, text.search('(e,?)+ '), text.match('(?:o+)+').index)`
  expect(output(await run({ n1: source }))).toEqual([
    'one,0,two5,three,four10,five22 4 - -  -; - one|two|three|four;|five',
    'one, 4 true 0 true',
    '9 2 0',
  ])
})

describe('a program that is killed', () => {
  test('stops immediately and restarts with fresh memory', async () => {
    const source = `
      let count = 0
      globalThis.starts = (globalThis.starts ?? 0) + 1
      setInterval(() => console.log(process.pid, globalThis.starts, ++count), 10)`
    const world = await run(
      { n1: source },
      { untilMs: 100, faults: [{ id: 1, kind: 'kill', node: 'n1', atMs: 35, restartAfterMs: 30 }] },
    )
    expect(notes(world).map(({ atMs, text }) => `${atMs} ${text.replace(/^\d+ /, '')}`)).toEqual([
      '10 1 1',
      '20 1 2',
      '30 1 3',
      '75 1 1',
      '85 1 2',
      '95 1 3',
    ])
    expect(new Set(output(world).map((line) => line.split(' ')[0])).size).toBe(2)
  })
})

describe('a run with programs', () => {
  test('throws when started inside a promise, where its microtasks could not run', async () => {
    const scenario = tcpStore('yes')
    await Promise.resolve()
    expect(() => executeRun(scenario, planRun(scenario, 1, scenario.defaults))).toThrow(
      'started inside an async function',
    )
  })

  test.each([
    ['a loader hook', `import { register } from 'node:module'; register('./hook.mjs')`, 'module.register'],
    [
      'a loader hook whose error is caught',
      `import Module from 'node:module'; try { Module.register('./hook.mjs') } catch {}`,
      'module.register',
    ],
    [
      'an unsupported key type',
      `import { generateKeyPairSync } from 'node:crypto'; generateKeyPairSync('ed448')`,
      'generation of ed448 keys',
    ],
  ])('reports that %s cannot be simulated', async (_what, source, name) => {
    const { findings } = await run({ n1: source })
    expect(findings[0]!.summary).toContain(`petrel: ${name} can't run in the simulated world. `)
  })
})
