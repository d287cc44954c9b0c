import { existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { nodeByItself } from '../../../systems/ring/node-by-itself.ts'
import type { OwnWords } from '../../../systems/cluster/system/options.ts'
import { findRing } from '../../../systems/ring/find-ring.ts'
import { dhtKvSystem as system } from '../../../systems/dht-kv/system.ts'
import { distriSearchSystem } from '../../../systems/distrisearch/system.ts'
import type { DhtState } from '../../../nodes/dht/state/state.ts'
import type { SearchNodeState } from '../../../nodes/distrisearch/state/state.ts'
import { type HostedMachine, hostMachine, type HostOptions } from '../../../runtime/host/host-machine.ts'
import { labelFileOf, readLabel } from '../../../runtime/host/data/cluster-files.ts'
import { silentLog } from '../../../runtime/log/log.ts'
import { createClusterKey } from '../../../runtime/tls/key-file.ts'
import { reservePorts } from '../../support/ports.ts'
import { ring } from '../support/ring.ts'
import { running } from './support/running.ts'
import { readiness, site } from './support/site.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { until } from '../../runtime/host/support/hosted.ts'

/** Retries while the node is down or answers 503, so the result is its first real answer. */
async function ask(port: number | undefined, request: object): Promise<{ status: number; values?: string[] }> {
  for (;;) {
    const response = await fetch(`http://127.0.0.1:${port}`, { method: 'POST', body: JSON.stringify(request) }).catch(
      () => undefined,
    )
    if (response !== undefined && response.status !== 503)
      return { status: response.status, ...((await response.json()) as object) }
    await new Promise((resolve) => setTimeout(resolve, 100))
  }
}

async function host(options: HostOptions): Promise<HostedMachine> {
  const node = await hostMachine(options)
  onTestFinished(async () => void (await node.kill()))
  return node
}

const portOf = (url: string): number => Number(new URL(url).port)
const PUT = { type: 'PUT', key: 'bird', value: 'petrel' }
const GET = { type: 'GET', key: 'bird' }

test("two rings stay apart when one reuses the address of the other's dead member", async () => {
  const [a, dead] = await ring(2)
  const [b] = await ring(1)
  await ask(portOf(a!.url), PUT)
  await dead!.node.kill()
  const reused = await host(nodeByItself(system, { port: portOf(dead!.url), data: temporaryFolder(), seeds: [b!.url] }))
  await until(
    () =>
      b!.state().history.members.size > 1 &&
      [a!.node, reused].every(({ figures }) => figures.drops.has('another cluster')),
  )
  expect([a!.state().history.events.length, b!.state().history.events.length]).toEqual([2, 2])
  expect((await ask(portOf(b!.url), GET)).status).toBe(404)
})

test('a ring that is partly upgraded stays apart from a ring that reuses an address', async () => {
  const [old, upgraded, reused, seed] = (await reservePorts(4)) as [number, number, number, number]
  const optionsOf = (port: number, seedPort: number): HostOptions =>
    nodeByItself(system, { port, data: temporaryFolder(), seeds: [`http://127.0.0.1:${seedPort}`] })
  const eventsOf = (node: HostedMachine): number => (node.state() as DhtState).history.events.length
  const refusals = (node: HostedMachine): number => node.figures.drops.get('another cluster') ?? 0
  const { cluster: _cluster, ...withoutId } = optionsOf(old, old)
  const joiner = optionsOf(upgraded, old)
  const nodes = [await host(withoutId), await host(joiner), await host(optionsOf(reused, old))] as const
  await until(() => nodes.every((node) => eventsOf(node) === 3))
  await until(() => readLabel(labelFileOf(joiner.dataDirectory))?.status === 'proposed')
  await nodes[2].kill()

  // While its seed is down, the new node hears only from the wrong ring.
  const stranger = await host(optionsOf(reused, seed))
  await until(() => refusals(stranger) > 0)
  const before = refusals(nodes[1])
  await host(optionsOf(seed, seed))
  await until(() => eventsOf(stranger) > 1 && refusals(nodes[1]) > before)
  expect([nodes[0], nodes[1], stranger].map(eventsOf)).toEqual([3, 3, 2])
})

test('a configured first node that lost its disk waits for its peers, then serves the existing data', async () => {
  const cluster = await site(system, 3)
  const nodes = await Promise.all(['n1', 'n2', 'n3'].map(cluster.start))
  for (const node of nodes) await readiness(node, 200)
  await ask(cluster.ports[1], PUT)
  for (const { node } of nodes) await node.stop()
  rmSync(cluster.data('n1'), { recursive: true })
  await running(['node', 'dht-kv', 'n1', '--directory', cluster.directory]).says(/cannot tell whether its ring exists/)
  await Promise.all(['n2', 'n3'].map(cluster.start))
  expect(await ask(cluster.ports[0], GET)).toMatchObject({ status: 200, values: ['petrel'] })
})

test('a standalone first node that lost its disk needs the cluster key, and rejoins as a non-voter', async () => {
  const [port, otherPort] = (await reservePorts(2)) as [number, number]
  const key = join(temporaryFolder(), 'access.key')
  createClusterKey(key)
  const optionsOf = (words: OwnWords): HostOptions =>
    nodeByItself(distriSearchSystem, { port, key, data: temporaryFolder(), ...words })
  const stateOf = (node: HostedMachine): SearchNodeState => node.state() as SearchNodeState
  const first = await host(optionsOf({}))
  const second = await host(optionsOf({ port: otherPort, seeds: [first.self] }))
  await until(() => stateOf(second).storage.standing === 'member')
  await first.kill()

  const data = temporaryFolder()
  const search = (keyFile: string): Promise<boolean | string> =>
    findRing({
      system: distriSearchSystem,
      server: optionsOf({ data }),
      mayCreate: true,
      keyFile,
      configured: undefined,
      log: silentLog,
    }).catch(String)
  await expect.poll(() => search(join(data, 'access.key'))).toEqual(expect.stringContaining('Pass --seeds and --key'))
  await expect.poll(() => search(key)).toBe(true)
  const again = await host(optionsOf({ data }))
  await until(() => stateOf(again).storage.standing === 'member')
  expect([stateOf(again).storage.history.members.size, stateOf(again).control.server]).toEqual([2, null])
})

test('setup refuses to change the addresses of a ring, but a backup taken under load restores into a new one', async () => {
  const old = await site(system, 3, '--replicas', '2')
  const nodes = await Promise.all(['n1', 'n2', 'n3'].map(old.start))
  for (const node of nodes) await readiness(node, 200)
  for (const value of ['gull', 'tern']) await ask(old.ports[0], { ...PUT, value, context: [] })
  for (const type of ['PUT', 'DELETE']) await ask(old.ports[0], { ...PUT, type, key: 'deleted' })
  const load = { written: 0, isOver: false }
  const writing = (async () => {
    for (; !load.isOver; load.written++) await ask(old.ports[1], { ...PUT, key: `key${load.written}` })
  })()
  await until(() => load.written >= 20)
  const acknowledged = load.written
  expect(await old.petrel('client', 'backup', 'backup')).toMatchObject({ status: 0, stderr: '' })
  load.isOver = true
  await writing
  for (const { node } of nodes.slice(1)) await node.kill()
  await readiness(nodes[0]!, 503)
  expect(await old.petrel('client', 'backup', 'partial', '--timeout', '500ms')).toMatchObject({ status: 69 })
  expect(existsSync(join(old.directory, 'partial'))).toBe(false)
  expect(await old.petrel('setup', '--base-port', '1024', '--force')).toMatchObject({
    status: 64,
    stderr: expect.stringContaining('Cannot move n1'),
  })

  const restored = await site(system, 4, '--restore', join(old.directory, 'backup'))
  await Promise.all(['n1', 'n2', 'n3', 'n4'].map(restored.start))
  const [port] = restored.ports
  for (let index = 0; index < acknowledged; index++)
    expect((await ask(port, { ...GET, key: `key${index}` })).values).toEqual(['petrel'])
  expect((await ask(port, GET)).values!.sort()).toEqual(['gull', 'tern'])
  expect((await ask(port, { ...GET, key: 'deleted' })).status).toBe(404)
  await ask(port, PUT)
  expect((await ask(port, GET)).values).toEqual(['petrel'])
})
