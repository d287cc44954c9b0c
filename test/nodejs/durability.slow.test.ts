import { describe, expect, onTestFinished, test, vi } from 'vitest'
import type { Fault } from '../../sim/faults/faults.ts'
import { outcomes } from './support/outcomes.ts'

const POWER: Fault = { id: 1, kind: 'power-loss', node: 'n1', atMs: 1000, restartAfterMs: 10 }

/** Runs `before` at the first start, and prints the expression `after` at the next. */
const afterCrash = (before: string, after: string, setup: Parameters<typeof outcomes>[1] = {}) =>
  outcomes(
    `const sync = (path) => fs.fsyncSync(fs.openSync(path))
    const text = (path) => (fs.existsSync(path) ? fs.readFileSync(path, 'utf8') : 'missing')
    if (fs.existsSync('started')) console.log(${after})
    else {
      fs.writeFileSync('started', ''); sync('.'); setInterval(() => {}, 1000)
      ${before}
    }`,
    { faults: [POWER], ...setup },
  )

describe('after a power loss', () => {
  test.each([`sync('.')`, `await (await fsp.open('.')).sync()`])(
    'file contents can be lost if only the directory was synced, with %s',
    async (sync) => {
      expect(await afterCrash(`fs.writeFileSync('a', 'data'); ${sync}`, `text('a') === 'data'`)).toEqual([
        'false',
        'true',
      ])
    },
  )

  test.each([
    `fs.writeFileSync('a', 'data', { flag: 'as' })`,
    `await fsp.writeFile('a', 'data', { flag: fs.constants.O_CREAT | fs.constants.O_WRONLY | fs.constants.O_DSYNC })`,
    `fs.createWriteStream('a', { flush: true, fs: undefined }).end('data')`,
    `fs.writeFileSync('b', 'data'); fs.linkSync('b', 'a'); sync('a'); fs.unlinkSync('b')`,
  ])('%s is durable', async (write) => {
    expect(await afterCrash(write, `text('a')`, { seeds: 10 })).toEqual(['data'])
  })

  test.each<Fault>([POWER, { ...POWER, kind: 'crash-in-output', atMs: 400, power: false, writing: true }])(
    'a directory was renamed completely or not at all ($kind)',
    async (fault) => {
      const publish = `fs.mkdirSync('old'); for (const name of 'abc') fs.writeFileSync('old/' + name, '')
        sync('old'); await sleep(500); fs.renameSync('old', 'new'); fs.writeFileSync('new/d', '')`
      const list = `fs.readdirSync('.', { recursive: true }).filter((name) => name.includes('/')).join()`
      expect(await afterCrash(publish, list, { faults: [fault], seeds: 40 })).toEqual([
        'new/a,new/b,new/c',
        'new/a,new/b,new/c,new/d',
        'old/a,old/b,old/c',
      ])
    },
  )

  test('an unsynced append may be intact, truncated, or partly replaced by zeros', async () => {
    const append = `fs.appendFileSync('started', 'x'.repeat(4000))`
    const shape = `text('started').length < 4000 ? 'short' : text('started').includes('\\0x') ? 'holes' : text('started').includes('\\0') ? 'zeros' : 'whole'`
    expect(await afterCrash(append, shape, { seeds: 40 })).toEqual(['holes', 'short', 'whole', 'zeros'])
  })

  test.each([
    ['', 'false'],
    [`fs.writeSync(file, 'data', 0)`, 'true'],
  ])('data whose fsync failed survives only if it was written again: %s', async (again, isThere) => {
    const retry = `const file = fs.openSync('started', 'w'); fs.writeSync(file, 'data'); await sleep(120)
      try { fs.fsyncSync(file) } catch ({ code }) { console.log(code) }
      await sleep(200); ${again}; fs.fsyncSync(file); console.log(text('started'))`
    const faults: Fault[] = [POWER, { id: 2, kind: 'disk-error', node: 'n1', atMs: 100, forMs: 100, probability: 1 }]
    expect(await afterCrash(retry, `text('started') === 'data'`, { faults, seeds: 3 })).toEqual([
      `EIO | data | ${isThere}`,
    ])
  })

  test.each([
    [false, 'started', ['data']],
    [true, 'started', ['data', 'missing']],
    [true, 'd', ['data']],
  ])('with strictDirectorySync %s, a rename and a sync of %s leave %j', async (strictDirectorySync, synced, left) => {
    const rename = `fs.mkdirSync('d'); fs.writeFileSync('d/b', 'data', { flush: true }); fs.renameSync('d/b', 'd/a'); sync('${synced}')`
    expect(await afterCrash(rename, `text('d/a')`, { options: { disk: { strictDirectorySync } } })).toEqual(left)
  })

  test.each([true, false])(
    'a small overwrite can be torn only without atomicSectors (atomicSectors: %s)',
    async (atomicSectors) => {
      const overwrite = `fs.writeFileSync('a', 'AAAAAAAA', { flush: true }); fs.writeFileSync('a', 'BBBBBBBB', { flag: 'r+' })`
      const seen = await afterCrash(overwrite, `text('a')`, { options: { disk: { atomicSectors } } })
      expect(seen.some((text) => text.includes('BA'))).toBe(!atomicSectors)
    },
  )
})

test('fsyncSync takes time, during which no timer fires', async () => {
  const source = `setTimeout(() => console.log('timer', performance.now()), 2)
    fs.writeFileSync('a', 'data', { flush: true })
    console.log('synced', performance.now())
    await sleep(5); console.log('slept', performance.now())`
  expect(await outcomes(source, { seeds: 1 })).toEqual(['synced 10 | timer 10 | slept 15'])
})

test('reading part of a file does not copy all of it', async () => {
  const slice = vi.spyOn(Uint8Array.prototype, 'slice')
  onTestFinished(() => slice.mockRestore())
  const source = `fs.writeFileSync('a', Buffer.alloc(1 << 20)); console.log(fs.readSync(fs.openSync('a'), Buffer.alloc(4)))`
  expect(await outcomes(source, { seeds: 1 })).toEqual(['4'])
  expect(slice.mock.results.filter(({ value }) => (value as Uint8Array).length === 1 << 20)).toHaveLength(0)
})

describe('processes on one host', () => {
  const shared = { on: ['n1', 'n2'], options: { host: 'box' } }

  test('compete for the same file', async () => {
    const source = `console.log(await fsp.open('lock', 'wx').then(() => 'mine', ({ code }) => code))`
    expect(await outcomes(source, shared)).toEqual(['EEXIST | mine', 'mine | EEXIST'])
  })

  test.each([
    ['kill', 'n1 | n1n2n1 | n1n2'],
    ['power-loss', 'n1 | n1n2n1 | n1n2 | n1n2n1n2'],
  ] as const)(
    'all restart after a power loss, but only the target restarts after a kill (%s: %s)',
    async (kind, expected) => {
      const source = `fs.appendFileSync('starts', process.env.HOSTNAME, { flush: true })
      console.log(fs.readFileSync('starts', 'utf8')); setInterval(() => {}, 1000)`
      expect(await outcomes(source, { ...shared, faults: [{ ...POWER, kind }], seeds: 3 })).toEqual([expected])
    },
  )
})

test('fs.watch reports changes by any process on the host, and fs.watchFile by polling', async () => {
  const source = `const seen = []
    const watcher = fs.watch('.', (...event) => seen.push(event.join(' ')))
    fs.watchFile('b', { interval: 300, persistent: false }, ({ size }) => size > 0 && seen.push('size ' + size))
    await sleep(100)
    if (process.env.HOSTNAME === 'n1') { fs.writeFileSync('a', 'x'); fs.renameSync('a', 'b') }
    await sleep(500); watcher.close(); console.log(seen.join())`
  const events = 'rename a,change a,rename a,rename b,size 1'
  expect(await outcomes(source, { on: ['n1', 'n2'], options: { host: 'box' }, seeds: 2 })).toEqual([
    `${events} | ${events}`,
  ])
})
