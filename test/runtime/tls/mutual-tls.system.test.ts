import { rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test, onTestFinished } from 'vitest'
import { get } from 'node:https'
import { hosted, heard, until, pair } from '../host/support/hosted.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { createClusterKey, keyIn } from '../../../runtime/tls/key-file.ts'
import { layoutOf, type Layout } from '../../../systems/cluster/layout.ts'
import { setUp } from '../../../systems/cluster/setup/set-up.ts'
import { reservePorts } from '../../support/ports.ts'
import { hostMachine } from '../../../runtime/host/host-machine.ts'
import { serverOptions } from '../../../systems/cluster/server-options.ts'
import { raftKvSystem } from '../../../systems/raft-kv-entry.ts'
import { dhtKvSystem } from '../../../systems/dht-kv/system.ts'
import { withTls } from '../../../systems/cluster/tls.ts'
import { ClientSession } from '../../../systems/replicated/client-session.ts'
import { clusterFetch, clientCredentials } from '../../../runtime/tls/node-fetch.ts'
import type { DeployedSystem } from '../../../systems/cluster/system/system.ts'
import { type ClientRequest, parseRequest } from '../../../systems/replicated/requests.ts'

function newKey(): { readonly keyFile: string } {
  const keyFile = join(temporaryFolder(), 'access.key')
  createClusterKey(keyFile)
  return { keyFile }
}

async function cluster(system: DeployedSystem, size: number): Promise<{ layout: Layout; port: number }> {
  const layout = layoutOf(temporaryFolder())
  const ports = await reservePorts(size)
  const addresses = Object.fromEntries(ports.map((port, index) => [`n${index + 1}`, { host: '127.0.0.1', port }]))
  for (const id of setUp(layout, system, { addresses, clients: 1, tls: true }).servers) {
    const node = await hostMachine(serverOptions(layout, withTls(system, true), id))
    onTestFinished(async () => void (await node.kill()))
    expect(node.listening.datagrams).toEqual([])
  }
  return { layout, port: ports[0]! }
}

test('machines with the same key exchange stream messages and datagrams', async () => {
  const tls = newKey()
  const [a, b] = await pair(
    { start: (ctx) => ctx.send('b', { type: 'stream', n: 1 }) },
    { onMessage: (ctx) => ctx.send('a', { type: 'datagram', n: 2 }) },
    { a: { tls, listen: [] }, b: { tls } },
  )
  await until(() => heard(a).includes('datagram 2 from b'))
  expect(heard(b)).toContain('stream 1 from a')
})

test.each(['no key', 'another key'])('a peer with %s is refused', async (kind) => {
  const options = { a: kind === 'no key' ? {} : { tls: newKey() }, b: { tls: newKey() } }
  const [a, b] = await pair({ start: (ctx) => ctx.send('b', { type: 'stream', n: 1 }) }, {}, options)
  await until(() => heard(a).includes('down b'))
  expect(heard(b)).toEqual([])
})

test('a missing key is an error', async () => {
  await expect(hosted('a', {}, { tls: { keyFile: join(temporaryFolder(), 'none') } })).rejects.toThrow(
    'createClusterKey',
  )
})

test('raft-kv replicates over TLS, keeps its data private and does not start without the key', async () => {
  const { layout } = await cluster(raftKvSystem, 3)
  const session = await ClientSession.open({ layout, system: raftKvSystem, client: 'c1', timeoutMs: 60_000 })
  onTestFinished(() => session.close())
  const request = parseRequest(raftKvSystem.replication, ['set', 'bird', 'petrel']) as ClientRequest
  expect(await session.ask(request)).toMatchObject({ outcome: 'yes' })
  for (const folder of [layout.data, join(layout.data, 'n1/disk')]) expect(statSync(folder).mode & 0o777).toBe(0o700)
  rmSync(layout.keyFile)
  expect(() => serverOptions(layout, raftKvSystem, 'n1')).toThrow('is missing')
})

test('dht-kv serves only HTTP clients that have a certificate', async () => {
  const { layout, port } = await cluster(dhtKvSystem, 2)
  const url = `https://127.0.0.1:${port}/ring`
  const request = clusterFetch(layout.keyFile)
  await expect.poll(async () => (await request(url)).json(), { timeout: 25_000 }).toMatchObject({ members: [{}, {}] })
  const statusWith = (options: object) =>
    new Promise((resolve, reject) => {
      get(url, { ...options, agent: false }, (response) => resolve(response.resume().statusCode)).on('error', reject)
    })
  const own = await clientCredentials(keyIn(layout.keyFile))
  const foreign = await clientCredentials(keyIn(newKey().keyFile))
  expect(await statusWith(own)).toBe(200)
  await expect(statusWith({ ca: own.ca })).rejects.toThrow(/certificate|hang up|ECONNRESET/)
  await expect(statusWith({ ...foreign, ca: own.ca })).rejects.toThrow(/certificate|hang up|ECONNRESET/)
})

test.runIf(process.platform === 'linux')(
  'without TLS, a node uses its listening address as the source address of its connections',
  async () => {
    const peers = { a: { host: '127.0.0.2', port: (await reservePorts(1))[0]! } }
    const options = { a: { listen: [peers.a] }, b: { peers } }
    const [, b] = await pair({ start: (ctx) => ctx.send('b', { type: 'stream', n: 1 }) }, {}, options)
    await expect.poll(() => heard(b), { timeout: 15_000 }).toContain('stream 1 from a')
  },
)
