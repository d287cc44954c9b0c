import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { Relay } from '../../../../runner/chaos/rabbitmq/relay.ts'

const open = { holdMs: () => 0, bytesPerSecond: () => Infinity }

/** Starts a server that records what it receives, a relay in front of it, and a client of the relay. */
async function stage(there = open, back = open) {
  const heard: string[] = []
  const served: Socket[] = []
  const server = createServer((socket) => {
    served.push(socket)
    socket.on('data', (chunk) => heard.push(chunk.toString()))
    socket.on('end', () => heard.push('end'))
    socket.on('error', () => heard.push('error'))
  })
  server.listen(0, '127.0.0.1')
  await once(server, 'listening')
  const relay = new Relay({ host: '127.0.0.1', port: (server.address() as AddressInfo).port }, there, back)
  const client = connect({ host: '127.0.0.1', port: await relay.listen() })
  onTestFinished(() => {
    client.destroy()
    relay.close()
    server.close()
  })
  await once(client, 'connect')
  return { relay, client, served, heard }
}

test('relays data in order in both directions, and forwards the end of the stream', async () => {
  const { client, served, heard } = await stage()
  const answers: string[] = []
  client.on('data', (chunk) => answers.push(chunk.toString()))
  for (const word of ['one ', 'two ', 'three']) client.write(word)
  await expect.poll(() => heard.join('')).toBe('one two three')
  served[0]!.write('four')
  await expect.poll(() => answers.join('')).toBe('four')
  client.end()
  await expect.poll(() => heard.at(-1)).toBe('end')
})

test('holds back data and the end of the stream during a partition', async () => {
  let cutMs = 200
  const { client, heard } = await stage({ ...open, holdMs: () => cutMs })
  const sentMs = performance.now()
  client.write('held')
  await once(client.end(), 'close')
  cutMs = 0
  await expect.poll(() => heard).toEqual(['held', 'end'])
  expect(performance.now() - sentMs).toBeGreaterThanOrEqual(199)
})

test('a reset closes the connections on both sides', async () => {
  const { relay, client, served } = await stage()
  await expect.poll(() => served.length).toBe(1)
  relay.reset()
  await Promise.all([once(client, 'close'), once(served[0]!, 'close')])
  const { port } = client.address() as AddressInfo
  expect(port).toBeUndefined()
})
