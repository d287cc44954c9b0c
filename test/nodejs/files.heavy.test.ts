import { describe, expect, test } from 'vitest'
import type { Fault } from '../../sim/faults/faults.ts'
import { output, run } from './support/programs.ts'

const POWER: Fault = { id: 1, kind: 'power-loss', node: 'n1', atMs: 1000, restartAfterMs: 10 }

describe('the files of a program', () => {
  test('can be written, read, listed, renamed and removed with the sync, callback and promise APIs', async () => {
    const source = `
      import fs, { promises } from 'node:fs'
      import { promisify } from 'node:util'
      fs.mkdirSync('data/logs', { recursive: true })
      fs.writeFileSync('data/logs/a', 'one')
      await promises.appendFile('data/logs/a', ' two')
      await promisify(fs.rename)('data/logs/a', 'data/logs/b')
      console.log(fs.readdirSync('data/logs'), await promises.readFile('data/logs/b', 'utf8'), fs.existsSync('data/logs/a'))
      console.log(fs.statSync('data').isDirectory(), (await promises.stat('data/logs/b')).size)
      const file = await promises.open('data/logs/b', 'r+')
      await file.write('ONE', 0)
      console.log((await file.read(Buffer.alloc(3), 0, 3, 4)).buffer.toString(), (await file.readFile('utf8')))
      await file.close()
      await promises.rm('data', { recursive: true })
      console.log(fs.readdirSync('.'))`
    expect(output(await run({ n1: source }))).toEqual(["[ 'b' ] one two false", 'true 7', 'two ONE two', '[]'])
  })

  test('can be streamed', async () => {
    const source = `
      import { createReadStream, createWriteStream } from 'node:fs'
      import { pipeline } from 'node:stream/promises'
      import { text } from 'node:stream/consumers'
      await pipeline(['a', 'b', 'c'], createWriteStream('letters'))
      console.log(await text(createReadStream('letters')), await text(createReadStream('letters', { start: 1, end: 1 })))`
    expect(output(await run({ n1: source }))).toEqual(['abc b'])
  })

  test('fail with the same errors as in Node', async () => {
    const source = `
      import fs from 'node:fs'
      const tried = (action) => { try { action() } catch (error) { console.log(error.message) } }
      tried(() => fs.readFileSync('missing'))
      tried(() => fs.writeFileSync('no/such/folder', ''))
      tried(() => fs.readFileSync('/tmp'))
      tried(() => fs.closeSync(99))
      fs.mkdirSync('folder')
      tried(() => fs.mkdirSync('folder'))`
    expect(output(await run({ n1: source }))).toEqual([
      "ENOENT: no such file or directory, open 'missing'",
      "ENOENT: no such file or directory, open 'no/such/folder'",
      expect.stringMatching(/^EISDIR: illegal operation on a directory/),
      'EBADF: bad file descriptor, close',
      "EEXIST: file already exists, mkdir 'folder'",
    ])
  })

  test('include those passed in the files option', async () => {
    const source = `
      import { readFileSync, readdirSync, writeFileSync } from 'node:fs'
      console.log(readFileSync('settings/a.json', 'utf8'), readdirSync('.'), readdirSync('settings'))
      writeFileSync('settings/a.json', 'new')
      console.log(readFileSync('settings/a.json', 'utf8'))`
    const world = await run({ n1: source }, { options: { files: { 'settings/a.json': '{}' } } })
    expect(output(world)).toEqual(["{} [ 'settings' ] [ 'a.json' ]", 'new'])
  })
})

describe('a power loss', () => {
  const writes = `
    import fs from 'node:fs'
    const text = (name) => (fs.existsSync(name) ? fs.readFileSync(name, 'utf8') : 'missing')
    const isFirst = !fs.existsSync('synced')
    setInterval(() => {}, 1000)
    console.log(text('synced'), '|', text('other').length < 6 ? 'less' : 'all')`

  test('keeps synced data and may lose the rest', async () => {
    const source = `${writes}
      if (isFirst) {
        fs.writeFileSync('synced', 'synced')
        fs.writeFileSync('other', 'other!')
        const file = fs.openSync('synced', 'r')
        fs.fsync(file, (error) => console.log('done', error))
      }`
    const worlds = await Promise.all(
      [...Array(12).keys()].map((seed) => run({ n1: source }, { seed, faults: [POWER] })),
    )
    const after = worlds.map((world) => output(world).slice(1))
    for (const lines of after) expect(lines).toMatchObject(['done null', expect.stringMatching(/^synced \| /)])
    expect(new Set(after.map((lines) => lines[1]))).toEqual(new Set(['synced | less', 'synced | all']))
  })

  test('never loses data after fsyncSync has returned', async () => {
    const source = `${writes}
      if (isFirst) {
        fs.writeFileSync('synced', 'synced')
        fs.fsyncSync(fs.openSync('synced', 'r'))
        fs.writeFileSync('other', 'other!')
      }`
    for (let seed = 0; seed < 8; seed++) {
      const world = await run({ n1: source }, { seed, faults: [{ ...POWER, atMs: 15 }] })
      expect(output(world)[1]).toMatch(/^synced \| /)
    }
  })
})

describe('a sync', () => {
  test('does not block the event loop', async () => {
    const source = `
      import fs from 'node:fs/promises'
      const file = await fs.open('log', 'a')
      await file.write('entry')
      file.sync().then(() => console.log('durable', performance.now() > 10))
      setTimeout(() => console.log('meanwhile', performance.now() < 5), 2)`
    expect(output(await run({ n1: source }, { scheduling: 'fixed' }))).toEqual(['meanwhile true', 'durable true'])
  })

  test('reports its failure to the program, and an uncaught disk error is not a finding', async () => {
    const source = `
      import fs from 'node:fs/promises'
      const file = await fs.open('log', 'a')
      setTimeout(async () => {
        await file.sync().catch((error) => console.log(error.message))
        await fs.writeFile('log', 'more')
      }, 100)`
    const fault: Fault = { id: 1, kind: 'disk-error', node: 'n1', probability: 1, atMs: 50, forMs: 1000 }
    const world = await run({ n1: source }, { faults: [fault] })
    expect(output(world)).toEqual(['EIO: i/o error, fsync'])
    expect(world.trace!.events.at(-2)!.reason).toMatch(/^exit code 1: EIO/)
    expect(world.findings).toEqual([])
  })
})

test.each([
  ['package.json', true],
  ['nowhere.json', false],
])('an uncaught ENOENT for %s mentions the projectFiles option: %s', async (name, isMentioned) => {
  const { findings } = await run(
    { n1: `import fs from 'node:fs'; fs.readFileSync('${name}')` },
    { options: { projectFiles: false } },
  )
  expect(findings.map(({ summary }) => summary.includes('Add the option projectFiles'))).toEqual([isMentioned])
})
