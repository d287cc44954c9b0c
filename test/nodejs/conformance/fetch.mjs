// fetch, and the objects that come with it.
import { once } from 'node:events'
import http from 'node:http'
import net from 'node:net'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { gzipSync } from 'node:zlib'
import { tried } from './support/tell.mjs'

const heard = []
const until = async (word) => {
  while (!heard.includes(word)) await sleep(1)
  return heard.splice(0)
}
const server = http.createServer(async (request, response) => {
  const { pathname, searchParams } = new URL(request.url, 'http://x')
  if (pathname === '/echo') {
    const headers = { ...request.headers, host: undefined }
    response.setHeader('content-type', 'application/json')
    response.end(JSON.stringify({ method: request.method, url: request.url, headers, body: await text(request) }))
  } else if (pathname === '/stream') {
    response.write('one ')
    await until('one ')
    response.end('two')
  } else if (pathname === '/to') {
    response.writeHead(Number(searchParams.get('status')), { location: searchParams.get('to') ?? '/echo' }).end('moved')
  } else if (pathname === '/round') response.writeHead(302, { location: '/round' }).end()
  else if (pathname === '/gzip') {
    response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync('packed'))
  } else if (pathname === '/silent') {
    request.on('close', () => heard.push(`closed, ended: ${response.writableEnded}`))
  } else if (pathname === '/cut') {
    response.writeHead(200, { 'content-length': 100 }).write('some')
    setTimeout(() => response.destroy(), 20)
  } else if (pathname === '/hang-up') request.socket.destroy()
  else if (pathname === '/reset') request.socket.resetAndDestroy()
  else if (pathname === '/endless') {
    response.on('close', () => heard.push('the reader has gone'))
    const timer = setInterval(() => response.write('more '), 5)
    response.on('close', () => clearInterval(timer))
  } else response.writeHead(Number(pathname.slice(1)) || 404, 'Words').end(request.method === 'HEAD' ? '' : 'text')
})
server.listen(0, '127.0.0.1')
await once(server, 'listening')
const base = `http://127.0.0.1:${server.address().port}`
const hidden = (value) => JSON.parse(JSON.stringify(value).replaceAll(base, 'BASE'))

const first = await fetch(`${base}/echo?a=b#c`)
console.log(
  first.constructor.name,
  first.status,
  first.ok,
  first.statusText,
  first.type,
  first.redirected,
  first.url.replace(base, ''),
  first.bodyUsed,
)
console.log(
  [...first.headers].filter(([name]) => name !== 'date'),
  await first.json(),
  first.bodyUsed,
)
await tried('read twice', () => first.text())
const json = async (...items) => {
  const { method, headers, body } = await (await fetch(...items)).json()
  return {
    method,
    body,
    type: headers['content-type'],
    length: headers['content-length'],
    coding: headers['transfer-encoding'],
  }
}
await tried('text', () => json(`${base}/echo`, { method: 'POST', body: 'é' }))
await tried('parameters', () => json(`${base}/echo`, { method: 'PUT', body: new URLSearchParams({ a: '1 2' }) }))
await tried('bytes', () => json(`${base}/echo`, { method: 'post', body: new Uint8Array([65, 66]) }))
await tried('a blob', () => json(`${base}/echo`, { method: 'PATCH', body: new Blob(['blob'], { type: 'text/x' }) }))
await tried('a form', async () => {
  const form = new FormData()
  form.append('name', 'value')
  form.append('file', new Blob(['content']), 'a.txt')
  const { headers, body } = await (await fetch(`${base}/echo`, { method: 'POST', body: form })).json()
  const boundary = /boundary=(.+)/.exec(headers['content-type'])[1]
  return body.replaceAll(boundary, 'BOUNDARY')
})
await tried('a stream', () => {
  const body = new ReadableStream({
    async start(controller) {
      controller.enqueue(Buffer.from('in '))
      await sleep(5)
      controller.enqueue(Buffer.from('parts'))
      controller.close()
    },
  })
  return json(`${base}/echo`, { method: 'POST', body, duplex: 'half' })
})
await tried('a request', () =>
  json(new Request(`${base}/echo`, { method: 'DELETE', headers: { 'content-type': 'a/b' } })),
)
await tried('a request as options', () => json(`${base}/echo`, new Request(base, { method: 'OPTIONS' })))
await tried('a body with GET', () => fetch(base, { method: ['GET'][0], body: 'x' }))

const streamed = await fetch(`${base}/stream`)
for await (const part of streamed.body) heard.push(Buffer.from(part).toString())
console.log('comes in parts:', heard.splice(0))
//console.log('unpacked:', await (await fetch(`${base}/gzip`)).text())
for (const status of [204, 304, 404, 500]) {
  const answer = await fetch(`${base}/${status}`)
  console.log(status, answer.ok, answer.statusText, answer.body === null, await answer.text())
}
console.log('HEAD:', (await fetch(`${base}/200`, { method: 'HEAD' })).headers.get('content-length'))

for (const status of [301, 302, 303, 307, 308])
  await tried(`redirected by ${status}`, async () => {
    const answer = await fetch(`${base}/to?status=${status}`, { method: 'POST', body: 'body' })
    const { method, body } = await answer.json()
    return [answer.redirected, answer.url.replace(base, ''), method, body]
  })
await tried('not followed', async () => {
  const answer = await fetch(`${base}/to?status=302`, { redirect: 'manual' })
  return [answer.status, answer.type, answer.headers.get('location'), await answer.text()]
})
await tried('refused', () => fetch(`${base}/to?status=302`, { redirect: 'error' }))
await tried('in a circle', () => fetch(`${base}/round`))

const unused = net.createServer().listen(0, '127.0.0.1')
await once(unused, 'listening')
const { port } = unused.address()
await new Promise((done) => unused.close(done))
await tried('nobody there', () => fetch(`http://127.0.0.1:${port}/`))
await tried('unknown', () => fetch('http://no-such-host.invalid/'))
await tried('no address', () => fetch('/path'))
await tried('another protocol', () => fetch('ftp://127.0.0.1/'))
await tried('a hang-up', () => fetch(`${base}/hang-up`))
await tried('a reset', async () => {
  try {
    await fetch(`${base}/reset`)
  } catch ({ cause }) {
    return cause.code
  }
})
await tried('cut', async () => (await fetch(`${base}/cut`)).text())
await tried('aborted before', () => fetch(base, { signal: AbortSignal.abort() }))
await tried('aborted with a reason', () => fetch(base, { signal: AbortSignal.abort(new RangeError('far')) }))
await tried('too slow', () => fetch(`${base}/silent`, { signal: AbortSignal.timeout(30) }))
console.log(await until('closed, ended: false'))
await tried('aborted while it reads', async () => {
  const controller = new AbortController()
  const answer = await fetch(`${base}/endless`, { signal: controller.signal })
  setTimeout(() => controller.abort(), 30)
  return await answer.text()
})
console.log(await until('the reader has gone'))
await tried('cancelled', async () => {
  const answer = await fetch(`${base}/endless`)
  const reader = answer.body.getReader()
  await reader.read()
  await reader.cancel()
  return (await reader.read()).done
})
console.log(await until('the reader has gone'))
await Promise.all([1, 2, 3].map(async (each) => (await fetch(`${base}/echo?${each}`)).text()))
server.close(() => console.log('closed'))
server.closeAllConnections()

console.log(
  hidden([...new Headers({ B: '2', a: '1' })]),
  Response.json({ a: 1 }).headers.get('content-type'),
  Response.error().type,
)
console.log(
  await new Response('x').arrayBuffer(),
  (await new Response('a=1', { headers: { 'content-type': 'application/x-www-form-urlencoded' } }).formData()).get('a'),
)
const copy = new Response('copied')
console.log(await copy.clone().text(), await copy.text(), fetch.name, fetch.length)
