// The FileHandle API.
import { once } from 'node:events'
import { open, readFile, writeFile } from 'node:fs/promises'
import { tried } from './support/tell.mjs'

const file = await open('file', 'w+')
console.log(file.constructor.name, typeof file.fd, file.fd > 2)
await tried('write', () => file.write('0123456789'))
await tried('write at a place', () => file.write('ab', 2))
await tried('write a part of a buffer', () => file.write(Buffer.from('wxyz'), 1, 2, 6))
await tried('write with options', () => file.write(Buffer.from('wxyz'), { offset: 3, position: 0 }))
await tried('read', () => file.read(Buffer.alloc(4), 0, 4, 0))
await tried('read with options', () => file.read({ buffer: Buffer.alloc(3), position: 5 }))
await tried('read on', async () => (await file.read(Buffer.alloc(4))).bytesRead)
await tried('read a buffer of its own', async () => {
  const { bytesRead, buffer } = await file.read({ position: 0 })
  return [bytesRead, buffer.length]
})
await tried('readv', async () => (await file.readv([Buffer.alloc(2), Buffer.alloc(3)], 0)).buffers.map(String))
await tried('writev', async () => (await file.writev([Buffer.from('A'), Buffer.from('B')])).bytesWritten)
await tried('readFile from where it is', () => file.readFile('utf8'))
await tried('stat', async () => (await file.stat()).size)
await tried('truncate', () => file.truncate(4))
await tried('appendFile', () => file.appendFile('end'))
await tried('writeFile goes on as well', () => file.writeFile('+'))
await tried('sync', () => file.sync())
await tried('datasync', () => file.datasync())
await tried('all of it', async () => JSON.stringify(await readFile('file', 'utf8')))
const closing = once(file, 'close')
await tried('close', () => file.close())
await closing
console.log(file.fd)
await tried('close again', () => file.close())
await tried('read when closed', () => file.read(Buffer.alloc(1)))
await tried('write when closed', () => file.write('x'))
await tried('stat when closed', () => file.stat())

await writeFile('lines', 'one\ntwo\r\nthree')
const lines = await open('lines')
for await (const line of lines.readLines()) console.log(line)
await tried('closed with its stream', async () => lines.fd)

const streamed = await open('streamed', 'w+')
const writer = streamed.createWriteStream()
writer.write('by a ')
writer.end('stream')
await once(writer, 'close')
let whole = ''
const again = await open('streamed')
for await (const part of again.createReadStream({ start: 3, encoding: 'utf8' })) whole += part
console.log(whole, again.fd)

const reader = await open('lines')
let count = 0
for await (const part of reader.readableWebStream()) count += part.byteLength
console.log(count)
await reader.close()

const readOnly = await open('lines', 'r')
await tried('write to a file that is only read', () => readOnly.write('x'))
await readOnly.close()
await tried('by a handle', async () => {
  const handle = await open('by-handle', 'w+')
  await writeFile(handle, 'text')
  const text = await readFile(handle, 'utf8')
  await handle.close()
  return [text, await readFile('by-handle', 'utf8')]
})
await tried('open what is missing', () => open('missing'))
await tried('open for ever anew', () => open('lines', 'wx'))
