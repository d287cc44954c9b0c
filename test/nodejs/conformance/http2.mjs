import { once } from 'node:events'
import http2 from 'node:http2'
import { text } from 'node:stream/consumers'
import { eventsOf, tried } from './support/tell.mjs'

const closed = (emitter) => new Promise((resolve) => emitter.once('close', resolve))

async function exchange(name, serve, ask = (client) => client.request(), event = 'stream') {
  const server = http2.createServer().on(event, serve)
  server.on('stream', (stream) => stream.on('error', () => {}))
  await once(server.listen(0), 'listening')
  const client = http2.connect(`http://127.0.0.1:${server.address().port}`).on('error', () => {})
  const stream = await ask(client, server)
  const events = eventsOf(stream, ['response', 'trailers', 'aborted', 'error'])
  let body = ''
  for (const kind of ['response', 'trailers'])
    stream.on(kind, ({ date: _date, ...headers }) => console.log(kind, JSON.stringify(headers)))
  await closed(stream.on('data', (part) => (body += part)))
  console.log(name, events.join(), stream.rstCode, body.length, body.slice(0, 60))
  client.destroy()
  const refused = client.request()
  await tried('afterwards', () => new Promise((_, reject) => refused.on('error', reject)))
  await new Promise((resolve) => server.close(resolve))
}

const post = (client) => client.request({ ':method': 'POST' })

await exchange('headers', (stream, headers) => {
  stream.respond({ 'Set-Cookie': ['a', 'b'], many: [1, 2], long: 'x'.repeat(300) })
  stream.end(headers[':method'] + headers[':path'])
})
await exchange(
  'more than a window',
  (stream) => stream.pipe(stream),
  (client) => post(client).end('x'.repeat(300_000)),
)
await exchange('trailers', (stream) => {
  stream.respond({}, { waitForTrailers: true })
  stream.end('body').on('wantTrailers', () => stream.sendTrailers({ 'grpc-status': 0 }))
})
await exchange('no content', (stream) => stream.respond({ ':status': 204 }))
for (const code of [2, 7, 8]) await exchange(`reset ${code}`, (stream) => stream.close(code), post)
await exchange('destroyed stream', (stream) => stream.destroy(new Error('broken')))
await exchange('GOAWAY with an error', (stream) => stream.session.goaway(11))
await exchange('graceful GOAWAY', (stream) => {
  stream.session.close()
  setTimeout(() => stream.end('finished'), 5)
})
await exchange(
  'abort',
  () => {},
  (client, server) => {
    const controller = new AbortController()
    server.on('stream', () => controller.abort())
    return client.request({}, { signal: controller.signal })
  },
)
await exchange(
  'ping',
  (stream) => stream.end('pong'),
  async (client) => {
    await once(client, 'remoteSettings')
    console.log(
      await new Promise((resolve) => client.ping(Buffer.from('12345678'), (_error, _ms, echo) => resolve(echo))),
    )
    await tried('HTTP/1 header', () => client.request({ connection: 'close' }))
    return client.request()
  },
)
await exchange(
  'compatibility API',
  async (request, response) =>
    response.writeHead(201).end(`${request.httpVersion} ${typeof request.socket.remotePort} ${await text(request)}`),
  (client) => post(client).end('sent'),
  'request',
)
let requestClosed
await exchange(
  'a body that is cut off',
  (request, response) => {
    const events = eventsOf(request.resume(), ['end', 'close'])
    requestClosed = closed(request).then(() => events)
    response.writeHead(200).write('wait')
  },
  (client) => {
    const stream = post(client).on('response', () => stream.destroy(new Error('given up')))
    stream.write('half')
    return stream
  },
  'request',
)
console.log('its request:', await requestClosed)
