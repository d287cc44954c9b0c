import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { writeBackup } from '../../../systems/cluster/backup-file.ts'
import { ClientSession } from '../../../systems/replicated/client-session.ts'
import { layoutOf } from '../../../systems/cluster/layout.ts'
import { readMarks } from '../../../systems/replicated/rollback-guard.ts'
import { raftKvSystem as system } from '../../../systems/raft-kv-entry.ts'
import { type Site, readiness, replaceFolder, site } from './support/site.ts'
import { temporaryFolder } from '../../support/temp-folder.ts'
import { until } from '../../runtime/host/support/hosted.ts'
import { type ClientRequest, parseRequest } from '../../../systems/replicated/requests.ts'

const SERVERS = ['n1', 'n2', 'n3']

async function clientOf({ directory }: Site): Promise<(...words: string[]) => Promise<string>> {
  const session = await ClientSession.open({ layout: layoutOf(directory), system, client: 'c1' })
  onTestFinished(() => session.close())
  return async (...words) => (await session.ask(parseRequest(system.replication, words) as ClientRequest)).text
}

test('the data folder of an earlier cluster with the same server names is refused', async () => {
  const [first, second] = [await site(system, 3), await site(system, 3)]
  replaceFolder(first.data('n3'), second.data('n3'))
  await second.petrel('setup', '--addresses', 'addresses', '--force')
  await expect(second.start('n3')).rejects.toThrow('holds data of another cluster')
})

test('a backup under load restores every earlier write into another cluster, which can grow', async () => {
  const [seed, file] = [join(temporaryFolder(), 'seed'), join(temporaryFolder(), 'backup')]
  const entries = Array.from({ length: 450 }, (_, index) => [`old${index}`, 'kept'] as const)
  await writeBackup(seed, { system: 'raft-kv', startedAt: new Date().toISOString(), parameters: {} }, entries)
  const old = await site(system, 3, '--restore', seed)
  const nodes = await Promise.all(['n2', 'n3'].map(old.start))
  const ask = await clientOf(old)
  const load = { written: 0, isOver: false }
  const writing = (async () => {
    while (!load.isOver) if ((await ask('set', `key${load.written}`, `${load.written}`)) === 'ok') load.written++
  })()
  await until(() => load.written >= 10)
  const acknowledged = load.written
  expect(await old.petrel('client', 'backup', file)).toMatchObject({ status: 0, stderr: '' })
  load.isOver = true
  await writing
  for (const { node } of nodes) await node.kill()
  expect(await old.petrel('setup', '--restore', file, '--force')).toMatchObject({ status: 64 })

  const restored = await site(system, 1, '--restore', file)
  await restored.start('n1')
  const read = await clientOf(restored)
  for (let index = 0; index < acknowledged; index++) expect(await read('get', `key${index}`)).toBe(`${index}`)
  const adding = restored.petrel('client', 'add', 'n2', '--address', `127.0.0.1:${old.ports[0]}`)
  await until(() => existsSync(join(restored.directory, 'configuration/n2.json')))
  const { node } = await restored.start('n2')
  expect(await adding).toMatchObject({ status: 0 })
  expect([...(node.state() as { data: Map<string, string> }).data]).toEqual(expect.arrayContaining(entries))
})

test('without a majority a server is not ready, and its data can be recovered', async () => {
  const old = await site(system, 3)
  const [n1, n2] = await Promise.all([old.start('n1'), old.start('n2')])
  expect(await (await clientOf(old))('set', 'bird', 'petrel')).toBe('ok')
  await readiness(n1, 200)
  await n2.node.kill()
  await readiness(n1, 503)
  expect((await n1.probe('/healthz')).status).toBe(200)
  expect(await (await n1.probe('/metrics')).text()).toMatch(/has_leader\S+ 0\n[^]*raft_term\S+ [1-9][^]*lag_entries/)
  const file = join(old.directory, 'backup')
  expect(await old.petrel('client', 'backup', file, '--timeout', '200ms')).toMatchObject({ status: 69 })
  expect((await old.petrel('client', 'recover', 'n1', file)).stderr).toContain('n1 is still running')
  await n1.node.kill()
  const journal = (): Buffer => readFileSync(join(old.data('n1'), 'disk/raft/journal'))
  const before = journal()
  expect((await old.petrel('client', 'recover', 'n1', file)).stdout).toContain('Acknowledged writes may be lost')
  expect(journal()).toEqual(before)
  const restored = await site(system, 1, '--restore', file)
  await restored.start('n1')
  expect(await (await clientOf(restored))('get', 'bird')).toBe('petrel')
})

test('a server restored from an outdated disk stops, and a new server can replace it at the same address', async () => {
  const cluster = await site(system, 3)
  const copy = join(temporaryFolder(), 'n3')
  replaceFolder(cluster.data('n3'), copy)
  const nodes = await Promise.all(SERVERS.map(cluster.start))
  await until(() => SERVERS.every((id) => readMarks(cluster.data(id)).has('n3')))
  // After this restart, no leader remembers what n3 acknowledged.
  for (const { node } of nodes) await node.stop()
  replaceFolder(copy, cluster.data('n3'))
  const [, , n3] = await Promise.all(SERVERS.map(cluster.start))
  expect((await n3!.node.ended).reason).toMatch(/went back in time.*replace n3/)
  expect((await cluster.petrel('client', 'recover', 'n3', 'backup')).stdout).toContain('Known to be lost: at least')

  const replacing = cluster.petrel('client', 'replace', 'n3', '--address', `127.0.0.1:${cluster.ports[2]}`)
  await until(() => existsSync(join(cluster.directory, 'configuration/n4.json')))
  await cluster.start('n4')
  expect((await replacing).stdout).toContain('n4 has replaced n3')
})
