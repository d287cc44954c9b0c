import { fileURLToPath } from 'node:url'
import { describe, expect, test } from 'vitest'
import { role } from '../../index.ts'
import { define, notesOf, runWith, sleep } from './support.ts'

const echo = (node) => node.listen((socket) => socket.on('message', (data) => socket.send(data)))
const next = (socket, type) => new Promise((resolve) => socket.addEventListener(type, resolve, { once: true }))
const seconds = () => Math.round(performance.now() / 1000)

async function open(url, protocols) {
  const socket = new WebSocket(url, protocols)
  await next(socket, 'open')
  return socket
}

describe('WebSocket', () => {
  const services = { program: { run: fileURLToPath(new URL('systems/echo-server.mjs', import.meta.url)) } }

  test.each(['ws://server', 'wss://server:8443/room', 'ws://program:3000'])(
    'exchanges messages with %s',
    async (url) => {
      const client = async (node) => {
        const socket = await open(url, ['first', 'second'])
        const exchange = async (data) => {
          socket.send(data)
          return (await next(socket, 'message')).data
        }
        node.note(socket.protocol)
        node.note(await exchange({ not: 'encoded' }))
        node.note(await (await exchange(Buffer.from('blob'))).text())
        socket.binaryType = 'arraybuffer'
        node.note(`${(await exchange(new Uint8Array(70_000))).byteLength}`)
        socket.close(4000, 'done')
        const { code, reason, wasClean } = await next(socket, 'close')
        node.note(`${code} ${reason} ${wasClean}`)
      }
      expect(await notesOf({ server: echo, client }, [], { services })).toEqual([
        'first',
        '[object Object]',
        'blob',
        '70000',
        '4000 done true',
      ])
    },
  )

  test('the package ws reaches a role', async () => {
    const client = async (node) => {
      const socket = new (await node.import('ws')).WebSocket('ws://server')
      socket.on('open', () => socket.send('hello')).on('message', (data) => node.note(`${data}`))
    }
    expect(await notesOf({ server: echo, client })).toEqual(['hello'])
  })

  test('a refused connection gives error and then close', async () => {
    const client = (node) => {
      const onEvent = ({ type, code }) => node.note(`${type} ${code}`)
      Object.assign(new WebSocket('ws://server'), { onopen: onEvent, onerror: onEvent, onclose: onEvent })
    }
    expect(await notesOf({ server: () => {}, client })).toEqual(['error undefined', 'close 1006'])
  })

  test.each([
    ['sending too early', () => new WebSocket('ws://server').send('x'), 'Sent before connected'],
    ['a reserved close code', () => new WebSocket('ws://server').close(1006), 'invalid code'],
    [
      'an error in a listener',
      () => new WebSocket('ws://server').addEventListener('open', () => JSON.parse('x')),
      'SyntaxError',
    ],
    ['an unknown host', () => open('ws://sever').catch(() => {}), 'There is no node "sever"'],
    ['an unknown host of fetch', () => fetch('http://sever').catch(() => {}), 'There is no node "sever"'],
  ])('%s fails the run', async (_name, client, message) => {
    await expect(notesOf({ server: echo, client })).rejects.toThrow(message)
  })

  test('a stalled connection is overtaken by another, and keeps its own order', async () => {
    const server = (node) => node.listen((socket) => socket.on('message', node.note))
    const client = async () => {
      const [one, other] = await Promise.all([open('ws://server'), open('ws://server')])
      await sleep(100)
      one.send('first')
      await sleep(100)
      one.send('second')
      other.send('third')
    }
    const stall = { kind: 'delay', atMs: 100, forMs: 50, probability: 1, delay: { shape: 'constant', ms: 1000 } }
    expect(await notesOf({ server, client }, [stall])).toEqual(['third', 'first', 'second'])
  })

  test.each([
    [{ kind: 'kill', node: 'server' }, 1],
    [{ kind: 'partition', groups: [['server'], ['client']], forMs: 500, rejects: true }, 1],
    [{ kind: 'power-loss', node: 'server' }, 60],
  ])('after %o, the connection closes in second %i', async (fault, second) => {
    const client = async (node) => {
      const { code } = await next(await open('ws://server'), 'close')
      node.note(`${code} at ${seconds()}`)
    }
    expect(await notesOf({ server: echo, client }, [{ ...fault, atMs: 1000 }])).toEqual([`1006 at ${second}`])
  })

  test('node.connect carries a copy of plain data, and settles promises between messages', async () => {
    const client = async (node) => {
      const socket = node.connect('server')
      await next(socket, 'open')
      const message = { counts: new Map([['a', 1]]) }
      socket.send(message)
      message.counts.set('a', 2)
      socket.send(message)
      for (let left = 2; left > 0; left--) node.note(`${(await next(socket, 'message')).data.counts.get('a')}`)
    }
    expect(await notesOf({ server: echo, client })).toEqual(['1', '2'])
  })
})

describe('node.serve', () => {
  const get = async (node) => node.note(`${(await fetch('http://server')).status}`)

  test('passes on the method, URL, headers and body', async () => {
    const server = (node) =>
      node.serve(async (request) => {
        node.note(`${request.method} ${request.url} ${request.headers.get('x-a')} ${await request.text()}`)
        return Response.json('é', { status: 201, headers: { 'x-b': '2' } })
      })
    const client = async (node) => {
      const response = await node.fetch('http://server:81/a?b', { method: 'PUT', headers: { 'x-a': '1' }, body: 'ü' })
      node.note(`${response.status} ${response.headers.get('x-b')} ${await response.json()}`)
    }
    expect(await notesOf({ server, client })).toEqual(['PUT http://server:81/a?b 1 ü', '201 2 é'])
  })

  test('streams a response, and cancels it when the client leaves', async () => {
    const server = (node) =>
      node.serve(({ signal }) => {
        let timer
        const start = (stream) => void (timer = setInterval(() => stream.enqueue(Buffer.from('tick')), 1000))
        const cancel = () => {
          clearInterval(timer)
          node.note(`cancelled, aborted ${signal.aborted}`)
        }
        return new Response(new ReadableStream({ start, cancel }))
      })
    const client = async (node) => {
      const arrivals = new Set()
      for await (const _ of (await fetch('https://server')).body) if (arrivals.add(seconds()).size === 2) break
      node.note([...arrivals].join())
    }
    expect(await notesOf({ server, client })).toEqual(['1,2', 'cancelled, aborted true'])
  })

  test('an error of the handler fails the run, unless mayFail accepts it', async () => {
    const roles = { server: (node) => node.serve(() => Promise.reject(new Error('no room'))), client: get }
    await expect(notesOf(roles)).rejects.toThrow('no room')
    expect(await notesOf(roles, [], { mayFail: () => true })).toEqual(['a request failed: no room', '500'])
  })

  test('a node whose start meets a network error starts again', async () => {
    const server = (node) => sleep(20).then(() => node.serve(() => new Response()))
    expect(await notesOf({ server, client: get })).toEqual([expect.stringContaining('start failed'), '200'])
    await expect(
      notesOf({ server: () => {}, client: (node) => sleep(4000).then(() => get(node)) }, [], { maxRecoveryMs: 0 }),
    ).rejects.toThrow('ECONNREFUSED')
  })
})

test('storage applies calls in order, and keeps finished writes across a power loss', async () => {
  const only = async ({ storage, note }) => {
    note(JSON.stringify(await storage.list('k')))
    void Promise.all([storage.set('k2', [2]), storage.set('k1', 1), storage.set('other', 0), storage.set('k3', 3)])
    void storage.delete('k3')
    note(`${await storage.get('k1')}`)
  }
  const notes = await notesOf({ only }, [{ kind: 'power-loss', node: 'only', atMs: 100 }])
  expect(notes).toEqual(['[]', '1', '[["k1",1],["k2",[2]]]', '1'])
})

test('a 503 that follows early hints is a failure, which excuses the error of its action', async () => {
  const server = role({
    async start(node) {
      const { createServer } = await node.import('node:http')
      createServer((_, response) => {
        response.writeEarlyHints({ link: '</app.css>; rel=preload' })
        setTimeout(() => response.writeHead(Date.now() - startedAt < 2000 ? 503 : 200).end(), 50)
      }).listen(80)
      const startedAt = Date.now()
    },
  })
  const load = async () => {
    if (!(await fetch('http://server/')).ok) throw new Error('unavailable')
  }
  const scenario = define({ server, client: role({ start: () => ({}), actions: { load } }) })
  const faults = [{ kind: 'pause', node: 'server', atMs: 90, forMs: 100 }]
  const { violations } = await runWith(scenario, { faults, actions: [[0, 'client', 'load', 100]] })
  expect(violations).toEqual([])
})
