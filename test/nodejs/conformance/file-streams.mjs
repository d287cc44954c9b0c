// Streams to and from files.
import fs from 'node:fs'
import { finished, pipeline } from 'node:stream/promises'
import { text } from 'node:stream/consumers'
import { eventsOf, tried } from './support/tell.mjs'

const writer = fs.createWriteStream('file')
const written = eventsOf(writer, ['open', 'ready', 'pipe', 'drain', 'finish', 'close', 'error'])
console.log(writer instanceof fs.WriteStream, writer.path, writer.pending, writer.bytesWritten)
writer.write('one ', () => written.push('written'))
writer.write(Buffer.from('two '))
writer.end('three', () => written.push('ended'))
await finished(writer)
await new Promise(setImmediate)
console.log(written, writer.bytesWritten, writer.destroyed, fs.readFileSync('file', 'utf8'))

const reader = fs.createReadStream('file', { highWaterMark: 5, encoding: 'utf8' })
const read = eventsOf(reader, ['open', 'ready', 'end', 'close', 'error'])
const parts = []
for await (const part of reader) parts.push(part)
console.log(parts, read, reader.bytesRead, reader instanceof fs.ReadStream)

await tried('a range', () => text(fs.createReadStream('file', { start: 4, end: 6 })))
await tried('a flag', async () => {
  await pipeline(['more'], fs.createWriteStream('file', { flags: 'a' }))
  return fs.readFileSync('file', 'utf8')
})
await tried('a place', async () => {
  await pipeline(['TWO'], fs.createWriteStream('file', { flags: 'r+', start: 4 }))
  return fs.readFileSync('file', 'utf8')
})
await tried('a descriptor', () => text(fs.createReadStream('', { fd: fs.openSync('file', 'r'), start: 8 })))
await tried('a file to a file', async () => {
  await pipeline(fs.createReadStream('file'), fs.createWriteStream('copy'))
  return fs.readFileSync('copy', 'utf8')
})
await tried('by its class', () => text(new fs.ReadStream('file')))
await tried('much', async () => {
  const stream = fs.createWriteStream('much', { highWaterMark: 16_384 })
  let waits = 0
  for (let part = 0; part < 10; part++)
    if (!stream.write(Buffer.alloc(10_000, part))) {
      waits++
      await new Promise((done) => stream.once('drain', done))
    }
  await new Promise((done) => stream.end(done))
  return [waits, fs.statSync('much').size]
})

for (const [name, open] of [
  ['a reader', () => fs.createReadStream('missing')],
  ['a writer', () => fs.createWriteStream('missing/file')],
  ['a reader of a folder', () => fs.createReadStream('.')],
]) {
  const stream = open()
  const events = eventsOf(stream, ['open', 'ready', 'end', 'finish', 'close', 'error'])
  stream.on('readable', () => stream.read())
  await new Promise((done) => stream.once('close', done))
  console.log(name, events)
  const again = open()
  again.resume?.()
  await tried(`${name}, awaited`, () => finished(again))
}
const destroyed = fs.createReadStream('file')
const events = eventsOf(destroyed, ['open', 'close', 'error'])
destroyed.destroy(new Error('enough'))
await new Promise((done) => destroyed.once('close', done))
console.log('destroyed', events)
await tried('aborted', () => text(fs.createReadStream('file', { signal: AbortSignal.abort() })))
