// Hard links, symbolic links, and less common forms of calls.
import fs, { promises } from 'node:fs'
import { basename } from 'node:path'
import { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import zlib from 'node:zlib'
import { tried } from './support/tell.mjs'

fs.writeFileSync('one', 'text')
await promises.link('one', 'two')
fs.appendFileSync('two', '!')
console.log(fs.readFileSync('one', 'utf8'), fs.statSync('one').nlink, fs.statSync('one').ino === fs.statSync('two').ino)
await tried('link onto a name that is taken', () => promises.link('one', 'two'))
fs.unlinkSync('one')
console.log(fs.statSync('two').nlink)

fs.mkdirSync('releases/1', { recursive: true })
fs.symlinkSync('releases/1', 'current')
fs.writeFileSync('current/../beside', '')
console.log(fs.readdirSync('releases'), fs.readlinkSync('current'), basename(fs.realpathSync('current')))
console.log(fs.lstatSync('current').isSymbolicLink(), fs.statSync('current').isDirectory())
await promises.rm('current', { recursive: true })
console.log(fs.existsSync('releases/1'))
fs.symlinkSync('loop', 'loop')
await tried('a loop', () => promises.readFile('loop'))

const handle = await promises.open('streamed', 'w')
await handle.writeFile(Readable.from(['a', 'b']))
await Promise.all([handle.write('c'), handle.close()])
console.log(await text(fs.createReadStream(null, { fd: await promises.open('streamed') })))
fs.close(fs.openSync('two'))
zlib.gunzip(zlib.gzipSync('x'.repeat(999)), { maxOutputLength: 10 }, (error) => console.log(error.code))
