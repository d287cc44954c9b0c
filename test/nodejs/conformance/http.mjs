// node:http clients and servers, and the events on each end.
import { once } from 'node:events'
import http from 'node:http'
import net from 'node:net'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { eventsOf, tried } from './support/tell.mjs'

const host = '127.0.0.1'
const heard = []

async function listening(options, listener) {
  const server = http.createServer(options, listener).listen(0, host)
  await once(server, 'listening')
  return server
}

const server = await listening({}, async (request, response) => {
  const { method, url, headers } = request
  const url0 = url.split('?')[0]
  if (url0 === '/echo') {
    const body = await text(request)
    response.setHeader('X-Method', method)
    response.setHeader('set-cookie', ['a=1', 'b=2'])
    response.end(`${body} ${headers['transfer-encoding'] ?? headers['content-length']}`)
  } else if (url0 === '/chunks') {
    response.writeHead(201, 'Made', { trailer: 'x-sum' })
    response.write('one ')
    await sleep(10)
    response.write('two')
    response.addTrailers({ 'x-sum': '2' })
    response.end()
  } else if (url0 === '/silent') {
    request.on('aborted', () => heard.push('request aborted'))
    request.on('close', () => heard.push('request closed'))
    request.on('error', (error) => heard.push(`request ${error.code}`))
    response.on('close', () => heard.push(`response closed, ended: ${response.writableEnded}`))
  } else if (url0 === '/cut') {
    response.writeHead(200, { 'content-length': 100 })
    response.write('some')
    setTimeout(() => response.destroy(), 20)
  } else if (url0 === '/early') {
    response.writeEarlyHints({ link: '</style.css>; rel=preload' })
    response.writeProcessing()
    response.end('late')
  } else if (url0 === '/none') {
    response.writeHead(204).end()
  } else if (url0 === '/twice') {
    response.end('once')
    try {
      response.setHeader('x', '1')
    } catch (error) {
      heard.push(error.code)
    }
    response.write('more', (error) => heard.push(`written: ${error?.code}`))
    response.on('error', (error) => heard.push(`response ${error.code}`))
  } else response.writeHead(404, { 'content-type': 'text/plain' }).end('nothing here')
})
const { port } = server.address()

function ask(path, options = {}, body = undefined) {
  return new Promise((resolve, reject) => {
    const request = http.request({ host, port, path, ...options }, async (answer) => {
      const { localPort } = answer.socket
      try {
        const whole = await text(answer)
        resolve({
          status: answer.statusCode,
          words: answer.statusMessage,
          body: whole,
          trailers: answer.trailers,
          headers: answer.headers,
          localPort,
        })
      } catch (error) {
        reject(error)
      }
    })
    options.prepare?.(request)
    request.on('error', reject).end(body)
  })
}
const shown = ({ status, words, body, headers }) => {
  const { date, ...others } = headers
  return [status, words, body, others, date === undefined ? 'no date' : Math.abs(Date.parse(date) - Date.now()) < 5000]
}

await tried('GET', async () => shown(await ask('/echo')))
await tried('POST', async () => shown(await ask('/echo', { method: 'POST' }, 'body')))
await tried('POST in chunks', async () =>
  shown(await ask('/echo', { method: 'POST', prepare: (request) => request.write('first ') }, 'second')),
)
await tried('HEAD', async () => shown(await ask('/echo', { method: 'HEAD' })))
await tried('404', async () => shown(await ask('/nowhere')))
await tried('204', async () => shown(await ask('/none')))
await tried('chunks and trailers', async () => {
  const answer = await ask('/chunks')
  return [...shown(answer), answer.trailers]
})
await tried('written too late', async () => (await ask('/twice')).body)
await sleep(10)
console.log(heard.splice(0))
await tried('an answer that is cut', () => ask('/cut'))
await tried('early hints', async () => {
  const events = []
  const prepare = (request) => request.on('information', ({ statusCode }) => events.push(statusCode))
  return [(await ask('/early', { prepare })).body, events]
})

const agent = new http.Agent({ keepAlive: true, maxSockets: 1 })
const ports = await Promise.all(['a', 'b', 'c'].map(async (path) => (await ask(`/${path}`, { agent })).localPort))
console.log('one connection:', new Set(ports).size, Object.keys(agent.freeSockets).length, agent.totalSocketCount)
await tried('reused', async () => {
  const reused = []
  await ask('/echo', { agent, prepare: (request) => request.on('socket', () => reused.push(request.reusedSocket)) })
  return reused
})
agent.destroy()

const silent = http.get({ host, port, path: '/silent' })
const events = eventsOf(silent, ['socket', 'finish', 'response', 'abort', 'timeout', 'error', 'close'])
await once(silent, 'finish')
await sleep(20)
silent.destroy()
await new Promise((done) => silent.once('close', done))
await sleep(20)
console.log(events, heard.splice(0))
await tried('aborted', () => ask('/silent', { signal: AbortSignal.timeout(20) }))
await tried('too slow', () =>
  ask('/silent', {
    timeout: 20,
    prepare: (request) => request.on('timeout', () => request.destroy(new Error('too slow'))),
  }),
)
await sleep(10)
heard.length = 0

const raw = async (...parts) => {
  const socket = net.connect(port, host)
  for (const part of parts) {
    socket.write(part)
    await sleep(10)
  }
  socket.end()
  // Header order is not significant.
  const lines = (await text(socket)).split('\r\n').map((line) => line.replace(/^Date: .*/, 'Date: then'))
  return lines.sort()
}
console.log(await raw('GET /echo HTTP/1.1\r\nHost: x\r\n\r\nGET /b HTTP/1.1\r\nHost: x\r\n\r\n'))
console.log(await raw('GET /echo HTTP/1.0\r\n\r\n'))
console.log(await raw('GET /echo HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n'))
console.log(await raw('GET /echo HTTP/1.1\r\n\r\n'))
console.log(await raw('nonsense\r\n\r\n'))
console.log(await raw('POST /echo HTTP/1.1\r\nHost: x\r\nContent-Length: 4\r\n\r\nab', 'cd'))
console.log(await raw('POST /echo HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 2\r\n\r\n', 'ab'))

await tried('100-continue', async () => {
  const order = []
  const request = http.request({
    host,
    port,
    path: '/echo',
    method: 'POST',
    headers: { expect: '100-continue', 'content-length': 2 },
  })
  request.flushHeaders()
  await once(request, 'continue')
  order.push('continue')
  request.end('ok')
  const [answer] = await once(request, 'response')
  return [...order, await text(answer)]
})

server.on('upgrade', (request, socket, head) => {
  socket.write(`HTTP/1.1 101 Switching Protocols\r\nUpgrade: ${request.headers.upgrade}\r\nConnection: Upgrade\r\n\r\n`)
  socket.on('data', (data) => socket.end(`heard ${data} ${head.length}`))
})
await tried('upgrade', async () => {
  const request = http.get({ host, port, headers: { connection: 'Upgrade', upgrade: 'talk' } })
  const [answer, socket] = await once(request, 'upgrade')
  socket.write('hello')
  return [answer.statusCode, answer.headers.upgrade, await text(socket)]
})
server.on('connect', (request, socket) => {
  socket.end(`HTTP/1.1 200 OK\r\n\r\nto ${request.url}`)
})
await tried('connect', async () => {
  const request = http.request({ host, port, method: 'CONNECT', path: 'there:80' }).end()
  const [answer, socket, head] = await once(request, 'connect')
  return [answer.statusCode, String(head) + (await text(socket))]
})

const closing = new Promise((done) => server.close((error) => done(console.log('closed', error))))
console.log(server.listening)
server.closeAllConnections()
await closing
await tried('refused', async () => ask('/'))
await tried('a bad header', () => http.get({ host, port, headers: { 'a b': 'c' } }))
await tried('a bad path', () => http.get({ host, port, path: '/a b' }))
await tried('a bad protocol', () => http.get('ftp://x'))

console.log(http.STATUS_CODES[418], http.METHODS.includes('PATCH'), http.maxHeaderSize, server instanceof http.Server)

// A closed server must not affect the next one.
for (const round of [1, 2, 3]) {
  const brief = http.createServer((_request, response) => response.end(`round ${round}`)).listen()
  await once(brief, 'listening')
  console.log(await (await fetch(`http://127.0.0.1:${brief.address().port}`)).text())
  brief.close()
  brief.closeAllConnections()
}
