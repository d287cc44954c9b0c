// The exact bytes that fetch sends, and how it parses responses.
import { once } from 'node:events'
import http from 'node:http'
import net from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { inspect } from 'node:util'
import { gzipSync } from 'node:zlib'
import { tried } from './support/tell.mjs'

const host = '127.0.0.1'
let answer = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok'
let heard = ''
const raw = net
  .createServer((socket) => {
    socket.on('error', () => {})
    socket.on('data', (data) => {
      heard += data
      for (const part of [answer].flat()) socket.write(part)
      if (!/Length|chunked/.test([answer].flat().join(''))) socket.end()
    })
  })
  .listen(0, host)
await once(raw, 'listening')
const own = `http://${host}:${raw.address().port}`

async function said(path, options) {
  heard = ''
  const response = await fetch(`${own}${path}`, options)
  await response.text()
  console.log(heard.replaceAll(/host: \S+/g, 'host: own').split('\r\n'))
}

await said('/')
await said('/a b/../ü?q=ö#there', {})
await said('/', { method: 'PUT', body: 'käse', headers: { 'X-Own': 'Yes', Accept: 'text/html' } })
await said('/', { method: 'POST', body: new Uint8Array([65, 66]), headers: { 'user-agent': 'me' } })
await said('/', { method: 'POST', body: new URLSearchParams({ a: '1' }) })
await said('/', { method: 'POST', headers: [['X-One', '1'], ['x-one', '2']] }) // prettier-ignore
await said('/', { method: 'PATCH' })
await said('/', { method: 'delete', headers: new Headers({ 'X-Own': '1' }) })
await said('/', { method: 'PUT', body: '', headers: { 'content-type': 'text/html' } })
await said('/', { headers: { Connection: 'close', host: 'other' } }).catch((error) => console.log(error.cause?.code))
await said('/', { cache: 'no-store', headers: { 'if-match': 'x', range: 'bytes=0-1' } })
for (const name of ['expect', 'keep-alive', 'transfer-encoding', 'upgrade'])
  await tried(name, async () => await said('/', { headers: { [name]: 'other' } }))
await tried('a request', async () => await (await fetch(new Request(own, { method: 'POST', body: 'asked' }))).text())

const shown = async (response) => {
  const { status, statusText, ok, type, redirected, url, headers, bodyUsed } = response
  const entries = [...headers].filter(([name]) => !/^(?:date|keep-alive)$/.test(name))
  return [status, statusText, ok, type, redirected, url.replace(own, ''), entries, bodyUsed, await response.text()]
}
const told = async (...parts) => {
  answer = parts
  return await tried(String(parts[0]).split('\r\n')[0], async () => await shown(await fetch(own)))
}
await told(
  'HTTP/1.1 201 Made it\r\nSet-Cookie: a=1\r\nSet-Cookie: b=2\r\nX-A: 1\r\nx-a:  2\r\nContent-Length: 3\r\n\r\n€',
)
await told('HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n3\r\none\r\n', '4;x=y\r\n two\r', '\n0\r\n\r\n')
await told('HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\nHTTP/1.1 404 No\r\nContent-Length: 0\r\n\r\n')
await told('HTTP/1.1 200\r\n\r\nuntil the end')
await told('HTTP/1.0 200 OK\r\nContent-Length: 3\r\n\r\nold')
await told('HTTP/1.1 204 Length\r\n\r\n')
await told('HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\n\uFEFFab')
await told(`HTTP/1.1 200 OK\r\nX: chunked\r\nContent-Encoding: identity\r\nContent-Length: 1\r\n\r\n1`)
await told('HTTP/1.1 407 Length\r\nContent-Length: 1\r\n\r\n1')
await told('HTTP/1.1 200 OK\r\nX: ', 'cut off')

answer = 'HTTP/1.1 200 OK\r\nContent-Type: application/json; charset=utf-8\r\nContent-Length: 7\r\n\r\n{"a":1}'
const get = async () => await fetch(own)
await tried('json', async () => await (await get()).json())
await tried('bytes', async () => [...new Uint8Array(await (await get()).arrayBuffer())])
await tried('blob', async () => {
  const blob = await (await get()).blob()
  return [blob.type, blob.size, await blob.text()]
})
await tried('stream', async () => {
  const parts = []
  for await (const part of (await get()).body) parts.push(part.constructor.name, String(Buffer.from(part)))
  return parts
})
await tried('reader', async () => {
  const response = await get()
  const reader = response.body.getReader()
  const { value } = await reader.read()
  return [value.length, response.bodyUsed, (await reader.read()).done]
})
await tried('clone', async () => {
  const response = await get()
  const copy = response.clone()
  return [await response.text(), await copy.json(), copy.status, copy.url === response.url, copy.bodyUsed]
})
await tried('read twice', async () => {
  const response = await get()
  await response.text()
  return [response.bodyUsed, response.body.locked, await response.text().catch((error) => error.name)]
})
await tried('clone too late', async () => {
  const response = await get()
  await response.text()
  return response.clone()
})
await tried('what it is', async () => {
  const response = await get()
  const made = new Response(response.body, response)
  return [
    response instanceof Response,
    Object.prototype.toString.call(response),
    response.constructor === Response,
    inspect(response).replace(own, ''),
    await made.json(),
    made.headers.get('content-type'),
  ]
})
await tried('changing its headers', async () => (await get()).headers.set('a', 'b'))

const server = http.createServer((request, response) => {
  if (request.url === '/to') response.writeHead(302, { location: '/there' }).end('moved')
  else if (request.url === '/kept') response.writeHead(307, { location: '/there' }).end()
  else if (request.url === '/packed')
    response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync('unpacked'.repeat(3)))
  else if (request.url === '/slow') setTimeout(() => response.end('late'), 500)
  else if (request.url === '/cut') {
    response.writeHead(200, { 'content-length': 100 }).write('some')
    setTimeout(() => response.destroy(), 20)
  } else if (request.url === '/large') response.end('x'.repeat(1_000_000))
  else request.pipe(response)
})
server.listen(0, host)
await once(server, 'listening')
const http1 = `http://${host}:${server.address().port}`
const asked = async (path, options) => {
  const response = await fetch(`${http1}${path}`, options)
  return [response.status, response.redirected, response.url.replace(http1, ''), await response.text()]
}
await tried('a redirect', () => asked('/to', { method: 'POST', body: 'once' }))
await tried('one that keeps the body', () => asked('/kept', { method: 'POST', body: 'again' }))
await tried('one not to follow', () => asked('/to', { redirect: 'manual' }))
await tried('HEAD', () => asked('/large', { method: 'HEAD' }))
await tried('an encoding', async () => (await asked('/packed'))[3])
await tried('much', async () => (await asked('/large'))[3].length)
await tried('much, part by part', async () => {
  let length = 0
  const response = await fetch(`${http1}/large`)
  await sleep(5)
  for await (const part of response.body) length += part.length
  return length
})
await tried('a body in parts', async () => {
  const body = new ReadableStream({
    async start(controller) {
      for (const part of ['one ', 'two']) {
        controller.enqueue(new TextEncoder().encode(part))
        await sleep(2)
      }
      controller.close()
    },
  })
  return await asked('/', { method: 'POST', body, duplex: 'half' })
})
const failing = async (work) =>
  await work().catch((error) =>
    console.log(String(error), error.cause?.code, String(error.cause ?? '').replace(/:\d+$/, '')),
  )
await failing(async () => await asked('/cut'))
await failing(async () => await asked('/slow', { signal: AbortSignal.timeout(20) }))
await failing(async () => await asked('/slow', { signal: AbortSignal.abort(new Error('before')) }))
await failing(async () => {
  const control = new AbortController()
  const response = await fetch(`${http1}/cut`, { signal: control.signal })
  control.abort(new Error('within'))
  return await response.text().catch((error) => console.log('aborted', error.name !== 'TypeError'))
})
await failing(async () => await asked('/', { method: 'GET', body: 'x' }))
await failing(async () => await fetch('http://127.0.0.1:6000'))
await failing(async () => await fetch('http://a:b@127.0.0.1'))
await failing(async () => await fetch('nowhere'))
const sockets = new Set()
server.on('connection', (socket) => sockets.add(socket))
for (let index = 0; index < 3; index++) {
  await asked('/')
  await sleep(5)
}
console.log('connections:', sockets.size <= 1)
server.close()
server.closeAllConnections()
raw.close()
await sleep(20)
await failing(async () => await asked('/'))
