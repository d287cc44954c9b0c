import { AsyncLocalStorage } from 'node:async_hooks'
import channels from 'node:diagnostics_channel'
import { once } from 'node:events'
import fs from 'node:fs'
import http from 'node:http'
import net from 'node:net'
import zlib from 'node:zlib'

const storage = new AsyncLocalStorage()
const server = http.createServer((_request, response) => response.end('body')).listen(0, '127.0.0.1')
await once(server, 'listening')
const target = { host: '127.0.0.1', port: server.address().port }
const get = (done) => http.get(target, (response) => response.resume().on('end', done))
const ways = {
  setTimeout: (done) => setTimeout(done, 1),
  setImmediate: (done) => setImmediate(done),
  stat: (done) => fs.stat('.', done),
  gzip: (done) => zlib.gzip('x', done),
  close: (done) => net.connect(target).end().resume().on('close', done),
  'new connection': get,
  'pooled connection': get,
}
for (const [name, way] of Object.entries(ways))
  console.log(await new Promise((resolve) => storage.run(name, way, () => resolve(storage.getStore()))))
server.close()

const tracing = channels.tracingChannel('work')
tracing.start.bindStore(storage, ({ id }) => id)
channels.subscribe('tracing:work:end', ({ result }, name) => console.log(name, result))
tracing.traceSync(() => storage.getStore(), { id: 7 })

setTimeout(() => storage.enterWith('another request'), 1)
setTimeout(() => console.log('an unrelated timer sees', storage.getStore()), 5)
