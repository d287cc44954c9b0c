// The synchronous, callback and promise APIs of node:fs.
import fs from 'node:fs'
import { promisify } from 'node:util'
import { tried } from './support/tell.mjs'

const { promises } = fs
const text = (name) => fs.readFileSync(name, 'utf8')

fs.writeFileSync('a', 'one')
fs.appendFileSync('a', ' two')
fs.writeFileSync('b', Buffer.from([0xc3, 0xa9, 0x0a]))
fs.writeFileSync('a', '!', { flag: 'a' })
console.log(text('a'), fs.readFileSync('b'), fs.readFileSync('b', 'latin1'), fs.readFileSync('b', { encoding: 'hex' }))
fs.writeFileSync('typed', new Uint16Array([1, 2]))
fs.writeFileSync('view', new DataView(new ArrayBuffer(3), 1))
console.log(fs.readFileSync('typed').length, fs.readFileSync('view').length)

const flags = ['r', 'r+', 'w', 'w+', 'a', 'a+', 'wx', 'ax', 'as', 'rs+', fs.constants.O_RDWR | fs.constants.O_CREAT]
for (const flag of flags)
  for (const name of ['there', 'missing']) {
    fs.writeFileSync('there', 'content')
    fs.rmSync('missing', { force: true })
    await tried(`${flag} of a file that is ${name}`, () => {
      const file = fs.openSync(name, flag)
      const uses = [() => fs.writeSync(file, 'new'), () => fs.readSync(file, Buffer.alloc(20), 0, 20, 0)].map((use) => {
        try {
          return use()
        } catch (error) {
          return error.message
        }
      })
      fs.closeSync(file)
      return [...uses, text(name)].join(' | ')
    })
  }

fs.writeFileSync('places', '0123456789')
const file = fs.openSync('places', 'r+')
const buffer = Buffer.alloc(4, '.')
console.log(fs.readSync(file, buffer), String(buffer), fs.readSync(file, buffer, 1, 2), String(buffer))
console.log(
  fs.readSync(file, buffer, 0, 4, 8),
  String(buffer),
  fs.readSync(file, buffer, { position: 0 }),
  String(buffer),
)
console.log(
  fs.writeSync(file, 'AB'),
  fs.writeSync(file, 'CD', 0),
  fs.writeSync(file, Buffer.from('xyz'), 1, 1, 9),
  text('places'),
)
console.log(
  fs.writeSync(file, 'end', 12),
  JSON.stringify(text('places')),
  fs.writevSync(file, [Buffer.from('1'), Buffer.from('2')]),
)
fs.ftruncateSync(file, 3)
console.log(text('places'), fs.fstatSync(file).size, fs.readSync(file, buffer))
fs.truncateSync('places', 5)
console.log(JSON.stringify(text('places')))
fs.truncateSync('places')
console.log(text('places').length)
fs.closeSync(file)

const appended = fs.openSync('log', 'a+')
fs.writeSync(appended, 'first ', 0)
fs.writeSync(appended, 'second', 0)
console.log(text('log'), fs.readSync(appended, Buffer.alloc(9), 0, 9, null))
fs.closeSync(appended)

const kept = fs.openSync('kept', 'w+')
fs.writeSync(kept, 'kept')
fs.unlinkSync('kept')
console.log(fs.existsSync('kept'), fs.readSync(kept, buffer, 0, 4, 0), String(buffer), fs.fstatSync(kept).nlink)
fs.closeSync(kept)
fs.writeFileSync('old', 'old')
const old = fs.openSync('old', 'r')
fs.renameSync('a', 'old')
console.log(text('old'), fs.readFileSync(old, 'utf8'), fs.existsSync('a'))
fs.closeSync(old)

console.log(
  'made:',
  fs.mkdirSync('plain'),
  fs.mkdirSync('x/y/z', { recursive: true }),
  fs.mkdirSync('x/y', { recursive: true }),
)
fs.writeFileSync('x/y/file', 'f')
fs.writeFileSync('x/.hidden', '')
fs.cpSync('x', 'copy', { recursive: true })
fs.copyFileSync('x/y/file', 'copied')
console.log(fs.readdirSync('.'), fs.readdirSync('copy'), text('copied'))
console.log(fs.readdirSync('x', { recursive: true }).sort())
for (const entry of fs.readdirSync('x', { withFileTypes: true }))
  console.log(
    entry.name,
    entry.isFile(),
    entry.isDirectory(),
    entry.isSymbolicLink(),
    entry.isFIFO(),
    entry instanceof fs.Dirent,
    entry.parentPath,
  )
console.log(fs.readdirSync('x', 'buffer'))
for await (const entry of await promises.opendir('x')) console.log('opendir', entry.name)
fs.renameSync('x', 'moved')
console.log(fs.readdirSync('moved'), fs.existsSync('x'))
fs.rmdirSync('moved/y/z')
fs.rmSync('moved', { recursive: true })
fs.rmSync('nothing', { force: true })
const made = fs.mkdtempSync('temporary-')
console.log(/^temporary-\w{6}$/.test(made), fs.statSync(made).isDirectory())

const stat = fs.statSync('copied')
console.log(
  stat.isFile(),
  stat.isDirectory(),
  stat.isSocket(),
  stat.size,
  stat.mode.toString(8),
  stat instanceof fs.Stats,
)
console.log(Object.keys(stat).join(' '))
console.log(
  stat.mtime instanceof Date,
  Math.abs(stat.mtimeMs - Date.now()) < 5000,
  Math.round(stat.mtimeMs) === stat.mtime.getTime(),
)
const big = fs.statSync('copied', { bigint: true })
console.log(
  big.size,
  typeof big.mtimeNs,
  big.mtimeMs === BigInt(Math.floor(stat.mtimeMs)),
  fs.statSync('x', { throwIfNoEntry: false }),
)
await new Promise((done) => setTimeout(done, 20))
fs.appendFileSync('copied', 'more')
const later = fs.statSync('copied')
console.log(
  'changed:',
  later.mtimeMs > stat.mtimeMs,
  later.ctimeMs > stat.ctimeMs,
  later.birthtimeMs === stat.birthtimeMs,
  later.ino === stat.ino,
)
fs.utimesSync('copied', 1000, new Date(2000))
console.log(fs.statSync('copied').atimeMs, fs.statSync('copied').mtimeMs)
fs.chmodSync('copied', 0o600)
console.log(fs.statSync('copied').mode.toString(8), fs.statSync('plain').mode.toString(8))

await promises.writeFile('p', ['one ', 'two'])
await promises.appendFile('p', ' three')
console.log(await promises.readFile('p', 'utf8'), (await promises.stat('p')).size, await promises.access('p'))
await promises.copyFile('p', 'q')
await promises.rename('q', 'r')
await promises.mkdir('s/t', { recursive: true })
console.log(await promises.readdir('s'), await promises.readFile('r', { encoding: 'utf8' }))
await promises.rm('s', { recursive: true, force: true })
await promises.unlink('r')
console.log(
  await promisify(fs.exists)('r'),
  await promisify(fs.readFile)('p', 'utf8'),
  await promisify(fs.stat)('p').then(({ size }) => size),
)
console.log(await promisify(fs.read)(fs.openSync('p', 'r'), Buffer.alloc(3), 0, 3, 0))
console.log(await promisify(fs.write)(fs.openSync('p', 'r+'), 'ONE'), promises.constants === fs.constants)

await new Promise((done) => {
  const order = []
  const told =
    (name) =>
    (error, ...answer) => {
      order.push(
        `${name} ${error?.code ?? error} ${answer.map((item) => (typeof item === 'object' ? item.constructor.name : item)).join()}`,
      )
      if (order.length === 7) done(console.log(order.sort()))
    }
  fs.readFile('p', 'utf8', told('readFile'))
  fs.writeFile('w', 'w', told('writeFile'))
  fs.mkdir('m/n', { recursive: true }, (error, path) => told('mkdir')(error, path.endsWith('/m')))
  fs.access('none', told('access'))
  fs.stat('p', told('stat'))
  fs.readdir('plain', told('readdir'))
  fs.exists('p', told('exists'))
})
