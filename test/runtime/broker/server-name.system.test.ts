import { once } from 'node:events'
import type { AddressInfo } from 'node:net'
import { createServer } from 'node:tls'
import { describe, expect, onTestFinished, test } from 'vitest'
import type { OpenConnection } from '../../../nodes/broker/messages.ts'
import { openLink } from '../../../runner/fleet/link.ts'
import { rabbitMq } from '../../../runtime/broker/rabbitmq.ts'

/** Each resolves once its attempt has failed, because the server has no certificate. */
const CLIENTS = {
  amqps: async (url: string): Promise<void> => {
    const broker = await rabbitMq(url)
    const open: OpenConnection = { type: 'connection.open', connection: 1, heartbeatMs: 10_000 }
    await new Promise<void>((closed) => {
      const deliver = (): boolean => (closed(), true)
      void broker.start(deliver).then(() => broker.receive(open))
    })
    await broker.stop()
  },
  rediss: (url: string): Promise<void> =>
    expect(openLink({ url, shown: url }, 1_000)).rejects.toThrow("can't be reached"),
}

describe.each(Object.entries(CLIENTS))('%s://', (scheme, connect) => {
  test.each([
    ['localhost', ['localhost']],
    ['127.0.0.1', []],
  ])('to %s sends the server names %j', async (host, expected) => {
    const names = new Set<string>()
    let connections = 0
    const server = createServer({
      SNICallback: (name, done) => {
        names.add(name)
        done(null)
      },
    })
    server.on('connection', () => connections++)
    onTestFinished(() => void server.close())
    await once(server.listen(0, host), 'listening')
    await connect(`${scheme}://${host}:${(server.address() as AddressInfo).port}`)
    expect(connections).toBeGreaterThan(0)
    expect([...names]).toEqual(expected)
  })
})
