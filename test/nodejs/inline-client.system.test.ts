import { once } from 'node:events'
import { createServer } from 'node:http'
import { type AddressInfo, connect } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { runInline } from './support/inline-client.ts'

test('an inline client cannot use real connections that were opened before the run', async () => {
  const methods: unknown[] = []
  const server = createServer((request, response) => {
    methods.push(request.method)
    response.end()
  }).listen(0, '127.0.0.1')
  onTestFinished(() => server.close().closeAllConnections())
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  const savedFetch = fetch
  const send = async (method: string): Promise<string> =>
    await (await savedFetch(`http://127.0.0.1:${port}`, { method })).text()
  await send('GET')
  const socket = connect(port, '127.0.0.1')
  await once(socket, 'connect')

  const fetched = await runInline(() => send('DELETE'))
  const written = await runInline(() => socket.write('DELETE / HTTP/1.0\r\n\r\n'))
  socket.destroy()
  await send('GET')

  expect(fetched.violations[0]!.summary).toContain('a fetch that was saved before the run')
  expect(written.violations[0]!.summary).toContain("a real socket's write")
  expect(methods).toEqual(['GET', 'GET'])
})
